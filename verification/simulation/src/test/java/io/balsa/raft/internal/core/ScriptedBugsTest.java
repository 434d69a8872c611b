package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulation.planted.MutantCompiler;
import io.balsa.simulation.planted.Planted;
import io.balsa.simulation.planted.PlantedBug;
import io.balsa.simulation.planted.PlantedBugs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows that the scripts of a case find the bug for which they were written. */
@Tag("slow")
@Tag("full")
class ScriptedBugsTest {
    static List<PlantedBug> bugs() throws IOException {
        return PlantedBugs.in("scripted.txt");
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void theScriptsOfItsCaseFindTheBug(PlantedBug bug) throws Exception {
        List<Script> scripts = scriptsOf(bug.cases().get(0));
        assertThat(scripts).isNotEmpty().allMatch(ScriptedBugsTest::passes);
        try (MutantCompiler compiler = new MutantCompiler()) {
            Planted planted = new Planted(compiler.compile(bug));
            try {
                assertThat(scripts).noneMatch(ScriptedBugsTest::passes);
            } finally {
                planted.remove();
            }
        }
    }

    private static List<Script> scriptsOf(int number) throws IOException {
        List<Script> scripts = new ArrayList<>();
        try (Stream<Path> files = Files.list(MutantCompiler.fileOf("raft/src/test/resources/scripts"))) {
            for (Path file : files.toList()) {
                scripts.add(Script.read(file));
            }
        }
        scripts.removeIf(script -> !script.text().contains("Case " + number + "."));
        return scripts;
    }

    private static boolean passes(Script script) {
        try {
            return script.play().equals(script.text());
        } catch (RuntimeException | AssertionError broken) {
            return false;
        }
    }
}
