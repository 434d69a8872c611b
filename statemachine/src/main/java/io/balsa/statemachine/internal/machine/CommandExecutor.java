package io.balsa.statemachine.internal.machine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.internal.state.sessions.DuplicateTable;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.access.Demands;
import io.balsa.statemachine.internal.access.UserRights;
import io.balsa.statemachine.internal.operation.ErrorReasons;
import io.balsa.statemachine.internal.operation.OperationTraits;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.OpenSession;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.UseFormat;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.NewerFormatException;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.sessions.EncodedResults;
import io.balsa.statemachine.internal.state.sessions.Holding;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.sessions.Results;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.Optional;

/** Executes each command of each session exactly once, and in the order that the session gives them. */
final class CommandExecutor {
    /** Stands for a missing {@code Command.after}. */
    static final long UNORDERED = -1;

    /** The result of a command that is refused because too many results are stored. One array serves all of them. */
    private static final byte[] NO_ROOM = Results.refused(Refused.limit(
                    Error.Reason.RESULT_BYTES, "the results that clients did not acknowledge have too many bytes"))
            .toByteArray();

    private static final byte[] STORED_NO_ROOM = ErrorReasons.toStored(NO_ROOM);

    private final StateMachineLimits limits;
    private final CoordinationState state;
    private final PlainCommand plain = new PlainCommand();

    CommandExecutor(StateMachineLimits limits, CoordinationState state) {
        this.limits = limits;
        this.state = state;
    }

    /**
     * Executes a command, unless it was executed before.
     *
     * @return a {@link Result}; a retry gets the result of the first execution, with the current service digest
     * @throws NewerFormatException if the command has a format that this version does not know
     */
    byte[] execute(byte[] payload) {
        if (plain.read(payload)) {
            LiveSession session = state.sessions().find(plain.session());
            if (session != null && session.passes(plain.sessionCheck()) && isUnobstructed(payload, session)) {
                return EncodedResults.withServiceDigest(executePlain(payload, session), session);
            }
        }
        return executeParsed(payload);
    }

    /** Whether neither permissions nor prepared transactions can reject the plain command, and its session keeps its owner. */
    private boolean isUnobstructed(byte[] payload, LiveSession session) {
        if (plain.isPut() && state.parts().size() > 0) {
            return false;
        }
        AccessRules rules = state.access().rules();
        return rules.isOpen() || isPermitted(payload, session.owner(), rules);
    }

    private boolean isPermitted(byte[] payload, String owner, AccessRules rules) {
        if (owner.isEmpty()) {
            return false;
        }
        if (!plain.hasUser()) {
            // From a server.
            return true;
        }
        Optional<UserRights> rights = rules.ofUser(owner);
        return rights.isPresent()
                && plain.isFrom(payload, owner)
                && rights.get().allow(Demands.ofOperation(plain.operation(), plain.name(payload)));
    }

    /** Has the same effect and result as {@link #executeParsed}. */
    private byte[] executePlain(byte[] payload, LiveSession session) {
        state.useFormat(plain.version());
        try {
            byte[] known = begin(session, plain.sequence(), plain.acknowledged(), plain.after());
            if (known != null) {
                return known;
            }
        } catch (Refused refused) {
            return Results.refused(refused).toByteArray();
        }
        byte[] bytes = !plain.isRelease() && hasNoRoom(session.results()) ? NO_ROOM : runPlain(payload, session);
        remember(session, plain.sequence(), plain.after(), bytes);
        return bytes;
    }

    private byte[] runPlain(byte[] payload, LiveSession session) {
        try {
            if (plain.isPut()) {
                state.keyValues().put(plain.key(payload), plain.value(payload));
                return EncodedResults.written(state.clock().index());
            }
            if (plain.isRelease()) {
                return EncodedResults.of(state.locks().release(session, plain.release(payload)));
            }
            AcquireLock acquire = plain.acquire(payload);
            Holding holding = state.locks().acquireIfUnused(session, acquire);
            return holding != null
                    ? EncodedResults.granted(holding)
                    : state.locks().acquireInUse(session, acquire).toByteArray();
        } catch (Refused refused) {
            return Results.refused(refused).toByteArray();
        }
    }

    private byte[] executeParsed(byte[] payload) {
        try {
            Command command = parse(payload);
            if (isSessionless(command)) {
                return run(command, payload, null).toByteArray();
            }
            if (!command.hasOpenSession() && !command.hasInNewSession()) {
                LiveSession own = sessionOf(command);
                return EncodedResults.withServiceDigest(executeOnce(command, payload, own), own);
            }
            LiveSession session = open(command, payload);
            boolean isNew = session.id() == state.clock().index();
            if (!isNew || !command.hasInNewSession()) {
                return Results.opened(
                                session,
                                isPipelined() ? limits.of(StateLimit.PIPELINED_SESSION_RESULTS) : 0,
                                state.generation())
                        .toByteArray();
            }
            byte[] result = executeOnce(command, payload, session);
            if (command.hasAcquireLock() && session.hasNothing()) {
                state.sessions().endSoon(session);
            }
            return result;
        } catch (Refused refused) {
            return Results.refused(refused).toByteArray();
        }
    }

    /**
     * No result of such a command is kept, so it is executed each time that it comes, and its client sends it once. It has a format of its own,
     * because older servers would reject it, and then have another state than this one.
     */
    private static boolean isSessionless(Command command) {
        return command.getVersion() >= FormatVersions.WITHOUT_SESSION
                && command.getSession() == 0
                && !command.hasOpenSession()
                && !command.hasInNewSession();
    }

    private static void checkSessionless(Command command) throws Refused {
        if (command.getSequence() != 0 || command.getAcknowledged() != 0) {
            throw Refused.invalid("a command without a session has no sequence numbers");
        }
        if (OperationTraits.of(command.getOperationCase()).needsSession()) {
            throw Refused.invalid("a command that needs a session");
        }
    }

    private Command parse(byte[] payload) throws Refused {
        Command command;
        try {
            command = Command.parseFrom(payload);
        } catch (InvalidProtocolBufferException e) {
            throw Refused.invalid("not a command");
        }
        if (FormatVersions.isNewer(command.getVersion(), FormatVersions.COMMAND)) {
            throw new NewerFormatException("a committed command", command.getVersion(), FormatVersions.COMMAND);
        }
        if (command.getVersion() == 0) {
            throw Refused.invalid("a command without a version");
        }
        state.useFormat(command.getVersion());
        return FormatVersions.asOfItsFormat(command);
    }

    private LiveSession open(Command command, byte[] payload) throws Refused {
        if (command.getSession() != 0 || (command.hasOpenSession() && command.getSequence() != 0)) {
            throw Refused.invalid("a session is opened outside of any session");
        }
        state.access().check(command, payload);
        OpenSession open = command.hasOpenSession() ? command.getOpenSession() : command.getInNewSession();
        LiveSession session = state.sessions().open(open, state.access().ownerOf(command));
        // It was open if this is a retry.
        takeOver(command, session);
        return session;
    }

    private LiveSession sessionOf(Command command) throws Refused {
        LiveSession session = state.sessions().find(command.getSession());
        if (session == null) {
            throw Refused.sessionExpired();
        }
        if (state.isOrdered() && !session.passes(command.getSessionCheck())) {
            throw Refused.sessionOfAnotherClient();
        }
        takeOver(command, session);
        return session;
    }

    /**
     * Checks that the session belongs to the sender of the command. A session from the time before the first user belongs to the first sender
     * after it. That is its client, which renews it all the time.
     */
    private void takeOver(Command command, LiveSession session) throws Refused {
        state.access().checkOwner(command, session);
        if (session.owner().isEmpty()) {
            state.sessions().setOwner(session, state.access().ownerOf(command));
        }
    }

    private byte[] executeOnce(Command command, byte[] payload, LiveSession session) throws Refused {
        long after = command.hasAfter() && command.getAfter() >= 0 ? command.getAfter() : UNORDERED;
        byte[] known = begin(session, command.getSequence(), command.getAcknowledged(), after);
        if (known != null) {
            return known;
        }
        boolean refused = !hasSmallResult(command) && hasNoRoom(session.results());
        // A refusal is stored under the number too, so that a later copy of the command is not executed.
        byte[] bytes =
                refused ? NO_ROOM : runInTurn(command, payload, session, after).toByteArray();
        if (command.getOperationCase() != Command.OperationCase.CLOSE_SESSION) {
            remember(session, command.getSequence(), after, bytes);
        }
        return bytes;
    }

    /** A command that waits for a prepared transaction must keep its number, or later ones would overtake it. */
    private Result runInTurn(Command command, byte[] payload, LiveSession session, long after) throws Refused {
        Result result = run(command, payload, session);
        if (isOrdered(after)
                && result.getError().getCode() == Error.Code.LOCKED
                && !command.hasPreparePart()
                && !command.hasCommitParts()) {
            throw Refused.blocked(result.getError());
        }
        return result;
    }

    private void remember(LiveSession session, long sequence, long after, byte[] result) {
        session.results().remember(sequence, result == NO_ROOM ? STORED_NO_ROOM : ErrorReasons.toStored(result));
        if (isOrdered(after)) {
            session.results().advanceOrder(sequence);
        }
    }

    private boolean isOrdered(long after) {
        return after != UNORDERED && state.isOrdered();
    }

    /**
     * Renews the session of a command, and checks its sequence numbers.
     *
     * @return the stored result if the command is a duplicate; null if it is to be executed
     */
    private byte[] begin(LiveSession session, long sequence, long acknowledged, long after) throws Refused {
        // Also a refused command shows that its client is alive.
        state.sessions().keepAlive(session);
        if (sequence <= 0) {
            throw Refused.invalid("sequence numbers begin with 1");
        }
        if (acknowledged < 0 || acknowledged >= sequence) {
            throw Refused.invalid("a command acknowledges its own result");
        }
        DuplicateTable results = session.results();
        results.acknowledge(acknowledged);
        if (sequence <= results.acknowledged()) {
            throw Refused.alreadyAcknowledged();
        }
        byte[] known = results.resultOf(sequence);
        if (known == null && isOrdered(after) && !results.isInOrder(sequence, after)) {
            throw Refused.outOfOrder();
        }
        if (known == null
                && results.isFull(
                        limits.of(isPipelined() ? StateLimit.PIPELINED_SESSION_RESULTS : StateLimit.SESSION_RESULTS))) {
            throw Refused.tooManyOutstanding();
        }
        return known == null ? null : ErrorReasons.toResponse(known);
    }

    /** Older versions store fewer results, and all servers must reject the same commands. */
    private boolean isPipelined() {
        return state.usedFormat() >= FormatVersions.EIGHTH;
    }

    private boolean hasNoRoom(DuplicateTable results) {
        return results.bytes() >= limits.of(StateLimit.SESSION_RESULT_BYTES)
                || state.sessions().resultBudget().isExhausted();
    }

    /**
     * Commands that keep a session alive or free something are executed even if the stored results have reached their limit:
     * their own results are small.
     */
    private static boolean hasSmallResult(Command command) {
        return switch (command.getOperationCase()) {
            case KEEP_ALIVE,
                    CLOSE_SESSION,
                    RELEASE_LOCK,
                    CANCEL_ACQUIRE,
                    LEAVE_BARRIER,
                    FINISH_PARTS,
                    FORGET_TRANSACTIONS -> true;
            default -> false;
        };
    }

    /** @param session of the command, or null */
    private Result run(Command command, byte[] payload, LiveSession session) {
        try {
            state.access().check(command, payload);
            state.parts().requireUnlocked(command);
            if (session == null) {
                checkSessionless(command);
            }
            return switch (command.getOperationCase()) {
                case KEEP_ALIVE -> Results.DONE;
                case CLOSE_SESSION -> close(session);
                case ACQUIRE_LOCK -> acquire(session, command.getAcquireLock());
                case RENEW_LOCK -> state.locks().renew(session, command.getRenewLock());
                case RELEASE_LOCK -> release(session, command.getReleaseLock());
                case CANCEL_ACQUIRE -> state.locks().cancel(session, command.getCancelAcquire());
                case REGISTER_SERVICE -> state.services().register(session, command.getRegisterService());
                case DEREGISTER_SERVICE -> state.services().deregister(session, command.getDeregisterService());
                case REPORT_CHECK -> state.services().reportCheck(command.getReportCheck());
                case PUT -> state.keyValues().put(command.getPut(), session);
                case DELETE -> state.keyValues().delete(command.getDelete());
                case COMPARE_AND_SET -> state.keyValues().compareAndSet(command.getCompareAndSet(), session);
                case DELETE_KEYS -> state.keyValues().deleteKeys(command.getDeleteKeys());
                case UPDATE_COUNTER -> state.counters().update(command.getUpdateCounter());
                case ARRIVE_AT_BARRIER -> state.barriers().arrive(session, command.getArriveAtBarrier());
                case LEAVE_BARRIER -> state.barriers().leave(session, command.getLeaveBarrier());
                case CHANGE_ACCESS -> state.access().change(command.getChangeAccess());
                case TRANSACT -> state.transactions().execute(Optional.ofNullable(session), command.getTransact());
                case PREPARE_PART -> state.groupTransactions().prepare(command);
                case COMMIT_PARTS -> state.groupTransactions().commit(session, command);
                case FINISH_PARTS -> state.groupTransactions().finish(command);
                case SETTLE_TRANSACTION -> state.groupTransactions().settle(command);
                case FORGET_TRANSACTIONS -> state.groupTransactions().forget(command);
                case IDENTIFY_GROUP -> state.groupTransactions().identify(command.getIdentifyGroup());
                case USE_FORMAT -> identify(command.getUseFormat());
                case OPEN_SESSION, OPERATION_NOT_SET -> throw Refused.invalid("a command without an operation");
            };
        } catch (Refused refused) {
            // Stored like any result: a retry must not succeed if the first attempt was refused.
            return Results.refused(refused);
        }
    }

    private Result acquire(LiveSession session, AcquireLock command) throws Refused {
        long unique = command.getUniqueHolder();
        if (unique == 0 || !state.isOrdered()) {
            return state.locks().acquire(session, command);
        }
        return state
                .locks()
                .acquire(session, command.toBuilder().setHolder(unique).build())
                .toBuilder()
                .setHolder(unique)
                .build();
    }

    private Result release(LiveSession session, ReleaseLock command) throws Refused {
        Result result = state.locks().release(session, command);
        if (command.getEndsSession() && result.hasLockReleased()) {
            state.sessions().endSoon(session);
        }
        return result;
    }

    private Result identify(UseFormat command) {
        state.identify(command.getGeneration());
        return Results.DONE;
    }

    private Result close(LiveSession session) {
        state.expiry().end(session);
        return Results.DONE;
    }
}
