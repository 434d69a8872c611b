package io.balsa.statemachine.internal.machine;

import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Progress;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.state.tables.ParkedReads;

/**
 * Advances the cursors of quiet watches, so that they can resume on any server. Progress travels in order with the events of its watch, so it
 * can't overtake one. Its rate is bounded, whatever the number of watches.
 */
final class WatchProgress {
    private static final long MIN_ROUTINE_MILLIS = 1_000;
    private static final long ROUTINE_RESPONSES_PER_SECOND = 20;

    /** The rate while cursors are about to fall out of the history. */
    private static final long URGENT_RESPONSES_PER_SECOND = 10_000;

    /** A cursor advances before this part of a history is newer than it. */
    private static final double MAX_TURNOVER = 0.25;

    private final ParkedReads parkedReads;
    private long sentMillis;
    private double sentTurnover;
    private boolean hasNewSnapshot;

    WatchProgress(ParkedReads parkedReads) {
        this.parkedReads = parkedReads;
    }

    static byte[] through(long index) {
        return Answer.newBuilder()
                .setProgress(Progress.newBuilder().setThroughIndex(index))
                .build()
                .toByteArray();
    }

    /** After a restart, the history of a server begins at its snapshot. The other servers take theirs at about the same index. */
    void snapshotTaken() {
        hasNewSnapshot = true;
    }

    /**
     * Called after each entry, before the woken reads are answered.
     *
     * @param hasNewRights the node checks the permission of a watch when it has a response, so all of them get one
     */
    void applied(CoordinationState state, boolean hasNewRights) {
        long reads = parkedReads.size();
        if (reads == 0) {
            return;
        }
        long elapsedMillis = state.clock().millis() - sentMillis;
        double turnover =
                state.keyValues().table().history().turnover() + state.history().turnover();
        // The turnover starts over with a restore.
        boolean isUrgent = hasNewSnapshot || Math.abs(turnover - sentTurnover) >= MAX_TURNOVER;
        long intervalMillis = isUrgent
                ? reads * 1_000 / URGENT_RESPONSES_PER_SECOND
                : Math.max(MIN_ROUTINE_MILLIS, reads * 1_000 / ROUTINE_RESPONSES_PER_SECOND);
        if (hasNewRights || elapsedMillis >= intervalMillis) {
            parkedReads.notifyQuiet(
                    query -> query.getWithProgress() && (hasNewRights || hasIndexAsCursor(query)),
                    through(state.clock().index()));
            sentMillis = state.clock().millis();
            sentTurnover = turnover;
            hasNewSnapshot = false;
        }
    }

    /** Other watches compare the current state with what the client has seen, and need no history. */
    private static boolean hasIndexAsCursor(Query query) {
        return query.hasWatchKeys() || query.hasWatchServices();
    }
}
