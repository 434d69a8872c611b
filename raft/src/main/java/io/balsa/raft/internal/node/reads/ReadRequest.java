package io.balsa.raft.internal.node.reads;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.node.requests.Request;
import io.balsa.raft.internal.node.requests.RequestTable;
import io.balsa.raft.internal.port.Watcher;
import io.balsa.raft.internal.state.hosted.FunctionBatch;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.StateMachine;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** A client's read on its way through the node. The thread that has the {@code StateMachineGate} may change it. */
public final class ReadRequest extends Request {
    /** The query of a read that only waits for its index. Once that is applied, it needs no turn of the applier. Compared by identity. */
    public static final byte[] BARRIER = new byte[0];

    private static final byte[] NO_QUERY = new byte[0];

    private final byte[] query;
    private final boolean byLease;
    private final Watcher watcher;
    private final long timeoutNanos;
    private long deadlineNanos;
    /** When the watcher got the last answer. */
    private long toldNanos;

    private long atIndex;
    /** Other threads may see an old value, but ask only about a state that has hung for seconds. */
    private boolean isRunning;

    private CompletableFuture<byte[]> parked;

    /** The functions that run in place of the query; null if there are none. Set before the request is admitted. */
    private FunctionBatch batch;

    /**
     * The reads that it stands for. Those that join the batch raise it, one at a time and before the seal. After that,
     * it falls as all functions but the last run, under this object's lock, until the request is answered.
     *
     * <p>Joining and sealing take the batch's lock instead, so a thread that has not sealed the batch may see too low a
     * count. That is harmless: it only limits the work of a turn, and capacity is released only after a seal.
     */
    private int count = 1;

    /** Whether a read has joined since the admission. Written under the batch's lock, and read after the seal. */
    private boolean hasLateReads;

    /** Null unless the index is from a check of the lease before the seal. Set before the applier gets the request. */
    private Predicate<ReadRequest> leaseCheck;

    /**
     * @param atIndex the index that must be applied first
     * @param byLease whether the leader's lease is enough to confirm it
     * @param deadlineNanos when its time is over, on the node's clock
     */
    public ReadRequest(byte[] query, long atIndex, boolean byLease, long deadlineNanos, RequestTable table) {
        this(query, atIndex, byLease, deadlineNanos, Watcher.NONE, 0, table);
    }

    /** @param timeoutNanos its time, which begins anew with each answer for the watcher */
    public ReadRequest(
            byte[] query,
            long atIndex,
            boolean byLease,
            long deadlineNanos,
            Watcher watcher,
            long timeoutNanos,
            RequestTable table) {
        super(query.length + (long) LogEntry.OVERHEAD_BYTES, table);
        this.query = query;
        this.atIndex = atIndex;
        this.byLease = byLease;
        this.deadlineNanos = deadlineNanos;
        this.watcher = watcher;
        this.timeoutNanos = timeoutNanos;
        this.toldNanos = deadlineNanos - timeoutNanos;
    }

    /** A read without a query, which only tests whether reads can be served. The state machine does not see it. */
    public static ReadRequest ofNothing(long deadlineNanos, RequestTable table) {
        return new ReadRequest(NO_QUERY, 0, false, deadlineNanos, table);
    }

    /**
     * Asks the state machine; see {@link StateMachine#read}.
     *
     * @param answers takes the answers for the watcher; see {@link StateMachine#watch}
     */
    void ask(StateMachine stateMachine, BiConsumer<ReadRequest, byte[]> answers, CompletableFuture<byte[]> reply) {
        // Compared by identity, since an application may send an empty query.
        if (query == NO_QUERY || isBarrier()) {
            reply.complete(query);
        } else if (watcher != Watcher.NONE) {
            stateMachine.watch(query, answer -> answers.accept(this, answer), reply);
        } else {
            isRunning = true;
            try {
                stateMachine.read(query, reply);
            } finally {
                isRunning = false;
            }
        }
    }

    /** Lets the request stand for a batch. */
    public void carry(FunctionBatch functions) {
        batch = functions;
        count = functions.size();
    }

    /**
     * Counts a read that joins the batch, unless there are too many, or it needs a later index than this request.
     *
     * @param index what the read must see, as far as it knows without the leader
     */
    public boolean tryJoin(long index) {
        if (index > atIndex || !table().tryAdmitPart()) {
            return false;
        }
        count++;
        hasLateReads = true;
        return true;
    }

    /**
     * Sets how a read that is served late confirms the lease.
     *
     * @param check sets the index of the lease, or passes the request to the driver and returns false
     */
    public void confirmLateReadsBy(Predicate<ReadRequest> check) {
        leaseCheck = check;
    }

    /**
     * Seals the batch, and then checks the lease for the reads that have joined it. An earlier check says nothing about
     * them: a command may have been committed before they began, even by another leader.
     *
     * @return false if the driver has the request now. Otherwise its index may have risen
     */
    boolean sealAndConfirm() {
        seal();
        Predicate<ReadRequest> check = leaseCheck;
        leaseCheck = null;
        return check == null || !hasLateReads || check.test(this);
    }

    @Override
    public int count() {
        if (batch == null) {
            return 1;
        }
        synchronized (this) {
            return count;
        }
    }

    @Override
    public void seal() {
        if (batch != null) {
            batch.seal();
        }
    }

    public boolean isBatch() {
        return batch != null;
    }

    /** Whether a sealed batch has a function that should still run. */
    boolean hasFunction() {
        return batch.remaining() > 0 && !isAnswered();
    }

    /** See {@link FunctionBatch#runNext}. */
    int runFunction() {
        // Only then would it be too late to end the request, since no other function waits behind this one.
        isRunning = batch.remaining() == 1;
        try {
            return batch.runNext();
        } finally {
            isRunning = false;
        }
    }

    /**
     * Releases the capacity of the functions that run next, but not of the batch's last one. The caller of a read may
     * begin another one long before the batch ends, and must find capacity for it.
     */
    synchronized void releaseNext(int functions) {
        int released = Math.min(functions, Math.min(count, batch.remaining()) - 1);
        if (released > 0 && !isAnswered()) {
            count -= released;
            table().releaseParts(released);
        }
    }

    public boolean isBarrier() {
        return query == BARRIER;
    }

    /** Whether the state machine is working on it. */
    public boolean isRunning() {
        return isRunning;
    }

    public long atIndex() {
        return atIndex;
    }

    public boolean isByLease() {
        return byLease;
    }

    /** Sets the index that the leader's confirmation or lease named, before the read is served. */
    public void confirmedAt(long index) {
        atIndex = index;
    }

    /** The time that is left. This difference stays right when the clock's numbers overflow. */
    public long remainingNanos(long nowNanos) {
        return deadlineNanos - nowNanos;
    }

    /** Gives the watcher an answer after which others follow; false if it takes no more. */
    boolean tell(ClientResponse.Answer answer, long nowNanos) {
        toldNanos = nowNanos;
        return !isAnswered() && watcher.take(answer);
    }

    /** Moves the end of its time if the watcher has had an answer since that was set. Not while the read is in a sorted set. */
    boolean postpone() {
        long laterNanos = toldNanos + timeoutNanos;
        boolean isLater = watcher != Watcher.NONE && laterNanos - deadlineNanos > 0;
        deadlineNanos = isLater ? laterNanos : deadlineNanos;
        return isLater;
    }

    /** The reply that the state machine will complete; null before it was asked. */
    CompletableFuture<byte[]> parked() {
        return parked;
    }

    void park(CompletableFuture<byte[]> reply) {
        parked = reply;
    }

    @Override
    protected ClientResponse abandonedInFlight(String reason) {
        return new ClientResponse.Unavailable(reason);
    }
}
