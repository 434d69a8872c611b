package io.balsa.raft.internal.node.handoff;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.health.HealthReport;

/** What the transport has for the driver. */
public sealed interface PeerEvent {
    long OVERHEAD_BYTES = 128;

    /** The size that counts while it waits. */
    long bytes();

    record Arrived(Message message, long bytes) implements PeerEvent {
        public static Arrived of(Message message) {
            if (message instanceof Message.AppendEntries append) {
                return new Arrived(message, OVERHEAD_BYTES + Entries.sizeOf(append.entries()));
            }
            return new Arrived(
                    message,
                    OVERHEAD_BYTES + (message instanceof Message.InstallSnapshot chunk ? chunk.data().length : 0));
        }
    }

    record Unreachable(NodeId peer) implements PeerEvent {
        @Override
        public long bytes() {
            return OVERHEAD_BYTES;
        }
    }

    record SignOfLife(NodeId peer) implements PeerEvent {
        @Override
        public long bytes() {
            return OVERHEAD_BYTES;
        }
    }

    record Reported(NodeId peer, HealthReport report, long bytes) implements PeerEvent {}
}
