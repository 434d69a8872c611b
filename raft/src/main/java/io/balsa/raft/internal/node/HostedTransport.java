package io.balsa.raft.internal.node;

import io.balsa.raft.internal.platform.threads.SharedTaskRunner;
import io.balsa.raft.internal.port.transport.ForwardingTransport;
import io.balsa.raft.internal.port.transport.Transport;

/**
 * The transport of one of many groups in a process. A flush waits until the other groups on the same thread have had their turns, so that
 * the messages of all groups to one process leave in one write.
 */
final class HostedTransport extends ForwardingTransport {
    private final SharedTaskRunner runner;
    private final Runnable flushAll;

    /** @param flushAll flushes the messages of all groups; the same object for all of them */
    HostedTransport(Transport ofGroup, SharedTaskRunner runner, Runnable flushAll) {
        super(ofGroup);
        this.runner = runner;
        this.flushAll = flushAll;
    }

    @Override
    public void flush() {
        if (!runner.afterTurns(flushAll)) {
            super.flush();
        }
    }
}
