package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testrules.TestTimeouts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** An application in a JVM of its own, for tests of how its process exits. */
final class ApplicationProcess implements AutoCloseable {
    private final Path log;
    private final Process process;

    /**
     * @param properties system properties, each as {@code name=value}
     * @param missingJars parts of the names of the jars that the application lacks
     */
    ApplicationProcess(Class<?> main, Path log, List<String> properties, String... missingJars) throws IOException {
        this.log = log;
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dspring.main.banner-mode=off",
                "-Dspring.main.web-application-type=none"));
        properties.forEach(property -> command.add("-D" + property));
        command.add(main.getName());
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        // It is too long for a command line of Windows.
        builder.environment()
                .put(
                        "CLASSPATH",
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                                .filter(entry -> Stream.of(missingJars).noneMatch(entry::contains))
                                .collect(Collectors.joining(File.pathSeparator)));
        process = builder.start();
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    void awaitOutput(String text) throws IOException {
        Awaitility.await().until(() -> !process.isAlive() || output().contains(text));
        assertThat(output()).contains(text);
    }

    int awaitExit() throws IOException, InterruptedException {
        assertThat(process.waitFor(TestTimeouts.DEFAULT)).as(output()).isTrue();
        return process.exitValue();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
