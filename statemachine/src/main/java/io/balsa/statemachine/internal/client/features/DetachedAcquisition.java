package io.balsa.statemachine.internal.client.features;

import com.google.protobuf.ByteString;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.statemachine.internal.client.engine.SessionOpener;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.SessionRuntime;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One request for a lock of {@link DetachedLeases}. It opens a session, asks for the lock there, and keeps the session alive while it
 * waits. The first two take one log entry, except while a cluster is updated.
 *
 * <p>A session asks for a lock once. If it does not get the lock, it never will, and is closed. The session of a request that may be
 * repeated is closed only then: a copy of the request, perhaps at another server, may have told the client that it holds the lock.
 */
// The failure of a continuation reaches the result.
@SuppressWarnings("FutureReturnValueIgnored")
public final class DetachedAcquisition {
    private static final int MAX_SESSIONS = 5;
    /** The session is renewed after this part of its TTL. */
    private static final int RENEWAL_DIVISOR = 3;
    /** A server that loses its connection to the others does not hear of the grant. So the question is asked again after this time. */
    private static final Duration LONGEST_POLL = Duration.ofSeconds(2);

    private final DetachedLeases leases;
    private final SessionRuntime runtime;
    private final LockRequest request;
    private final ByteString nonce;
    private final boolean isRepeatable;
    private final long waitEndNanos;
    private final long giveUpNanos;
    private final CompletableFuture<Optional<LockGrant>> result = new CompletableFuture<>();
    private volatile Optional<SessionOpener.Opened> present = Optional.empty();
    private volatile long renewedNanos;
    private volatile long holder;
    private volatile CompletableFuture<?> parked = CompletableFuture.completedFuture(null);
    /** Whether the cluster may have granted the lock, or may grant it yet. */
    private volatile boolean mayHaveLock;

    private int sessions;

    /** @param isRepeatable whether another request with the same nonce may come */
    public DetachedAcquisition(
            DetachedLeases leases,
            SessionRuntime runtime,
            LockRequest request,
            ByteString nonce,
            boolean isRepeatable,
            Duration requestTimeout) {
        this.leases = leases;
        this.runtime = runtime;
        this.request = request;
        this.nonce = nonce;
        this.isRepeatable = isRepeatable;
        waitEndNanos = runtime.nanoTime() + Durations.toNanos(request.waitTime());
        giveUpNanos = waitEndNanos + Durations.toNanos(requestTimeout);
    }

    /** The grant; empty if the lock was not free in time. */
    public CompletableFuture<Optional<LockGrant>> result() {
        return result;
    }

    /** Ends the request for a client that no longer waits. */
    public void cancel() {
        if (result.cancel(false)) {
            parked.cancel(false);
            giveBack();
        }
    }

    /** Ends the wait or releases the lock, unless a copy of the request may rely on it. */
    public void giveBack() {
        if (!isRepeatable) {
            present.ifPresent(leases::close);
        }
    }

    public void begin() {
        sessions++;
        if (sessions > MAX_SESSIONS) {
            result.complete(Optional.empty());
            return;
        }
        mayHaveLock = false;
        long sentNanos = runtime.nanoTime();
        then(leases.askInNewSession(request, nonce, remainingMillis()).exceptionallyCompose(this::doubt), outcome -> {
            Result answer = outcome.map(Outcome::result).orElse(Result.getDefaultInstance());
            if (outcome.isEmpty() || answer.hasSessionOpened()) {
                mayHaveLock |= outcome.isPresent();
                then(leases.open(request.ttl(), nonce), this::ask);
            } else if (!isRepeatable && answer.hasLockHeld()) {
                // The session ends soon by itself. Until then it stops late copies of this request.
                result.complete(Optional.empty());
            } else if (!isRepeatable && answer.hasError()) {
                throw refusal(answer);
            } else {
                long session = outcome.get().index();
                SessionOpener.Opened opened = new SessionOpener.Opened(session, nonce, session, sentNanos);
                if (isWanted(opened)) {
                    answered(opened, outcome.get());
                }
            }
        });
    }

    /** After a lost answer, the session is asked for again. It may have the lock. */
    private CompletableFuture<Optional<Outcome>> doubt(Throwable failure) {
        mayHaveLock = Failures.unwrap(failure) instanceof OutcomeUnknownException;
        return mayHaveLock
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.failedFuture(failure);
    }

    private RuntimeException refusal(Result answer) {
        return DetachedLeases.refusal("acquire lock '" + request.name() + "'", answer);
    }

    /** Goes on with the next step, or ends if the client no longer waits. */
    private <T> void then(CompletableFuture<T> step, Consumer<T> next) {
        step.whenComplete((value, failure) -> {
            if (failure != null) {
                fail(Failures.unwrap(failure));
                return;
            }
            try {
                next.accept(value);
            } catch (RuntimeException | Error unexpected) {
                fail(unexpected);
            }
        });
    }

    private void ask(SessionOpener.Opened opened) {
        if (isWanted(opened)) {
            then(leases.ask(opened, request, remainingMillis()), outcome -> answered(opened, outcome));
        }
    }

    /** Notes the present session. Gives it back if the client no longer waits. */
    private boolean isWanted(SessionOpener.Opened opened) {
        present = Optional.of(opened);
        renewedNanos = opened.sentNanos();
        if (result.isDone()) {
            giveBack();
        }
        return !result.isDone();
    }

    private void answered(SessionOpener.Opened opened, Outcome outcome) {
        Result answer = outcome.result();
        holder = answer.getHolder();
        mayHaveLock = answer.hasLockGranted() || answer.hasLockQueued();
        if (answer.hasLockGranted()) {
            LockId id = id(opened, answer.getLockGranted().getToken());
            if (DetachedLeases.isNew(opened) && !untilRenewal().isZero()) {
                // The lock was granted after the session was asked for, so it lasts longer than this.
                grant(new LockGrant(id, request.ttl(), opened.sentNanos()));
            } else {
                confirm(opened, id);
            }
        } else if (answer.hasLockQueued()) {
            await(opened, outcome.index());
        } else if (answer.hasLockHeld()) {
            missed(opened);
        } else if (DetachedLeases.hasExpired(answer)) {
            begin();
        } else {
            // A copy of the request would get the same refusal.
            leases.close(opened);
            throw refusal(answer);
        }
    }

    private LockId id(SessionOpener.Opened opened, long token) {
        return new LockId(request.name(), opened.id(), holder, token);
    }

    private void await(SessionOpener.Opened opened, long index) {
        if (result.isDone() || hasGivenUp()) {
            return;
        }
        long totalNanos = Math.min(Durations.toNanos(untilRenewal()), giveUpNanos - runtime.nanoTime() + 1);
        CompletableFuture<Optional<Answer>> query =
                leases.await(request.name(), opened.id(), holder, index, LONGEST_POLL, Duration.ofNanos(totalNanos));
        parked = query;
        if (result.isDone()) {
            query.cancel(false);
        }
        then(query, answer -> awaited(opened, index, answer));
    }

    private static boolean isFinal(Throwable failure) {
        return failure instanceof AccessDeniedException || failure instanceof InvalidRequestException;
    }

    private void awaited(SessionOpener.Opened opened, long index, Optional<Answer> answer) {
        if (answer.isEmpty()) {
            // Without a leader the session can't be renewed, and that ends the request.
            stay(opened, index);
        } else if (answer.get().getAwaitedLock().getGranted()) {
            confirm(opened, id(opened, answer.get().getAwaitedLock().getToken()));
        } else {
            missed(opened);
        }
    }

    /** Fails if the cluster has not ended the wait in time, for example because it has no leader. */
    private boolean hasGivenUp() {
        if (runtime.nanoTime() - giveUpNanos <= 0) {
            return false;
        }
        fail(inDoubt("it was not answered in time"));
        return true;
    }

    private Duration untilRenewal() {
        long part = Durations.toNanos(request.ttl()) / RENEWAL_DIVISOR;
        return Duration.ofNanos(Math.max(0, part - runtime.nanosSince(renewedNanos)));
    }

    /** Renews the session and goes on waiting. */
    private void stay(SessionOpener.Opened opened, long index) {
        if (result.isDone() || hasGivenUp()) {
            return;
        }
        then(leases.open(request.ttl(), nonce), again -> {
            if (again.id() == opened.id()) {
                renewedNanos = again.sentNanos();
                await(opened, index);
            } else {
                // The session had expired, for example while this process was suspended.
                ask(again);
            }
        });
    }

    /** Renews a lock that was granted some time ago, so that its whole time to live is ahead. */
    private void confirm(SessionOpener.Opened opened, LockId id) {
        then(leases.renew(id), grant -> {
            if (grant.isPresent()) {
                grant(grant.get());
            } else {
                missed(opened);
            }
        });
    }

    private void grant(LockGrant grant) {
        if (!result.complete(Optional.of(grant))) {
            giveBack();
        }
    }

    /** The session does not have the lock, and can't get it. Asks again if that was the result of an earlier copy of the request. */
    private void missed(SessionOpener.Opened opened) {
        CompletableFuture<?> closed = leases.close(opened);
        if (!DetachedLeases.isNew(opened) || remainingMillis() > 0) {
            closed.whenComplete((done, failure) -> begin());
        } else {
            result.complete(Optional.empty());
        }
    }

    private void fail(Throwable failure) {
        // What failed last had no effect. But an earlier request had one, perhaps.
        boolean isInDoubt = mayHaveLock && failure instanceof NotAppliedException && !isFinal(failure);
        if (result.completeExceptionally(
                isInDoubt ? Wire.withCause(inDoubt(Failures.reason(failure)), failure) : failure)) {
            giveBack();
        }
    }

    private OutcomeUnknownException inDoubt(String reason) {
        return new OutcomeUnknownException("acquire lock '" + request.name() + "' may or may not have been applied: "
                + reason + "; if the lock is granted, it ends by its time to live");
    }

    private long remainingMillis() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(waitEndNanos - runtime.nanoTime()));
    }
}
