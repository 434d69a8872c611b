package io.balsa.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the Spring Boot example's Dockerfile in a directory, which stands for the image. */
class DockerfileIT {
    private static final Path CONTEXT = Path.of("spring-boot");
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @TempDir
    private Path image;

    @TempDir
    private Path outside;

    @Test
    void theManualShowsIt() throws IOException {
        assertThat(Files.readString(Path.of("../docs/reference/spring-containers.md")))
                .contains(Files.readString(CONTEXT.resolve("Dockerfile")));
    }

    @Test
    @Tag("full")
    void theImageHasACacheButNoDataAndStartsAsAnyNode() throws Exception {
        for (List<String> copy : instructions("COPY")) {
            Files.copy(CONTEXT.resolve(copy.getFirst()), image.resolve(copy.getLast()));
        }
        for (List<String> command : instructions("RUN")) {
            Process step = start(command, Map.of());
            try {
                assertThat(step.waitFor(TIMEOUT)).as(output()).isTrue();
                assertThat(step.exitValue()).as(output()).isZero();
            } finally {
                step.destroyForcibly();
            }
        }
        assertThat(output()).containsOnlyOnce("this is a training run");
        try (Stream<Path> files = Files.list(image)) {
            assertThat(files).containsExactlyInAnyOrder(image.resolve("shop.jar"), image.resolve("shop"));
        }

        Process shop = start(
                instructions("ENTRYPOINT").getFirst(),
                Map.of(
                        // In this mode, the JVM does not start unless it can use the cache.
                        "JDK_JAVA_OPTIONS", "-Xmx512m -XX:+UseG1GC -XX:AOTMode=on",
                        "BALSA_NODE_ID", "n2",
                        "BALSA_NODES", "n2=127.0.0.1:" + freePort(),
                        "SPRING_DATASOURCE_URL", "jdbc:h2:mem:shop"));
        try {
            Awaitility.await().atMost(TIMEOUT).until(() -> !shop.isAlive() || output().contains("Started Shop"));
            assertThat(output()).contains("Started Shop").doesNotContain("training run");
            assertThat(image.resolve("data/n2")).isNotEmptyDirectory();
        } finally {
            shop.destroyForcibly().waitFor();
        }
    }

    /** The words of each such instruction. None of them has a space. */
    private static List<List<String>> instructions(String name) throws IOException {
        return Files.readString(CONTEXT.resolve("Dockerfile"))
                .replace("\\\n", " ")
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> List.of(line.substring(name.length())
                        .replaceAll("[\\[\\]\",]", "")
                        .strip()
                        .split(" +", -1)))
                .toList();
    }

    private Process start(List<String> words, Map<String, String> variables) throws IOException {
        List<String> command = new ArrayList<>(words);
        command.set(
                0,
                Path.of(System.getProperty("java.home"), "bin", words.getFirst())
                        .toString());
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(image.toFile())
                .redirectErrorStream(true)
                .redirectOutput(outside.resolve("output").toFile());
        builder.environment().putAll(variables);
        return builder.start();
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private String output() throws IOException {
        return Files.readString(outside.resolve("output"));
    }
}
