package io.balsa.raft.internal.node;

import io.balsa.raft.internal.node.gate.ReaderTicket;
import io.balsa.raft.internal.node.gate.SharedReaders;
import io.balsa.raft.internal.node.handoff.ReadLease;
import io.balsa.raft.internal.node.lifecycle.NodeLife;
import io.balsa.raft.internal.node.reads.ReadBarriers;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.ReadConsistency;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs blocking reads on their callers' threads. A read first waits until the index that its consistency needs is applied, and then joins the
 * {@link SharedReaders}. Any later state is as good, since it holds only committed commands. Thread-safe.
 */
final class CallerReads {
    /** A read with a very short timeout still expects to outlast the current command. */
    private static final long MIN_GATE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long MAX_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final NodeLife life;
    private final NodeMachinery machinery;
    private final SharedReaders readers;
    private final Map<ReadConsistency, ReadBarriers> barriers = new EnumMap<>(ReadConsistency.class);
    private final AtomicReference<Runnable> whenIdle = new AtomicReference<>();

    /** Unlike an exception of the query, this never leaves the class. */
    private static final class Unserved extends Exception {
        private static final long serialVersionUID = 1;

        Unserved(String reason) {
            super(reason, null, false, false);
        }
    }

    CallerReads(RaftService node, NodeLife life, NodeMachinery machinery) {
        this.life = life;
        this.machinery = machinery;
        this.readers = machinery.applier.readers();
        for (ReadConsistency consistency : ReadConsistency.values()) {
            barriers.put(
                    consistency, new ReadBarriers(node, readers, consistency, machinery.admission::countDirectReads));
        }
    }

    /** See {@link RaftNode#readShared}. */
    <R> R read(
            ReadConsistency consistency,
            long minIndex,
            long timeoutNanos,
            Supplier<R> query,
            Function<String, R> unserved) {
        long index =
                switch (consistency) {
                    case LOCAL -> 0;
                    case SESSION -> Math.max(0, minIndex);
                    case LEASE -> machinery.lease.readIndex();
                    case LINEARIZABLE -> ReadLease.NONE;
                };
        try {
            long remainingNanos = timeoutNanos;
            if (index == ReadLease.NONE) {
                remainingNanos = awaitBarrier(consistency, 0, timeoutNanos);
            } else if (index > machinery.applier.lastApplied()) {
                remainingNanos = awaitBarrier(ReadConsistency.SESSION, index, timeoutNanos);
            } else {
                machinery.admission.countDirectReads(1);
            }
            int slot = readers.tryEnter();
            if (slot == SharedReaders.NO_SLOT) {
                return readWhenAdmitted(query, remainingNanos);
            }
            try {
                requireServing();
                return query.get();
            } finally {
                readers.leave(slot);
            }
        } catch (Unserved e) {
            return unserved.apply(e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return unserved.apply("the calling thread was interrupted");
        } finally {
            runIfIdle();
        }
    }

    private <R> R readWhenAdmitted(Supplier<R> query, long timeoutNanos) throws Unserved, InterruptedException {
        requireServing();
        if (readers.includesCurrentThread()) {
            return query.get();
        }
        rejectDeadlock(readers.isExcludedByCurrentThread());
        long deadlineNanos = SystemClock.INSTANCE.nanoTime() + Math.max(timeoutNanos, MIN_GATE_NANOS);
        ReaderTicket ticket = ReaderTicket.ofCurrentThread();
        try {
            readers.enqueue(ticket);
            while (!ticket.tryClaim(readers)) {
                requireServing();
                long remainingNanos = deadlineNanos - SystemClock.INSTANCE.nanoTime();
                if (remainingNanos <= 0) {
                    throw new Unserved("it timed out behind a command, a snapshot or another read; see health()");
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                ticket.await(readers, SystemClock.INSTANCE, remainingNanos);
            }
            requireServing();
            return query.get();
        } finally {
            readers.leave(ticket);
        }
    }

    /** See {@link RaftNode#runExclusively}. */
    <R> R runExclusively(long timeoutNanos, Supplier<R> function, Function<String, R> unserved) {
        rejectDeadlock(readers.isExcludedByCurrentThread() || readers.includesCurrentThread());
        // The applier claims the function to run it, or the caller to withdraw it.
        AtomicBoolean isClaimed = new AtomicBoolean();
        CompletableFuture<Supplier<R>> outcome = new CompletableFuture<>();
        String reason;
        try {
            requireServing();
            machinery.applier.executeSlowly(() -> {
                if (isClaimed.compareAndSet(false, true)) {
                    outcome.complete(outcomeOf(function));
                }
            });
            awaitServed(outcome, timeoutNanos);
            return outcome.join().get();
        } catch (Unserved e) {
            reason = e.getMessage();
        }
        return isClaimed.compareAndSet(false, true)
                ? unserved.apply(reason)
                : outcome.join().get();
    }

    /** Runs a function now. The result returns or throws what the function did. */
    private static <R> Supplier<R> outcomeOf(Supplier<R> function) {
        try {
            R result = function.get();
            return () -> result;
        } catch (RuntimeException | Error failure) {
            return () -> {
                throw failure;
            };
        }
    }

    private void awaitServed(CompletableFuture<?> outcome, long timeoutNanos) throws Unserved {
        long deadlineNanos = SystemClock.INSTANCE.nanoTime() + timeoutNanos;
        while (deadlineNanos - SystemClock.INSTANCE.nanoTime() > 0) {
            try {
                outcome.get(MAX_BACKOFF_NANOS, TimeUnit.NANOSECONDS);
                return;
            } catch (TimeoutException | ExecutionException _) {
                // Nothing signals that the node has stopped.
                requireServing();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new Unserved("the calling thread was interrupted");
            }
        }
        throw new Unserved("it timed out behind a command, a snapshot or another read; see health()");
    }

    /** Waits until the node could serve such a read, and returns the rest of the timeout. */
    private long awaitBarrier(ReadConsistency consistency, long minIndex, long timeoutNanos)
            throws Unserved, InterruptedException {
        rejectDeadlock(readers.isExcludedByCurrentThread() || readers.includesCurrentThread());
        long remainingNanos = Math.max(0, timeoutNanos);
        long deadlineNanos = SystemClock.INSTANCE.nanoTime() + remainingNanos;
        long backoffNanos = POLL_NANOS;
        ClientResponse response;
        do {
            requireServing();
            response = attempt(consistency, minIndex, deadlineNanos - remainingNanos, remainingNanos);
            // A shared barrier may have waited in vain for the later index of another caller.
            if (response instanceof ClientResponse.Answer
                    || (consistency == ReadConsistency.SESSION && minIndex <= machinery.applier.lastApplied())) {
                return deadlineNanos - SystemClock.INSTANCE.nanoTime();
            }
            TimeUnit.NANOSECONDS.sleep(Math.min(backoffNanos, deadlineNanos - SystemClock.INSTANCE.nanoTime()));
            backoffNanos = Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS);
            remainingNanos = deadlineNanos - SystemClock.INSTANCE.nanoTime();
        } while (remainingNanos > 0);
        throw new Unserved("it timed out; "
                + (response instanceof ClientResponse.Busy busy ? busy.reason() : machinery.readiness.why()));
    }

    private ClientResponse attempt(ReadConsistency consistency, long minIndex, long nowNanos, long timeoutNanos)
            throws Unserved, InterruptedException {
        try {
            return barriers.get(consistency).await(minIndex, nowNanos, timeoutNanos);
        } catch (TimeoutException e) {
            return new ClientResponse.ReadTimedOut();
        } catch (ExecutionException e) {
            throw new Unserved(String.valueOf(e.getCause()));
        }
    }

    private static void rejectDeadlock(boolean holdsState) {
        if (holdsState) {
            throw new IllegalStateException("readShared would wait for its own thread, which is in a command or a read"
                    + " of the same state; use the state that this thread already has");
        }
    }

    private void requireServing() throws Unserved {
        if (readers.isClosed() || !life.isRunning()) {
            throw new Unserved(life.isRunning() ? "the state has failed, and the node halts" : life.whyNotRunning());
        }
        Optional<String> obstacle = machinery.health.divergence();
        if (obstacle.isEmpty() && machinery.membership.isBarred()) {
            obstacle = machinery.membership.exclusion().map(Exclusion::detail);
        }
        if (obstacle.isPresent()) {
            throw new Unserved(obstacle.get());
        }
    }

    /** Waits for the queries that still run on a stopped node, and returns whether there are none. */
    boolean awaitIdle(long deadlineNanos) {
        while (!readers.isEmpty()) {
            if (deadlineNanos - SystemClock.INSTANCE.nanoTime() <= 0
                    || readers.includesCurrentThread()
                    || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(this, POLL_NANOS);
        }
        return true;
    }

    /** Runs an action once no query runs on a stopped node: now, or on the thread of the last one. */
    void whenIdle(Runnable action) {
        whenIdle.set(action);
        runIfIdle();
    }

    private void runIfIdle() {
        Runnable action = whenIdle.get();
        if (action != null && readers.isEmpty() && whenIdle.compareAndSet(action, null)) {
            // The reader may have been cancelled, and an interrupted thread can't use files.
            boolean wasInterrupted = Thread.interrupted();
            try {
                action.run();
            } finally {
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }
}
