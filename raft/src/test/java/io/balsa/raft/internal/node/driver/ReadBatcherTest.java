package io.balsa.raft.internal.node.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import java.util.List;
import java.util.Optional;
import org.agrona.collections.MutableLong;
import org.junit.jupiter.api.Test;

class ReadBatcherTest {
    private static final NodeId LEADER = NodeId.of("n1");
    private static final NodeId SELF = NodeId.of("n2");

    @Test
    void aResponseToAnEarlierRunWithTheSameSeedConfirmsNoRead() {
        Input late = responseTo(readingFollower(1_000_000));
        RaftCore restarted = readingFollower(2_000_000);
        Input current = responseTo(restarted);
        restarted.step(late);
        assertThat(restarted.ready().reads()).isEmpty();
        restarted.step(current);
        assertThat(restarted.ready().reads()).hasSize(1);
    }

    private static RaftCore readingFollower(long startNanos) {
        RaftCore core = new RaftCore(
                CoreOptions.of(SELF, List.of(LEADER, SELF), 100, 500, 7),
                new HardState(1, Optional.empty()),
                Optional.empty(),
                new MemoryLogStorage());
        ReadBatcher unused = new ReadBatcher(core, null, new MutableLong(), startNanos);
        core.step(new Input.Receive(new Message.AppendEntries(LEADER, SELF, 1, 0, 0, List.of(), 0, 0, 1)));
        core.ready();
        core.step(new Input.ReadIndex(1));
        return core;
    }

    private static Input responseTo(RaftCore follower) {
        Message.ReadIndexRequest request = (Message.ReadIndexRequest)
                follower.ready().messagesAfterHardState().get(0);
        return new Input.Receive(new Message.ReadIndexResponse(LEADER, SELF, 1, request.requestId(), 0));
    }
}
