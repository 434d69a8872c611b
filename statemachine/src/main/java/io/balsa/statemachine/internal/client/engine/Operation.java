package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.internal.client.engine.CommandWindow;
import io.balsa.statemachine.internal.client.wire.RequestChecks;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.session.InvalidRequestException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A command without its session and number.
 *
 * @param what the name of the command in messages, for example {@code put 'k'}
 * @param fill adds the operation to the command
 * @param isUpkeep whether it keeps the session or a lock alive, or only gives something back. Such commands have their own
 *     limits in client and servers
 * @param isGivingBack whether it only releases something. Such upkeep keeps its place in the order, and any other overtakes
 * @param valueBytes the size of its value, which counts for {@link Capacity} and {@link CommandWindow}; 0 for small commands
 */
public record Operation(
        String what, Consumer<Command.Builder> fill, boolean isUpkeep, boolean isGivingBack, int valueBytes) {
    /** An ordinary command. */
    public Operation(String what, Consumer<Command.Builder> fill) {
        this(what, fill, 0);
    }

    /** An ordinary command with a value. */
    public Operation(String what, Consumer<Command.Builder> fill, int valueBytes) {
        this(what, fill, false, false, valueBytes);
    }

    /** A command that keeps the session or a lock alive. */
    public static Operation upkeep(String what, Consumer<Command.Builder> fill) {
        return new Operation(what, fill, true, false, 0);
    }

    /** A command that only gives something back, such as a lock. */
    public static Operation givingBack(String what, Consumer<Command.Builder> fill) {
        return new Operation(what, fill, true, true, 0);
    }

    /** The command, still without its session and number. */
    Command.Builder build() {
        Command.Builder command = Command.newBuilder();
        fill.accept(command);
        return command;
    }

    /** Why the command is invalid; empty if it is valid. */
    public Optional<InvalidRequestException> refusal() {
        return RequestChecks.command(what, fill);
    }
}
