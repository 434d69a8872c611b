package io.balsa.statemachine.internal.client.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.ChangeAccess;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.Grant;
import io.balsa.statemachine.internal.proto.Lifetime;
import io.balsa.statemachine.internal.proto.OpenSession;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.Role;
import io.balsa.statemachine.internal.proto.ServiceInstance;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.User;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.UnicodeText;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Checks requests on the client, before they are sent. It refuses invalid text and everything beyond the limits of the
 * cluster. So large requests are not sent for nothing, and the message names the argument of the caller.
 */
public final class RequestChecks {
    private static final int MAX_SHOWN_CHARS = 200;
    private static final String LONG_NAME = "shorten it, or use a hash of it";
    private static final String LARGE_DATA = "keep large data elsewhere, and store its address";

    private RequestChecks() {}

    /** Copies a value, unless it is too large: such a value is refused and never sent. */
    public static ByteString value(byte[] value) {
        return value.length > StateLimit.VALUE_BYTES.value()
                ? UnsafeByteOperations.unsafeWrap(value)
                : ByteString.copyFrom(value);
    }

    /**
     * Checks a command.
     *
     * @param what the name of the command in messages
     * @param fill adds the operation to the command
     * @return why the command is invalid; empty if it is valid
     */
    public static Optional<InvalidRequestException> command(String what, Consumer<Command.Builder> fill) {
        Command.Builder command = Command.newBuilder();
        fill.accept(command);
        return command(what, command);
    }

    /** Checks a command that is built already. */
    public static Optional<InvalidRequestException> command(String what, Command.Builder command) {
        try {
            check(command);
            return Optional.empty();
        } catch (InvalidException e) {
            return Optional.of(refusal(what, e));
        }
    }

    /** Checks a query, like {@link #command}. */
    public static Optional<InvalidRequestException> query(String what, Consumer<Query.Builder> fill) {
        Query.Builder query = Query.newBuilder();
        fill.accept(query);
        return query(what, query);
    }

    /** Checks a query that is built already. */
    public static Optional<InvalidRequestException> query(String what, Query.Builder query) {
        try {
            check(query);
            return Optional.empty();
        } catch (InvalidException e) {
            return Optional.of(refusal(what, e));
        }
    }

    /** Checks that a string can be written in UTF-8. */
    public static void text(String what, String value) {
        try {
            text("the value", value, Integer.MAX_VALUE, "");
        } catch (InvalidException e) {
            throw refusal(what, e);
        }
    }

    private static InvalidRequestException refusal(String what, InvalidException reason) {
        String shown = what.length() <= MAX_SHOWN_CHARS ? what : what.substring(0, MAX_SHOWN_CHARS) + "…'";
        return new InvalidRequestException(shown + " was refused: " + reason.getMessage());
    }

    private static void check(Command.Builder command) throws InvalidException {
        switch (command.getOperationCase()) {
            case OPEN_SESSION -> openSession(command.getOpenSession());
            case ACQUIRE_LOCK -> acquireLock(command.getAcquireLock());
            case RENEW_LOCK -> {
                name("the lock's name", command.getRenewLock().getName());
                ttl("the lock's TTL", command.getRenewLock().getTtlMillis());
            }
            case RELEASE_LOCK ->
                name("the lock's name", command.getReleaseLock().getName());
            case REGISTER_SERVICE -> service(command.getRegisterService().getInstance());
            case REPORT_CHECK -> {
                name("the service's name", command.getReportCheck().getName());
                name("the instance's id", command.getReportCheck().getId());
            }
            case DEREGISTER_SERVICE -> {
                name("the service's name", command.getDeregisterService().getName());
                name("the instance's id", command.getDeregisterService().getId());
            }
            case PUT -> {
                key("the key", command.getPut().getKey());
                value("the value", command.getPut().getValue());
                lifetime(command.getPut().getLifetime());
            }
            case DELETE -> key("the key", command.getDelete().getKey());
            case COMPARE_AND_SET -> {
                key("the key", command.getCompareAndSet().getKey());
                value("the expected value", command.getCompareAndSet().getValue());
                value("the new value", command.getCompareAndSet().getNewValue());
                lifetime(command.getCompareAndSet().getLifetime());
            }
            case DELETE_KEYS ->
                key("the beginning of the keys", command.getDeleteKeys().getPrefix());
            case UPDATE_COUNTER ->
                name("the counter's name", command.getUpdateCounter().getName());
            case ARRIVE_AT_BARRIER ->
                name("the barrier's name", command.getArriveAtBarrier().getName());
            case CHANGE_ACCESS -> access(command.getChangeAccess());
            case TRANSACT -> transact(command.getTransact());
            case PREPARE_PART -> transact(command.getPreparePart().getPart());
            case COMMIT_PARTS -> transact(command.getCommitParts().getPart());
            // These follow a checked command, or have no values of the caller.
            case CANCEL_ACQUIRE,
                    LEAVE_BARRIER,
                    KEEP_ALIVE,
                    CLOSE_SESSION,
                    FINISH_PARTS,
                    SETTLE_TRANSACTION,
                    FORGET_TRANSACTIONS,
                    IDENTIFY_GROUP,
                    USE_FORMAT,
                    OPERATION_NOT_SET -> {}
        }
    }

    private static void transact(Transact transact) throws InvalidException {
        atMost("conditions", transact.getConditionsCount(), StateLimit.TRANSACTION_CONDITIONS);
        atMost("actions", transact.getThenCount(), StateLimit.TRANSACTION_ACTIONS);
        atMost("actions", transact.getOtherwiseCount(), StateLimit.TRANSACTION_ACTIONS);
        long lists = 0;
        long keys = 0;
        for (Condition condition : transact.getConditionsList()) {
            key("the key", condition.getKey().getKey());
            value("the expected value", condition.getKey().getValue());
            key("the beginning of the keys", condition.getKeys().getPrefix());
            name("the lock's name", condition.getLock().getName());
            name("the counter's name", condition.getCounter().getName());
            name("the service's name", condition.getService().getName());
            name("the instance's id", condition.getService().getId());
            lists += condition.hasKeys() ? 1 : 0;
            keys += condition.getKeys().getCount();
        }
        atMost("compared lists of keys", lists, StateLimit.TRANSACTION_LISTS);
        atMost("keys in compared lists", keys, StateLimit.TRANSACTION_LISTED_KEYS);
        for (Action action : transact.getThenList()) {
            check(action);
        }
        for (Action action : transact.getOtherwiseList()) {
            check(action);
        }
        int bytes = transact.getSerializedSize();
        if (bytes > StateLimit.TRANSACTION_BYTES.value()) {
            throw tooLarge("it", bytes, StateLimit.TRANSACTION_BYTES.value(), "split it, or " + LARGE_DATA);
        }
    }

    private static void atMost(String what, long count, StateLimit limit) throws InvalidException {
        if (count > limit.value()) {
            throw new InvalidException("it has " + count + " " + what + ", more than the limit of " + limit.value());
        }
    }

    /** Checks an action like the command or query that it has. */
    private static void check(Action action) throws InvalidException {
        Command.Builder command = Command.newBuilder();
        switch (action.getActionCase()) {
            case PUT -> check(command.setPut(action.getPut()));
            case DELETE -> check(command.setDelete(action.getDelete()));
            case UPDATE_COUNTER -> check(command.setUpdateCounter(action.getUpdateCounter()));
            case ACQUIRE_LOCK -> check(command.setAcquireLock(action.getAcquireLock()));
            case RELEASE_LOCK -> check(command.setReleaseLock(action.getReleaseLock()));
            case REGISTER_SERVICE -> check(command.setRegisterService(action.getRegisterService()));
            case DEREGISTER_SERVICE -> check(command.setDeregisterService(action.getDeregisterService()));
            case GET_KEY -> key("the key", action.getGetKey().getKey());
            case GET_COUNTER ->
                name("the counter's name", action.getGetCounter().getName());
            case ACTION_NOT_SET -> {}
        }
    }

    private static void check(Query.Builder query) throws InvalidException {
        switch (query.getQueryCase()) {
            case LIST_KEYS -> {
                key("the beginning of the keys", query.getListKeys().getPrefix());
                key("the key to go on after", query.getListKeys().getAfterKey());
                key("the first key", query.getListKeys().getFromKey());
                key("the key after the last one", query.getListKeys().getBeforeKey());
                key("the delimiter", query.getListKeys().getDelimiter());
            }
            case GET_LOCK -> name("the lock's name", query.getGetLock().getName());
            case WATCH_LOCK -> name("the lock's name", query.getWatchLock().getName());
            case LIST_LOCKS ->
                name("the beginning of the names", query.getListLocks().getPrefix());
            case LIST_SERVICES ->
                name("the service's name", query.getListServices().getName());
            case WATCH_SERVICES ->
                name("the service's name", query.getWatchServices().getName());
            case GET_KEY -> key("the key", query.getGetKey().getKey());
            case WATCH_KEY -> key("the key", query.getWatchKey().getKey());
            case WATCH_KEYS ->
                key("the beginning of the keys", query.getWatchKeys().getPrefix());
            case GET_COUNTER -> name("the counter's name", query.getGetCounter().getName());
            case AWAIT_COUNTER ->
                name("the counter's name", query.getAwaitCounter().getName());
            case GET_BARRIER -> name("the barrier's name", query.getGetBarrier().getName());
            // These follow a checked command, or have no values of the caller.
            case AWAIT_LOCK, AWAIT_BARRIER, GET_SESSION, LIST_ACCESS, LIST_PARTS, QUERY_NOT_SET -> {}
        }
    }

    private static void access(ChangeAccess change) throws InvalidException {
        for (User user : List.of(
                change.getAddUser(),
                change.getPrepareUser(),
                change.getSetPassword(),
                change.getGrantRoles(),
                change.getRevokeRoles())) {
            name("the user's name", user.getName());
            for (String role : user.getRolesList()) {
                name("the role's name", role);
            }
        }
        name("the user's name", change.getRemoveUser());
        name("the user's name", change.getAddToken().getUser());
        name("the role's name", change.getRemoveRole());
        for (Role role : List.of(change.getAddRole(), change.getGrantRights(), change.getRevokeRights())) {
            name("the role's name", role.getName());
            for (Grant grant : role.getGrantsList()) {
                name("the beginning of names", grant.getPrefix());
            }
        }
    }

    private static void openSession(OpenSession command) throws InvalidException {
        name("the client's name", command.getClientName());
        ttl("the session's TTL", command.getTtlMillis());
    }

    private static void acquireLock(AcquireLock command) throws InvalidException {
        name("the lock's name", command.getName());
        ttl("the lock's TTL", command.getTtlMillis());
        text("the holder's data", command.getData(), StateLimit.HOLDER_DATA_BYTES.value(), LARGE_DATA);
    }

    private static void service(ServiceInstance instance) throws InvalidException {
        name("the service's name", instance.getName());
        name("the instance's id", instance.getId());
        int bytes = instance.getSerializedSize();
        if (bytes > StateLimit.INSTANCE_BYTES.value()) {
            throw tooLarge("the instance with its metadata", bytes, StateLimit.INSTANCE_BYTES.value(), LARGE_DATA);
        }
    }

    private static void key(String what, String key) throws InvalidException {
        text(what, key, StateLimit.KEY_BYTES.value(), LONG_NAME);
    }

    private static void name(String what, String name) throws InvalidException {
        text(what, name, StateLimit.NAME_BYTES.value(), LONG_NAME);
    }

    private static void text(String what, String text, long maxBytes, String wayOut) throws InvalidException {
        Optional<String> problem = UnicodeText.problem(what, text);
        if (problem.isPresent()) {
            throw new InvalidException(problem.get());
        }
        long bytes = UnicodeText.bytes(text);
        if (bytes > maxBytes) {
            throw tooLarge(what, bytes, maxBytes, wayOut);
        }
    }

    private static void value(String what, ByteString value) throws InvalidException {
        if (value.size() > StateLimit.VALUE_BYTES.value()) {
            throw tooLarge(what, value.size(), StateLimit.VALUE_BYTES.value(), LARGE_DATA);
        }
    }

    private static InvalidException tooLarge(String what, long bytes, long maxBytes, String wayOut) {
        return new InvalidException(
                what + " has " + bytes + " bytes, more than the limit of " + maxBytes + " bytes; " + wayOut);
    }

    private static void lifetime(Lifetime lifetime) throws InvalidException {
        if (lifetime.hasTtlMillis()) {
            between("the value's TTL", lifetime.getTtlMillis(), 1, StateLimit.LONGEST_LIFETIME_MILLIS.value());
        }
    }

    private static void ttl(String what, long millis) throws InvalidException {
        between(what, millis, StateLimit.SHORTEST_TTL_MILLIS.value(), StateLimit.LONGEST_TTL_MILLIS.value());
    }

    private static void between(String what, long millis, long shortest, long longest) throws InvalidException {
        if (millis < shortest || millis > longest) {
            throw new InvalidException(what + " must be from " + inWords(shortest) + " to " + inWords(longest)
                    + ", not " + inWords(millis));
        }
    }

    private static String inWords(long millis) {
        if (millis != 0 && millis % TimeUnit.HOURS.toMillis(1) == 0) {
            return TimeUnit.MILLISECONDS.toHours(millis) + " h";
        }
        return millis != 0 && millis % TimeUnit.SECONDS.toMillis(1) == 0
                ? TimeUnit.MILLISECONDS.toSeconds(millis) + " s"
                : millis + " ms";
    }

    /** Why a request is invalid. */
    private static final class InvalidException extends Exception {
        private static final long serialVersionUID = 1L;

        InvalidException(String message) {
            super(message, null, false, false);
        }
    }
}
