package io.balsa.raft.internal.node.snapshots;

import java.util.concurrent.atomic.AtomicInteger;

/** Counts how often a new snapshot was asked for, and takes none. */
public final class TestFreshSnapshots extends AtomicInteger implements SnapshotParts.FreshSnapshots {
    private static final long serialVersionUID = 1L;

    private boolean failed;

    @Override
    public void take() {
        incrementAndGet();
    }

    void fail() {
        failed = true;
    }

    @Override
    public boolean haveFailed() {
        return failed;
    }
}
