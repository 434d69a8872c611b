package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.CapOptions;
import io.balsa.raft.assembly.LocalPorts;
import io.balsa.server.node.CapStart;
import io.balsa.statemachine.node.CoordinationNode;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs written against released versions compile and run unchanged. Each throws an exception if a result has changed. */
class ReleasedProgramsTest {
    /** These take the address of a node. The others start nodes themselves, and take a free port. */
    private static final Set<String> CLIENTS = Set.of("Remote", "Maps");

    @TempDir
    private Path classes;

    static Stream<Arguments> programs() {
        return Release.all().stream().flatMap(release -> release.programs().stream()
                .map(source -> Arguments.of(release, source.getFileName().toString(), source)));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("programs")
    void aReleasedProgramRuns(Release release, String file, Path source) throws Exception {
        compile(source.toFile());
        String program = file.replace(".java", "");
        if (CLIENTS.contains(program)) {
            runBesideANode(program);
        } else {
            run(program, Integer.toString(LocalPorts.free()));
        }
    }

    private void compile(File source) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            List<String> options = List.of("-d", classes.toString(), "-proc:none", "-nowarn", "--release", "17");
            assertThat(compiler.getTask(null, files, null, options, null, files.getJavaFileObjects(source))
                            .call())
                    .isTrue();
        }
    }

    private void runBesideANode(String program) throws Exception {
        CapOptions options = CapOptions.read(Map.of("cap.maps.soft", "ap"));
        try (CapStart maps = new CapStart(Optional.of(options));
                CoordinationNode node = CoordinationNode.builder("n1")
                        .member("n1", "127.0.0.1:" + LocalPorts.free())
                        .clientService(maps::before)
                        .inMemory()
                        .start()) {
            maps.begin(node);
            run(program, node.clientAddress().toString());
        }
    }

    private void run(String program, String argument) throws Exception {
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            loader.loadClass(program).getMethod("main", String[].class).invoke(null, (Object) new String[] {argument});
        }
    }
}
