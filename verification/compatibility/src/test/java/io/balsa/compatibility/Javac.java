package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Compiles a directory of sources. */
final class Javac {
    private Javac() {}

    /** Returns the class path that runs them. */
    static List<Path> compile(Path sources, Path classes, List<Path> libraries) throws IOException {
        List<Path> path = Stream.concat(Stream.of(classes), libraries.stream()).toList();
        compile(sources, classes, "--class-path", path);
        return path;
    }

    static void compile(Path sources, Path classes, String pathOption, List<Path> path) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("--release", "25", "-encoding", "UTF-8", "-parameters", "-proc:none"));
        arguments.addAll(List.of("-d", classes.toString(), pathOption, Program.joined(path)));
        try (Stream<Path> files = Files.walk(sources)) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
        }
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int exitCode =
                ToolProvider.findFirst("javac").orElseThrow().run(writer, writer, arguments.toArray(String[]::new));
        assertThat(exitCode).as("%s", output).isZero();
    }
}
