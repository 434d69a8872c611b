package io.balsa.server.events;

import static io.balsa.server.events.Capacity.mebibytes;

import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.MemoryUse;
import io.balsa.raft.port.StateSize;
import io.balsa.server.DurationFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Reports a disk, a replicated state, a share of the memory or a client port that is full, or nearly so. Not thread-safe. */
final class RoomEvents {
    private static final int NEARLY_FULL_PERCENT = 90;
    private static final int STATE_PERCENT = 80;
    /** With more free space than this, a large disk is not nearly full. */
    private static final long AMPLE_BYTES = 10L << 30;
    /** A burst of requests fills a share for a moment, which needs no operator. */
    private static final Duration EXHAUSTED_DELAY = Duration.ofSeconds(10);
    /** Clients that come and go at the limit must not write two lines each second. */
    private static final long CONNECTIONS_QUIET_NANOS = Duration.ofSeconds(30).toNanos();

    private final LastingCondition fullPort = new LastingCondition(Duration.ZERO);
    private final Map<String, LastingCondition> exhaustedShares = new HashMap<>();
    private long rejectedConnections;
    private OptionalLong portFullNanos = OptionalLong.empty();
    private final LastingCondition fullDisk = new LastingCondition(Duration.ZERO);
    private final LastingCondition fullState = new LastingCondition(Duration.ZERO);

    /** Returns the events since the last look. */
    List<Event> observe(Observation now) {
        List<Event> events = new ArrayList<>();
        disk(now).ifPresent(events::add);
        now.status().stateSize().flatMap(size -> state(now, size)).ifPresent(events::add);
        now.status().connections().flatMap(counts -> connections(now, counts)).ifPresent(events::add);
        now.status().memory().ifPresent(use -> use.shares()
                .forEach(share ->
                        share(now, share, use.exhausted().contains(share)).ifPresent(events::add)));
        return events;
    }

    private Optional<Event> connections(Observation now, ConnectionCounts counts) {
        // The port may have been full only between two looks.
        boolean wasFull = counts.isFull() || counts.rejected() > rejectedConnections;
        rejectedConnections = counts.rejected();
        if (wasFull) {
            portFullNanos = OptionalLong.of(now.nanoTime());
            return fullPort.holds(now.nanoTime())
                    .map(time ->
                            Event.warning(Capacity.ofConnections(now.status().id(), counts)));
        }
        if (now.nanoTime() - portFullNanos.orElse(now.nanoTime()) < CONNECTIONS_QUIET_NANOS) {
            return Optional.empty();
        }
        return fullPort.ended(now.nanoTime())
                .map(time -> Event.info("the client port accepts new clients again: " + counts.open() + " of "
                        + counts.max() + " connections are open"));
    }

    private Optional<Event> share(Observation now, MemoryUse.Share share, boolean isExhausted) {
        LastingCondition condition =
                exhaustedShares.computeIfAbsent(share.name(), name -> new LastingCondition(EXHAUSTED_DELAY));
        return isExhausted
                ? condition
                        .holds(now.nanoTime())
                        .map(time -> Event.warning(Capacity.ofShare(now.status().id(), share)))
                : condition
                        .ended(now.nanoTime())
                        .map(time -> Event.info("the memory for " + share.name() + " has capacity again, after "
                                + DurationFormat.round(time)));
    }

    private Optional<Event> disk(Observation now) {
        long used = now.diskBytes() - now.freeDiskBytes();
        boolean isNearlyFull = now.diskBytes() > 0
                && now.freeDiskBytes() < AMPLE_BYTES
                && percent(used, now.diskBytes()) >= NEARLY_FULL_PERCENT;
        if (!isNearlyFull) {
            return fullDisk.ended(now.nanoTime())
                    .map(time -> Event.info("the disk of the data directory has room again: "
                            + mebibytes(now.freeDiskBytes()) + " MiB are free"));
        }
        return fullDisk.holds(now.nanoTime())
                .map(time ->
                        Event.warning("the disk of the data directory is nearly full: " + mebibytes(now.freeDiskBytes())
                                + " of " + mebibytes(now.diskBytes()) + " MiB are free. When it is full, node "
                                + now.status().id()
                                + " stops and keeps its data. Delete other files there, or enlarge the disk"));
    }

    private Optional<Event> state(Observation now, StateSize size) {
        if (percent(size.bytes(), size.maxBytes()) < STATE_PERCENT) {
            return fullState
                    .ended(now.nanoTime())
                    .map(time ->
                            Event.info("the replicated state has room again, after " + DurationFormat.round(time)));
        }
        return fullState
                .holds(now.nanoTime())
                .map(time -> Event.warning("the replicated state takes " + mebibytes(size.bytes()) + " of the "
                        + mebibytes(size.maxBytes()) + " MiB that node "
                        + now.status().id()
                        + " has for it. When it is full, the cluster refuses new values. Delete keys or service instances, or"
                        + " restart each node with a larger heap (-Xmx) or a higher state.max_bytes"));
    }

    private static double percent(long part, long whole) {
        return whole == 0 ? 0 : 100.0 * part / whole;
    }
}
