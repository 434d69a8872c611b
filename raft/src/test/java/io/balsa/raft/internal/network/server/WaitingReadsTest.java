package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryShare;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads that the node answers later, or never. The test is the event loop. */
class WaitingReadsTest {
    private static final int MIB = 1 << 20;

    private final MemoryBudget memory = MemoryBudget.ofHeap(MemoryBudget.MIN_HEAP_BYTES);
    private final MemoryShare responses = memory.share(MemoryBudget.Use.RESPONSES);
    private final ClientCapacity capacity = new ClientCapacity(memory, Tls.NONE);
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final WaitingReads waiting = new WaitingReads(capacity, new AnswerWindow(capacity), loop::add);
    private final List<Long> executed = new ArrayList<>();

    private WaitingReads.Read read(long id) {
        return new WaitingReads.Read(600_000) {
            @Override
            long id() {
                return id;
            }

            @Override
            void execute() {
                executed.add(id);
            }

            @Override
            void reject(ClientResponse response) {
                throw new AssertionError(response);
            }
        };
    }

    private void runLoop() {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }

    @BeforeEach
    void dropOneAnswerAndDeferReads() {
        waiting.add(read(0), MIB);
        for (int id = 1; id <= 100; id++) {
            waiting.defer(read(id));
        }
        runLoop();
    }

    @Test
    void eachAnswerThatFitsLetsTwoReadsFollow() {
        assertThat(executed).containsExactlyInAnyOrder(0L, 1L, 2L);
        waiting.answered(1);
        runLoop();
        assertThat(executed).containsExactlyInAnyOrder(0L, 1L, 2L, 3L, 4L);
    }

    @Test
    void parkedReadsDoNotBlockTheOthers() {
        for (int i = 0; i < 5; i++) {
            assertThat(waiting.check()).isTrue();
        }
        assertThat(executed).hasSize(101);
        assertThat(waiting.isFull()).isFalse();
    }

    @Test
    void aReservationOutlastsASlowAnswerButNotAParkedRead() {
        for (int i = 0; i < 9; i++) {
            assertThat(waiting.check()).isTrue();
        }
        assertThat(responses.usedBytes()).isEqualTo(MIB);
        assertThat(waiting.check()).isFalse();
        assertThat(responses.usedBytes()).isZero();
    }
}
