package io.balsa.statemachine.internal.state.sessions;

import io.balsa.statemachine.internal.state.time.Expiring;

/** A handle of a session that waits for a lock. It waits once, even if it asked several times. */
public final class Waiter extends Expiring {
    private final NamedLock lock;
    private final long sinceMillis;
    private final int maxSilenceMillis;
    private LockClaim claim;
    private long ttlMillis;
    private int count;

    /**
     * @param id the index of the entry that asked for the lock
     * @param sinceMillis the time of this entry; 0 if it comes from a snapshot that does not have it
     * @param maxSilenceMillis see {@link #ttlMillisAt}; not positive if the client has promised nothing
     */
    public Waiter(
            long id,
            NamedLock lock,
            LockClaim claim,
            long ttlMillis,
            int count,
            long sinceMillis,
            int maxSilenceMillis) {
        super(Kind.WAITER, id);
        this.lock = lock;
        this.claim = claim;
        this.ttlMillis = ttlMillis;
        this.count = count;
        this.sinceMillis = sinceMillis;
        this.maxSilenceMillis = maxSilenceMillis;
    }

    public NamedLock lock() {
        return lock;
    }

    /** The mode and the permits that it asks for. */
    public LockClaim claim() {
        return claim;
    }

    public LiveSession session() {
        return claim.session();
    }

    public long holder() {
        return claim.holder();
    }

    /** The TTL of the lock after the grant. */
    public long ttlMillis() {
        return ttlMillis;
    }

    /**
     * The TTL of a grant at this time; not positive if the waiter is to be skipped.
     *
     * <p>The client has promised a command every third of its maximum silence. If one is overdue, the grant lasts only for the rest of that
     * silence, so all waiters of a dead process share one TTL. No lease is shortened: a client counts from its request, which is no later than its
     * last command, and after so long a wait it renews the lock before the application gets it.
     */
    public long ttlMillisAt(long nowMillis) {
        long allowedMillis = Math.max(maxSilenceMillis, ttlMillis);
        long silentMillis = nowMillis - session().lastCommandMillis();
        return maxSilenceMillis <= 0 || silentMillis <= allowedMillis / 2
                ? ttlMillis
                : Math.min(ttlMillis, allowedMillis - silentMillis);
    }

    public int maxSilenceMillis() {
        return maxSilenceMillis;
    }

    /** How often it asked. After the grant it must release the lock this often. */
    public int count() {
        return count;
    }

    public long sinceMillis() {
        return sinceMillis;
    }

    public void askAgain(long newTtlMillis) {
        count++;
        ttlMillis = Math.max(ttlMillis, newTtlMillis);
    }

    public void showAs(String data) {
        claim = new LockClaim(claim.session(), claim.holder(), claim.mode(), claim.permits(), data);
    }

    public void takeBackOne() {
        count--;
    }
}
