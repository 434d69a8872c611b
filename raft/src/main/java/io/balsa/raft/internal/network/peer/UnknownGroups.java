package io.balsa.raft.internal.network.peer;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.wire.Frames;
import java.util.concurrent.atomic.AtomicLong;

/** Counts messages for groups that have not started on this server, and logs some of them. Thread-safe. */
final class UnknownGroups {
    private static final Log LOG = Log.of(UnknownGroups.class);

    private final NodeId self;
    private final AtomicLong dropped = new AtomicLong();

    UnknownGroups(NodeId self) {
        this.self = self;
    }

    /** Counts a dropped message. Some are normal while the groups of a process start one after the other. */
    void drop(String group, Message message) {
        long count = dropped.incrementAndGet();
        // Logs the 1st, 2nd, 4th, 8th message and so on.
        if (Long.bitCount(count) == 1) {
            LOG.info(
                    "{} has not started group '{}': dropped a message of node {}; {} such messages so far",
                    self,
                    Frames.printable(group),
                    message.from(),
                    count);
        }
    }

    long dropped() {
        return dropped.get();
    }
}
