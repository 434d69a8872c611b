package io.balsa.raft.internal.group.adapter;

import io.balsa.raft.ReplicatedState;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.internal.state.spill.SpillingOutput;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Detects a supplier that wraps one store in each new state, by what the objects write. Sharing alone does no harm if
 * {@code readState} clears the store. A correct state may begin with seed data, and may write the time, so neither
 * counts as proof.
 */
final class SharedStoreCheck {
    static final String REMEDY = "Let the supplier of the state create a new, empty store at each call."
            + " For a store that exists only once, see docs/reference/migrating.md#keep-a-singleton-store";

    /** How far a timestamp can change the size of a state. Compression adds up to a hundredth of that size. */
    private static final int MAX_STAMP_BYTES = 16;

    /** Within this time, a fine timestamp has changed. */
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** What the first object wrote before any command. Empty if it could not write itself, or was large. */
    private final Optional<Written> initial;

    /** The member must halt, since its state is wrong, or would be after a restore. */
    static final class SharedStoreException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        private SharedStoreException(ReplicatedState state, String proof) {
            super("the objects of " + state.getClass().getName() + " share their data: " + proof
                    + ". The data on disk is intact. " + REMEDY);
        }
    }

    /** Reads the current state into a new object. */
    interface Trial {
        void run() throws IOException;
    }

    /** The output of {@code writeState}. */
    static final class Written {
        /** Null if it is not small. */
        final byte[] bytes;

        Written(byte[] bytes) {
            this.bytes = bytes;
        }

        /** Empty if the state can't be written, as some can't before their first command. */
        static Optional<Written> by(ReplicatedState state) {
            SpillingOutput output = SpillingOutput.onlySmall();
            try {
                state.writeState(new DataOutputStream(output));
                return Optional.of(
                        new Written(output.small().orElseThrow().open().readAllBytes()));
            } catch (IOException | RuntimeException | Error failure) {
                return output.small().isEmpty() ? Optional.of(new Written(null)) : Optional.empty();
            }
        }

        boolean isSmall() {
            return bytes != null;
        }

        int size() {
            return isSmall() ? bytes.length : 2 * SpillingOutput.SMALL_BYTES;
        }

        boolean exceeds(Written other) {
            return size() - other.size() > MAX_STAMP_BYTES + other.size() / 100;
        }

        boolean isWrittenBy(ReplicatedState state) {
            return by(state).filter(now -> Arrays.equals(now.bytes, bytes)).isPresent();
        }

        /** Whether a state keeps writing these bytes for a time. */
        boolean staysIn(ReplicatedState state, long nanos) {
            try {
                if (!isWrittenBy(state)) {
                    return false;
                }
                TimeUnit.NANOSECONDS.sleep(nanos);
                return isWrittenBy(state);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
    }

    SharedStoreCheck(Optional<Written> initial) {
        this.initial = initial;
    }

    /**
     * Whether a new object may hold the data of the live one. Unlike {@link #hasData}, this includes a store of a fixed
     * size, and so also a state that writes a coarse timestamp.
     *
     * @param isLive whether the live object may write these bytes
     */
    boolean mayShare(ReplicatedState fresh, Predicate<Written> isLive) {
        return initial.flatMap(empty -> Written.by(fresh)
                        .filter(now ->
                                now.exceeds(empty) || (!Arrays.equals(now.bytes, empty.bytes) && isLive.test(now))))
                .isPresent();
    }

    /** The same for a live object that may be written again. */
    boolean mayShare(ReplicatedState fresh, ReplicatedState live) {
        return mayShare(fresh, now -> now.staysIn(live, TICK_NANOS));
    }

    /**
     * Whether a new object writes more than the first one did. A few bytes count only if the live object writes the
     * same.
     */
    boolean hasData(ReplicatedState fresh, ReplicatedState live) {
        return initial.flatMap(empty -> Written.by(fresh)
                        .filter(now ->
                                now.exceeds(empty) || (now.size() > empty.size() && now.staysIn(live, TICK_NANOS))))
                .isPresent();
    }

    /**
     * Reads the initial state into an object that {@link #hasData}. That may clear the live state, so it is only for
     * one that is being replaced.
     *
     * @throws SharedStoreException if the data stays, and so would be mixed with that of a snapshot
     */
    void requireClearing(ReplicatedState fresh, ReplicatedState live) {
        try {
            fresh.readState(new DataInputStream(new ByteArrayInputStream(initial.orElseThrow().bytes)));
        } catch (IOException | RuntimeException noProof) {
            return;
        }
        if (hasData(fresh, live)) {
            throw new SharedStoreException(
                    fresh, "a new one is not empty, and its readState would mix a snapshot with that data");
        }
    }

    /**
     * Runs a trial, and runs it again if the live state has changed meanwhile. A clock that ticks in both runs also
     * ticks in a pause of their length, which tells it from a shared store.
     *
     * @throws SharedStoreException if both runs have changed the live state
     */
    static void watch(ReplicatedState live, Trial trial, Trial again) throws IOException {
        long startNanos = SystemClock.INSTANCE.nanoTime();
        Optional<Written> first = Written.by(live);
        Optional<Written> second = changeBy(trial, live, first);
        if (second.isEmpty()) {
            return;
        }
        Optional<Written> third = changeBy(again, live, second);
        long pauseNanos = SystemClock.INSTANCE.nanoTime() - startNanos + TICK_NANOS;
        if (third.filter(now -> now.exceeds(first.orElseThrow()) || now.staysIn(live, pauseNanos))
                .isPresent()) {
            throw new SharedStoreException(live, "readState on a new one has changed the live one");
        }
    }

    private static Optional<Written> changeBy(Trial trial, ReplicatedState live, Optional<Written> before)
            throws IOException {
        trial.run();
        return before.flatMap(earlier -> Written.by(live).filter(now -> !Arrays.equals(now.bytes, earlier.bytes)));
    }
}
