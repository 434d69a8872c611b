package io.balsa.raft.internal.node.reads;

import io.balsa.raft.internal.node.apply.Applier;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Limits the bytes and the time of the answers that the {@link Applier} builds in one turn, so that large or slow reads do not delay committed entries, such as
 * keep-alives. Further reads whose index is applied wait here, in order. Guarded by the {@code StateMachineGate}.
 */
final class ReadBacklog {
    private static final long MAX_ANSWER_BYTES_PER_TURN = 1 << 20;
    private static final long MAX_NANOS_PER_TURN = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int MAX_READS_PER_TURN = 256;

    /** A read with a very short timeout still expects the present answer, so it is executed until it is this late. */
    private static final long MAX_OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Deque<ReadRequest> reads = new ArrayDeque<>();
    private long answerBytes;
    private long spentNanos;

    void beginTurn() {
        answerBytes = 0;
        spentNanos = 0;
    }

    /** @param answer what a query has returned; may be null */
    void count(byte[] answer) {
        answerBytes += answer == null ? 0 : answer.length;
    }

    void countBytes(int bytes) {
        answerBytes += bytes;
    }

    /** @param nanos how long a query has run */
    void countTime(long nanos) {
        spentNanos += nanos;
    }

    boolean isTurnOver() {
        return answerBytes >= MAX_ANSWER_BYTES_PER_TURN || spentNanos >= MAX_NANOS_PER_TURN;
    }

    boolean isDeferring() {
        return isTurnOver() || !reads.isEmpty();
    }

    /** Keeps the read if it may not be executed now. */
    boolean defers(ReadRequest read) {
        return isDeferring() && reads.add(read);
    }

    /** Keeps a batch whose turn is over before its last function. It goes on before all other reads. */
    void resumeLater(ReadRequest read) {
        reads.addFirst(read);
    }

    int size() {
        return reads.size();
    }

    /**
     * Executes reads for the rest of the turn.
     *
     * @return how many have left the backlog
     */
    int serve(Clock clock, Consumer<ReadRequest> execute) {
        int count = 0;
        for (; !reads.isEmpty() && !isTurnOver() && count < MAX_READS_PER_TURN; count++) {
            ReadRequest read = reads.remove();
            if (read.isAnswered()) {
                continue;
            }
            if (read.remainingNanos(clock.nanoTime()) < -MAX_OVERDUE_NANOS) {
                read.answer(new ClientResponse.ReadTimedOut());
            } else {
                execute.accept(read);
            }
        }
        return count;
    }
}
