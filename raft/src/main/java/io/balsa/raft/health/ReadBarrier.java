package io.balsa.raft.health;

import io.balsa.raft.port.RequestTrace;

/**
 * Marks a read that only waits until its member has caught up, and whose result is discarded. So a diverged member serves it too. Like {@link CommandTimeout}
 * it takes the place of a trace, but it never leaves the process.
 */
public enum ReadBarrier implements RequestTrace {
    MARK;

    @Override
    public byte[] traceParent() {
        return NONE.traceParent();
    }
}
