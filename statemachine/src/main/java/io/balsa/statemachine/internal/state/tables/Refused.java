package io.balsa.statemachine.internal.state.tables;

import io.balsa.statemachine.internal.proto.Error;

/**
 * The refusal of a command or query, thrown before anything is changed.
 *
 * <p>The message of a refused command is part of the replicated state: it is stored with the result, and its bytes count for
 * {@code StateLimit.ALL_RESULT_BYTES}. So it must be the same in all versions. Another text could let servers of a
 * mixed cluster decide differently.
 */
public final class Refused extends Exception {
    private static final long serialVersionUID = 1L;

    private final Error error;

    private Refused(Error.Code code, String message) {
        this(code, Error.Reason.OTHER, message);
    }

    private Refused(Error.Code code, Error.Reason reason, String message) {
        // Without a stack trace: refusals are frequent, and the trace is never read.
        super(message, null, false, false);
        error = Error.newBuilder()
                .setCode(code)
                .setMessage(message)
                .setReason(reason)
                .build();
    }

    public static Refused invalid(String message) {
        return new Refused(Error.Code.INVALID, message);
    }

    public static Refused limit(String message) {
        return new Refused(Error.Code.LIMIT, message);
    }

    /** A limit that clients handle in a way of its own. */
    public static Refused limit(Error.Reason reason, String message) {
        return new Refused(Error.Code.LIMIT, reason, message);
    }

    /** A limit on keys or counters, which nothing but a deletion frees. */
    public static Refused needsDeletion(String message) {
        return limit(Error.Reason.NEEDS_DELETION, message);
    }

    /** A query of a newer client has a field that this server skips, so it looks empty. */
    public static Refused unknownQuery() {
        return new Refused(Error.Code.INVALID, Error.Reason.UNKNOWN_QUERY, "an empty query");
    }

    public static Refused expiringValue(String key) {
        return new Refused(
                Error.Code.INVALID,
                Error.Reason.EXPIRING_VALUE,
                "'" + key + "' ends by itself;"
                        + " only one of the groups can name such keys in a transaction over several groups");
    }

    public static Refused sessionExpired() {
        return new Refused(Error.Code.SESSION_EXPIRED, "no such session: it expired or was closed");
    }

    public static Refused sessionOfAnotherClient() {
        return new Refused(
                Error.Code.SESSION_EXPIRED,
                Error.Reason.SESSION_OF_ANOTHER_CLIENT,
                "the session with this id belongs to another client");
    }

    public static Refused outOfOrder() {
        return new Refused(Error.Code.OUT_OF_ORDER, "it is not its turn");
    }

    /** A rejection by a prepared transaction, for a command that keeps its place in the order. */
    public static Refused blocked(Error locked) {
        return new Refused(Error.Code.BLOCKED, locked.getMessage());
    }

    /** Only for queries. */
    public static Refused otherGeneration() {
        return new Refused(Error.Code.OTHER_GENERATION, "the cluster was set up again or restored");
    }

    public static Refused alreadyAcknowledged() {
        return new Refused(Error.Code.ALREADY_ACKNOWLEDGED, "the sequence number was acknowledged before");
    }

    public static Refused tooManyOutstanding() {
        return new Refused(
                Error.Code.TOO_MANY_OUTSTANDING, "the session has too many results that it did not acknowledge");
    }

    public static Refused outOfRange(long value, long delta) {
        return new Refused(
                Error.Code.OUT_OF_RANGE,
                "the counter is " + value + ", and with " + delta + " added it would have more than 64 bits");
    }

    /**
     * The refusal of a request for something that a prepared part has locked.
     *
     * @param name the key or counter that is about to change
     */
    public static Refused locked(String name) {
        return new Refused(
                Error.Code.LOCKED,
                "a transaction over several groups is about to change or needs '" + name + "'; try again");
    }

    /** Only for queries, whose refusals are not part of the state. */
    public static Refused lockedFor(String name, String transaction) {
        return new Refused(
                Error.Code.LOCKED, "'" + name + "' is locked by transaction " + transaction + " over several groups");
    }

    public static Refused otherGroup() {
        return new Refused(Error.Code.OTHER_GROUP, "this group has another id");
    }

    public static Refused denied(String message) {
        return new Refused(Error.Code.DENIED, message);
    }

    public Error error() {
        return error;
    }
}
