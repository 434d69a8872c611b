package io.balsa.raft.internal.network.wire;

import static io.balsa.raft.internal.network.wire.FrameChecks.require;

import io.balsa.raft.core.LogEntry;

/** Checks the entries of one message. The core expects consecutive indexes, and terms and times that never decrease. */
final class EntryChecks {
    private final long messageTerm;
    private long lastIndex;
    private long lastTerm;
    private long lastTimeMillis;

    /** @throws MalformedFrameException if no leader of this term could send entries after this position */
    EntryChecks(long messageTerm, long prevLogIndex, long prevLogTerm) throws MalformedFrameException {
        require(messageTerm > 0, "a leader in term 0");
        FrameChecks.notNegative(prevLogIndex, "previous index");
        FrameChecks.notNegative(prevLogTerm, "previous term");
        require((prevLogIndex == 0) == (prevLogTerm == 0), "a previous index without a previous term, or the reverse");
        require(prevLogTerm <= messageTerm, "a previous term above the term of the message");
        this.messageTerm = messageTerm;
        this.lastIndex = prevLogIndex;
        this.lastTerm = prevLogTerm;
    }

    /** The required index of the next entry. */
    long nextIndex() throws MalformedFrameException {
        require(lastIndex < Long.MAX_VALUE, "an entry above the highest index");
        return lastIndex + 1;
    }

    /** Checks the next entry, and returns it. */
    LogEntry check(LogEntry entry) throws MalformedFrameException {
        require(entry.index() == nextIndex(), "entries without consecutive indexes");
        require(
                entry.term() >= lastTerm && entry.term() <= messageTerm,
                "an entry whose term is below the previous one or above that of the message");
        require(entry.timeMillis() >= lastTimeMillis, "an entry whose time is before that of the previous one");
        PeerCodec.checkPayload(entry.type(), entry.payload());
        lastIndex = entry.index();
        lastTerm = entry.term();
        lastTimeMillis = entry.timeMillis();
        return entry;
    }
}
