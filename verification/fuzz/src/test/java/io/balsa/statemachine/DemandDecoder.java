package io.balsa.statemachine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.fuzz.Check;
import io.balsa.fuzz.Choices;
import io.balsa.fuzz.Decoder;
import io.balsa.fuzz.MessageFiller;
import io.balsa.raft.internal.network.RawInput;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.access.Demands;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.Transact;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the rights that commands need. The short way through the bytes must see the same operation and name as the state machine, or ask for
 * the right to administer.
 */
public final class DemandDecoder implements Decoder {
    @Override
    public void decode(byte[] input) {
        Choices choices = new Choices(input);
        byte[] command = choices.flip()
                ? new MessageFiller(choices).fill(Command.getDefaultInstance()).toByteArray()
                : choices.rest();
        Demands.ofQuery(command);
        Demand demand = Demands.ofCommand(command);
        if (demand.rights().contains(Right.ADMINISTER)) {
            return;
        }
        Command parsed;
        try {
            parsed = Command.parseFrom(command);
        } catch (InvalidProtocolBufferException e) {
            // The state machine refuses it.
            return;
        }
        // Encoded again, each field is there once.
        Check.that(demand.equals(Demands.ofCommand(parsed.toByteArray())), "another operation or name: " + demand);
        Check.that(demand.name().equals(nameOf(parsed)), "another name: " + demand);
        Check.that(
                demand.parts().stream().map(Demand::name).toList().equals(namesIn(transactOf(parsed))),
                "other names: " + demand);
    }

    private static Transact transactOf(Command command) {
        return switch (command.getOperationCase()) {
            case PREPARE_PART -> command.getPreparePart().getPart();
            case COMMIT_PARTS -> command.getCommitParts().getPart();
            default -> command.getTransact();
        };
    }

    /** The names in a transaction, in their order. Other parts than these have none. */
    private static List<String> namesIn(Transact transact) {
        List<String> names = new ArrayList<>();
        for (Condition condition : transact.getConditionsList()) {
            names.add(condition.getKey().getKey()
                    + condition.getKeys().getPrefix()
                    + condition.getLock().getName()
                    + condition.getCounter().getName()
                    + condition.getService().getName());
        }
        Stream.concat(transact.getThenList().stream(), transact.getOtherwiseList().stream())
                .forEach(action -> names.add(action.getPut().getKey()
                        + action.getDelete().getKey()
                        + action.getUpdateCounter().getName()
                        + action.getAcquireLock().getName()
                        + action.getReleaseLock().getName()
                        + action.getRegisterService().getInstance().getName()
                        + action.getDeregisterService().getName()
                        + action.getGetKey().getKey()
                        + action.getGetCounter().getName()));
        return names;
    }

    private static String nameOf(Command command) {
        return switch (command.getOperationCase()) {
            case ACQUIRE_LOCK -> command.getAcquireLock().getName();
            case RENEW_LOCK -> command.getRenewLock().getName();
            case RELEASE_LOCK -> command.getReleaseLock().getName();
            case CANCEL_ACQUIRE -> command.getCancelAcquire().getName();
            case REGISTER_SERVICE -> command.getRegisterService().getInstance().getName();
            case DEREGISTER_SERVICE -> command.getDeregisterService().getName();
            case REPORT_CHECK -> command.getReportCheck().getName();
            case PUT -> command.getPut().getKey();
            case DELETE -> command.getDelete().getKey();
            case COMPARE_AND_SET -> command.getCompareAndSet().getKey();
            case DELETE_KEYS -> command.getDeleteKeys().getPrefix();
            case UPDATE_COUNTER -> command.getUpdateCounter().getName();
            case ARRIVE_AT_BARRIER -> command.getArriveAtBarrier().getName();
            case LEAVE_BARRIER -> command.getLeaveBarrier().getName();
            case OPEN_SESSION,
                    KEEP_ALIVE,
                    CLOSE_SESSION,
                    TRANSACT,
                    PREPARE_PART,
                    COMMIT_PARTS,
                    FINISH_PARTS,
                    SETTLE_TRANSACTION,
                    FORGET_TRANSACTIONS,
                    IDENTIFY_GROUP -> "";
            case CHANGE_ACCESS, USE_FORMAT, OPERATION_NOT_SET ->
                throw new AssertionError("needs the right to administer");
        };
    }

    @Override
    public List<byte[]> seeds() throws Exception {
        List<byte[]> seeds = new ArrayList<>(MessageFiller.anyDecisions(20, 200));
        MessageFiller.takenForEachCase(Command.getDefaultInstance(), "operation", List.of(), List.of(), bytes -> true)
                .forEach(bytes -> seeds.add(RawInput.of(bytes)));
        return seeds;
    }
}
