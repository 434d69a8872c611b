package io.balsa.raft.internal.node.leadership;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.node.Leadership;
import io.balsa.raft.port.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Knows the last leaders of a server, and since when it has the present one, or none. It is in memory only. The driver notes changes, and
 * any thread may ask.
 */
public final class LeaderHistory {
    /** Earlier leaderships are forgotten. The present one counts. */
    static final int MOST = 100;

    private final Clock clock;
    private final Supplier<Instant> timeOfDay;
    /** The earlier leaderships, the last one first. */
    private final Deque<Leadership> ended = new ArrayDeque<>();

    private Optional<Known> present = Optional.empty();
    /** Since when the leader is the same server, or since when there is none. */
    private long sinceNanos;

    /**
     * Whether the current leader has sent entries or a heartbeat, last at {@link #heardNanos}. Only the driver uses the
     * two.
     */
    private boolean wasHeard;

    private long heardNanos;
    /** When the last leadership ended, or else when the server started. */
    private long endedNanos;

    /** The leader that the server knows. */
    private record Known(NodeId leader, long term, Instant began, long beganNanos, Duration leaderlessBefore) {}

    public LeaderHistory(Clock clock) {
        this(clock, SystemClock.INSTANCE::timeOfDay);
    }

    /** @param timeOfDay for people to read; nothing is decided by it */
    LeaderHistory(Clock clock, Supplier<Instant> timeOfDay) {
        this.clock = clock;
        this.timeOfDay = timeOfDay;
        sinceNanos = clock.nanoTime();
        endedNanos = sinceNanos;
    }

    /**
     * By the driver only. A server keeps a dead leader until its election timeout, so a leadership ends with its last
     * message, and not when the server notices.
     */
    public void heardFrom(NodeId sender) {
        if (present.isPresent() && present.get().leader().equals(sender)) {
            wasHeard = true;
            heardNanos = clock.nanoTime();
        }
    }

    /** By the driver only. An election without a result changes the term, and there is still no leader. */
    public synchronized void note(Ready.RoleChange change) {
        Optional<NodeId> before = present.map(Known::leader);
        boolean isSameTerm = present.isEmpty() || present.get().term() == change.term();
        if (change.leader().equals(before) && isSameTerm) {
            return;
        }
        long now = clock.nanoTime();
        present.ifPresent(known -> end(known, wasHeard ? heardNanos : now));
        wasHeard = false;
        Duration leaderless = Duration.ofNanos(now - endedNanos);
        present = change.leader().map(leader -> new Known(leader, change.term(), timeOfDay.get(), now, leaderless));
        if (!change.leader().equals(before)) {
            sinceNanos = now;
        }
    }

    private void end(Known known, long nanos) {
        if (ended.size() == MOST - 1) {
            ended.removeLast();
        }
        ended.addFirst(until(known, nanos));
        endedNanos = nanos;
    }

    private static Leadership until(Known known, long nanos) {
        return new Leadership(
                known.leader(),
                known.term(),
                known.began(),
                Duration.ofNanos(nanos - known.beganNanos()),
                known.leaderlessBefore());
    }

    /** For how long the leader has been the same server; without a leader, for how long there has been none. */
    public synchronized Duration unchanged() {
        return Duration.ofNanos(clock.nanosSince(sinceNanos));
    }

    /** The last leaderships, the latest first. */
    public synchronized List<Leadership> leaderships() {
        List<Leadership> all = new ArrayList<>();
        present.ifPresent(known -> all.add(until(known, clock.nanoTime())));
        all.addAll(ended);
        return List.copyOf(all);
    }
}
