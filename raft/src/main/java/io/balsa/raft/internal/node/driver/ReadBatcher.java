package io.balsa.raft.internal.node.driver;

import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.node.apply.Applier;
import io.balsa.raft.internal.node.reads.ReadRequest;
import io.balsa.raft.internal.node.requests.Request;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.MutableLong;

/**
 * Asks the core for the index that linearizable reads need. The reads of one turn of the driver share one question, since one
 * confirmation of the leadership holds for all of them.
 */
final class ReadBatcher {
    private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** With more unconfirmed reads, throughput counts: overlapping rounds would split them into ever smaller batches. */
    private static final int MAX_READS_TO_OVERLAP = 64;

    private final RaftCore core;
    private final Applier applier;
    private final MutableLong lastRequestId;
    /** Batches of reads, by the request id of their question. */
    private final Long2ObjectHashMap<List<ReadRequest>> handedOver = new Long2ObjectHashMap<>();
    /** The next batch. */
    private List<ReadRequest> waiting = new ArrayList<>();
    /** The next batch of reads that need only the leader's lease. */
    private List<ReadRequest> waitingByLease = new ArrayList<>();

    private int unconfirmed;
    private long sweptNanos;

    /**
     * @param applier serves confirmed reads
     * @param lastRequestId counts all kinds of requests of the driver
     */
    ReadBatcher(RaftCore core, Applier applier, MutableLong lastRequestId, long nowNanos) {
        this.core = core;
        this.applier = applier;
        this.lastRequestId = lastRequestId;
        this.sweptNanos = nowNanos;
        core.offsetReadRequests(nowNanos);
    }

    void add(ReadRequest read) {
        read.seal();
        (read.isByLease() ? waitingByLease : waiting).add(read);
        unconfirmed += read.count();
    }

    /**
     * Asks the core for the waiting reads.
     *
     * @param tick tells the core the time
     */
    void ask(Runnable tick) {
        core.overlapReads(unconfirmed <= MAX_READS_TO_OVERLAP);
        if (!waitingByLease.isEmpty()) {
            long requestId = handOver(waitingByLease);
            waitingByLease = new ArrayList<>(waitingByLease.size());
            // The requests came before this look at the clock. If the process was paused in between, the core learns of
            // it first.
            tick.run();
            core.step(new Input.LeaseRead(requestId));
        }
        if (!waiting.isEmpty()) {
            long requestId = handOver(waiting);
            waiting = new ArrayList<>(waiting.size());
            core.step(new Input.ReadIndex(requestId));
        }
    }

    private long handOver(List<ReadRequest> together) {
        handedOver.put(++lastRequestId.value, together);
        return lastRequestId.value;
    }

    /** The core has named the index that a batch needs. */
    void confirmed(Ready.ConfirmedRead read) {
        List<ReadRequest> together = handedOver.remove(read.requestId());
        if (together != null) {
            unconfirmed -= Request.countAll(together);
            applier.serve(read.index(), together);
        }
    }

    /** The core has refused a request, which may be a batch of reads. */
    void refused(long requestId, Supplier<ClientResponse> response) {
        List<ReadRequest> together = handedOver.remove(requestId);
        if (together != null) {
            unconfirmed -= Request.countAll(together);
            ClientResponse same = response.get();
            together.forEach(read -> read.answer(same));
        }
    }

    boolean isEmpty() {
        return handedOver.isEmpty();
    }

    /** Ends reads whose time is over, since a leader that is cut off gets no confirmation. */
    void endOverdue(long nowNanos) {
        if (handedOver.isEmpty() || nowNanos - sweptNanos < SWEEP_NANOS) {
            return;
        }
        sweptNanos = nowNanos;
        Iterator<List<ReadRequest>> batches = handedOver.values().iterator();
        while (batches.hasNext()) {
            List<ReadRequest> together = batches.next();
            together.removeIf(read -> endIfOverdue(read, nowNanos));
            if (together.isEmpty()) {
                batches.remove();
            }
        }
    }

    private boolean endIfOverdue(ReadRequest read, long nowNanos) {
        if (read.remainingNanos(nowNanos) > 0) {
            return false;
        }
        unconfirmed -= read.count();
        read.answer(new ClientResponse.ReadTimedOut());
        return true;
    }
}
