package io.balsa.statemachine.internal.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.RequestTrace;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The stages of a request, in whichever order the threads of the node report them. */
class ServedRequestTest {
    private final ServedRequest request = new ServedRequest(
            NodeId.of("n1"), RequestTrace.NONE, new RequestName("kv put", "k"), new AtomicLong()::incrementAndGet);

    private void assertSucceeded() {
        request.answered(Optional.empty());
        assertThat(request.stages())
                .extracting(ServedRequest.Stage::name)
                .containsExactly("queue", "commit", "apply", "answer");
        assertThat(request.stages()).allMatch(ServedRequest.Stage::isDone);
    }

    /** Under load, the leader does not follow each command until it is committed. */
    @Test
    void anAppliedCommandIsCommitted() {
        request.appended(7);
        request.applied();
        assertSucceeded();
    }

    @Test
    void aWaitingSpanDoesNotRetainALongName() {
        assertThat(new RequestName("kv put", "k".repeat(1 << 20)).subject())
                .isEqualTo("k".repeat(RequestName.MAX_SUBJECT_LENGTH) + "…");
    }

    @Test
    void aCommitThatIsReportedLateCountsOnce() {
        request.appended(7);
        request.applied();
        request.committed();
        assertSucceeded();
    }
}
