package io.balsa.simulation.history;

import io.balsa.simulation.internal.history.Arguments;
import java.util.List;
import java.util.Objects;

/**
 * Locks with fencing tokens. At first all locks are free. The operations: {@code acquire [guaranteedMillis]}, {@code
 * release [token]}, {@code renew [token, guaranteedMillis]}, {@code expire [token]} and {@code show}.
 *
 * <p>A lock has at most one holder, and each new token is larger than all before. A lock with a time to live can expire
 * at a moment that no client sees. So the model ends a holding only when an answer proves that it has ended: a grant
 * with a larger token, a refused release or renewal, or a {@code show} that found the lock free. After that, release
 * and renewal with the old token can't succeed.
 *
 * <p>A guarantee makes the model strict. For this many milliseconds from its <em>call</em> on, a granted acquire or
 * renewal can only end by a release. The recorder must subtract the drift of clocks. It must give no guarantee if the
 * end of a session can end the holding earlier. Without a guarantee, a lock may expire at once.
 *
 * <p>The outputs:
 * <ul>
 * <li>{@code acquire}: the token; null or false if another client held the lock at some time during the call, and it
 * was not granted.
 * <li>{@code release}, {@code renew}: true or null; false if the token no longer held the lock.
 * <li>{@code expire}: an observer was told that the token no longer holds the lock.
 * <li>{@code show}: the holder's token; null or false if the lock is free.
 * </ul>
 */
public final class LockModel implements Model<LockModel.State> {
    private static final String NAME = "lock";
    private static final long NO_TOKEN = 0;
    private static final long NOT_TOLD = -1;
    private static final long NANOS_PER_MILLI = 1_000_000;

    /**
     * The state of a lock.
     *
     * @param holder the token of the holder; {@link #NO_TOKEN} if the lock is free; {@link #NOT_TOLD} if a client holds
     *     it that was not told its token
     * @param largest the largest token that is known to have been granted
     * @param guaranteedUntilNanos the holder can't lose the lock before this time, except by a release
     * @param notBeforeNanos all later operations take effect at this time or after it, because a lock first had to
     *     expire
     */
    public record State(long holder, long largest, long guaranteedUntilNanos, long notBeforeNanos) {
        private State free() {
            return new State(NO_TOKEN, largest, Long.MIN_VALUE, notBeforeNanos);
        }

        private State heldBy(long token, long untilNanos) {
            return new State(token, Math.max(token, largest), untilNanos, notBeforeNanos);
        }

        /** The state after the lock has expired, if it was held. */
        private State expired() {
            return new State(NO_TOKEN, largest, Long.MIN_VALUE, Math.max(notBeforeNanos, guaranteedUntilNanos));
        }

        private boolean mayBeHeldBy(long token) {
            return holder == NOT_TOLD ? token > largest : holder == token;
        }

        /** Whether an operation that takes effect now can have returned by this time. */
        private boolean canBeBefore(long returnNanos) {
            return notBeforeNanos <= returnNanos;
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public State initialState() {
        return new State(NO_TOKEN, NO_TOKEN, Long.MIN_VALUE, Long.MIN_VALUE);
    }

    @Override
    public List<State> step(State state, Operation operation) {
        State next =
                switch (operation.op()) {
                    case "acquire" -> acquire(state, operation);
                    case "release" -> release(state, operation);
                    case "renew" -> renew(state, operation);
                    case "expire" -> refused(state, operation);
                    default -> show(state, operation);
                };
        return next != null && next.canBeBefore(operation.returnNanos()) ? List.of(next) : List.of();
    }

    private static State acquire(State state, Operation operation) {
        if (operation.isUnknown()) {
            return state.expired().heldBy(NOT_TOLD, Long.MIN_VALUE);
        } else if (operation.output() instanceof Long token) {
            return token > state.largest ? state.expired().heldBy(token, guaranteedUntilNanos(operation, 0)) : null;
        }
        return state.holder == NO_TOKEN ? null : state;
    }

    private static State release(State state, Operation operation) {
        if (Boolean.FALSE.equals(operation.output())) {
            return refused(state, operation);
        }
        long token = token(operation);
        return state.mayBeHeldBy(token) ? state.heldBy(token, Long.MIN_VALUE).free() : null;
    }

    private static State renew(State state, Operation operation) {
        if (Boolean.FALSE.equals(operation.output())) {
            return refused(state, operation);
        }
        long token = token(operation);
        long untilNanos = Math.max(state.guaranteedUntilNanos, guaranteedUntilNanos(operation, 1));
        return state.mayBeHeldBy(token) ? state.heldBy(token, untilNanos) : null;
    }

    /**
     * The state after an answer that proves that the token does not hold the lock. If it held the lock until now, the
     * lock has expired.
     */
    private static State refused(State state, Operation operation) {
        return state.holder == token(operation) ? state.expired() : state;
    }

    private static State show(State state, Operation operation) {
        if (operation.output() instanceof Long token) {
            return state.mayBeHeldBy(token) ? state.heldBy(token, state.guaranteedUntilNanos) : null;
        }
        return state.holder == NO_TOKEN ? state : state.expired();
    }

    private static long token(Operation operation) {
        return (Long) operation.arg(0);
    }

    private static long guaranteedUntilNanos(Operation operation, int position) {
        if (operation.args().size() <= position || operation.arg(position) == null) {
            return Long.MIN_VALUE;
        }
        return operation.callNanos() + (Long) operation.arg(position) * NANOS_PER_MILLI;
    }

    @Override
    public boolean tellsNothing(Operation operation) {
        boolean effectMatters =
                operation.op().equals("acquire") || operation.op().equals("release");
        return operation.status() == Status.FAIL || (operation.isUnknown() && !effectMatters);
    }

    /** Also true for operations that only prove that a lock has expired: they do not make it expire. */
    @Override
    public boolean isReadOnly(Operation operation) {
        return switch (operation.op()) {
            case "show", "expire" -> true;
            case "acquire" -> !(operation.output() instanceof Long);
            default -> Boolean.FALSE.equals(operation.output());
        };
    }

    @Override
    public void validate(Operation operation) {
        switch (operation.op()) {
            case "acquire" -> {
                validateGuarantee(operation, 0);
                validateToken(operation);
            }
            case "release", "expire" -> {
                Arguments.count(operation, 1, 1);
                validateTokenArgument(operation);
                Arguments.output(operation, "true, false or null", Boolean.class);
            }
            case "renew" -> {
                Arguments.count(operation, 1, 2);
                validateTokenArgument(operation);
                validateGuarantee(operation, 1);
                Arguments.output(operation, "true, false or null", Boolean.class);
            }
            case "show" -> {
                Arguments.count(operation, 0, 0);
                validateToken(operation);
            }
            default ->
                throw Arguments.unknownOperation(
                        NAME,
                        "acquire [guaranteedMillis], release [token], renew [token, guaranteedMillis], expire [token]"
                                + " and show");
        }
    }

    private static void validateGuarantee(Operation operation, int position) {
        Arguments.count(operation, position, position + 1);
        if (operation.args().size() > position && operation.arg(position) != null) {
            Arguments.number(operation, position);
        }
    }

    private static void validateTokenArgument(Operation operation) {
        Arguments.number(operation, 0);
        if ((Long) operation.arg(0) <= 0) {
            throw Arguments.wrong(operation, "a token is a number above 0", operation.arg(0));
        }
    }

    private static void validateToken(Operation operation) {
        Arguments.output(operation, "a token, null or false", Long.class, Boolean.class);
        boolean wrong = operation.output() instanceof Long token && token <= 0;
        if (wrong || Objects.equals(operation.output(), true)) {
            throw Arguments.wrong(operation, "a token is a number above 0", operation.output());
        }
    }

    @Override
    public String describe(State state) {
        if (state.holder == NO_TOKEN) {
            return state.largest == NO_TOKEN ? "free" : "free, largest token " + state.largest;
        }
        return "held by " + (state.holder == NOT_TOLD ? "an unknown token above " + state.largest : state.holder);
    }
}
