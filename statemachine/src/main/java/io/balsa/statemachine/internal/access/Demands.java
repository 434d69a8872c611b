package io.balsa.statemachine.internal.access;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.operation.OperationTraits;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.AwaitBarrier;
import io.balsa.statemachine.internal.proto.AwaitCounter;
import io.balsa.statemachine.internal.proto.AwaitLock;
import io.balsa.statemachine.internal.proto.ChangeAccess;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.CounterCondition;
import io.balsa.statemachine.internal.proto.GetBarrier;
import io.balsa.statemachine.internal.proto.GetCounter;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.GetLock;
import io.balsa.statemachine.internal.proto.KeyCondition;
import io.balsa.statemachine.internal.proto.KeysCondition;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.ListLocks;
import io.balsa.statemachine.internal.proto.ListServices;
import io.balsa.statemachine.internal.proto.LockCondition;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.ServiceCondition;
import io.balsa.statemachine.internal.proto.ServiceInstance;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.Transacted;
import io.balsa.statemachine.internal.proto.WatchKey;
import io.balsa.statemachine.internal.proto.WatchKeys;
import io.balsa.statemachine.internal.proto.WatchLock;
import io.balsa.statemachine.internal.proto.WatchServices;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds out what a request needs a right for. What this class does not know needs {@link Right#ADMINISTER}.
 *
 * <p>Of a command it reads only the operation and its name, since it sees each command of each client. If one of them is there twice, the
 * state machine would execute the last one. No client of Balsa sends such bytes, so they count as unknown.
 */
public final class Demands {
    private static final Set<Right> EACH_USER = Set.of();
    private static final Set<Right> ADMINISTER = Set.of(Right.ADMINISTER);
    private static final Set<Right> WRITE = Set.of(Right.WRITE);
    private static final Set<Right> LOCK = Set.of(Right.LOCK);
    private static final Set<Right> REGISTER = Set.of(Right.REGISTER);
    private static final Set<Right> READ_VALUES = Set.of(Right.READ, Right.WRITE);
    private static final Set<Right> READ_LOCKS = Set.of(Right.READ, Right.LOCK);
    private static final Set<Right> READ_SERVICES = Set.of(Right.READ, Right.REGISTER);

    /** The text of a part that is not executed yet. */
    public static final String PREPARED = "txn prepare";

    private static final String TRANSACTION = "txn";

    /** Commands that need what their conditions and actions need. */
    private static final Set<String> TRANSACTIONS = Set.of(
            TRANSACTION,
            PREPARED,
            OperationTraits.of(Command.OperationCase.COMMIT_PARTS).text());

    private static final Demand UNKNOWN_COMMAND = new Demand("unknown command", "", ADMINISTER);
    private static final Demand UNKNOWN_QUERY = new Demand("unknown query", "", ADMINISTER);

    /** Commands and queries have their operations in the fields from this number on. */
    private static final int FIRST_OPERATION = 10;

    private static final Operation[] COMMANDS = new Operation[Command.USE_FORMAT_FIELD_NUMBER + 1];
    private static final Operation[] QUERIES = new Operation[Query.LIST_PARTS_FIELD_NUMBER + 1];

    /** An action needs what its command or query needs. */
    private static final Operation[] ACTIONS = new Operation[Action.GET_COUNTER_FIELD_NUMBER + 1];

    private static final Operation[] CONDITIONS = new Operation[Condition.SERVICE_FIELD_NUMBER + 1];

    /**
     * The way to the name within an operation.
     *
     * @param path the numbers of the fields, from the operation to the name; empty if it concerns no name
     */
    private record Operation(String text, Set<Right> rights, int... path) {}

    static {
        for (Command.OperationCase operation : Command.OperationCase.values()) {
            // Only servers send the one, and the other is none.
            if (operation != Command.OperationCase.USE_FORMAT && operation != Command.OperationCase.OPERATION_NOT_SET) {
                COMMANDS[operation.getNumber()] = operationOf(operation);
            }
        }

        query(Query.GET_LOCK_FIELD_NUMBER, "lock show", READ_LOCKS, GetLock.NAME_FIELD_NUMBER);
        query(Query.AWAIT_LOCK_FIELD_NUMBER, "lock await", READ_LOCKS, AwaitLock.NAME_FIELD_NUMBER);
        query(Query.LIST_LOCKS_FIELD_NUMBER, "lock list", READ_LOCKS, ListLocks.PREFIX_FIELD_NUMBER);
        query(Query.WATCH_LOCK_FIELD_NUMBER, "lock watch", READ_LOCKS, WatchLock.NAME_FIELD_NUMBER);
        query(Query.LIST_SERVICES_FIELD_NUMBER, "service list", READ_SERVICES, ListServices.NAME_FIELD_NUMBER);
        query(Query.WATCH_SERVICES_FIELD_NUMBER, "service watch", READ_SERVICES, WatchServices.NAME_FIELD_NUMBER);
        query(Query.LIST_KEYS_FIELD_NUMBER, "kv list", READ_VALUES, ListKeys.PREFIX_FIELD_NUMBER);
        query(Query.GET_KEY_FIELD_NUMBER, "kv get", READ_VALUES, GetKey.KEY_FIELD_NUMBER);
        query(Query.WATCH_KEY_FIELD_NUMBER, "kv watch", READ_VALUES, WatchKey.KEY_FIELD_NUMBER);
        query(Query.WATCH_KEYS_FIELD_NUMBER, "kv watch", READ_VALUES, WatchKeys.PREFIX_FIELD_NUMBER);
        query(Query.GET_SESSION_FIELD_NUMBER, "session show", EACH_USER);
        query(Query.GET_COUNTER_FIELD_NUMBER, "counter get", READ_VALUES, GetCounter.NAME_FIELD_NUMBER);
        query(Query.AWAIT_COUNTER_FIELD_NUMBER, "counter await", READ_VALUES, AwaitCounter.NAME_FIELD_NUMBER);
        query(Query.GET_BARRIER_FIELD_NUMBER, "barrier show", READ_VALUES, GetBarrier.NAME_FIELD_NUMBER);
        query(Query.AWAIT_BARRIER_FIELD_NUMBER, "barrier await", READ_VALUES, AwaitBarrier.NAME_FIELD_NUMBER);
        query(Query.LIST_ACCESS_FIELD_NUMBER, "user list", ADMINISTER);
        query(Query.LIST_PARTS_FIELD_NUMBER, "txn list", EACH_USER);

        ACTIONS[Action.PUT_FIELD_NUMBER] = COMMANDS[Command.PUT_FIELD_NUMBER];
        ACTIONS[Action.DELETE_FIELD_NUMBER] = COMMANDS[Command.DELETE_FIELD_NUMBER];
        ACTIONS[Action.UPDATE_COUNTER_FIELD_NUMBER] = COMMANDS[Command.UPDATE_COUNTER_FIELD_NUMBER];
        ACTIONS[Action.ACQUIRE_LOCK_FIELD_NUMBER] = COMMANDS[Command.ACQUIRE_LOCK_FIELD_NUMBER];
        ACTIONS[Action.RELEASE_LOCK_FIELD_NUMBER] = COMMANDS[Command.RELEASE_LOCK_FIELD_NUMBER];
        ACTIONS[Action.REGISTER_SERVICE_FIELD_NUMBER] = COMMANDS[Command.REGISTER_SERVICE_FIELD_NUMBER];
        ACTIONS[Action.DEREGISTER_SERVICE_FIELD_NUMBER] = COMMANDS[Command.DEREGISTER_SERVICE_FIELD_NUMBER];
        ACTIONS[Action.GET_KEY_FIELD_NUMBER] = QUERIES[Query.GET_KEY_FIELD_NUMBER];
        ACTIONS[Action.GET_COUNTER_FIELD_NUMBER] = QUERIES[Query.GET_COUNTER_FIELD_NUMBER];

        condition(Condition.KEY_FIELD_NUMBER, Query.GET_KEY_FIELD_NUMBER, KeyCondition.KEY_FIELD_NUMBER);
        condition(Condition.KEYS_FIELD_NUMBER, Query.LIST_KEYS_FIELD_NUMBER, KeysCondition.PREFIX_FIELD_NUMBER);
        condition(Condition.LOCK_FIELD_NUMBER, Query.GET_LOCK_FIELD_NUMBER, LockCondition.NAME_FIELD_NUMBER);
        condition(Condition.COUNTER_FIELD_NUMBER, Query.GET_COUNTER_FIELD_NUMBER, CounterCondition.NAME_FIELD_NUMBER);
        condition(Condition.SERVICE_FIELD_NUMBER, Query.LIST_SERVICES_FIELD_NUMBER, ServiceCondition.NAME_FIELD_NUMBER);
    }

    /** A condition tells what it compares, like the query for it. */
    private static void condition(int field, int query, int name) {
        CONDITIONS[field] = new Operation(QUERIES[query].text, QUERIES[query].rights, name);
    }

    private static Operation operationOf(Command.OperationCase operation) {
        OperationTraits traits = OperationTraits.of(operation);
        int[] path = operation == Command.OperationCase.REGISTER_SERVICE
                ? new int[] {traits.nameField(), ServiceInstance.NAME_FIELD_NUMBER}
                : new int[] {traits.nameField()};
        return switch (traits.permission()) {
            case ANY_USER -> new Operation(traits.text(), EACH_USER);
            case ADMINISTER -> new Operation(traits.text(), ADMINISTER);
            case WRITE -> new Operation(traits.text(), WRITE, path);
            case LOCK -> new Operation(traits.text(), LOCK, path);
            case REGISTER -> new Operation(traits.text(), REGISTER, path);
        };
    }

    private static void query(int field, String text, Set<Right> rights, int... path) {
        QUERIES[field] = new Operation(text, rights, path);
    }

    private Demands() {}

    /** What this request needs. */
    public static Demand of(ClientRequest request) {
        return switch (request) {
            case ClientRequest.Propose propose -> ofCommand(propose.command());
            case ClientRequest.Read read -> ofQuery(read.query());
            case ClientRequest.Status _ -> new Demand("status", "", EACH_USER);
            case ClientRequest.SnapshotPart _ -> administer("backup save", "");
            case ClientRequest.ChangeMembership _ -> administer("member change", "");
            case ClientRequest.TransferLeadership _ -> administer("leader transfer", "");
            case ClientRequest.ForPart _, ClientRequest.Forward _ -> administer("unknown", "");
        };
    }

    /** What a command of the state machine needs. */
    @SuppressWarnings("ReferenceEquality") // Both are constants of this class.
    public static Demand ofCommand(byte[] command) {
        Demand demand = read(command, COMMANDS, FIRST_OPERATION, UNKNOWN_COMMAND);
        if (TRANSACTIONS.contains(demand.operation())) {
            return ofTransaction(command, demand.operation());
        }
        return demand.rights() == ADMINISTER && demand != UNKNOWN_COMMAND ? ofChange(command) : demand;
    }

    /** What a command needs whose operation concerns one name, such as a put. For a caller that has already read the command. */
    public static Demand ofOperation(Command.OperationCase operation, String name) {
        Operation known = COMMANDS[operation.getNumber()];
        return known == null || known.path.length == 0 ? UNKNOWN_COMMAND : new Demand(known.text, name, known.rights);
    }

    /** What a query of the state machine needs. */
    public static Demand ofQuery(byte[] query) {
        return read(query, QUERIES, FIRST_OPERATION, UNKNOWN_QUERY);
    }

    /** @param first the lowest field that is an operation */
    private static Demand read(byte[] bytes, Operation[] operations, int first, Demand unknown) {
        try {
            CodedInputStream input = CodedInputStream.newInstance(bytes);
            Operation operation = null;
            String name = "";
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                int field = WireFormat.getTagFieldNumber(tag);
                if (field < first) {
                    input.skipField(tag);
                    continue;
                }
                if (operation != null
                        || field >= operations.length
                        || operations[field] == null
                        || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                    return unknown;
                }
                operation = operations[field];
                name = name(input, operation.path, 0);
            }
            return operation == null ? unknown : new Demand(operation.text, name, operation.rights);
        } catch (IOException notValid) {
            return unknown;
        }
    }

    /** Reads a message, and finds the name in it, or in a message within it. */
    private static String name(CodedInputStream input, int[] path, int depth) throws IOException {
        int length = input.readRawVarint32();
        if (path.length == 0) {
            input.skipRawBytes(length);
            return "";
        }
        int outerLimit = input.pushLimit(length);
        String name = null;
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) != path[depth]) {
                input.skipField(tag);
                continue;
            }
            if (name != null || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                throw new InvalidProtocolBufferException("a name that is there twice, or is not text");
            }
            name = depth == path.length - 1 ? input.readStringRequireUtf8() : name(input, path, depth + 1);
        }
        input.popLimit(outerLimit);
        return name == null ? "" : name;
    }

    /** Such changes are rare, and an audit log needs more details of them. */
    private static Demand ofChange(byte[] command) {
        ChangeAccess change;
        try {
            change = Command.parseFrom(command).getChangeAccess();
        } catch (InvalidProtocolBufferException e) {
            return UNKNOWN_COMMAND;
        }
        return switch (change.getChangeCase()) {
            case ADD_USER -> administer("user add", change.getAddUser().getName());
            case PREPARE_USER ->
                administer("user add --prepare", change.getPrepareUser().getName());
            case SET_PASSWORD ->
                administer("user passwd", change.getSetPassword().getName());
            case REMOVE_USER -> administer("user remove", change.getRemoveUser());
            case GRANT_ROLES -> administer("user grant", change.getGrantRoles().getName());
            case REVOKE_ROLES ->
                administer("user revoke", change.getRevokeRoles().getName());
            case ADD_TOKEN -> administer("user token", change.getAddToken().getUser());
            case REMOVE_TOKEN -> administer("user revoke-token", Long.toUnsignedString(change.getRemoveToken()));
            case ADD_ROLE -> administer("role add", change.getAddRole().getName());
            case REMOVE_ROLE -> administer("role remove", change.getRemoveRole());
            case GRANT_RIGHTS ->
                administer("role grant", change.getGrantRights().getName());
            case REVOKE_RIGHTS ->
                administer("role revoke", change.getRevokeRights().getName());
            case CHANGE_NOT_SET -> UNKNOWN_COMMAND;
        };
    }

    /** It has many names, and the state machine takes them from the same parser. */
    private static Demand ofTransaction(byte[] command, String text) {
        try {
            Transact transact = transactIn(Command.parseFrom(command));
            return transaction(text, transact, transact.getThenList(), transact.getOtherwiseList());
        } catch (InvalidProtocolBufferException e) {
            return UNKNOWN_COMMAND;
        }
    }

    private static Transact transactIn(Command command) {
        return switch (command.getOperationCase()) {
            case PREPARE_PART -> command.getPreparePart().getPart();
            case COMMIT_PARTS -> command.getCommitParts().getPart();
            default -> command.getTransact();
        };
    }

    /**
     * What a transaction has read and done, for an audit log: not the actions of its other outcome.
     *
     * @throws InvalidProtocolBufferException if this is not a command
     */
    public static Demand ofExecuted(byte[] command, Transacted result) throws InvalidProtocolBufferException {
        Transact transact = transactIn(Command.parseFrom(command));
        List<Action> chosen = result.getFailedCondition() == 0 ? transact.getThenList() : transact.getOtherwiseList();
        return transaction(TRANSACTION, transact, result.getFailedAction() == 0 ? chosen : List.of(), List.of());
    }

    private static Demand transaction(String text, Transact transact, List<Action> actions, List<Action> otherActions) {
        List<Demand> parts = new ArrayList<>();
        transact.getConditionsList()
                .forEach(condition -> parts.add(read(condition.toByteArray(), CONDITIONS, 1, UNKNOWN_COMMAND)));
        Stream.concat(actions.stream(), otherActions.stream())
                .forEach(action -> parts.add(read(action.toByteArray(), ACTIONS, 1, UNKNOWN_COMMAND)));
        if (!text.equals(TRANSACTION)) {
            // Until the transaction ends, other clients can't write the keys and counters that a part names.
            parts.replaceAll(part ->
                    part.rights().equals(READ_VALUES) ? new Demand(part.operation(), part.name(), WRITE) : part);
        }
        return new Demand(text, "", EACH_USER, parts);
    }

    private static Demand administer(String operation, String name) {
        return new Demand(operation, name, ADMINISTER);
    }
}
