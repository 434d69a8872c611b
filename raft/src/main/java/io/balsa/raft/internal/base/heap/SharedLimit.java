package io.balsa.raft.internal.base.heap;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes that the groups of a host have in flight together. A group may grow while it holds less than is free, like a queue in a switch
 * with dynamic thresholds, so one that hangs leaves as much as it takes. The last quarter is reserved for groups that hold next to nothing.
 * Thread-safe; each thread may exceed the limit by one charge.
 */
public final class SharedLimit {
    private static final long SMALL_BYTES = 16 << 10;

    /** For a group that has its process for itself. It counts nothing. */
    public static final SharedLimit NONE = new SharedLimit(Long.MAX_VALUE);

    private final long limitBytes;
    private final AtomicLong total = new AtomicLong();

    public SharedLimit(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    public Account newAccount() {
        return new Account();
    }

    /** The bytes of one group. */
    public final class Account {
        private final AtomicLong own = new AtomicLong();

        private Account() {}

        /** Charges bytes, even beyond the limit; {@link #release} must follow. Returns false if there was no capacity. */
        public boolean charge(long bytes) {
            if (limitBytes == Long.MAX_VALUE) {
                return true;
            }
            long ofGroup = own.getAndAdd(bytes);
            long ofAll = total.getAndAdd(bytes);
            return ofGroup < SMALL_BYTES ? ofAll < limitBytes : ofGroup < limitBytes / 4 * 3 - ofAll;
        }

        public void release(long bytes) {
            boolean unused = charge(-bytes);
        }
    }
}
