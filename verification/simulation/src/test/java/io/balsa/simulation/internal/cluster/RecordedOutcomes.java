package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** What the committed receipts and checksums say about a {@link Journal}. It reads their format by itself. */
final class RecordedOutcomes {
    private static final SessionCommand MARKER = new SessionCommand(false, 0, 0, 0, 0);
    private static final byte RECEIPT = 2;
    private static final byte CHECKSUMS = 3;
    private static final byte NO_OUTCOME = 0;
    private static final byte REFUSED = 1;

    /** What the entry at {@link #markerIndex} says about the state at {@link #index}. */
    sealed interface Fact {
        long index();

        long markerIndex();

        boolean holdsFor(Journal journal);
    }

    record Receipt(long index, long markerIndex, boolean isDone) implements Fact {
        @Override
        public boolean holdsFor(Journal journal) {
            return (journal.asOf(index).index == index) == isDone;
        }
    }

    record Checksum(long index, long markerIndex, long hash) implements Fact {
        @Override
        public boolean holdsFor(Journal journal) {
            return journal.asOf(index).hash == hash;
        }
    }

    private final NavigableMap<Long, List<Fact>> facts = new TreeMap<>();

    /** The indexes of the seals, by those of their checksums. Also of the seals that have failed, and say nothing. */
    private final NavigableMap<Long, Long> seals = new TreeMap<>();

    private long lastTerm;

    static boolean isMarker(LogEntry entry) {
        return entry.type() == EntryType.COMMAND
                && SessionCommand.isIn(entry.payload())
                && SessionCommand.of(entry.payload()).equals(MARKER);
    }

    static boolean hasChecksums(LogEntry entry) {
        return isMarker(entry) && SessionCommand.applicationCommand(entry.payload())[0] == CHECKSUMS;
    }

    /** Takes each committed entry once, in order. */
    void add(LogEntry entry) {
        if (!isMarker(entry)) {
            return;
        }
        lastTerm = entry.term();
        ByteBuffer marker = ByteBuffer.wrap(SessionCommand.applicationCommand(entry.payload()));
        byte kind = marker.get();
        if (kind == RECEIPT) {
            for (long index = marker.getLong(); marker.hasRemaining(); index++) {
                byte outcome = marker.get();
                if (outcome != NO_OUTCOME) {
                    add(new Receipt(index, entry.index(), outcome != REFUSED));
                }
            }
        } else if (kind == CHECKSUMS) {
            long sealIndex = marker.getLong();
            seals.put(entry.index(), sealIndex);
            if (marker.remaining() > Integer.BYTES) {
                add(new Checksum(sealIndex, entry.index(), marker.getLong(marker.limit() - Long.BYTES)));
            }
        }
    }

    private void add(Fact fact) {
        facts.computeIfAbsent(fact.index(), _ -> new ArrayList<>()).add(fact);
    }

    /** The term of the last marker. */
    long lastTerm() {
        return lastTerm;
    }

    /** The last seal whose checksums precede an entry or are in it; 0 for none. */
    long sealConfirmedAt(long index) {
        return Optional.ofNullable(seals.floorEntry(index))
                .map(Map.Entry::getValue)
                .orElse(0L);
    }

    /** The latest fact that a state contradicts, of those that count and are recorded up to its index. */
    Optional<Fact> contradictedBy(JournalLayer.State state, Predicate<Fact> counts) {
        Journal earlier = state.journal;
        for (List<Fact> ofIndex :
                facts.headMap(state.index, true).descendingMap().values()) {
            for (Fact fact : ofIndex) {
                earlier = earlier.asOf(fact.index());
                if (fact.markerIndex() <= state.index && !fact.holdsFor(earlier) && counts.test(fact)) {
                    return Optional.of(fact);
                }
            }
        }
        return Optional.empty();
    }
}
