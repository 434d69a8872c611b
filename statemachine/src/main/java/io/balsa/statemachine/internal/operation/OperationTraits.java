package io.balsa.statemachine.internal.operation;

import static io.balsa.statemachine.internal.operation.OperationTraits.Permission.ADMINISTER;
import static io.balsa.statemachine.internal.operation.OperationTraits.Permission.ANY_USER;
import static io.balsa.statemachine.internal.operation.OperationTraits.Permission.LOCK;
import static io.balsa.statemachine.internal.operation.OperationTraits.Permission.REGISTER;
import static io.balsa.statemachine.internal.operation.OperationTraits.Permission.WRITE;
import static io.balsa.statemachine.internal.operation.OperationTraits.Quota.CHECKS;
import static io.balsa.statemachine.internal.operation.OperationTraits.Quota.COUNTERS;
import static io.balsa.statemachine.internal.operation.OperationTraits.Quota.EXEMPT;
import static io.balsa.statemachine.internal.operation.OperationTraits.Quota.KEYS;
import static io.balsa.statemachine.internal.operation.OperationTraits.Quota.LOCKS;
import static io.balsa.statemachine.internal.operation.OperationTraits.Quota.SERVICES;
import static io.balsa.statemachine.internal.operation.OperationTraits.Quota.SESSIONS;
import static io.balsa.statemachine.internal.operation.OperationTraits.Quota.UPKEEP;

import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.ArriveAtBarrier;
import io.balsa.statemachine.internal.proto.CancelAcquire;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.CompareAndSet;
import io.balsa.statemachine.internal.proto.Delete;
import io.balsa.statemachine.internal.proto.DeleteKeys;
import io.balsa.statemachine.internal.proto.DeregisterService;
import io.balsa.statemachine.internal.proto.LeaveBarrier;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.RenewLock;
import io.balsa.statemachine.internal.proto.ReportCheck;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import java.util.EnumMap;
import java.util.Map;

/**
 * What the checks of servers and clients know about an operation. An operation without a row does not compile.
 *
 * @param text its name in the audit log and in errors
 * @param format the first command format that has it; some of its fields may be newer
 * @param needsSession whether the state machine rejects it outside a session
 * @param nameField the field with the name that its permission is for; a registration has its instance there. 0 if there is none
 */
public record OperationTraits(
        String text, int format, Permission permission, boolean needsSession, Quota quota, int nameField) {
    /** What a user needs, for the name in the operation. */
    public enum Permission {
        /** Nothing. A transaction needs what its conditions and actions need, and only its user or an administrator may finish it. */
        ANY_USER,
        WRITE,
        LOCK,
        REGISTER,
        ADMINISTER
    }

    /** Which part of the state it makes grow. That decides whether a leader with a full state admits it. */
    public enum Quota {
        /** None. It keeps or releases what a session has, and is the last to be rejected. */
        UPKEEP,
        /** None, or one with a small limit of its own. */
        EXEMPT,
        SESSIONS,
        /** Locks and barriers. */
        LOCKS,
        COUNTERS,
        SERVICES,
        /** The history of services. */
        CHECKS,
        /** The keys under {@link OperationTraits#PARTITION_PREFIX}. */
        PARTITIONS,
        /** Other keys and transactions, which have no reserve. */
        KEYS
    }

    /** Partition groups hand over their work by writing keys with this prefix. */
    public static final String PARTITION_PREFIX = "partition/";

    private static final int NO_NAME = 0;
    private static final boolean IN_SESSION = true;
    private static final boolean ANYWHERE = false;

    private static final Map<Command.OperationCase, OperationTraits> ROWS = new EnumMap<>(Command.OperationCase.class);

    static {
        for (Command.OperationCase operation : Command.OperationCase.values()) {
            ROWS.put(operation, describe(operation));
        }
    }

    /** The row of an operation. */
    public static OperationTraits of(Command.OperationCase operation) {
        return ROWS.get(operation);
    }

    private static OperationTraits row(
            String text, int format, Permission permission, boolean needsSession, Quota quota, int nameField) {
        return new OperationTraits(text, format, permission, needsSession, quota, nameField);
    }

    private static OperationTraits describe(Command.OperationCase operation) {
        return switch (operation) {
            case OPEN_SESSION -> row("session open", 1, ANY_USER, IN_SESSION, SESSIONS, NO_NAME);
            case KEEP_ALIVE -> row("session renew", 1, ANY_USER, IN_SESSION, UPKEEP, NO_NAME);
            case CLOSE_SESSION -> row("session close", 1, ANY_USER, IN_SESSION, EXEMPT, NO_NAME);
            case ACQUIRE_LOCK -> row("lock acquire", 1, LOCK, IN_SESSION, LOCKS, AcquireLock.NAME_FIELD_NUMBER);
            case RENEW_LOCK -> row("lock renew", 1, LOCK, IN_SESSION, UPKEEP, RenewLock.NAME_FIELD_NUMBER);
            case RELEASE_LOCK -> row("lock release", 1, LOCK, IN_SESSION, UPKEEP, ReleaseLock.NAME_FIELD_NUMBER);
            case CANCEL_ACQUIRE -> row("lock cancel", 1, LOCK, IN_SESSION, UPKEEP, CancelAcquire.NAME_FIELD_NUMBER);
            case REGISTER_SERVICE ->
                row("service register", 1, REGISTER, IN_SESSION, SERVICES, RegisterService.INSTANCE_FIELD_NUMBER);
            case DEREGISTER_SERVICE ->
                row("service deregister", 1, REGISTER, ANYWHERE, EXEMPT, DeregisterService.NAME_FIELD_NUMBER);
            case REPORT_CHECK -> row("service check", 3, REGISTER, ANYWHERE, CHECKS, ReportCheck.NAME_FIELD_NUMBER);
            case PUT -> row("kv put", 1, WRITE, ANYWHERE, KEYS, Put.KEY_FIELD_NUMBER);
            case DELETE -> row("kv delete", 1, WRITE, ANYWHERE, EXEMPT, Delete.KEY_FIELD_NUMBER);
            case COMPARE_AND_SET -> row("kv cas", 1, WRITE, ANYWHERE, KEYS, CompareAndSet.KEY_FIELD_NUMBER);
            case DELETE_KEYS -> row("kv delete", 6, WRITE, ANYWHERE, EXEMPT, DeleteKeys.PREFIX_FIELD_NUMBER);
            case UPDATE_COUNTER -> row("counter change", 2, WRITE, ANYWHERE, COUNTERS, UpdateCounter.NAME_FIELD_NUMBER);
            case ARRIVE_AT_BARRIER ->
                row("barrier arrive", 2, WRITE, IN_SESSION, LOCKS, ArriveAtBarrier.NAME_FIELD_NUMBER);
            case LEAVE_BARRIER -> row("barrier leave", 2, WRITE, IN_SESSION, UPKEEP, LeaveBarrier.NAME_FIELD_NUMBER);
            case CHANGE_ACCESS -> row("user change", 5, ADMINISTER, ANYWHERE, EXEMPT, NO_NAME);
            case TRANSACT -> row("txn", 6, ANY_USER, ANYWHERE, KEYS, NO_NAME);
            case PREPARE_PART -> row("txn prepare", 6, ANY_USER, IN_SESSION, KEYS, NO_NAME);
            case COMMIT_PARTS -> row("txn commit", 6, ANY_USER, IN_SESSION, KEYS, NO_NAME);
            case FINISH_PARTS -> row("txn finish", 6, ANY_USER, ANYWHERE, EXEMPT, NO_NAME);
            case SETTLE_TRANSACTION -> row("txn settle", 6, ANY_USER, ANYWHERE, EXEMPT, NO_NAME);
            case FORGET_TRANSACTIONS -> row("txn forget", 6, ANY_USER, ANYWHERE, EXEMPT, NO_NAME);
            case IDENTIFY_GROUP -> row("txn identify", 6, ANY_USER, ANYWHERE, EXEMPT, NO_NAME);
            // Only servers send it.
            case USE_FORMAT -> row("unknown command", 6, ADMINISTER, ANYWHERE, EXEMPT, NO_NAME);
            case OPERATION_NOT_SET -> row("unknown command", 1, ADMINISTER, IN_SESSION, EXEMPT, NO_NAME);
        };
    }
}
