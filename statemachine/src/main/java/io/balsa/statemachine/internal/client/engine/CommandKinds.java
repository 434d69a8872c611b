package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.internal.client.engine.Entrant;
import io.balsa.statemachine.internal.operation.OperationTraits;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Command;
import java.util.stream.Stream;

/** What the sender must know about the operation of a command. */
final class CommandKinds {
    private CommandKinds() {}

    /** False if the result may contain values. */
    static boolean hasSmallResult(Command.Builder command) {
        return !command.hasCompareAndSet()
                && !command.hasTransact()
                && !command.hasPreparePart()
                && !command.hasCommitParts();
    }

    /** A step of a transaction over several groups never waits for another such transaction, since that one may be waiting for it. */
    static Entrant.Rank rankOf(Operation operation, Command.Builder command) {
        if (operation.isUpkeep()) {
            return operation.isGivingBack() ? Entrant.Rank.RELEASE : Entrant.Rank.RENEWAL;
        }
        if (command.hasPreparePart() || command.hasCommitParts()) {
            return Entrant.Rank.UNBLOCKING;
        }
        return command.hasAcquireLock() ? Entrant.Rank.REQUEST : Entrant.Rank.WRITE;
    }

    static boolean hasConditions(Command.Builder command) {
        return command.getCompareAndSet().hasRevision() || command.getTransact().getConditionsCount() > 0;
    }

    /** Whether its result can't be told from that of {@link ClusterSession#noOp}. */
    static boolean hasResultOfNoOp(Command.Builder command) {
        return command.hasForgetTransactions();
    }

    static boolean endsWithSession(Command.Builder command) {
        return command.getPut().getLifetime().getWithSession()
                || command.getCompareAndSet().getLifetime().getWithSession()
                || actions(command)
                        .anyMatch(action -> action.getPut().getLifetime().getWithSession());
    }

    private static Stream<Action> actions(Command.Builder command) {
        return Stream.concat(
                command.getTransact().getThenList().stream(), command.getTransact().getOtherwiseList().stream());
    }

    static boolean needsSession(Command.Builder command) {
        return command.hasTransact()
                ? actions(command).anyMatch(action -> action.hasAcquireLock() || action.hasRegisterService())
                : OperationTraits.of(command.getOperationCase()).needsSession();
    }
}
