package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Repository;
import io.balsa.server.support.Transcript;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher in a project of the test, {@code ROOT}. Its java and mvn only print their arguments. */
@Tag("slow")
class LauncherTest {
    private static final String JAVA =
            """
            #!/bin/sh
            case "$*" in
                *-version*) echo "    java.specification.version = ${FAKE_JAVA_VERSION:-25}" >&2 ;;
                *io.balsa.server.TrainingRun*)
                    test -z "${NOTIFY_SOCKET:-}${JAVA_TOOL_OPTIONS:-}" || exit
                    while [ "$1" != io.balsa.server.TrainingRun ]; do shift; done
                    : >"$2/client" >"$2/node"
                    ;;
                *-Xshare:dump*)
                    for word in "$@"; do
                        case $word in -XX:SharedArchiveFile=*) echo archive >"${word#*=}" ;; esac
                    done
                    case "$*" in *+AOTClassLinking*) echo linked ;; *) echo unlinked ;; esac >>made-archives
                    ;;
                *) printf '%s|' "$@"; echo ;;
            esac
            """;

    private static final String MAVEN =
            """
            #!/bin/sh
            echo "$*" >>"$FAKE_LOG"
            echo "what maven has to say"
            test -z "${FAKE_MAVEN_FAILS:-}" || exit 1
            while test -e "$FAKE_LOG.hold"; do sleep 0.05; done
            case $* in
                *'-pl bench'*) echo jar >bench/target/benchmarks.jar ;;
                *'-pl examples'*)
                    echo jar >examples/target/examples.jar
                    mkdir -p examples/spring-boot/target
                    case $* in *spring-boot*) echo jar >examples/spring-boot/target/shop.jar ;; esac
                    for name in gateway orders stock; do
                        mkdir -p examples/spring-cloud/$name/target
                        case $* in *spring-cloud-example*spring-cloud/$name*) echo jar >examples/spring-cloud/$name/target/$name.jar ;; esac
                    done
                    ;;
                *) echo jar >server/target/balsa.jar ;;
            esac
            """;

    /** Functions of the scripts: start beside a file that is newer than all jars, and write the version of a JDK. */
    private static final String FUNCTIONS =
            """
            newer() { mkdir -p "${1%/*}"; touch -t 203001010000 "$1"; ./balsa status; rm "$1"; }
            release() { echo "JAVA_VERSION=\\"$1\\"" >jdk/release; }
            """;

    /** The commands that the launcher may use. No others are on its path. */
    private static final List<String> SYSTEM_TOOLS = List.of(
            "sh",
            "cat",
            "sed",
            "find",
            "grep",
            "head",
            "dirname",
            "readlink",
            "mkdir",
            "rm",
            "sleep",
            "touch",
            "flock",
            "nice",
            "mv",
            "ln");

    @TempDir
    private Path directory;

    private Path root;
    private Path tools;
    private Path log;

    @BeforeEach
    void makeAProject() throws IOException {
        root = Files.createDirectory(directory.toRealPath().resolve("a project"));
        tools = Files.createDirectory(directory.resolve("tools"));
        log = directory.resolve("mvn.log");
        Files.createDirectories(root.resolve("raft/src/main/java"));
        Files.writeString(source(), "class Raft {}");
        Files.copy(Repository.file("balsa"), root.resolve("balsa"));
        Files.createDirectories(root.resolve("server/src/dist/lib"));
        Files.copy(Repository.file("server/src/dist/lib/java.sh"), root.resolve("server/src/dist/lib/java.sh"));
        for (String tool : SYSTEM_TOOLS) {
            for (String place : List.of("/bin", "/usr/bin")) {
                Path original = Path.of(place, tool);
                if (Files.exists(original) && !Files.exists(tools.resolve(tool))) {
                    Files.createSymbolicLink(tools.resolve(tool), original);
                }
            }
        }
        Map.of("java", JAVA, "javac", JAVA, "mvn", MAVEN).forEach(this::install);
    }

    private Path source() {
        return root.resolve("raft/src/main/java/Raft.java");
    }

    private void install(String name, String script) {
        try {
            Path tool = Files.writeString(tools.resolve(name), script);
            Files.setPosixFilePermissions(tool, PosixFilePermissions.fromString("rwxr-xr-x"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"build", "java", "class-archive"})
    void eachCommandHasItsOutput(String script) {
        new Transcript((command, input) -> end(launch(command)), Map.of())
                .play(Path.of(System.getProperty("basedir", ""), "src/test/resources/launcher", script + ".txt"));
    }

    /** The launchers for Windows can't run here, so this reads their lists. */
    @ParameterizedTest
    @ValueSource(strings = {"balsa.cmd", "server/src/dist/bin/balsa.cmd"})
    void theSameCommandsGetTheOptimizingCompilerOnWindows(String launcher) throws IOException {
        String windows = Files.readString(Repository.file(launcher));
        List<String> listed = Pattern.compile("in \\((.*)\\) do .* set balsa_is_bulk=true")
                .matcher(windows)
                .results()
                .flatMap(line -> Stream.of(line.group(1).split(" ")))
                .toList();
        List<String> paths = new ArrayList<>();
        Balsa.commandLine().getSubcommands().forEach((name, command) -> {
            paths.add(name);
            command.getSubcommands().keySet().forEach(second -> paths.add(name + "/" + second));
        });
        assertThat(paths).containsAll(listed);

        String output = end(launch(
                """
                . server/src/dist/lib/java.sh
                java=java version=25 BALSA_CLUSTER_KEY=key
                for path in PATHS; do
                    case $(run_jar balsa.jar "${path%/*}" "${path#*/}") in *com.sun.crypto*) echo "$path" ;; esac
                done
                """
                        .replace("PATHS", String.join(" ", paths))));

        assertThat(output.lines())
                .contains("backup/save", "kv/import")
                .containsExactlyElementsOf(paths.stream()
                        .filter(path -> listed.contains(path) || listed.contains(path.split("/", 2)[0]))
                        .toList());
    }

    @Test
    void buildsAgainWhenASourceChangedDuringTheBuild() throws IOException {
        Process first = launchAndHoldTheBuild();
        Files.writeString(source(), "class Raft { int changed; }");
        Files.delete(hold());
        assertThat(end(first)).endsWith("|one|\n");
        assertThat(end(launch("./balsa two"))).endsWith("|two|\n");
        assertThat(Files.readAllLines(log)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void buildsOnceWhenStartedTwiceAtOnce(boolean withFlock) throws IOException {
        if (!withFlock) {
            Files.deleteIfExists(tools.resolve("flock"));
        }
        Process first = launchAndHoldTheBuild();
        Process second = launch("./balsa two");
        Files.delete(hold());
        assertThat(end(first)).endsWith("|one|\n");
        assertThat(end(second)).endsWith("|two|\n");
        assertThat(Files.readAllLines(log)).hasSize(1);
    }

    private Path hold() {
        return directory.resolve("mvn.log.hold");
    }

    private Process launchAndHoldTheBuild() throws IOException {
        Files.createFile(hold());
        Process first = launch("./balsa one");
        await().atMost(JarProcess.PATIENCE).until(() -> Files.exists(log));
        return first;
    }

    private Process launch(String command) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", FUNCTIONS + command.replace("ROOT", "'" + root + "'"))
                .directory(root.toFile())
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of("PATH", tools.toString(), "FAKE_LOG", log.toString(), "BALSA_CLASS_ARCHIVE", "off"));
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The output of the launcher is short, so it fits into the buffer of the pipe. */
    private String end(Process process) {
        try {
            if (!process.waitFor(JarProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return output.replace(root.toString(), "ROOT")
                            .replace(tools.toString(), "PATH")
                            // Not every system has huge pages, and only short commands use them.
                            .replaceAll(
                                    "\\|-XX:\\+UseTransparentHugePages(?=.*\\|(status|health|kv|counter|lock|member|leader)\\|)",
                                    "")
                    + (process.exitValue() == 0 ? "" : "\nexit " + process.exitValue());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
