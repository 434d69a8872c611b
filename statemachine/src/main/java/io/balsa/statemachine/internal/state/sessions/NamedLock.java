package io.balsa.statemachine.internal.state.sessions;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.statemachine.internal.proto.LockMode;
import io.balsa.statemachine.internal.state.collections.Chain;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One lock: its kind, its holders and its waiters.
 *
 * <p>It can be free only while an entry is applied. At the end of the entry it is granted to the first waiter, or removed.
 * So between two entries the first waiter is always one that the present holders exclude.
 */
public final class NamedLock extends Chain.Link {
    /** The capacity of a mutex or read-write lock, which has no permits. */
    public static final int NO_PERMITS = 0;

    /** Two handles of one session exclude each other like those of different sessions. */
    private record HandleKey(long session, long holder) {}

    private final long id;
    private final String name;
    private int capacity;

    /** The mode of all present holders. */
    private LockMode mode = LockMode.LOCK_MODE_EXCLUSIVE;

    private int permits;
    private long lastToken;
    private long version;

    /** The only holder. This common case needs no map. */
    private Holding only;

    /** Two or more holders, in the order of their grants; null while there are fewer. */
    private Map<HandleKey, Holding> many;

    /** In the order of their requests; null if there are none. */
    private Map<HandleKey, Waiter> waiters;

    /**
     * @param id the index of the entry that created the lock
     * @param capacity the permits of the semaphore, or {@link #NO_PERMITS}
     */
    public NamedLock(long id, String name, int capacity) {
        this.id = id;
        this.name = name;
        this.capacity = capacity;
    }

    public long id() {
        return id;
    }

    public String name() {
        return name;
    }

    /** The permits of the semaphore, or {@link #NO_PERMITS}. */
    public int capacity() {
        return capacity;
    }

    public LockMode mode() {
        return mode;
    }

    /** The number of permits that are taken. */
    public int permits() {
        return permits;
    }

    /** The index of the last entry that changed the holders. */
    public long version() {
        return version;
    }

    boolean isHeld() {
        return only != null || many != null;
    }

    /** Whether it has neither holders nor waiters. */
    public boolean isVacant() {
        return !isHeld() && waiters == null;
    }

    /** Changes the kind of a lock that has neither holders nor waiters. */
    public void become(int newCapacity) {
        Invariant.check(isVacant(), "a lock that is in use does not change its kind");
        capacity = newCapacity;
    }

    // ---- holders ---------------------------------------------------------------------------------------------------

    /** Whether the present holders allow this claim. Waiters are not considered. */
    public boolean admits(LockClaim claim) {
        if (!isHeld()) {
            return true;
        }
        return switch (claim.mode()) {
            case LOCK_MODE_SHARED -> mode == LockMode.LOCK_MODE_SHARED;
            case LOCK_MODE_PERMITS -> claim.permits() <= capacity - permits;
            case LOCK_MODE_EXCLUSIVE, UNRECOGNIZED -> false;
        };
    }

    /**
     * Adds a holder.
     *
     * @param index the index of the entry that grants the lock
     */
    public void add(Holding holding, LockMode newMode, long index) {
        boolean alone = !isHeld();
        Invariant.check(alone || (newMode == mode && newMode != LockMode.LOCK_MODE_EXCLUSIVE), "a writer is alone");
        Invariant.check(
                holding.token() > lastToken || (!alone && holding.token() == lastToken),
                "token %d of a lock is larger than the one before, %d",
                holding.token(),
                lastToken);
        mode = newMode;
        lastToken = holding.token();
        version = index;
        Invariant.check(holding.permits() <= capacity - permits, "there are no more permits than the semaphore has");
        permits += holding.permits();
        if (alone) {
            only = holding;
            return;
        }
        if (many == null) {
            many = new LinkedHashMap<>(4);
            many.put(keyOf(only), only);
            only = null;
        }
        Invariant.check(many.put(keyOf(holding), holding) == null, "a handle holds a lock once");
    }

    public void remove(Holding holding, long index) {
        if (many == null) {
            Invariant.check(only == holding, "a holder leaves once");
            only = null;
        } else {
            Invariant.check(many.remove(keyOf(holding), holding), "a holder leaves once");
            if (many.size() == 1) {
                only = many.values().iterator().next();
                many = null;
            }
        }
        permits -= holding.permits();
        version = index;
    }

    /** The holding of this handle, or null. */
    public Holding find(long sessionId, long holderId) {
        if (many != null) {
            return many.get(new HandleKey(sessionId, holderId));
        }
        return only != null && only.session().id() == sessionId && only.holder() == holderId ? only : null;
    }

    /** The holding with this token, or null. */
    public Holding find(long sessionId, long holderId, long token) {
        Holding holding = find(sessionId, holderId);
        return holding != null && holding.token() == token ? holding : null;
    }

    /** The holder with the oldest grant. The lock must be held. */
    public Holding firstHolding() {
        return many == null ? only : many.values().iterator().next();
    }

    public int holderCount() {
        if (many != null) {
            return many.size();
        }
        return only == null ? 0 : 1;
    }

    /** In the order of their grants; a view. */
    public Collection<Holding> holdings() {
        if (many != null) {
            return many.values();
        }
        return only == null ? List.of() : List.of(only);
    }

    private static HandleKey keyOf(Holding holding) {
        return new HandleKey(holding.session().id(), holding.holder());
    }

    // ---- waiters ---------------------------------------------------------------------------------------------------

    public void add(Waiter waiter) {
        if (waiters == null) {
            waiters = new LinkedHashMap<>(4);
        }
        Waiter before = waiters.put(keyOf(waiter), waiter);
        Invariant.check(before == null, "a handle waits once");
    }

    public void remove(Waiter waiter) {
        boolean removed = waiters.remove(keyOf(waiter), waiter);
        Invariant.check(removed, "a waiter leaves once");
        if (waiters.isEmpty()) {
            waiters = null;
        }
    }

    private static HandleKey keyOf(Waiter waiter) {
        return new HandleKey(waiter.session().id(), waiter.holder());
    }

    /** The waiter of this handle, or null. */
    public Waiter findWaiter(long sessionId, long holderId) {
        return waiters == null ? null : waiters.get(new HandleKey(sessionId, holderId));
    }

    /** The next waiter, or null. */
    public Waiter firstWaiter() {
        return waiters == null ? null : waiters.values().iterator().next();
    }

    public int waiterCount() {
        return waiters == null ? 0 : waiters.size();
    }

    /** In the order of their requests; a view. */
    public Collection<Waiter> waiters() {
        return waiters == null ? List.of() : waiters.values();
    }

    /** The number of holders and waiters before this waiter. */
    public int positionOf(Waiter waiter) {
        int position = holderCount();
        for (Waiter other : waiters.values()) {
            if (other == waiter) {
                break;
            }
            position++;
        }
        return position;
    }
}
