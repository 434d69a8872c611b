package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.statemachine.internal.client.engine.ClusterSession;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.OwnedServices.Span;
import io.balsa.statemachine.internal.operation.ServiceDigest;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a client looks up its service instances, which another client may have replaced or removed.
 *
 * <p>Each result of a command has the {@link ServiceDigest} of its session. While that is the digest of the client's
 * registrations, nothing is read. Otherwise each instance is looked up once. A client that gets no digests, as from a
 * server of an older version, looks up its instances in turn. Owned by the loop.
 */
final class RegistrationChecks {
    /** One registration of the client. */
    interface Subject {
        /** Its term in the {@link ServiceDigest}. */
        long digest();

        /** Whether the session should have the instance. */
        boolean isHeld();

        /** The latest log index at which the session is known to have had it; 0 until a check has found it. */
        long presentIndex();

        /** Records that the session had it at this index. */
        void presentAt(long index);

        /** Looks it up, and deals with its loss. Does nothing while a registration of it is in flight. */
        CompletableFuture<?> check(ClusterSession session);
    }

    /**
     * A session with instances sends keep-alives as if its TTL were at most this long, so it gets a digest every 5 s.
     */
    private static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** One comparison serves all changes within this time, since it visits all registrations. */
    private static final long COMPARISON_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int MAX_IN_FLIGHT = 32;

    /** Without digests, each instance is looked up once in this time. It is also the backoff after a failed lookup. */
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Bounds the load of a client with many instances, whose rounds take longer. */
    private static final long MIN_ROUND_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Engine engine;
    private final Loop loop;
    private final Collection<? extends Subject> subjects;

    /** The newest session. It may still be restoring its instances. */
    private ClusterSession session;

    /** Null while the session's silence is not limited. */
    private Runnable liftSilenceLimit;

    private boolean isComparisonScheduled;

    /** The first span that has ended since the last comparison; null if none has. */
    private Span ended;

    /** The instances that wait for a lookup, because the digest differs. */
    private final Set<Subject> suspects = new LinkedHashSet<>();

    private int inFlight;

    /** The instances that the current round has not looked up yet. */
    private final ArrayDeque<Subject> round = new ArrayDeque<>();

    private CompletableFuture<?> roundLookup = CompletableFuture.completedFuture(null);
    private boolean isRoundScheduled;

    /** @param subjects a view of all registrations */
    RegistrationChecks(Engine engine, Collection<? extends Subject> subjects) {
        this.engine = engine;
        this.loop = engine.loop();
        this.subjects = subjects;
        follow(engine.sessions().present());
    }

    /** Listens to this session instead of the former one. */
    void follow(ClusterSession next) {
        if (next == session) {
            return;
        }
        session = next;
        liftSilenceLimit = null;
        ended = null;
        next.services().onChange(span -> {
            if (next == session) {
                ended = ended == null ? span : ended;
                changed();
            }
        });
    }

    /** Called when a registration was written, restored or forgotten. */
    void changed() {
        if (subjects.isEmpty()) {
            ended = null;
            if (liftSilenceLimit != null) {
                liftSilenceLimit.run();
                liftSilenceLimit = null;
            }
            return;
        }
        if (liftSilenceLimit == null) {
            liftSilenceLimit = session.liveness().limitSilence(MAX_SILENCE_NANOS);
        }
        if (!isComparisonScheduled && !engine.isClosed()) {
            isComparisonScheduled = true;
            loop.schedule(COMPARISON_DELAY_NANOS, this::compare);
        }
    }

    private void compare() {
        isComparisonScheduled = false;
        Span former = ended;
        ended = null;
        List<? extends Subject> held = subjects.stream().filter(Subject::isHeld).toList();
        if (former != null && former.digest() != ServiceDigest.NONE) {
            // A lookup reads the events since this index, and the cluster keeps only the latest ones.
            held.stream()
                    .filter(subject -> subject.presentIndex() >= former.firstIndex())
                    .forEach(subject -> subject.presentAt(former.lastIndex()));
        }
        Span current = session.services().current();
        if (current.digest() == held.stream().mapToLong(Subject::digest).sum()) {
            held.forEach(subject -> subject.presentAt(current.lastIndex()));
        } else {
            // The session may also own instances that are not kept here, such as those of a transaction.
            held.stream().filter(this::isSuspect).forEach(suspects::add);
            checkSuspects();
        }
        scheduleRound();
    }

    private boolean isSuspect(Subject subject) {
        return subject.isHeld()
                && subject.presentIndex() < session.services().current().firstIndex();
    }

    private void checkSuspects() {
        while (inFlight < MAX_IN_FLIGHT && !suspects.isEmpty() && !session.isOver()) {
            Subject subject = suspects.iterator().next();
            suspects.remove(subject);
            if (isSuspect(subject)) {
                inFlight++;
                loop.when(subject.check(session), (done, failure) -> {
                    if (failure == null) {
                        checkNext();
                    } else {
                        retry(subject);
                    }
                });
            }
        }
    }

    /** The lookup keeps its place in flight during the backoff, which bounds the retries of many instances. */
    private void retry(Subject subject) {
        loop.schedule(ROUND_NANOS, () -> {
            suspects.add(subject);
            checkNext();
        });
    }

    private void checkNext() {
        inFlight--;
        checkSuspects();
    }

    private void scheduleRound() {
        boolean getsDigests =
                engine.options().keepAlive() && session.services().current().digest() != ServiceDigest.NONE;
        if (getsDigests || subjects.isEmpty() || engine.isClosed()) {
            round.clear();
        } else if (!isRoundScheduled) {
            isRoundScheduled = true;
            loop.schedule(Math.max(MIN_ROUND_STEP_NANOS, ROUND_NANOS / subjects.size()), () -> {
                isRoundScheduled = false;
                scheduleRound();
                if (isRoundScheduled) {
                    continueRound();
                }
            });
        }
    }

    /**
     * Looks up the next instance of the round, unless the last lookup is in flight. After a failure, the next round
     * retries.
     */
    private void continueRound() {
        if (!roundLookup.isDone() || session.isOver()) {
            return;
        }
        if (round.isEmpty()) {
            round.addAll(subjects);
        }
        roundLookup = round.remove().check(session);
    }
}
