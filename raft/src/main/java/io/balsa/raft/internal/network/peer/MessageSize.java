package io.balsa.raft.internal.network.peer;

import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.core.Message;

/** The approximate size of a message in memory, for limits. */
final class MessageSize {
    private static final int OVERHEAD_BYTES = 128;

    private MessageSize() {}

    static long of(Message message) {
        long size = OVERHEAD_BYTES;
        if (message instanceof Message.AppendEntries append) {
            size += Entries.sizeOf(append.entries());
        } else if (message instanceof Message.InstallSnapshot install) {
            size += install.data().length;
        }
        return size;
    }
}
