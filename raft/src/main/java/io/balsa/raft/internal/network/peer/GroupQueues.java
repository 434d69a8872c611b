package io.balsa.raft.internal.network.peer;

import io.balsa.raft.internal.core.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Messages that wait for the same connection: one queue for each group, which take turns, with a common limit of messages and bytes. A
 * queue may grow to half of the space that the others leave, so a group that sends a lot always leaves space for them. Thread-safe.
 */
// An ArrayDeque that fails to grow in a full heap looks empty afterwards, which would strand all waiting groups.
@SuppressWarnings("JdkObsolete")
final class GroupQueues {
    /** A message, and the group that sends it. */
    record Waiting(String group, Message message) {}

    /** Messages that are sent together, and their approximate size. */
    record Batch(List<Waiting> messages, long bytes) {}

    /** After this many bytes, the next group has its turn. */
    private static final long TURN_BYTES = 16 << 10;

    /** A group with an empty queue may always add one message up to this size, such as a heartbeat, a vote or a response. */
    private static final long SMALL_BYTES = 1 << 10;

    private static final class GroupQueue {
        private final String group;
        private final Queue<Message> messages = new LinkedList<>();
        private long bytes;
        /** The bytes that were taken in the current turn. */
        private long turnBytes;

        GroupQueue(String group) {
            this.group = group;
        }
    }

    private final int maxMessages;
    private final long maxBytes;
    private final Map<String, GroupQueue> queues = new HashMap<>();
    /** The queues that are not empty; the first one has its turn. */
    private final Queue<GroupQueue> turns = new LinkedList<>();

    private int messages;
    private volatile long bytes;

    /**
     * @param maxMessages the limit of all queues together, besides one small message for each group
     * @param maxBytes about the limit of all queues together. A larger message may wait if it is the only one
     */
    GroupQueues(int maxMessages, long maxBytes) {
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
    }

    /** Adds a message to the queue of its group. Returns false if there is no space. */
    synchronized boolean offer(String group, Message message) {
        GroupQueue queue = queues.computeIfAbsent(group, GroupQueue::new);
        long size = MessageSize.of(message);
        if (!fits(queue, size)) {
            return false;
        }
        queue.messages.add(message);
        if (queue.messages.size() == 1) {
            try {
                turns.add(queue);
            } catch (OutOfMemoryError full) {
                queue.messages.clear();
                throw full;
            }
        }
        queue.bytes += size;
        messages++;
        bytes += size;
        return true;
    }

    private boolean fits(GroupQueue queue, long size) {
        if (messages == 0 || (queue.messages.isEmpty() && size <= SMALL_BYTES)) {
            return true;
        }
        int freeMessages = maxMessages - messages;
        long freeBytes = maxBytes - bytes;
        if (queues.size() == 1) {
            return freeMessages >= 1 && freeBytes >= size;
        }
        return freeMessages > queue.messages.size() && freeBytes >= queue.bytes + size;
    }

    /** Removes messages until they exceed a size, or none is left. */
    synchronized Batch poll(long batchBytes) {
        List<Waiting> taken = new ArrayList<>();
        long before = bytes;
        while (!turns.isEmpty() && before - bytes <= batchBytes) {
            taken.add(poll());
        }
        return new Batch(taken, before - bytes);
    }

    /** Removes the next message; null if there is none. */
    synchronized Waiting poll() {
        GroupQueue queue = turns.peek();
        if (queue == null) {
            return null;
        }
        Message message = queue.messages.remove();
        long size = MessageSize.of(message);
        queue.bytes -= size;
        queue.turnBytes += size;
        messages--;
        bytes -= size;
        if (queue.messages.isEmpty() || queue.turnBytes >= TURN_BYTES) {
            if (!queue.messages.isEmpty()) {
                turns.add(queue);
            }
            turns.remove();
            queue.turnBytes = 0;
        }
        return new Waiting(queue.group, message);
    }

    boolean isEmpty() {
        return bytes == 0;
    }

    /** The bytes of all waiting messages. */
    long bytes() {
        return bytes;
    }

    /** Removes the queue of a group, and drops its messages. */
    synchronized void close(String group) {
        GroupQueue queue = queues.remove(group);
        if (queue != null) {
            drop(queue);
            turns.remove(queue);
        }
    }

    /**
     * Drops all messages.
     *
     * @return the groups that had messages here
     */
    synchronized List<String> clear() {
        List<String> groups = new ArrayList<>();
        for (GroupQueue queue : turns) {
            groups.add(queue.group);
            drop(queue);
        }
        turns.clear();
        return groups;
    }

    private synchronized void drop(GroupQueue queue) {
        messages -= queue.messages.size();
        bytes -= queue.bytes;
        queue.messages.clear();
        queue.bytes = 0;
        queue.turnBytes = 0;
    }
}
