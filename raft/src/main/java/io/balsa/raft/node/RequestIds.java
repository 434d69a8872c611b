package io.balsa.raft.node;

/** Numbers all kinds of requests that a driver passes to its core. Only the driver's task uses it. */
final class RequestIds {
    private long last;

    /** @param reserved the highest id that is not given out */
    RequestIds(long reserved) {
        last = reserved;
    }

    /** Takes so many consecutive ids, and returns the first. */
    long take(int count) {
        long first = last + 1;
        last += count;
        return first;
    }
}
