package io.balsa.testrules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** What {@code scripts/check} selects for a change. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the script needs bash")
class CheckScriptTest {
    @Test
    void aSourceSelectsOnlyItsInnermostModule() throws Exception {
        assertThat(plan(0, "lock/src/main/module/module-info.java")).containsExactly("check: lock: mvn test -Pchecks");
        assertThat(plan(0, "examples/mistakes", "raft"))
                .containsExactly("check: examples/mistakes raft: mvn verify -Pchecks");
    }

    @Test
    void aThoroughCheckAddsIndirectDependentsAndSlowTests() throws Exception {
        List<String> plan = plan(0, "--thorough", "backends");
        assertThat(plan).hasSize(2).allSatisfy(line -> assertThat(line)
                .contains(" lock ", " cap ", " server ")
                .doesNotContain(" raft ", " statemachine "));
        assertThat(plan.get(1)).contains("-Pslow");
    }

    @Test
    void aPageSelectsTheTestsThatReadIt() throws Exception {
        assertThat(plan(0, "docs/reference/cap.md"))
                .singleElement()
                .asString()
                .contains(": mvn test -Pquick -Dtest=")
                .contains("CapDocumentTest", "DocumentsTest", "ManualTest", "PlainWordsTest")
                .doesNotContain("SagaExampleTest");
    }

    @Test
    void theRootPomSelectsEveryModule() throws Exception {
        assertThat(plan(0, "pom.xml")).singleElement().asString().contains(" bench ", " raft ", " verification/fuzz ");
    }

    @Test
    void aMisspelledPathFailsInsteadOfCheckingNothing() throws Exception {
        assertThat(plan(2, "lcok")).containsExactly("check: lcok does not exist");
    }

    private static List<String> plan(int exitCode, String... arguments) throws Exception {
        ProcessBuilder check = new ProcessBuilder("bash", "scripts/check", "--dry-run");
        check.command().addAll(List.of(arguments));
        Process process =
                check.directory(new File("../..")).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output.lines().toList();
    }
}
