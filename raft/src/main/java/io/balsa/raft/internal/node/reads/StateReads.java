package io.balsa.raft.internal.node.reads;

import io.balsa.raft.internal.health.Activities;
import io.balsa.raft.internal.health.Part;
import io.balsa.raft.internal.node.apply.Applier;
import io.balsa.raft.internal.node.requests.Request;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.StateMachine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Serves reads from the state machine. A read waits until its index is applied. The state machine may then park it, until a later entry has
 * the answer. Every read ends when its time is over. Guarded by the {@code StateMachineGate} of the {@link Applier}.
 */
public final class StateReads {
    /** An answer for the watcher of a read. */
    private record Told(ReadRequest read, byte[] answer) {}

    private static final byte[] EMPTY = new byte[0];

    private static final CompletableFuture<byte[]> NO_REPLY = CompletableFuture.completedFuture(EMPTY);

    /**
     * A reading of the clock costs more than a quick function, so those are timed together. If they turn slow, a turn
     * can be too long by this many.
     */
    private static final int MAX_UNTIMED_FUNCTIONS = 8;

    private static final long QUICK_NANOS = TimeUnit.MICROSECONDS.toNanos(10);

    private final StateMachine stateMachine;
    /** Only an application's queries are timed, since Balsa's own take time in proportion to their answers. */
    private final boolean isTimed;

    private final Clock clock;
    private final Activities activities;
    private final LongSupplier lastApplied;
    private final TreeSet<ReadRequest> byIndex;
    private final TreeSet<ReadRequest> byDeadline;
    private final List<Told> told = new ArrayList<>();
    private final List<ReadRequest> replied = new ArrayList<>();
    private final ReadBacklog backlog = new ReadBacklog();

    public StateReads(StateMachine stateMachine, Clock clock, LongSupplier lastApplied, Activities activities) {
        this.activities = activities;
        this.stateMachine = stateMachine;
        this.isTimed = stateMachine instanceof HostedMachine;
        this.clock = clock;
        this.lastApplied = lastApplied;
        long startNanos = clock.nanoTime();
        this.byIndex = new TreeSet<>(
                Comparator.<ReadRequest>comparingLong(ReadRequest::atIndex).thenComparingLong(Request::arrival));
        this.byDeadline = new TreeSet<>(Comparator.<ReadRequest>comparingLong(read -> read.remainingNanos(startNanos))
                .thenComparingLong(Request::arrival));
    }

    /** How many reads wait for their index or their turn, or are parked. */
    public int size() {
        return byDeadline.size() + backlog.size();
    }

    /** How long until the next read times out; at least 1. */
    public long idleNanos() {
        return byDeadline.isEmpty()
                ? Long.MAX_VALUE
                : Math.max(1, byDeadline.first().remainingNanos(clock.nanoTime()));
    }

    /** Whether a turn without entries would serve or end a read. */
    public boolean hasWork() {
        return backlog.size() > 0 || !replied.isEmpty() || idleNanos() == 1;
    }

    public void beginTurn() {
        backlog.beginTurn();
    }

    /** See {@link ReadBacklog#serve}. */
    public int serveBacklog() {
        return backlog.serve(clock, this::serveNow);
    }

    /** Removes a read that its client has ended. */
    public void forget(ReadRequest read) {
        byDeadline.remove(read);
        end(read, "its client has ended it");
    }

    /** Serves the reads whose index has been applied. */
    public void serveReached() {
        while (!byIndex.isEmpty() && byIndex.first().atIndex() <= lastApplied.getAsLong()) {
            ReadRequest read = byIndex.pollFirst();
            byDeadline.remove(read);
            if (!read.isAnswered() && !backlog.defers(read)) {
                serveNow(read);
            }
        }
    }

    /** Serves reads now, or once their index is applied. */
    public void serveOrWait(long atIndex, List<ReadRequest> reads) {
        if (atIndex <= lastApplied.getAsLong()) {
            serveNow(reads);
            return;
        }
        for (ReadRequest read : reads) {
            if (!read.isAnswered()) {
                read.confirmedAt(atIndex);
                awaitIndex(read);
            }
        }
    }

    private void awaitIndex(ReadRequest read) {
        byIndex.add(read);
        byDeadline.add(read);
    }

    /** Looks up many reads before it answers them, since removing many requests from their table costs hardly more than removing one. */
    private void serveNow(List<ReadRequest> reads) {
        List<ReadRequest> served = new ArrayList<>(reads.size());
        List<ClientResponse> responses = new ArrayList<>(reads.size());
        for (ReadRequest read : reads) {
            if (!read.isAnswered() && !backlog.defers(read) && lookUp(read)) {
                served.add(read);
                responses.add(responseOf(read));
            }
        }
        Request.answerAll(served, responses);
        if (backlog.isDeferring() && reads.size() > 1) {
            // Each read holds its answer, and the rest of the batch would keep all reads.
            Collections.fill(reads, null);
        }
    }

    /** Serves a read whose index is applied. Returns false if it is parked. */
    public boolean serveNow(ReadRequest read) {
        if (lookUp(read)) {
            answer(read);
            return true;
        }
        return false;
    }

    /** @return false if it is parked, or waits for the driver or for its index */
    private boolean lookUp(ReadRequest read) {
        if (read.isBatch()) {
            return isConfirmedAndApplied(read) && runFunctions(read);
        }
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        long beganNanos = isTimed ? clock.nanoTime() : 0;
        Activities.Call call = isTimed ? activities.begin(Part.READ, true) : null;
        try {
            read.ask(stateMachine, this::tellLater, reply);
        } catch (RuntimeException refused) {
            // A query changes nothing, so its failure concerns its client only.
            reply.completeExceptionally(refused);
        } finally {
            if (call != null) {
                call.end();
            }
        }
        if (isTimed) {
            backlog.countTime(clock.nanoTime() - beganNanos);
        }
        read.park(reply);
        for (int i = 0; i < told.size(); i++) {
            backlog.count(told.get(i).answer());
        }
        tellWatchers();
        if (reply.isDone()) {
            backlog.count(reply.isCompletedExceptionally() ? null : reply.getNow(null));
            return true;
        }
        byDeadline.add(read);
        CompletableFuture<?> unused = reply.whenComplete((answer, failure) -> replied.add(read));
        return false;
    }

    /** Seals a batch, and returns false if it must wait for the driver or for a later index. */
    private boolean isConfirmedAndApplied(ReadRequest read) {
        if (!read.sealAndConfirm()) {
            return false;
        }
        if (read.atIndex() > lastApplied.getAsLong()) {
            awaitIndex(read);
            return false;
        }
        return true;
    }

    /** Runs the functions of a sealed batch, and returns false if some must wait for the next turn. */
    private boolean runFunctions(ReadRequest read) {
        Activities.Call call = activities.begin(Part.READ, true);
        try {
            long nanos = clock.nanoTime();
            int stride = 1;
            while (read.hasFunction()) {
                read.releaseNext(stride);
                for (int i = 0; i < stride && read.hasFunction(); i++) {
                    backlog.countBytes(read.runFunction());
                }
                long beganNanos = nanos;
                nanos = clock.nanoTime();
                backlog.countTime(nanos - beganNanos);
                stride = nanos - beganNanos < QUICK_NANOS ? Math.min(2 * stride, MAX_UNTIMED_FUNCTIONS) : 1;
                if (backlog.isTurnOver() && read.hasFunction()) {
                    backlog.resumeLater(read);
                    return false;
                }
            }
        } finally {
            call.end();
        }
        read.park(NO_REPLY);
        return true;
    }

    private void tellLater(ReadRequest read, byte[] answer) {
        told.add(new Told(read, answer));
    }

    /** Gives the answers to watches, after the entry and with its index. Watches with the same answer share one object. */
    private void tellWatchers() {
        if (told.isEmpty()) {
            return;
        }
        long now = clock.nanoTime();
        ClientResponse.Answer answer = null;
        for (Told each : told) {
            if (answer == null || answer.answer() != each.answer()) {
                answer = new ClientResponse.Answer(lastApplied.getAsLong(), each.answer(), true);
            }
            if (!each.read().tell(answer, now)) {
                each.read().answer(new ClientResponse.ReadTimedOut());
                end(each.read(), "its client takes no more answers");
            }
        }
        told.clear();
    }

    /** The state machine replies in the middle of an entry. The answers are given after it, with its index. */
    public void answerReplied() {
        tellWatchers();
        if (replied.isEmpty()) {
            return;
        }
        for (ReadRequest read : replied) {
            byDeadline.remove(read);
            answer(read);
        }
        replied.clear();
    }

    private void answer(ReadRequest read) {
        read.answer(responseOf(read));
    }

    private ClientResponse responseOf(ReadRequest read) {
        CompletableFuture<byte[]> reply = read.parked();
        if (reply.isCompletedExceptionally()) {
            return new ClientResponse.Invalid("the state machine refused the query: " + failureOf(reply));
        }
        byte[] answer = reply.getNow(EMPTY);
        return new ClientResponse.Answer(lastApplied.getAsLong(), answer == null ? EMPTY : answer);
    }

    private static String failureOf(CompletableFuture<byte[]> reply) {
        return String.valueOf(reply.handle((answer, failure) -> failure).getNow(null));
    }

    /** Ends the reads whose time is over, and returns their number. */
    public int endOverdue() {
        if (byDeadline.isEmpty()) {
            return 0;
        }
        long now = clock.nanoTime();
        int ended = 0;
        while (!byDeadline.isEmpty() && byDeadline.first().remainingNanos(now) <= 0) {
            ReadRequest read = byDeadline.pollFirst();
            if (read.postpone()) {
                byDeadline.add(read);
                continue;
            }
            ended++;
            read.answer(new ClientResponse.ReadTimedOut());
            end(read, "its time is over");
        }
        answerReplied();
        return ended;
    }

    /** Lets the state machine forget a read that was answered. */
    private void end(ReadRequest read, String reason) {
        if (read.parked() == null) {
            byIndex.remove(read);
        } else {
            read.parked().completeExceptionally(new CancellationException("the read has ended: " + reason));
        }
    }

    /** Ends the waiting and parked reads, since the node stops. */
    public void abandonAll() {
        for (ReadRequest read : List.copyOf(byDeadline)) {
            read.abandon("the node stopped");
            if (read.parked() != null) {
                read.parked().completeExceptionally(new IllegalStateException("the node stopped"));
            }
        }
        byDeadline.clear();
        byIndex.clear();
    }
}
