package io.balsa.statemachine.internal.node;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the large results that sessions store for retries within their reserve. Small ones count as state.
 *
 * <p>A client acknowledges results only in order. If later results of many sessions filled the reserve, their earlier commands could never
 * run, and nothing would be acknowledged. So half of the reserve is only for commands whose predecessors are all acknowledged.
 *
 * <p>Thread-safe.
 */
final class ResultLimit {
    private static final int MAX_WAITING_SESSIONS = 10_000;

    /**
     * What the sessions with a rejected command have acknowledged since. A retry has the bytes of the first attempt, whose acknowledgement is
     * outdated.
     */
    private final Map<Long, Long> acknowledged = new ConcurrentHashMap<>();

    /** Whether no session waits. Only then may commands without a large result bypass {@link #admits}. */
    boolean isIdle() {
        return acknowledged.isEmpty();
    }

    /**
     * Decides on a command. Must see all commands, since any of them may acknowledge results.
     *
     * @param bytesSoon the large results that are stored, and those of the commands in flight including this one
     */
    boolean admits(CommandCost cost, long bytesSoon, long reserveBytes) {
        if (!acknowledged.isEmpty()) {
            if (bytesSoon <= reserveBytes / 4 || acknowledged.size() > MAX_WAITING_SESSIONS) {
                acknowledged.clear();
            }
            acknowledged.computeIfPresent(cost.session(), (session, known) -> Math.max(known, cost.acknowledged()));
        }
        if (cost.resultBytes() == 0 || bytesSoon <= reserveBytes / 2) {
            return true;
        }
        boolean isNext = cost.acknowledgesAll()
                || cost.sequence() <= acknowledged.merge(cost.session(), cost.acknowledged(), Math::max) + 1;
        return isNext && bytesSoon <= reserveBytes;
    }
}
