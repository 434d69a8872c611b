package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A request for a member arrives just before its server leads. All tasks of the node run in turns on the thread of the test. */
class RequestDuringElectionTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final String ADDRESS = "host:1";
    private static final ClientRequest WITH_THE_ADDRESS_OF_ANOTHER =
            new ClientRequest.ChangeMembership(new MembershipChange.AddLearner(NodeId.of("n2"), ADDRESS));

    private final List<Task> tasks = new ArrayList<>();
    private final List<CompletableFuture<ClientResponse>> answers = new ArrayList<>();
    private long nowNanos;

    private final RaftNode node = RaftNode.builder(N1)
            .initialConfiguration(Configuration.of(List.of(N1)))
            .log(new TestLog())
            .hardState(new TestHardState())
            .stateMachine(new TestMachine())
            .transport(new AskingTransport())
            .clock(() -> nowNanos)
            .options(RaftOptions.builder().handoverTimeout(Duration.ZERO).build())
            .dutyRunner(name -> new HandSlot())
            .daemon(true)
            .build();

    @AfterEach
    void close() {
        node.close();
    }

    private void settle() {
        while (tasks.stream().mapToInt(Task::doWork).sum() > 0) {
            // Each turn may give another task work.
        }
    }

    @Test
    void aRequestThatTheServerTookBeforeItLedIsNotCarriedOutUnchecked() {
        nowNanos += TimeUnit.SECONDS.toNanos(2);
        node.start();
        nowNanos += TimeUnit.MILLISECONDS.toNanos(1);
        settle();
        assertThat(node.status().role()).isEqualTo(Role.LEADER);
        assertThat(answers).singleElement().satisfies(answer -> assertThat(answer)
                .isCompletedWithValue(new ClientResponse.NotLeader(node.status().leader())));
        assertThat(node.members().members()).containsExactly(N1);
        assertThat(node.submit(WITH_THE_ADDRESS_OF_ANOTHER))
                .isCompletedWithValue(new ClientResponse.Refused(false, "n1 is reached at host:1 already"));
    }

    /** The driver asks it for moved members after its core was elected, and before other threads can see that. */
    private final class AskingTransport extends RecordingTransport {
        @Override
        public Optional<String> addressOf(NodeId server) {
            return server.equals(N1) ? Optional.of(ADDRESS) : Optional.empty();
        }

        @Override
        public Map<NodeId, String> movedMembers() {
            if (answers.isEmpty()) {
                assertThat(node.status().role()).isEqualTo(Role.FOLLOWER);
                answers.add(node.submit(WITH_THE_ADDRESS_OF_ANOTHER));
            }
            return Map.of();
        }
    }

    private final class HandSlot implements TaskSlot {
        @Override
        public void start(Task task, Consumer<Throwable> onFailure) {
            task.onStart();
            tasks.add(task);
        }

        @Override
        public void signal() {
            // All tasks get turns until none has work.
        }

        @Override
        public void stop() {
            // The test gives no more turns.
        }

        @Override
        public boolean join(long millis) {
            return true;
        }

        @Override
        public boolean isCurrent() {
            return false;
        }
    }
}
