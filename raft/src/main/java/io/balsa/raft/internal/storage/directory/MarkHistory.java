package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.internal.peers.Lineage;

/**
 * Decides when a data directory gets another mark.
 *
 * <p>Peers can compare only the marks that a {@link Lineage} still holds, and must accept a directory that is further ahead: they may
 * have been down for a long time. So restarts alone must not push all marks out, or an old copy would be accepted once it had been
 * started often enough. The log of a rejected copy never grows, so that copy always keeps a mark that exposes it.
 *
 * @param starts the number of marks that starts have added since the last mark for a grown log
 */
public record MarkHistory(Lineage lineage, int starts) {
    /** The history of a new directory. */
    public static final MarkHistory NONE = new MarkHistory(Lineage.NONE, 0);

    /** The history after a server has started on the directory. */
    public MarkHistory afterStart(long mark) {
        return starts < Lineage.MAX_MARKS ? new MarkHistory(lineage.next(mark), starts + 1) : this;
    }

    /** The history after the log has grown. */
    public MarkHistory afterGrowth(long mark) {
        return new MarkHistory(lineage.next(mark), 0);
    }
}
