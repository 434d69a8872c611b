package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The application in {@code src/test/program}, a module with two mains. */
final class Program {
    static final String THREE_NODES = "balsa.program.ThreeNodes";
    static final String FAILURES = "balsa.program.Failures";
    private static final Path SOURCE = Path.of(System.getProperty("basedir", ""), "src", "test", "program");
    private static final long TIMEOUT_SECONDS = 120;
    /** The number of ports that the mains need. */
    private static final int PORTS = 3;

    private final Path classes;

    private Program(Path classes) {
        this.classes = classes;
    }

    /**
     * How a process ended.
     *
     * @param output of standard output
     * @param errors of standard error
     */
    record Ended(int exitCode, List<String> output, List<String> errors) {}

    /** Compiles it against the jars as modules. */
    static Program compile(Path classes) throws IOException {
        Javac.compile(SOURCE, classes, "--module-path", Libraries.OWN.jars());
        return new Program(classes);
    }

    Ended runOnClassPath(String main, Jdk jdk, List<Path> jars, Path directory, String... arguments) throws Exception {
        List<Path> all = new ArrayList<>(jars);
        all.add(classes);
        return run(jdk, List.of("-cp", joined(all), main), directory, arguments);
    }

    Ended runAsModule(Jdk jdk, List<Path> jars, Path directory) throws Exception {
        List<Path> all = new ArrayList<>(jars);
        all.add(classes);
        return run(jdk, List.of("--module-path", joined(all), "--module", "balsa.program/" + THREE_NODES), directory);
    }

    /** Runs {@code java} with a directory and free ports as the first arguments of the program. */
    static Ended run(Jdk jdk, List<String> program, Path directory, String... arguments) throws Exception {
        return run(jdk, program, directory, PORTS, arguments);
    }

    static Ended run(Jdk jdk, List<String> program, Path directory, int ports, String... arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of(jdk.java(), "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(program);
        command.add(directory.resolve("data").toString());
        LocalPorts.free(ports).forEach(port -> command.add(port.toString()));
        command.addAll(List.of(arguments));
        Path output = directory.resolve("output");
        Path errors = directory.resolve("errors");
        Process process = new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        try {
            assertThat(process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                    .as("it ends; it said %s and %s", Files.readString(output), Files.readString(errors))
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        return new Ended(process.exitValue(), Files.readAllLines(output), Files.readAllLines(errors));
    }

    static String joined(List<Path> paths) {
        return paths.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }
}
