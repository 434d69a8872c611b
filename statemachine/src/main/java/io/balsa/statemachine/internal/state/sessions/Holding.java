package io.balsa.statemachine.internal.state.sessions;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.statemachine.internal.state.time.Expiring;

/** One holder of a lock: the handle of a session, its fencing token, its deadline, and how often it acquired the lock. */
public final class Holding extends Expiring {
    private final NamedLock lock;
    private final LiveSession session;
    private final long holder;
    private final int permits;
    private final long token;
    private final long grantedMillis;
    private int count;
    private String data;

    /** @param id the id of the lock if it is exclusive, otherwise the index of the entry that asked for the lock */
    public Holding(long id, NamedLock lock, LockClaim claim, int count, long token, long grantedMillis) {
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

    public NamedLock lock() {
        return lock;
    }

    @Override
    public String name() {
        return lock.name();
    }

    @Override
    public long sinceIndex() {
        return token;
    }

    public LiveSession session() {
        return session;
    }

    public long holder() {
        return holder;
    }

    /** The number of permits that it holds; 0 if the lock is not a semaphore. */
    public int permits() {
        return permits;
    }

    /** The fencing token. */
    public long token() {
        return token;
    }

    public long grantedMillis() {
        return grantedMillis;
    }

    /** The number of acquires that were not released. */
    public int count() {
        return count;
    }

    /** The text that the holder shows to others; may be empty. */
    public String data() {
        return data;
    }

    public void enterAgain() {
        count++;
    }

    public void leaveOnce() {
        count--;
    }

    public void showAs(String newData) {
        data = newData;
    }
}
