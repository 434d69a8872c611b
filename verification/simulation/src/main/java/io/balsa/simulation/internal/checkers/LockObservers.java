package io.balsa.simulation.internal.checkers;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.core.LogEntry;
import io.balsa.simulation.ClientProcess;
import io.balsa.simulation.WorkloadContext;
import io.balsa.statemachine.internal.proto.LockHolder;
import io.balsa.statemachine.internal.proto.LockState;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.LockListener;
import io.balsa.statemachine.session.Session;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Checks every watch on a lock against the log. Each notification must be the state of the lock after some entry. It
 * must never be older than the previous notification, and never the same.
 */
public final class LockObservers {
    /** The holders of a lock from an entry on: their tokens, and the version in the notification. */
    private record Holders(long version, List<Long> tokens) {}

    private static final Holders NO_HOLDERS = new Holders(0, List.of());

    private final WorkloadContext context;
    private final Map<String, NavigableMap<Long, Holders>> timelines = new HashMap<>();
    private long told;

    public LockObservers(WorkloadContext context) {
        this.context = context;
    }

    /** The number of notifications. */
    public long told() {
        return told;
    }

    /** Called after each committed entry with each lock that it has touched. */
    void after(LogEntry entry, LockState lock) {
        List<Long> tokens =
                lock.getHoldersList().stream().map(LockHolder::getToken).toList();
        timelineOf(lock.getName()).put(entry.index(), new Holders(lock.getVersion(), tokens));
    }

    private NavigableMap<Long, Holders> timelineOf(String lock) {
        return timelines.computeIfAbsent(lock, name -> new TreeMap<>(Map.of(0L, NO_HOLDERS)));
    }

    public void watch(ClientProcess process, Session session, String lock) {
        session.locks().watch(lock, new Listener(process, lock));
    }

    /** One watch, and the index up to which it has reported. */
    private final class Listener implements LockListener {
        private final ClientProcess process;
        private final String lock;
        private Holders last;
        private long lastIndex;

        Listener(ClientProcess process, String lock) {
            this.process = process;
            this.lock = lock;
        }

        @Override
        public void onHolders(LockInfo info) {
            told++;
            Holders holders = new Holders(
                    info.version(),
                    info.holders().stream().map(holder -> holder.id().token()).toList());
            process.witness(info.version());
            process.note(() -> "is told that " + lock + " is held by " + holders.tokens());
            context.require(
                    !holders.equals(last),
                    "lock-watch",
                    () -> String.format(Locale.ROOT, "%s is told twice that %s has %s", process.name(), lock, holders));
            long index = firstIndexOf(holders);
            context.require(
                    index >= 0,
                    "lock-watch",
                    () -> String.format(
                            Locale.ROOT,
                            "%s is told that %s has %s, which it never had after entry %d",
                            process.name(),
                            lock,
                            holders,
                            lastIndex));
            last = holders;
            lastIndex = index;
        }

        /** The first entry after the last reported one at which the lock had these holders; -1 if there is none. */
        private long firstIndexOf(Holders holders) {
            NavigableMap<Long, Holders> timeline = timelineOf(lock);
            for (Map.Entry<Long, Holders> each :
                    timeline.tailMap(timeline.floorKey(lastIndex), true).entrySet()) {
                if (each.getValue().equals(holders)) {
                    return Math.max(lastIndex, each.getKey());
                }
            }
            return -1;
        }

        @Override
        public void onSessionLost() {
            // The same holders are reported a second time.
            last = null;
        }

        @Override
        public void onEnd(RequestException cause) {
            process.note(() -> "watch over " + lock + " ends: " + cause.getMessage());
        }
    }
}
