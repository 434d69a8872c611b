package io.balsa.statemachine.internal.state;

import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.CommandOrBuilder;
import io.balsa.statemachine.internal.proto.Transact;
import java.util.List;

/** Finds the writes that keep a key's lifetime. They need {@link FormatVersions#WITH_KEPT_LIFETIMES}. */
final class KeptLifetimes {
    private KeptLifetimes() {}

    static boolean areIn(CommandOrBuilder command) {
        return switch (command.getOperationCase()) {
            case PUT -> command.getPut().getLifetime().getKeep();
            case COMPARE_AND_SET -> command.getCompareAndSet().getLifetime().getKeep();
            case TRANSACT -> areIn(command.getTransact());
            case PREPARE_PART -> areIn(command.getPreparePart().getPart());
            case COMMIT_PARTS -> areIn(command.getCommitParts().getPart());
            default -> false;
        };
    }

    private static boolean areIn(Transact transaction) {
        return areIn(transaction.getThenList()) || areIn(transaction.getOtherwiseList());
    }

    private static boolean areIn(List<Action> actions) {
        for (Action action : actions) {
            if (action.getPut().getLifetime().getKeep()) {
                return true;
            }
        }
        return false;
    }

    /** What a server of an older format reads of a command for which {@link #areIn} holds. */
    static Command removedFrom(Command command) {
        Command.Builder older = command.toBuilder();
        switch (command.getOperationCase()) {
            case PUT -> older.getPutBuilder().getLifetimeBuilder().clearKeep();
            case COMPARE_AND_SET ->
                older.getCompareAndSetBuilder().getLifetimeBuilder().clearKeep();
            case TRANSACT -> removeFrom(older.getTransactBuilder());
            case PREPARE_PART -> removeFrom(older.getPreparePartBuilder().getPartBuilder());
            case COMMIT_PARTS -> removeFrom(older.getCommitPartsBuilder().getPartBuilder());
            default -> throw new IllegalArgumentException(command.getOperationCase() + " has no lifetime");
        }
        return older.build();
    }

    private static void removeFrom(Transact.Builder transaction) {
        transaction.getThenBuilderList().forEach(KeptLifetimes::removeFrom);
        transaction.getOtherwiseBuilderList().forEach(KeptLifetimes::removeFrom);
    }

    private static void removeFrom(Action.Builder action) {
        if (action.getPut().getLifetime().getKeep()) {
            action.getPutBuilder().getLifetimeBuilder().clearKeep();
        }
    }
}
