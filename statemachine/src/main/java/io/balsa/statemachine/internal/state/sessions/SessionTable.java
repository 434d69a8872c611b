package io.balsa.statemachine.internal.state.sessions;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.internal.state.sessions.ByteBudget;
import io.balsa.raft.port.StateMachine;
import io.balsa.statemachine.internal.proto.OpenSession;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.proto.SnapshotResult;
import io.balsa.statemachine.internal.proto.SnapshotSession;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.collections.IndexedTree;
import io.balsa.statemachine.internal.state.tables.Checks;
import io.balsa.statemachine.internal.state.tables.HeapSize;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.SnapshotSection;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.tables.StateTable;
import io.balsa.statemachine.internal.state.time.Deadlines;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import java.util.Collection;
import java.util.List;

/**
 * Stores the open sessions and moves their deadlines. {@code Expiry} ends a session together with its locks and
 * services.
 */
public final class SessionTable {
    private static final int NONCE_BYTES = 16;

    /** The longest TTL of a session that only waits for late copies of its commands. */
    private static final long LAST_RETRY_MILLIS = 15_000;

    /** A power of two. */
    private static final int RECENT_SESSIONS = 256;

    /** The heap of a session without its name and its results. */
    private static final int SESSION_HEAP_BYTES = 520;

    /** The heap of a result without its bytes. */
    private static final int RESULT_HEAP_BYTES = 114;

    private final StateMachineLimits limits;
    private final Checks checks;
    private final ReplicatedClock clock;
    private final Deadlines deadlines;

    /** See {@link #lingering}. The other sessions are in the common deadlines. */
    private final Deadlines lingering = new Deadlines();

    private final ByteBudget resultBudget;
    private final StateTable<Long, LiveSession> byId = StateTable.sorted();
    private final IndexedTree<ByteString, LiveSession> byNonce =
            new IndexedTree<>(ByteString.unsignedLexicographicalComparator(), ByteString::hashCode);

    /** A cache in front of {@link #byId}, whose keys are boxed. */
    private final LiveSession[] recent = new LiveSession[RECENT_SESSIONS];

    /** The heap of the names of all clients and owners. */
    private long nameHeapBytes;

    public SessionTable(StateMachineLimits limits, ReplicatedClock clock, Deadlines deadlines) {
        this.limits = limits;
        this.checks = new Checks(limits);
        this.clock = clock;
        this.deadlines = deadlines;
        resultBudget = new ByteBudget(limits.of(StateLimit.ALL_RESULT_BYTES));
    }

    /**
     * Opens a session, whose id is the index of this entry. A retry has the nonce of an open session and gets that one.
     *
     * @param owner the user that may use the session; empty while the cluster has no users
     */
    public LiveSession open(OpenSession command, String owner) throws Refused {
        checks.ttl(command.getTtlMillis());
        checks.nameOrEmpty("client_name", command.getClientName());
        if (command.getNonce().size() != NONCE_BYTES) {
            throw Refused.invalid("the nonce does not have " + NONCE_BYTES + " bytes");
        }
        LiveSession known = find(command.getNonce(), owner);
        if (known != null) {
            keepAlive(known);
            return known;
        }
        if (byId.size() >= limits.of(StateLimit.SESSIONS)) {
            throw Refused.limit("there are " + limits.of(StateLimit.SESSIONS) + " sessions");
        }
        LiveSession session = new LiveSession(
                clock.index(),
                command.getTtlMillis(),
                command.getNonce().concat(ByteString.copyFromUtf8(owner)),
                command.getClientName(),
                owner,
                resultBudget);
        add(session, clock.millis() + session.ttlMillis());
        return session;
    }

    /**
     * The open session that this owner has opened with this nonce, or null. The nonces of some clients can be guessed, so that a session must not
     * be found by another owner.
     */
    private LiveSession find(ByteString nonce, String owner) {
        LiveSession own = byNonce.get(nonce.concat(ByteString.copyFromUtf8(owner)));
        if (own != null) {
            return own;
        }
        // Opened before the first user.
        LiveSession former = byNonce.get(nonce);
        return former != null && (former.owner().isEmpty() || former.owner().equals(owner)) ? former : null;
    }

    /** Adds a session from a snapshot. Its results are added after it. */
    public LiveSession restore(
            long id, long ttlMillis, long deadlineMillis, ByteString nonce, String clientName, String owner) {
        LiveSession session = new LiveSession(id, ttlMillis, nonce, clientName, owner, resultBudget);
        add(session, deadlineMillis);
        return session;
    }

    private void add(LiveSession session, long deadlineMillis) {
        Invariant.check(byId.put(session.id(), session) == null, "a session id is used once");
        Invariant.check(
                session.isEnding() || byNonce.put(session.nonce(), session) == null,
                "open sessions have different nonces");
        deadlines.put(session, deadlineMillis);
        nameHeapBytes += nameHeapBytesOf(session);
    }

    private static long nameHeapBytesOf(LiveSession session) {
        return HeapSize.of(session.clientName())
                + session.owner().length()
                + Math.max(0, session.nonce().size() - NONCE_BYTES);
    }

    /** The open session with this id, or null. */
    public LiveSession find(long id) {
        LiveSession session = recent[recentSlotOf(id)];
        if (session == null || session.id() != id) {
            session = byId.get(id);
            if (session != null) {
                recent[recentSlotOf(id)] = session;
            }
        }
        return session == null || session.isEnding() ? null : session;
    }

    private static int recentSlotOf(long id) {
        return (int) id & (RECENT_SESSIONS - 1);
    }

    /** The session that owns a lock, an instance, an arrival or a value. It may be ending. */
    public LiveSession owner(long id) {
        LiveSession session = byId.get(id);
        Invariant.check(session != null, "the session of a lock, an instance, an arrival or a value exists");
        return session;
    }

    /** Gives an owner to a session that has none. */
    public void setOwner(LiveSession session, String owner) {
        Invariant.check(session.owner().isEmpty(), "a session has one owner");
        byId.beforeChange(session.id());
        session.setOwner(owner);
        nameHeapBytes += owner.length();
    }

    /** Undoes the session's transactions over several groups up to this number, unless they are committed. */
    public void undoThrough(LiveSession session, long number) {
        byId.beforeChange(session.id());
        session.undoThrough(number);
    }

    /** Moves the deadline. Each command of a session starts with this, so it may then change the session's results. */
    public void keepAlive(LiveSession session) {
        if (byId.hasCuts()) {
            byId.beforeChange(session.id());
        }
        if (session.lingers()) {
            lingering.remove(session);
            session.lingers(false);
        }
        deadlines.put(session, clock.millis() + session.ttlMillis());
    }

    /**
     * Lets a session end a little later, so that retries of its commands still get their results. A late command may prolong this time, but
     * not by the former TTL.
     */
    public void endSoon(LiveSession session) {
        byId.beforeChange(session.id());
        session.shortenTtl(LAST_RETRY_MILLIS);
        keepAlive(session);
        if (session.hasNothing()) {
            deadlines.remove(session);
            session.lingers(true);
            lingering.put(session, session.deadlineMillis());
        }
    }

    /** The sessions that only wait for late copies of their commands. */
    public Deadlines lingering() {
        return lingering;
    }

    /**
     * When the leader writes an entry to end lingering sessions, or {@link StateMachine#NO_DEADLINE}. Later than their deadlines, so that another entry
     * or a common one ends them. An entry for each would be as much to write as the release of its lock.
     */
    public long lingeringUntilMillis() {
        long earliest = lingering.earliestMillis();
        return earliest == StateMachine.NO_DEADLINE ? earliest : earliest + LAST_RETRY_MILLIS;
    }

    /** Closes a session to its client, and leaves it overdue, since it still owns something. */
    public void endLater(LiveSession session) {
        byId.beforeChange(session.id());
        close(session);
        deadlines.put(session, Math.min(session.deadlineMillis(), clock.millis()));
    }

    public void remove(LiveSession session) {
        Invariant.check(byId.remove(session.id(), session), "a session ends once");
        close(session);
        recent[recentSlotOf(session.id())] = null;
        nameHeapBytes -= nameHeapBytesOf(session);
    }

    private void close(LiveSession session) {
        if (!session.isEnding()) {
            byNonce.remove(session.nonce());
            session.results().clear();
            session.beginToEnd();
        }
        (session.lingers() ? lingering : deadlines).remove(session);
        session.lingers(false);
    }

    /** The bytes of the results of all sessions. */
    public ByteBudget resultBudget() {
        return resultBudget;
    }

    int size() {
        return byId.size();
    }

    public long heapBytes() {
        return heapBytesWithoutResults() + (long) resultBudget.uses() * RESULT_HEAP_BYTES + resultBudget.usedBytes();
    }

    public long heapBytesWithoutResults() {
        return (long) byId.size() * SESSION_HEAP_BYTES + nameHeapBytes;
    }

    /** Fixes the current sessions for a snapshot. */
    public SnapshotSection cut() {
        return byId.cut((id, session) -> List.of(recordOf(session)));
    }

    private static SnapshotRecord recordOf(LiveSession session) {
        SnapshotSession.Builder copy = SnapshotSession.newBuilder()
                .setId(session.id())
                .setTtlMillis(session.ttlMillis())
                .setDeadlineMillis(session.deadlineMillis())
                .setNonce(session.nonce())
                .setClientName(session.clientName())
                .setOwner(session.owner())
                .setAcknowledged(session.results().acknowledged())
                .setLastOrdered(session.results().lastOrdered())
                .setUndoneThrough(session.undoneThrough());
        // Shared, since copying them would delay the next commands.
        session.results().forEach((sequence, pieces) -> {
            ByteString result = ByteString.EMPTY;
            for (byte[] piece : pieces) {
                result = result.concat(UnsafeByteOperations.unsafeWrap(piece));
            }
            copy.addResults(SnapshotResult.newBuilder().setSequence(sequence).setResult(result));
        });
        return SnapshotRecord.newBuilder().setSession(copy).build();
    }

    /** All sessions by id; a view. */
    public Collection<LiveSession> all() {
        return byId.values();
    }
}
