package io.balsa.statemachine;

import io.balsa.raft.core.Invariant;

/** One holder of a lock: the handle of a session, its fencing token, its deadline, and how often it acquired the lock. */
final class Holding extends Expiring {
    private final NamedLock lock;
    private final LiveSession session;
    private final long holder;
    private final int permits;
    private final long token;
    private final long grantedMillis;
    private int count;
    private String data;

    /** @param id the id of the lock if it is exclusive, otherwise the index of the entry that asked for the lock */
    Holding(long id, NamedLock lock, LockClaim claim, int count, long token, long grantedMillis) {
        super(Kind.LOCK, id);
        Invariant.check(claim.session().position() >= 0, "a lock is granted to an open session");
        this.lock = lock;
        this.session = claim.session();
        this.holder = claim.holder();
        this.permits = claim.permits();
        this.data = claim.data();
        this.count = count;
        this.token = token;
        this.grantedMillis = grantedMillis;
    }

    NamedLock lock() {
        return lock;
    }

    @Override
    String name() {
        return lock.name();
    }

    @Override
    long sinceIndex() {
        return token;
    }

    LiveSession session() {
        return session;
    }

    long holder() {
        return holder;
    }

    /** The number of permits that it holds; 0 if the lock is not a semaphore. */
    int permits() {
        return permits;
    }

    /** The fencing token. */
    long token() {
        return token;
    }

    long grantedMillis() {
        return grantedMillis;
    }

    /** The number of acquires that were not released. */
    int count() {
        return count;
    }

    /** The text that the holder shows to others; may be empty. */
    String data() {
        return data;
    }

    void enterAgain() {
        count++;
    }

    void leaveOnce() {
        count--;
    }

    void showAs(String newData) {
        data = newData;
    }
}
