package io.balsa.raft.internal.state.hosted;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A periodic check for each replica of a host, at a cost that does not grow with the sleeping ones. A check runs once more after its replica has fallen
 * asleep, and is then suspended until that wakes. Thread-safe, but only one thread at a time may {@link #run}.
 */
public final class AwakeChecks {
    /** So many suspended checks take their turn in each round, for conditions that no event announces. */
    static final int SWEPT_PER_ROUND = 8;

    /** With null in free positions. */
    private final List<Check> checks = new ArrayList<>();

    /** Bits, so that resuming a check needs no heap. */
    private final BitSet due = new BitSet();

    private int sweepPosition;

    /** The check of one replica. */
    public final class Check {
        private final int position;
        private final Optional<HostHeartbeats.Replica> replica;
        private final BooleanSupplier action;
        private volatile boolean isDue;

        private Check(int position, Optional<HostHeartbeats.Replica> replica, BooleanSupplier action) {
            this.position = position;
            this.replica = replica;
            this.action = action;
        }

        /** Includes this check in the next round. */
        public void resume() {
            if (!isDue) {
                setDue(true);
            }
        }

        /** Removes this check. A run that has begun may still finish. */
        public void cancel() {
            synchronized (AwakeChecks.this) {
                if (equals(checks.get(position))) {
                    due.clear(position);
                    checks.set(position, null);
                }
            }
        }

        private void setDue(boolean value) {
            synchronized (AwakeChecks.this) {
                if (equals(checks.get(position))) {
                    due.set(position, value);
                    isDue = value;
                }
            }
        }

        private boolean isAsleep() {
            return replica.isPresent() && replica.get().pulse() != 0;
        }

        private void run() {
            if (isAsleep()) {
                // Before the action, so that an event which the action misses resumes the check.
                setDue(false);
            }
            boolean repeats = true;
            try {
                repeats = action.getAsBoolean() || !isAsleep();
            } finally {
                if (repeats) {
                    resume();
                }
            }
        }
    }

    /**
     * Adds a check, which is due.
     *
     * @param replica empty for a node that never sleeps
     * @param action returns whether it must run again even if the replica sleeps
     */
    public synchronized Check add(Optional<HostHeartbeats.Replica> replica, BooleanSupplier action) {
        if (!checks.contains(null)) {
            checks.add(null);
        }
        Check check = new Check(checks.indexOf(null), replica, action);
        checks.set(check.position, check);
        replica.ifPresent(sleeper -> sleeper.onChange(check::resume));
        check.resume();
        return check;
    }

    /** Includes all checks in the next round. */
    public synchronized void resumeAll() {
        sweep(checks.size());
    }

    private synchronized void sweep(int count) {
        for (int i = Math.min(count, checks.size()); i > 0; i--) {
            sweepPosition = (sweepPosition + 1) % checks.size();
            Check check = checks.get(sweepPosition);
            if (check != null) {
                check.resume();
            }
        }
    }

    /** Runs one round. An exception of a check is thrown after the others have run. */
    public void run() {
        sweep(SWEPT_PER_ROUND);
        RuntimeException failure = null;
        for (Check check = nextDue(0); check != null; check = nextDue(check.position + 1)) {
            try {
                check.run();
            } catch (RuntimeException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private synchronized Check nextDue(int from) {
        int position = due.nextSetBit(from);
        return position < 0 ? null : checks.get(position);
    }
}
