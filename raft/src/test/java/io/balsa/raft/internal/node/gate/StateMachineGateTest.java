package io.balsa.raft.internal.node.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class StateMachineGateTest {
    private static final int TURNS = 20_000;

    private final StateMachineGate gate = new StateMachineGate();

    @Test
    void oneAtATime() {
        assertThat(gate.tryEnter()).isTrue();
        assertThat(gate.tryEnter()).isFalse();
        assertThat(gate.leave()).isFalse();
        assertThat(gate.enterOrComeNext()).isTrue();
        assertThat(gate.tryEnter()).isFalse();
        assertThat(gate.leave()).isFalse();
        assertThat(gate.tryEnter()).isTrue();
    }

    @Test
    void theOwnerComesNextAfterItWasThere() {
        assertThat(gate.tryEnter()).isTrue();
        assertThat(gate.enterOrComeNext()).isFalse();
        assertThat(gate.enterOrComeNext()).isFalse();
        assertThat(gate.leave()).as("it must be told").isTrue();
        assertThat(gate.tryEnter()).as("it has its turn").isFalse();
        assertThat(gate.enterOrComeNext()).isTrue();
        assertThat(gate.leave()).isFalse();
        assertThat(gate.tryEnter()).isTrue();
    }

    @Test
    void aSharedReaderThatHasWaitedPrecedesTheNextCommand() {
        SharedReaders readers = new SharedReaders(() -> {});
        assertThat(readers.excludeOrDrain(0)).isTrue();
        assertThat(readers.tryEnter()).isEqualTo(SharedReaders.NO_SLOT);
        ReaderTicket ticket = ReaderTicket.ofCurrentThread();
        readers.enqueue(ticket);
        assertThat(ticket.tryClaim(readers)).isFalse();
        readers.admit();

        assertThat(readers.excludeOrDrain(0)).isFalse();
        assertThat(ticket.tryClaim(readers)).isTrue();
        readers.leave(ticket);
        assertThat(readers.tryExclude()).as("the applier is next").isFalse();
        assertThat(readers.excludeOrDrain(0)).isTrue();
    }

    @Test
    void aReaderThatArrivedInAnEarlierPhaseDoesNotUndoItsPassingOver() {
        ReaderTicket ticket = ReaderTicket.ofCurrentThread();
        assertThat(ticket.tryPassOver(3)).isTrue();
        ticket.block(1);
        assertThat(ticket.isWaking(3)).isFalse();
    }

    /** Two readers never stop. The applier gets all of its turns nevertheless, and never two threads are inside. */
    @Test
    void readersKeepTheOwnerNeitherOutNorCompany() {
        AtomicBoolean over = new AtomicBoolean();
        AtomicBoolean inside = new AtomicBoolean();
        Semaphore owner = new Semaphore(0);
        CompletableFuture<Long> first = CompletableFuture.supplyAsync(() -> read(over, inside, owner));
        CompletableFuture<Long> second = CompletableFuture.supplyAsync(() -> read(over, inside, owner));
        int turns = 0;
        while (turns < TURNS) {
            if (gate.enterOrComeNext()) {
                meetNobody(inside);
                turns++;
                gate.leave();
            } else {
                owner.acquireUninterruptibly();
            }
        }
        over.set(true);
        assertThat(first.join() + second.join()).isNotNegative();
    }

    private long read(AtomicBoolean over, AtomicBoolean inside, Semaphore owner) {
        long reads = 0;
        while (!over.get()) {
            if (gate.tryEnter()) {
                meetNobody(inside);
                reads++;
                if (gate.leave()) {
                    owner.release();
                }
            }
        }
        return reads;
    }

    private static void meetNobody(AtomicBoolean inside) {
        if (!inside.compareAndSet(false, true)) {
            throw new AssertionError("two are in");
        }
        inside.set(false);
    }
}
