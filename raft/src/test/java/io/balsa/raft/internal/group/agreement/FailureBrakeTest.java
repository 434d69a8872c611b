package io.balsa.raft.internal.group.agreement;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.FakeTimer;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FailureBrakeTest {
    private static final long FAILING = 7;
    private static final long OTHER = 8;
    private static final long RESTORE_MILLIS = 700;
    private static final ClientResponse APPLIED = new ClientResponse.Applied(1, new byte[0]);

    private final FakeTimer timer = new FakeTimer();
    private final FailureBrake brake = new FailureBrake(
            timer, RaftOptions.builder().maxPendingProposals(1_000).build());
    private final Queue<CompletableFuture<ClientResponse>> inLog = new ArrayDeque<>();
    private final List<Long> sequences = new ArrayList<>();

    private CompletableFuture<ClientResponse> send(long session, long sequence) {
        var command = new ClientRequest.Propose(SessionCommand.encode(session, sequence, 0, 0, new byte[1]));
        return brake.submit(command, _ -> {
            sequences.add(sequence);
            CompletableFuture<ClientResponse> response = new CompletableFuture<>();
            inLog.add(response);
            return response;
        });
    }

    private void undo(long millis) {
        timer.stall(millis);
        brake.undone(FAILING, "Add", TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private void sendMany(int count) {
        LongStream.rangeClosed(1, count)
                .forEach(sequence -> assertThat(send(FAILING, sequence)).isNotDone());
    }

    @Test
    void aRareFailureOfASmallStateDelaysNothing() {
        for (int i = 0; i < 100; i++) {
            undo(5);
            timer.advance(10);
        }

        assertThat(brake.isEngaged()).isFalse();
        assertThat(brake.warning()).isEmpty();
    }

    @Test
    void restoresTakeAtMostHalfOfTheTimeAndOtherSessionsPass() {
        long beganNanos = timer.nanoTime();
        undo(RESTORE_MILLIS);
        sendMany(20);

        var _ = send(OTHER, 100);
        assertThat(sequences).containsExactly(100L);
        inLog.clear();
        while (sequences.size() < 21) {
            timer.advance(1);
            while (!inLog.isEmpty()) {
                undo(RESTORE_MILLIS);
                inLog.remove().complete(APPLIED);
            }
        }

        // The last restore has not had its rest yet, and the first has had the allowance.
        assertThat(TimeUnit.NANOSECONDS.toMillis(timer.nanoTime() - beganNanos))
                .isBetween(41 * RESTORE_MILLIS - 100, 42 * RESTORE_MILLIS);
        assertThat(sequences.subList(1, 21)).isSorted();
        assertThat(brake.warning().orElseThrow()).contains("delays the commands", "Add");
    }

    @Test
    void aSessionWhoseCommandsSucceedIsFreeAgainAndTheWarningEnds() {
        undo(RESTORE_MILLIS);
        sendMany(600);
        timer.advance(RESTORE_MILLIS);

        int rounds = 0;
        for (; !inLog.isEmpty(); rounds++) {
            while (!inLog.isEmpty()) {
                inLog.remove().complete(APPLIED);
            }
            timer.advance(1);
        }
        var _ = send(FAILING, 601);

        assertThat(rounds).isEqualTo(9);
        assertThat(sequences).hasSize(601).isSorted();
        assertThat(brake.isEngaged()).isFalse();
        timer.advance(10_000);
        assertThat(brake.warning()).isEmpty();
    }

    @Test
    void theQueueIsBoundedAndEndsWithTheLeadership() {
        undo(RESTORE_MILLIS);
        sendMany(1_000);

        assertThat(send(FAILING, 1_001).join()).isInstanceOf(ClientResponse.Busy.class);
        brake.end();
        timer.advance(1);

        assertThat(sequences).hasSize(1_000);
    }
}
