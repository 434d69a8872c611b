package io.balsa.raft.internal.core;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The log as the core sees it: the entries that the {@link LogReader} can read, and in memory the newest entries, some of
 * which are not yet durable. It knows up to which index the log is durable, committed, and given out to be applied.
 *
 * <p>Its rules: persistedIndex and commitIndex are at most lastIndex. Committed entries are never replaced. When an append
 * is reported as durable, only those of its entries count that no later append has replaced.
 */
final class RaftLog {
    /** So much of the log's end stays in memory even if no follower lacks it: a message that was lost is sent again. */
    private static final long SPARE_BYTES = 256 << 10;

    /** Limits the spare entries to a part of the cache, which is small if many groups share the heap. */
    private static final int SPARE_DIVISOR = 64;

    private final LogReader reader;
    private final long maxCachedBytes;
    private final ConfigurationHistory configurations;

    /**
     * The window ends where the log ends, and holds every entry after {@link #persistedIndex}. An entry is evicted only
     * when it is both durable and committed.
     */
    private EntryWindow window;

    /** Appends that were handed to the storage and are not yet durable, oldest first. */
    private final Deque<PendingAppend> pendingAppends = new ArrayDeque<>();
    /** Committed entries that were given out and are not yet applied, oldest first. */
    private final Deque<GivenOut> givenOut = new ArrayDeque<>();

    /** The latest snapshot; null without one. */
    private SnapshotMetadata snapshot;
    /** The first entry that may be read. The storage is told to forget the entries before it, and may do so at any time. */
    private long firstIndex;
    /**
     * The term of the entry just before the first one; 0 if it is not known. A follower that has just installed an earlier
     * snapshot continues from that entry.
     */
    private long baseTerm;

    private long compactBelow;

    /**
     * This is the term of the last entry, even if only the snapshot still covers it. Elections compare logs by it, so
     * compaction must not change it.
     */
    private long lastTerm;

    private long lastTimeMillis;

    /** Each append gets the next number. Unlike an index, a number is not used again after a truncation. */
    private long appendSequence;

    /**
     * The entries after this index have yet to be handed to the storage. It is at least {@link #persistedIndex} and at
     * most {@link #lastIndex()}.
     */
    private long handedOutIndex;

    /**
     * All entries up to this index are durable here, in the log or in a snapshot, and this server counts toward a
     * commit no further. It decreases only when a leader's entries or snapshot replace uncommitted entries.
     */
    private long persistedIndex;

    /**
     * This index never decreases while the server runs, and lies between {@link #snapshotIndex()} and
     * {@link #lastIndex()}. It may exceed {@link #persistedIndex}, since a majority need not include this server.
     */
    private long commitIndex;

    /**
     * Each entry up to this index was given out to be applied, or is covered by the snapshot. It never decreases and
     * never exceeds {@link #commitIndex}, so only committed entries are applied, in order and once per run.
     */
    private long givenOutIndex;

    private long givenOutBytes;

    RaftLog(LogReader reader, Optional<SnapshotMetadata> latestSnapshot, CoreOptions options) {
        this.reader = reader;
        maxCachedBytes = options.maxCachedBytes();
        snapshot = latestSnapshot.orElse(null);
        firstIndex = reader.firstIndex();
        baseTerm = snapshot != null && snapshotIndex() == firstIndex - 1 ? snapshot.term() : 0;
        long last = reader.lastIndex();
        Invariant.check(
                firstIndex <= snapshotIndex() + 1 && snapshotIndex() <= last,
                "a log has no gap after its snapshot at %d; it begins at %d",
                snapshotIndex(),
                firstIndex);
        Invariant.check(
                snapshot == null || snapshotIndex() < firstIndex || reader.termAt(snapshotIndex()) == snapshot.term(),
                "a log that goes on after its snapshot has the snapshot's last entry");
        window = new EntryWindow(last + 1);
        handedOutIndex = last;
        persistedIndex = last;
        commitIndex = snapshotIndex();
        givenOutIndex = commitIndex;
        configurations = new ConfigurationHistory(
                snapshotIndex(), snapshot == null ? options.initialConfiguration() : snapshot.configuration());
        for (LogEntry entry : reader.configurations()) {
            if (entry.index() > snapshotIndex()) {
                configurations.append(entry);
            }
        }
        if (last >= firstIndex) {
            LogEntry entry = reader.read(last, last, Long.MAX_VALUE).get(0);
            lastTerm = entry.term();
            lastTimeMillis = entry.timeMillis();
        } else if (snapshot != null) {
            lastTerm = snapshot.term();
            lastTimeMillis = snapshot.timeMillis();
        }
    }

    /** The configuration in effect: the latest in the log, committed or not (section 6). */
    Configuration configuration() {
        return configurations.latest();
    }

    /** The configuration that was in effect before the latest one. */
    Configuration configurationBefore() {
        return configurations.beforeLatest();
    }

    /** A number that grows whenever {@link #configuration()} changes. */
    long configurationChanges() {
        return configurations.changes();
    }

    void forgetInitialMembers() {
        configurations.reset(0, Configuration.EMPTY);
    }

    /** The index of the entry or snapshot that holds {@link #configuration()}. */
    long configurationIndex() {
        return configurations.latestIndex();
    }

    /** The index of the last entry that the latest snapshot covers; 0 without a snapshot. */
    long snapshotIndex() {
        return snapshot == null ? 0 : snapshot.index();
    }

    long firstIndex() {
        return firstIndex;
    }

    long lastIndex() {
        return window.lastIndex();
    }

    long lastTerm() {
        return lastTerm;
    }

    /** The replicated clock at the last entry; 0 for an empty log. */
    long lastTimeMillis() {
        return lastTimeMillis;
    }

    long persistedIndex() {
        return persistedIndex;
    }

    long commitIndex() {
        return commitIndex;
    }

    /** Whether {@link #termAt} can return the term at an index. */
    boolean knowsTermAt(long index) {
        return index == 0
                || index == snapshotIndex()
                || (index == firstIndex - 1 && baseTerm > 0)
                || (index >= firstIndex && index <= lastIndex());
    }

    /** The term of the entry at an index; 0 for index 0. */
    long termAt(long index) {
        if (index == 0) {
            return 0;
        }
        if (index == lastIndex()) {
            return lastTerm;
        }
        if (index == snapshotIndex()) {
            return snapshot.term();
        }
        if (index == firstIndex - 1 && baseTerm > 0) {
            return baseTerm;
        }
        Invariant.check(index >= firstIndex, "entry %d is not compacted away; the log begins at %d", index, firstIndex);
        return index >= window.firstIndex() ? window.get(index).term() : reader.termAt(index);
    }

    /** The size of an entry that is not yet committed, in bytes. */
    int sizeAt(long index) {
        return window.get(index).sizeInBytes();
    }

    /**
     * Whether the log has an entry with this index and term (the consistency check of section 5.3). Entries that are
     * compacted away were committed, so every leader's log has the same ones.
     */
    boolean contains(long index, long term) {
        if (index > lastIndex()) {
            return false;
        }
        return !knowsTermAt(index) || termAt(index) == term;
    }

    /** Whether a log that ends with this index and term is at least as up-to-date as this one (end of section 5.4.1). */
    boolean isUpToDate(long otherLastIndex, long otherLastTerm) {
        return otherLastTerm > lastTerm || (otherLastTerm == lastTerm && otherLastIndex >= lastIndex());
    }

    /**
     * The largest index, at most the given one, whose entry has at most the given term. Terms never decrease along a log. So
     * above the returned index, no entry can agree with another log that has {@code term} at {@code index}.
     *
     * @param floor an index up to which the logs are known to agree; the result is not below it
     */
    long largestIndexWithTermAtMost(long index, long term, long floor) {
        long candidate = Math.min(index, lastIndex());
        while (candidate > floor && knowsTermAt(candidate) && termAt(candidate) > term) {
            candidate--;
        }
        return candidate;
    }

    /**
     * The size of the entries from an index on. {@link Long#MAX_VALUE} if some of them are not in memory: then their size is
     * not known, but they are many.
     */
    long bytesFrom(long index) {
        return index >= window.firstIndex() ? window.bytesFrom(index) : Long.MAX_VALUE;
    }

    /** Reads consecutive entries from an index on, at least one. */
    List<LogEntry> entries(long fromIndex, long maxBytes) {
        return entries(fromIndex, lastIndex(), maxBytes);
    }

    private List<LogEntry> entries(long fromIndex, long toIndex, long maxBytes) {
        if (fromIndex >= window.firstIndex()) {
            return window.slice(fromIndex, toIndex, maxBytes);
        }
        return reader.read(fromIndex, Math.min(toIndex, window.firstIndex() - 1), maxBytes);
    }

    /** Appends entries. They replace all entries from the index of the first one on. */
    void append(List<LogEntry> entries) {
        long first = entries.get(0).index();
        Invariant.check(first > commitIndex, "entry %d does not replace a committed one, up to %d", first, commitIndex);
        Invariant.check(first <= lastIndex() + 1, "entry %d leaves no gap after %d", first, lastIndex());
        if (first <= lastIndex()) {
            truncateFrom(first);
        }
        for (int i = 0; i < entries.size(); i++) {
            append(entries.get(i));
        }
    }

    /** Appends one entry after the last. */
    void append(LogEntry entry) {
        window.append(entry);
        if (entry.type() == EntryType.CONFIGURATION) {
            configurations.append(entry);
        }
        lastTerm = entry.term();
        lastTimeMillis = entry.timeMillis();
    }

    private void truncateFrom(long index) {
        window.truncateFrom(index);
        configurations.truncateFrom(index);
        persistedIndex = Math.min(persistedIndex, index - 1);
        handedOutIndex = Math.min(handedOutIndex, index - 1);
        // The same entries may be appended again later, and only that later append makes them durable again. So a
        // report about an older append must not count for entries that are replaced now.
        for (PendingAppend append : pendingAppends) {
            append.lastIndex = Math.min(append.lastIndex, index - 1);
        }
    }

    boolean hasAppend() {
        return handedOutIndex < lastIndex();
    }

    /** Returns the entries that were appended since the last call. The driver must make them durable. */
    Optional<Ready.Append> takeAppend() {
        if (!hasAppend()) {
            return Optional.empty();
        }
        List<LogEntry> entries = window.slice(handedOutIndex + 1, lastIndex(), Long.MAX_VALUE);
        handedOutIndex = lastIndex();
        appendSequence++;
        pendingAppends.addLast(new PendingAppend(appendSequence, handedOutIndex));
        return Optional.of(new Ready.Append(appendSequence, entries));
    }

    /** Notes that all appends up to this one are durable. */
    void persisted(long sequence) {
        Invariant.check(sequence <= appendSequence, "append %d was handed out, up to %d", sequence, appendSequence);
        while (!pendingAppends.isEmpty() && pendingAppends.peekFirst().sequence <= sequence) {
            persistedIndex = Math.max(persistedIndex, pendingAppends.removeFirst().lastIndex);
        }
        evict();
    }

    /** Commits all entries up to an index. */
    void commitTo(long index) {
        Invariant.check(index >= commitIndex, "commitIndex %d does not fall below %d", index, commitIndex);
        Invariant.check(index <= lastIndex(), "commitIndex %d is in the log that ends at %d", index, lastIndex());
        commitIndex = index;
        evict();
    }

    boolean hasCommitted() {
        return givenOutIndex < commitIndex && givenOutBytes < maxCachedBytes;
    }

    /**
     * Returns committed entries that were not given out before. How many depends on the bytes that the state machine has not
     * applied yet.
     */
    List<LogEntry> takeCommitted() {
        if (!hasCommitted()) {
            return List.of();
        }
        List<LogEntry> entries = entries(givenOutIndex + 1, commitIndex, maxCachedBytes - givenOutBytes);
        long last = entries.get(entries.size() - 1).index();
        long bytes = Entries.sizeOf(entries);
        givenOut.addLast(new GivenOut(last, bytes));
        givenOutBytes += bytes;
        givenOutIndex = last;
        evict();
        return entries;
    }

    /** Notes that the state machine has applied all entries up to an index. */
    void applied(long index) {
        Invariant.check(index <= givenOutIndex, "entry %d was given out to be applied, up to %d", index, givenOutIndex);
        while (!givenOut.isEmpty() && givenOut.peekFirst().lastIndex <= index) {
            givenOutBytes -= givenOut.removeFirst().bytes;
        }
    }

    /** Notes that a snapshot is durable, and that the entries below an index are no longer needed. The latest may come again with a higher index. */
    void snapshotTaken(SnapshotMetadata metadata, long mayCompactBelow) {
        if (metadata.index() < snapshotIndex()) {
            return;
        }
        Invariant.check(
                metadata.index() <= givenOutIndex,
                "a snapshot holds what was given out to be applied: %d, up to %d",
                metadata.index(),
                givenOutIndex);
        snapshot = metadata;
        configurations.forgetBefore(metadata.index());
        long newFirst = Math.min(mayCompactBelow, metadata.index() + 1);
        if (newFirst > firstIndex) {
            baseTerm = termAt(newFirst - 1);
            firstIndex = newFirst;
            compactBelow = newFirst;
        }
    }

    /** The index below which the storage may delete entries. 0 if there is nothing new to tell. */
    long takeCompactBelow() {
        long below = compactBelow;
        compactBelow = 0;
        return below;
    }

    boolean hasCompaction() {
        return compactBelow > 0;
    }

    /**
     * Replaces the beginning of the log by a leader's snapshot. If the log has the snapshot's last entry, the entries after
     * it stay. Otherwise the whole log is discarded (section 7).
     *
     * @return whether the whole log was discarded
     */
    boolean install(SnapshotMetadata metadata) {
        Invariant.check(
                metadata.index() > commitIndex,
                "a snapshot is installed for what is missing: up to %d, committed %d",
                metadata.index(),
                commitIndex);
        // If the snapshot's last entry was not even handed to the storage, the entries after it are discarded too: the
        // storage cannot delete the beginning of a log that it does not have.
        boolean keeps = metadata.index() <= handedOutIndex && termAt(metadata.index()) == metadata.term();
        snapshot = metadata;
        if (keeps) {
            configurations.rebase(metadata.index(), metadata.configuration());
            compactBelow = metadata.index() + 1;
        } else {
            window = new EntryWindow(metadata.index() + 1);
            configurations.reset(metadata.index(), metadata.configuration());
            lastTerm = metadata.term();
            lastTimeMillis = metadata.timeMillis();
            handedOutIndex = metadata.index();
            persistedIndex = metadata.index();
            compactBelow = 0;
            for (PendingAppend append : pendingAppends) {
                append.lastIndex = Math.min(append.lastIndex, metadata.index());
            }
        }
        firstIndex = metadata.index() + 1;
        baseTerm = metadata.term();
        persistedIndex = Math.max(persistedIndex, metadata.index());
        commitIndex = metadata.index();
        givenOutIndex = Math.max(givenOutIndex, metadata.index());
        return !keeps;
    }

    /** See {@link RaftCore#heldBytes()}. */
    long heldBytes() {
        return window.bytes() + givenOutBytes;
    }

    /** The size of the entries in memory. */
    long cachedBytes() {
        return window.bytes();
    }

    /**
     * Removes entries from memory that can be read from the storage: those that are durable and committed. A state machine
     * that lags far behind therefore needs no more memory.
     */
    private void evict() {
        long upTo = Math.min(persistedIndex, commitIndex);
        while (window.bytes() > maxCachedBytes && window.firstIndex() <= upTo) {
            window.evictFirst();
        }
    }

    /** Where the entries in memory begin. */
    long firstCachedIndex() {
        return window.firstIndex();
    }

    /**
     * Lets go of entries in memory that followers and state machine need no more. The garbage collector would copy each of them once or
     * twice, and that can take as much time as to replicate them.
     *
     * @param neededFrom the first entry that a follower may need soon
     */
    void release(long neededFrom) {
        release(neededFrom, Math.min(SPARE_BYTES, maxCachedBytes / SPARE_DIVISOR));
    }

    void trimCache() {
        release(Long.MAX_VALUE, window.bytes() / 4);
        window.resize();
    }

    private void release(long neededFrom, long spareBytes) {
        long upTo = Math.min(neededFrom - 1, Math.min(persistedIndex, givenOutIndex));
        while (window.bytes() > spareBytes && window.firstIndex() <= upTo) {
            window.evictFirst();
        }
    }

    private static final class PendingAppend {
        private final long sequence;

        /** This is lowered when entries are replaced, so that the append never counts for their replacements. */
        private long lastIndex;

        PendingAppend(long sequence, long lastIndex) {
            this.sequence = sequence;
            this.lastIndex = lastIndex;
        }
    }

    private record GivenOut(long lastIndex, long bytes) {}
}
