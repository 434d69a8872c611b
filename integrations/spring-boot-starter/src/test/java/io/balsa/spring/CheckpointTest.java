package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applications that start with {@code spring.context.checkpoint=onRefresh}, which Spring reads once per JVM. */
@Tag("slow")
class CheckpointTest {
    private static final String REASON = "can't be checkpointed with CRaC";

    /** This JVM has no CRaC, so Spring fails in this way once it gets to the checkpoint. */
    private static final String AT_THE_CHECKPOINT = "Checkpoint on refresh requires a CRaC-enabled JVM";

    @TempDir
    private Path image;

    @TempDir
    private Path logs;

    /** @param properties separated by spaces */
    private String build(String properties) throws Exception {
        List<String> all = new ArrayList<>(List.of(
                "spring.context.checkpoint=onRefresh",
                "balsa.node-id=n1",
                "balsa.data-directory=" + image.resolve("data"),
                "balsa.nodes.n1=" + TestPorts.address()));
        all.addAll(List.of(properties.split(" ", -1)));
        try (ApplicationProcess run =
                new ApplicationProcess(TrainingSetupTest.Application.class, logs.resolve("log"), all)) {
            assertThat(run.awaitExit()).as(run.output()).isEqualTo(1);
            return run.output();
        }
    }

    @Test
    void aNodeFailsTheBuildBeforeItStarts() throws Exception {
        assertThat(build("balsa.mode=embedded")).contains(REASON, "AOT cache").doesNotContain("> node");
        assertThat(image).isEmptyDirectory();
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "balsa.mode=auto",
                "balsa.in-memory=true",
                "balsa.testing.redirect=false",
                "spring.context.exit=onRefresh",
                "own=true balsa.cluster-id=shop"
            })
    void soDoesEveryOtherKindOfNode(String properties) throws Exception {
        assertThat(build(properties)).contains(REASON).doesNotContain(AT_THE_CHECKPOINT);
        assertThat(image).isEmptyDirectory();
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"balsa.mode=client", "balsa.mode=auto balsa.node-id=unlisted", "balsa.enabled=false"})
    void anApplicationWithoutANodeGetsToTheCheckpoint(String properties) throws Exception {
        assertThat(build(properties)).contains("> node none", AT_THE_CHECKPOINT).doesNotContain(REASON);
    }
}
