package io.balsa.statemachine.client.engine;

import io.balsa.statemachine.operation.OperationTraits;
import io.balsa.statemachine.proto.Action;
import io.balsa.statemachine.proto.Command;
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

    /** Whether it may wait for a transaction over several groups. A step of such a transaction may not, since others would wait for it in turn. */
    static boolean mayWaitForTransaction(Command.Builder command) {
        return !command.hasPreparePart() && !command.hasCommitParts();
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
