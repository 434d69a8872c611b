package io.balsa.raft.internal.core;

import java.util.ArrayDeque;
import java.util.Deque;

/** The messages with entries that one follower has not acknowledged yet. Their number and bytes are limited. */
final class Inflights {
    private final int maxMessages;
    private final long maxBytes;
    private final Deque<InFlight> messages = new ArrayDeque<>();
    private long bytes;
    private long acknowledgedBytes;

    Inflights(int maxMessages, long maxBytes) {
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
    }

    /** Whether the next message must wait for an acknowledgement. The last message may exceed the limit of bytes. */
    boolean isFull() {
        return messages.size() >= maxMessages || bytes >= maxBytes;
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    void add(long lastIndex, long messageBytes) {
        Invariant.check(!isFull(), "no more messages are in flight than allowed");
        messages.addLast(new InFlight(lastIndex, messageBytes));
        bytes += messageBytes;
    }

    /** Removes the messages whose entries are all acknowledged. */
    void acknowledged(long index) {
        while (!messages.isEmpty() && messages.peekFirst().lastIndex <= index) {
            long messageBytes = messages.removeFirst().bytes;
            bytes -= messageBytes;
            acknowledgedBytes += messageBytes;
        }
    }

    /** The bytes of all messages that were ever acknowledged. */
    long acknowledgedBytes() {
        return acknowledgedBytes;
    }

    void clear() {
        messages.clear();
        bytes = 0;
    }

    private record InFlight(long lastIndex, long bytes) {}
}
