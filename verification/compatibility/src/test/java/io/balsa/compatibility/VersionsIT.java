package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.compatibility.Program.Ended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs three nodes and a lock in one process, with different versions of Java and of the libraries. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("full")
class VersionsIT {
    private static Program program;

    @BeforeAll
    static void compile(@TempDir Path classes) throws IOException {
        System.out.println(Jdk.describeAll());
        program = Program.compile(classes);
    }

    static Stream<Arguments> places() throws IOException {
        List<Arguments> places = new ArrayList<>();
        for (Jdk jdk : Jdk.all()) {
            for (Libraries libraries : EnumSet.complementOf(EnumSet.of(Libraries.OLD_LOG))) {
                places.add(Arguments.of(jdk, libraries));
            }
        }
        return places.stream();
    }

    @ParameterizedTest
    @MethodSource("places")
    void itWorksOnTheClassPath(Jdk jdk, Libraries libraries, @TempDir Path directory) throws Exception {
        Ended ended = program.runOnClassPath(Program.THREE_NODES, jdk, withoutLog(libraries), directory);
        expectSuccess(libraries, ended);
    }

    @ParameterizedTest
    @MethodSource("places")
    void itWorksAsAModule(Jdk jdk, Libraries libraries, @TempDir Path directory) throws Exception {
        Ended ended = program.runAsModule(jdk, withoutLog(libraries), directory);
        expectSuccess(libraries, ended);
    }

    private static void expectSuccess(Libraries libraries, Ended ended) {
        if (libraries == Libraries.SPRING_BOOT_3) {
            // Java warns of methods that Netty 4.1 and Protobuf 3 call, with or without Balsa.
            assertThat(ended.errors()).allMatch(line -> line.startsWith("WARNING: "));
        } else {
            assertThat(ended.errors()).isEmpty();
        }
        assertThat(ended.output()).containsExactly("locked, valid: true", "closed, threads left: []");
        assertThat(ended.exitCode()).isZero();
    }

    @Test
    void aMainThatReturnsLetsTheNodesGoOn(@TempDir Path directory) throws Exception {
        Ended ended = program.runOnClassPath(
                Program.THREE_NODES, Jdk.ofThisTest(), withoutLog(Libraries.OWN), directory, "return");
        assertThat(ended.output()).containsExactly("locked, valid: true", "the process ends, nodes closed: true");
        assertThat(ended.exitCode()).isZero();
    }

    @Test
    void whatGoesWrongReachesTheCallerWithoutAnyBindingOfSlf4j(@TempDir Path directory) throws Exception {
        Ended ended = program.runOnClassPath(Program.FAILURES, Jdk.ofThisTest(), Libraries.OWN.jars(), directory);
        assertThat(ended.errors()).allMatch(line -> line.startsWith("SLF4J"));
        assertThat(ended.output()).hasSize(3);
        assertThat(ended.output().get(0)).startsWith("can't listen on 127.0.0.1:");
        assertThat(ended.output().get(1)).contains(directory.resolve("data").toString(), "in use");
        assertThat(ended.output().get(2)).isEqualTo("unharmed");
    }

    @Tag("case-110")
    @ParameterizedTest
    @ValueSource(strings = {"netty-common", "netty-buffer"})
    void jarsOfNettyThatDoNotFitTogetherAreNamedWithTheirVersions(String artifact, @TempDir Path directory)
            throws Exception {
        Ended ended = program.runOnClassPath(
                Program.THREE_NODES,
                Jdk.ofThisTest(),
                Libraries.OWN.withOneOf(Libraries.SPRING_BOOT_3, artifact),
                directory);
        assertThat(ended.errors()).anySatisfy(line -> assertThat(line)
                .contains(
                        "Balsa does not work with Netty 4.1.", "(" + artifact + ") beside 4.2.", "io.netty:netty-bom"));
        assertThat(ended.exitCode()).isNotZero();
    }

    @Tag("case-110")
    @Test
    void anSlf4jThatLogsNothingIsNamedWithTheBindingThatItIgnores(@TempDir Path directory) throws Exception {
        Ended ended =
                program.runOnClassPath(Program.THREE_NODES, Jdk.ofThisTest(), withoutLog(Libraries.OLD_LOG), directory);
        assertThat(ended.errors())
                .filteredOn(line -> line.contains("Nothing is logged"))
                .singleElement()
                .asString()
                .contains("slf4j-api 1.7.36", "slf4j-nop-2.", "org.slf4j:slf4j-api");
        assertThat(ended.exitCode()).isZero();
    }

    private static List<Path> withoutLog(Libraries libraries) throws IOException {
        List<Path> jars = new ArrayList<>(libraries.jars());
        jars.addAll(Libraries.noLog());
        return jars;
    }
}
