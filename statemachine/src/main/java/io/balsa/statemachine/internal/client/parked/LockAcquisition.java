package io.balsa.statemachine.internal.client.parked;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.engine.Retry;
import io.balsa.statemachine.internal.client.wire.LockWire;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.AwaitLock;
import io.balsa.statemachine.internal.proto.AwaitedLock;
import io.balsa.statemachine.internal.proto.CancelAcquire;
import io.balsa.statemachine.internal.proto.RenewLock;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.SessionExpiredException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * One attempt to acquire a lock: it asks for the lock, and waits in the queue of the cluster.
 *
 * <p>It ends in exactly one of three ways:
 *
 * <ul>
 *   <li>The caller gets the grant. If it has given up, the grant is given back here.
 *   <li>The request is cancelled at the cluster, which also releases a lock that was granted meanwhile.
 *   <li>The session at the cluster ends. Then it asks again in the next session, if the caller still waits.
 * </ul>
 */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public final class LockAcquisition extends EnteredWait<Optional<LockGrant>> {
    /**
     * The query for the grant is repeated after this part of the TTL. So a server without a connection to the leader does
     * not use up the lease.
     */
    private static final int POLL_DIVISOR = 3;

    private static final long MIN_POLL_MILLIS = 100;

    /** The longest wait that the cluster accepts. After it, the lock is asked for again. */
    private static final long LONGEST_WAIT_MILLIS = TimeUnit.HOURS.toMillis(24);

    /** A shorter TTL would cost each waiting session more than three keep-alives per second. */
    private static final long MIN_SILENCE_MILLIS = 1_000;

    private final LockRequest request;
    private final String name;
    private final Duration ttl;
    private boolean wasQueued;

    public LockAcquisition(Engine engine, LockRequest request, Executor callbacks) {
        super(engine, "acquire lock '" + request.name() + "'", request.waitTime(), engine::nextLockHolder, callbacks);
        this.request = request;
        this.name = request.name();
        this.ttl = request.ttl();
    }

    @Override
    Operation entering(Place asked) {
        long waitMillis = Math.min(TimeUnit.NANOSECONDS.toMillis(remainingNanos()), LONGEST_WAIT_MILLIS);
        AcquireLock command =
                LockWire.acquire(request, asked.holder, waitMillis, waitMillis > 0 ? maxSilenceMillis() : 0);
        return new Operation(what, builder -> builder.setAcquireLock(command));
    }

    /** After this silence the cluster may take the waiter for dead. A session without keep-alives promises nothing. */
    private int maxSilenceMillis() {
        return engine.options().keepAlive() ? (int) Math.max(MIN_SILENCE_MILLIS, Durations.toMillis(ttl)) : 0;
    }

    @Override
    Operation leaving(Place left) {
        CancelAcquire command =
                CancelAcquire.newBuilder().setName(name).setHolder(left.holder).build();
        return Operation.givingBack(
                "give up waiting for lock '" + name + "'", builder -> builder.setCancelAcquire(command));
    }

    @Override
    String lateAnswer() {
        return "if the lock is granted, it is released";
    }

    /** A lock is lost with its session, so there is no doubt then. */
    @Override
    boolean isInDoubt() {
        return super.isInDoubt() && !engine.sessions().present().isOver();
    }

    @Override
    void lost(Place asked) {
        if (!isOver() && drop(asked)) {
            stopAsking();
            engine.sessions().whenOpenAgain(this);
        }
    }

    @Override
    void entered(Place asked, Outcome outcome) {
        Result answer = outcome.result();
        if (answer.hasLockGranted()) {
            granted(asked, answer.getLockGranted().getToken());
        } else if (answer.hasLockQueued()) {
            wasQueued = true;
            limitSilence(asked.open, maxSilenceMillis());
            atDeadline(() -> answer(Optional.empty()));
            await(asked);
        } else {
            change(asked, Phase.ENTERED, Phase.NOTHING);
            if (answer.hasLockHeld()) {
                answer(Optional.empty());
            } else {
                fail(Wire.unexpected(what, answer.getOutcomeCase()));
            }
        }
    }

    @Override
    void refused(Place asked, Throwable failure) {
        if (failure instanceof SessionExpiredException || asked.open.isOver()) {
            // lost() is called too, and leads to the next request.
            return;
        }
        if (failure instanceof NotAppliedException && wasQueued && drop(asked)) {
            // It waited in an earlier session that was lost, and the cluster does not answer yet.
            retryAfter(RETRY_PAUSE_MILLIS, () -> engine.sessions().whenOpen(this));
        } else {
            fail(failure);
        }
    }

    private void await(Place asked) {
        if (!isPresent(asked)) {
            return;
        }
        AwaitLock query = AwaitLock.newBuilder()
                .setName(name)
                .setSession(asked.open.id())
                .setHolder(asked.holder)
                .build();
        long pollMillis = Math.max(MIN_POLL_MILLIS, Durations.toMillis(ttl) / POLL_DIVISOR);
        Duration poll = Duration.ofMillis(
                Math.min(pollMillis, Durations.toMillis(engine.options().requestTimeout())));
        await(asked.index, builder -> builder.setAwaitLock(query), poll, answer -> awaited(asked, answer));
    }

    private void awaited(Place asked, Answer answer) {
        AwaitedLock awaited = answer.getAwaitedLock();
        if (!isPresent(asked)) {
            return;
        }
        if (!answer.hasAwaitedLock()) {
            fail(Wire.unexpected(what, answer.getAnswerCase()));
        } else if (awaited.getGranted()) {
            granted(asked, awaited.getToken());
        } else {
            askAgain(asked);
        }
    }

    /**
     * Asks again after the cluster has dropped the request: its wait was over, this client was silent at its turn, or the lock was
     * granted and expired before this client knew.
     */
    private void askAgain(Place asked) {
        if (!drop(asked)) {
            // The loss of the session was handled first, and leads to the next request.
            return;
        }
        if (TimeUnit.NANOSECONDS.toMillis(remainingNanos()) == 0) {
            answer(Optional.empty());
        } else {
            engine.sessions().whenOpen(this);
        }
    }

    /**
     * The lock was granted after the request, so it is valid for at least its TTL from the request on. If much of this time
     * is over, the lock is renewed before the caller gets it.
     */
    private void granted(Place asked, long token) {
        if (asked.open.isOver()) {
            // The lock is free again, and lost() is called.
            return;
        }
        long askedNanos = asked.askedNanos;
        LockGrant grant = new LockGrant(new LockId(name, asked.open.id(), asked.holder, token), ttl, askedNanos);
        if (Durations.toNanos(grant.remaining(engine.runtime())) >= Durations.toNanos(ttl) / POLL_DIVISOR * 2) {
            handOver(asked, grant);
        } else {
            renew(asked, token);
        }
    }

    private void renew(Place asked, long token) {
        if (isOver() || !isPresent(asked)) {
            return;
        }
        RenewLock command = RenewLock.newBuilder()
                .setName(name)
                .setHolder(asked.holder)
                .setToken(token)
                .setTtlMillis(Durations.toMillis(ttl))
                .build();
        Operation operation = Operation.upkeep(what, builder -> builder.setRenewLock(command));
        engine.loop()
                .follow(
                        asked.open.send(operation, Retry.UNTIL_TIMEOUT),
                        (outcome, failure) -> renewed(asked, token, outcome, failure));
    }

    private void renewed(Place asked, long token, Outcome outcome, Throwable failure) {
        if (failure != null) {
            // If the session is lost, lost() is called and stops this.
            retryAfter(RETRY_PAUSE_MILLIS, () -> renew(asked, token));
        } else if (outcome.result().hasLockGranted()) {
            long renewedToken = outcome.result().getLockGranted().getToken();
            LockId id = new LockId(name, asked.open.id(), asked.holder, renewedToken);
            handOver(asked, new LockGrant(id, ttl, outcome.sentNanos()));
        } else {
            askAgain(asked);
        }
    }

    /** The one place that gives a lock back which is granted after the caller has given up. */
    private void handOver(Place asked, LockGrant grant) {
        if (change(asked, Phase.ENTERED, Phase.NOTHING)) {
            answer(Optional.of(grant), () -> {
                change(asked, Phase.NOTHING, Phase.ENTERED);
                takeBack();
            });
        }
    }
}
