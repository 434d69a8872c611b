package io.balsa.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.base.ExitCode;
import io.balsa.server.node.NodePlace;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher of an installation, with the jar and the Java of this build. */
@Tag("full")
class InstalledLauncherIT {
    /** Java would choose the Serial collector here. */
    private static final String SMALL_MACHINE = "-XX:ActiveProcessorCount=1 -XX:MaxRAM=1g";

    @TempDir
    private Path directory;

    @Test
    void javaReadsTheArchivesThatTheLauncherMakes() throws Exception {
        Path lib = Files.createDirectory(directory.resolve("lib"));
        Files.createDirectory(directory.resolve("bin"));
        Files.copy(JarProcess.jar(), lib.resolve("balsa.jar"));
        Files.copy(Repository.file("server/src/dist/lib/java.sh"), lib.resolve("java.sh"));
        Files.copy(Repository.file("server/src/dist/bin/balsa"), directory.resolve("bin/balsa"));

        for (String command : List.of("kv get", "kv export", "backup save", "snapshot verify", "serve")) {
            // With this option, Java ends with an error if it can't read the archive.
            assertThat(help(command, "-Xshare:on")).startsWith("Usage: balsa " + command);
        }
        assertThat(help("kv get", "-XX:+PrintSharedArchiveAndExit")
                        .lines()
                        .map(line -> line.replaceFirst("^ *\\d+: (\\S+).*", "$1")))
                .as("the archive also serves commands with TLS and several addresses")
                .contains(
                        "sun.security.ssl.Finished$T13FinishedProducer",
                        "io.balsa.raft.internal.network.client.Greeting");
        for (String choice : List.of("-Dcom.sun.management.jmxremote", agent(), "-XX:+UseParallelGC")) {
            for (String command : List.of("kv get", "serve")) {
                assertThat(help(command, "-Xshare:on " + choice)).as(choice).startsWith("Usage: balsa " + command);
            }
        }
        assertThat(help("serve", "-XX:+UseZGC")).startsWith("Usage: balsa serve");
        assertThat(help("serve", SMALL_MACHINE + " -Xshare:on -Xlog:gc")).contains("Using G1");
        for (String choice : List.of("", "-XX:+UseParallelGC")) {
            Path file = Files.writeString(directory.resolve("options"), choice);
            assertThat(help("serve", SMALL_MACHINE + " -Xlog:gc @" + file))
                    .contains(choice.isEmpty() ? "Using G1" : "Using Parallel");
        }
        List<Path> archives;
        try (Stream<Path> files = Files.list(lib)) {
            archives = files.filter(file -> file.toString().endsWith(".jsa")).toList();
        }
        assertThat(archives).hasSize(3);
        for (Path archive : archives) {
            FileTime time = Files.getLastModifiedTime(archive);
            Files.delete(archive);
            Files.write(archive, new byte[100_000]);
            Files.setLastModifiedTime(archive, time);
        }
        for (String command : List.of("kv get", "serve")) {
            assertThat(help(command, "")).as("with a damaged archive").startsWith("Usage: balsa " + command);
        }
    }

    /** An agent that does nothing. */
    public static final class Agent {
        private Agent() {}

        public static void premain(String arguments) {}
    }

    /** Returns the option that loads the agent. */
    private String agent() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", Agent.class.getName());
        String name = Agent.class.getName().replace('.', '/') + ".class";
        Path jar = directory.resolve("agent.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream code = Agent.class.getResourceAsStream("/" + name)) {
            out.putNextEntry(new JarEntry(name));
            code.transferTo(out);
        }
        return "-javaagent:" + jar;
    }

    @Test
    void withoutTheLauncherANodeWarnsOfASerialCollectorThatNobodyChose() throws Exception {
        assertThat(serveWithoutData(SMALL_MACHINE)).contains("Serial garbage collector", "-XX:+UseG1GC");
        assertThat(serveWithoutData(SMALL_MACHINE + " -XX:+UseSerialGC")).doesNotContain("collector");
    }

    /** The node exits by itself, since its data directory is a file. */
    private String serveWithoutData(String javaOptions) throws IOException, InterruptedException {
        Path config = new NodePlace().configure("shop", Files.writeString(directory.resolve("n1"), ""));
        ProcessBuilder builder = new ProcessBuilder(JarProcess.java(), "-XX:TieredStopAtLevel=1");
        builder.command().addAll(List.of(javaOptions.split(" ")));
        builder.command().addAll(List.of("-jar", JarProcess.jar().toString(), "serve", "--config", config.toString()));
        Process process = builder.redirectErrorStream(true).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(out).isEqualTo(ExitCode.DATA_DIRECTORY_DAMAGED.code());
        return out;
    }

    private String help(String command, String javaOptions) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(directory.resolve("bin/balsa").toString());
        builder.command().addAll(List.of((command + " --help").split(" ")));
        builder.environment().put("BALSA_CLASS_ARCHIVE", "now");
        builder.environment().put("BALSA_JAVA_OPTS", javaOptions);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.redirectErrorStream(true).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(out).isZero();
        return out;
    }
}
