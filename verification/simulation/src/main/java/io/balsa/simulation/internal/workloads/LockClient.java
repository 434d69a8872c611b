package io.balsa.simulation.internal.workloads;

import io.balsa.simulation.history.HistoryRecorder;
import io.balsa.simulation.internal.checkers.LockWatch;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Acquires one of a few locks in different ways, reads or writes under it, renews it, and releases it. Sometimes it
 * does not release it.
 */
final class LockClient extends ClientActivity {
    private static final List<String> MUTEXES = List.of("l0", "l1");
    private static final String READ_WRITE_LOCK = "rw";
    private static final String SEMAPHORE = "seats";
    private static final int CAPACITY = 3;
    private static final int LONGEST_PAUSE_MILLIS = 800;
    private static final int LONGEST_TTL_MILLIS = 20_000;
    /** Longer than a session lives, so a waiting client may be gone before its turn comes. */
    private static final int LONGEST_WAIT_MILLIS = 12_000;

    private final LockWatch watch;

    LockClient(CoordinationClient client, LockWatch watch) {
        super(client, client.process().random(), LONGEST_PAUSE_MILLIS);
        this.watch = watch;
    }

    private HistoryRecorder.Handle call(String op, String lock, Object... args) {
        String history = MUTEXES.contains(lock) ? CoordinationWorkload.LOCKS : CoordinationWorkload.SHARED_LOCKS;
        return callIn(history, op, lock, args);
    }

    /** Draws the name of a lock. */
    static String drawName(SplittableRandom random) {
        return switch (random.nextInt(4)) {
            case 0 -> READ_WRITE_LOCK;
            case 1 -> SEMAPHORE;
            default -> MUTEXES.get(random.nextInt(MUTEXES.size()));
        };
    }

    /** Draws a time to live. Some are longer than the session, although no lock outlives its session. */
    private Duration drawTtl() {
        return Duration.ofMillis(random.nextInt(400, random.nextInt(4) == 0 ? LONGEST_TTL_MILLIS : 3_000));
    }

    private LockRequest drawRequest(String lock, Duration ttl) {
        return switch (lock) {
            case READ_WRITE_LOCK ->
                random.nextInt(3) == 0 ? LockRequest.exclusive(lock, ttl) : LockRequest.shared(lock, ttl);
            case SEMAPHORE -> LockRequest.permits(lock, 1 + random.nextInt(CAPACITY), CAPACITY, ttl);
            default -> LockRequest.exclusive(lock, ttl);
        };
    }

    @Override
    void next() {
        String lock = drawName(random);
        Duration ttl = drawTtl();
        Duration wait = random.nextInt(3) == 0
                ? Duration.ZERO
                : Duration.ofMillis(random.nextInt(random.nextInt(4) == 0 ? LONGEST_WAIT_MILLIS : 2_000));
        LockRequest request = drawRequest(lock, ttl).waiting(wait);
        HistoryRecorder.Handle handle = call("acquire", lock);
        CompletableFuture<?> unused = session.locks().acquireAsync(request).whenComplete((grant, failure) -> {
            if (failure != null) {
                client.settled(handle, "acquire " + lock, failure);
                begin();
            } else if (grant.isEmpty()) {
                // A wait that has timed out proves nothing about any moment.
                handle.fail();
                client.succeeded("acquire " + lock, "not in time");
                begin();
            } else {
                handle.ok(grant.get().token());
                client.succeeded("acquire " + lock, grant.get().token());
                BooleanSupplier isInSession =
                        () -> !session.remaining(grant.get().id()).isZero();
                hold(grant.get(), watch.granted(process, isInSession, request, grant.get()));
            }
        });
    }

    private void hold(LockGrant grant, LockWatch.Belief belief) {
        later(() -> {
            if (belief.isHeld()) {
                // The access is on its way. In the meantime the lock may expire or pass to another client.
                process.after(
                        Duration.ofMillis(random.nextInt(LONGEST_PAUSE_MILLIS)),
                        () -> watch.access(grant.name(), belief));
            }
            int choice = random.nextInt(10);
            if (choice < 3) {
                renew(grant, belief);
            } else if (choice < 5) {
                later(() -> hold(grant, belief));
            } else if (choice < 9) {
                release(grant.id(), belief);
            } else {
                process.note(() -> "forgets lock " + grant.name());
                belief.end();
                begin();
            }
        });
    }

    private void renew(LockGrant grant, LockWatch.Belief belief) {
        LockId id = grant.id();
        HistoryRecorder.Handle handle = call("renew", id.name(), id.token());
        Duration ttl = drawTtl();
        CompletableFuture<?> unused = session.locks().renewAsync(id, ttl).whenComplete((renewed, failure) -> {
            if (failure != null) {
                client.settled(handle, "renew " + id.name(), failure);
            } else {
                handle.ok(renewed.isPresent());
                client.succeeded("renew " + id.name() + " " + id.token(), renewed.isPresent());
                extend(belief, renewed);
            }
            if (belief.isHeld()) {
                hold(renewed == null ? grant : renewed.orElse(grant), belief);
            } else {
                begin();
            }
        });
    }

    private static void extend(LockWatch.Belief belief, Optional<LockGrant> renewed) {
        if (renewed.isPresent()) {
            belief.renewed(renewed.get());
        } else {
            belief.end();
        }
    }

    private void release(LockId id, LockWatch.Belief belief) {
        belief.end();
        HistoryRecorder.Handle handle = call("release", id.name(), id.token());
        CompletableFuture<?> unused = session.locks().releaseAsync(id).whenComplete((released, failure) -> {
            if (failure != null) {
                client.settled(handle, "release " + id.name(), failure);
            } else {
                handle.ok(released);
                client.succeeded("release " + id.name() + " " + id.token(), released);
            }
            begin();
        });
    }
}
