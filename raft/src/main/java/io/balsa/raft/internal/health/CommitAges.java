package io.balsa.raft.internal.health;

import io.balsa.raft.core.MemberProgress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Remembers what was committed 3 s ago. A follower that lacks any of that is behind, however few the entries are.
 *
 * <p>The leader must judge this. A follower that has just restarted does not know what it lacks, and on a slow
 * link the leader's report waits behind the entries. Followers keep the ages too, so that a new leader can judge at
 * once. Not thread-safe.
 */
public final class CommitAges {
    /** The {@link MemberProgress#mode} of a follower that responds and is behind. */
    public static final String BEHIND = "BEHIND";

    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Commits within this time share a mark, which bounds the number of marks. */
    private static final long SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The entries up to the index were committed before that time. */
    private static final class Mark {
        final long untilNanos;
        long index;

        Mark(long untilNanos) {
            this.untilNanos = untilNanos;
        }
    }

    private final Deque<Mark> marks = new ArrayDeque<>();
    private long latestIndex;
    /** The last entry that was committed at least 3 s before the last observation. */
    private long overdueIndex;

    /** Notes the commit index at a time. */
    public void observe(long commitIndex, long nowNanos) {
        while (!marks.isEmpty() && nowNanos - marks.peekFirst().untilNanos >= MAX_AGE_NANOS) {
            overdueIndex = marks.removeFirst().index;
        }
        if (commitIndex > latestIndex) {
            latestIndex = commitIndex;
            if (marks.isEmpty() || nowNanos - marks.peekLast().untilNanos > 0) {
                marks.addLast(new Mark(nowNanos + SPACING_NANOS));
            }
            marks.peekLast().index = commitIndex;
        }
    }

    /** Whether a follower is behind. One that is silent, or whose log is still unknown, has another problem. */
    public boolean isBehind(MemberProgress follower) {
        return follower.matchIndex() > 0
                && follower.matchIndex() < overdueIndex
                && follower.silentMillis() < HealthVerdict.SILENT_MILLIS;
    }

    /** Whether a leader's status shows a follower as behind. One that gets a snapshot lacks compacted entries. */
    public static boolean isReportedBehind(MemberProgress follower) {
        return follower.mode().equals(BEHIND)
                || (follower.mode().equals("SNAPSHOT") && follower.silentMillis() < HealthVerdict.SILENT_MILLIS);
    }

    /** The problem of a member that is behind. */
    public static String describe(String member) {
        return "node " + member + " is behind its leader, and lacks committed entries: wait until it has caught up,"
                + " or check its network and its disk";
    }
}
