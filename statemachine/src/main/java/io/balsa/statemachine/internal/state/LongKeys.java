package io.balsa.statemachine.internal.state;

import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.CommandOrBuilder;
import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.Transact;
import java.nio.charset.StandardCharsets;

/** Finds keys that are longer than a name may be. They need {@link FormatVersions#WITH_LONG_KEYS}. */
final class LongKeys {
    private static final int MAX_UTF8_BYTES_PER_CHAR = 3;

    private LongKeys() {}

    /** Whether a command names a long key, or a long prefix of keys. */
    static boolean areIn(CommandOrBuilder command) {
        return switch (command.getOperationCase()) {
            case PUT -> isLong(command.getPut().getKey());
            case DELETE -> isLong(command.getDelete().getKey());
            case COMPARE_AND_SET -> isLong(command.getCompareAndSet().getKey());
            case DELETE_KEYS -> isLong(command.getDeleteKeys().getPrefix());
            case TRANSACT -> areIn(command.getTransact());
            case PREPARE_PART -> areIn(command.getPreparePart().getPart());
            case COMMIT_PARTS -> areIn(command.getCommitParts().getPart());
            default -> false;
        };
    }

    private static boolean areIn(Transact transaction) {
        return transaction.getConditionsList().stream().anyMatch(LongKeys::areIn)
                || transaction.getThenList().stream().anyMatch(LongKeys::areIn)
                || transaction.getOtherwiseList().stream().anyMatch(LongKeys::areIn);
    }

    private static boolean areIn(Condition condition) {
        return isLong(condition.getKey().getKey()) || isLong(condition.getKeys().getPrefix());
    }

    private static boolean areIn(Action action) {
        return isLong(action.getPut().getKey())
                || isLong(action.getDelete().getKey())
                || isLong(action.getGetKey().getKey());
    }

    private static boolean isLong(String key) {
        long max = StateLimit.NAME_BYTES.value();
        return (long) key.length() * MAX_UTF8_BYTES_PER_CHAR > max && key.getBytes(StandardCharsets.UTF_8).length > max;
    }
}
