package io.balsa.statemachine.internal.client.parked;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.statemachine.internal.client.engine.ClusterSession;
import io.balsa.statemachine.internal.client.engine.Dependents;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.engine.ParkedQuery;
import io.balsa.statemachine.internal.client.engine.Retry;
import io.balsa.statemachine.internal.client.engine.SessionSuccession;
import io.balsa.statemachine.internal.client.wire.Outcome;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * A wait that the cluster stores: it enters by one command, and leaves by another one.
 *
 * <p>The command to enter is repeated until its outcome is known. Otherwise the cluster could serve a caller later that has given
 * up.
 *
 * @param <T> the answer
 */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
abstract class EnteredWait<T> extends ClusterWait<T> implements SessionSuccession.Waiter {
    private final LongSupplier holders;

    /** The present request; null before the first one and between two requests. */
    private Place place;

    /** One request with its own holder number, in one session at the cluster. */
    final class Place implements Dependents.Dependent {
        final ClusterSession open;
        final long holder = holders.getAsLong();
        final long askedNanos = engine.runtime().nanoTime();
        Phase phase = Phase.QUEUED;
        /** The log index at which it entered. */
        long index;

        private Place(ClusterSession open) {
            this.open = open;
        }

        @Override
        public void sessionEnded() {
            if (!isPresent(this, Phase.QUEUED)) {
                lost(this);
            } else if (drop(this)) {
                engine.sessions().whenOpenAgain(EnteredWait.this);
            }
        }
    }

    /** What the cluster may store for a request. */
    enum Phase {
        /** Nothing that must be given back: it was refused or has left, or the caller has what it waited for. */
        NOTHING,
        /** Nothing yet: it waits behind other commands of the session. */
        QUEUED,
        /** The outcome of the request is unknown. It can't leave before that is known. */
        ASKED,
        /** It waits, or has what it waited for. */
        ENTERED,
        /** It has asked to leave, and the outcome is unknown. */
        LEAVING
    }

    /** @param holders gives the next unused holder number of the session */
    EnteredWait(Engine engine, String what, Duration wait, LongSupplier holders, Executor callbacks) {
        super(engine, what, wait, callbacks);
        this.holders = holders;
    }

    /** The command that enters. */
    abstract Operation entering(Place asked);

    /** The command that leaves. */
    abstract Operation leaving(Place left);

    /** Called with the answer of the cluster, if the caller still waits. */
    abstract void entered(Place asked, Outcome outcome);

    /** Called if the command to enter failed. */
    abstract void refused(Place asked, Throwable failure);

    /** Called when the session of the request is lost. The cluster removes with it what it stores for the request. */
    abstract void lost(Place asked);

    /** What happens if the cluster has stored the request, and answers after the caller has given up. */
    abstract String lateAnswer();

    @Override
    final ParkedQuery newQuery(long enteredIndex) {
        return super.newQuery(enteredIndex).byLease();
    }

    @Override
    final void begin() {
        timeoutAfter(remainingNanos() + engine.stepTimeoutNanos(), this::timedOut);
        engine.sessions().whenOpen(this);
    }

    @Override
    public final void opened(ClusterSession open) {
        caller.execute(() -> enter(open));
    }

    @Override
    public final boolean isWaiting() {
        return !isOver();
    }

    @Override
    public final void givenUp() {
        fail(engine.sessions().notOpened(what));
    }

    private void enter(ClusterSession open) {
        Optional<Place> begun = nextPlace(open);
        if (begun.isEmpty()) {
            engine.sessions().whenOpenAgain(this);
            return;
        }
        Place asked = begun.get();
        BooleanSupplier isWanted = () -> isWaiting() && change(asked, Phase.QUEUED, Phase.ASKED);
        engine.loop().follow(open.send(entering(asked), Retry.UNTIL_KNOWN, isWanted), (outcome, failure) -> {
            if (isPresent(asked, Phase.QUEUED)) {
                // It was not sent: the caller has given up, or the session has ended.
                asked.sessionEnded();
                return;
            }
            if (place != asked) {
                return;
            }
            // A known failure means that it was refused. After any other failure it leaves to be sure.
            asked.phase = failure == null || failure instanceof OutcomeUnknownException ? Phase.ENTERED : Phase.NOTHING;
            asked.index = failure == null ? outcome.index() : 0;
            if (failure != null) {
                refused(asked, failure);
            } else if (isOver()) {
                takeBack();
            } else {
                entered(asked, outcome);
            }
        });
    }

    /** The next request; empty if the session has ended or the caller no longer waits. */
    private Optional<Place> nextPlace(ClusterSession open) {
        if (isOver()) {
            return Optional.empty();
        }
        Place next = new Place(open);
        if (!open.dependents().tryAdd(next)) {
            return Optional.empty();
        }
        place = next;
        return Optional.of(next);
    }

    final boolean isPresent(Place asked) {
        return place == asked;
    }

    final boolean isPresent(Place asked, Phase phase) {
        return place == asked && asked.phase == phase;
    }

    /** Notes the next phase of the present request. Returns false if it is not in the expected phase. */
    final boolean change(Place asked, Phase expected, Phase next) {
        if (!isPresent(asked, expected)) {
            return false;
        }
        asked.phase = next;
        return true;
    }

    /** Ends a request without an answer. Returns true only once; then the caller may ask again. */
    final boolean drop(Place asked) {
        if (place != asked) {
            return false;
        }
        place = null;
        asked.open.dependents().remove(asked);
        return true;
    }

    private void timedOut() {
        if (isInDoubt()) {
            fail(new OutcomeUnknownException(what + " was not answered in time; " + lateAnswer()
                    + " as soon as the cluster answers; check whether the cluster is reachable"));
        } else {
            fail(
                    engine.sessions().present().isOver()
                            ? engine.sessions().notOpened(what)
                            : engine.commands().tooMany(what));
        }
    }

    /** Whether the request may have an effect that its caller does not learn. */
    boolean isInDoubt() {
        return place != null && place.phase != Phase.QUEUED;
    }

    @Override
    final void ended() {
        engine.sessions().forget(this);
        if (place != null) {
            place.open.dependents().remove(place);
        }
        takeBack();
    }

    /** Leaves, if the cluster stores this wait. */
    final void takeBack() {
        Place left = place;
        if (left == null || !change(left, Phase.ENTERED, Phase.NOTHING)) {
            return;
        }
        left.open.insist(leaving(left));
    }
}
