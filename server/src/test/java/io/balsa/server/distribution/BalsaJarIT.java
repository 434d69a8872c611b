package io.balsa.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.node.BalsaVersion;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Properties of the whole jar. */
class BalsaJarIT {
    @TempDir
    private Path directory;

    @Test
    void carriesTheFlagsThatTheBuildUses() throws IOException {
        try (JarFile jar = new JarFile(JarProcess.jar().toFile())) {
            Attributes manifest = jar.getManifest().getMainAttributes();
            assertThat(words(manifest.getValue("Add-Exports"))).isEqualTo(flags("--add-exports="));
            assertThat(words(manifest.getValue("Add-Opens"))).isEqualTo(flags("--add-opens="));
        }
    }

    @Test
    void knowsItsVersion() {
        Cli.Result result = JarProcess.run(directory, "--version");
        assertThat(result.exitCode()).isZero();
        assertThat(result.out())
                .matches("balsa \\d+\\.\\d+\\.\\d+(-SNAPSHOT)?(\\+\\d{4}-\\d\\d-\\d\\d\\.[0-9a-f]{8})?\\R")
                .contains(BalsaVersion.known().orElseThrow());
        // The build asks git in the same way, and does without the commit if that fails.
        if (Host.succeeds("git", "--git-dir=" + Repository.file("").resolve(".git"), "log", "-1")) {
            assertThat(result.out()).as("a build from a clone names its commit").contains("+");
        }
    }

    @Test
    void saysNothingWhenTheReaderOfItsOutputHasEnded() {
        // A trace is larger than the buffer of a pipe, so the process notices that the reader has ended.
        String firstLineOnly = "{ \"$@\"; echo \"code $?\" >&2; } | head -n 1";
        List<String> shell = List.of("sh", "-c", firstLineOnly, "sh");
        try (JarProcess process = JarProcess.start(directory, Map.of(), shell, List.of("simulate", "--replay", "1"))) {
            Cli.Result result = process.awaitEnd();
            assertThat(result.out().lines()).singleElement().asString().contains("seed 1:");
            assertThat(result.err()).isEqualTo("code 141\n");
        }
    }

    @Test
    void aSimulationThatIsToldToEndSaysHowFarItCame() {
        try (JarProcess process =
                JarProcess.start(directory, Map.of(), List.of(), List.of("simulate", "--minutes", "60"))) {
            await().atMost(JarProcess.PATIENCE).until(() -> process.err().contains(" seeds, "));
            process.signal("TERM");
            Cli.Result result = process.awaitEnd();
            assertThat(result.exitCode()).as(result.err()).isEqualTo(128 + 15);
            assertThat(result.out()).containsPattern("^\\d+ seeds passed, each twice, in \\d+ s; ended by SIGTERM\\.");
        }
    }

    @Test
    void saysThatItsOutputIsLost() {
        Assumptions.assumeTrue(Files.exists(Path.of("/dev/full")), "no device that is always full");
        List<String> shell = List.of("sh", "-c", "exec \"$@\" >/dev/full", "sh");
        try (JarProcess process = JarProcess.start(directory, Map.of(), shell, List.of("--version"))) {
            Cli.Result result = process.awaitEnd();
            assertThat(result.exitCode()).isEqualTo(ExitCode.FAILURE.code());
            assertThat(result.err()).isEqualTo("balsa: standard output cannot be written\n");
        }
    }

    @Test
    void containsItsLicenceAndThoseOfItsLibraries() throws IOException {
        try (JarFile jar = new JarFile(JarProcess.jar().toFile())) {
            assertThat(jar.getEntry("META-INF/LICENSE")).isNotNull();
            assertThat(jar.getInputStream(jar.getEntry("META-INF/NOTICE")))
                    .asString(StandardCharsets.UTF_8)
                    .contains("Logback", "SLF4J", "Protocol Buffers", "Zstandard");
            assertThat(jar.getInputStream(jar.getEntry("META-INF/THIRD-PARTY.txt")))
                    .asString(StandardCharsets.UTF_8)
                    .containsPattern("com.google.protobuf:protobuf-java:\\S+  BSD-3-Clause")
                    .contains("Eclipse Public License", "META-INF/FastDoubleParser-LICENSE")
                    .doesNotContain("org.junit", "org.springframework:");
        }
    }

    private static Set<String> flags(String option) {
        return Arrays.stream(System.getProperty("balsa.jvm.flags").strip().split("\\s+"))
                .filter(flag -> flag.startsWith(option))
                .map(flag -> flag.substring(option.length()).replace("=ALL-UNNAMED", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> words(String text) {
        return new TreeSet<>(Arrays.asList(text.split(" ")));
    }
}
