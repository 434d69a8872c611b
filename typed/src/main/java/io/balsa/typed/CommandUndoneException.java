package io.balsa.typed;

/**
 * A {@link Command} has thrown an exception, and the group has undone all its changes. That is a bug in the command,
 * so sending it again would fail again. The message names the exception, and each member logs its stack trace.
 */
public final class CommandUndoneException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String command;

    /** Creates the exception for the name of a command, with a message that describes what it threw. */
    public CommandUndoneException(String command, String message) {
        super(message);
        this.command = command;
    }

    /** The name of the command's record, as the schema has it. */
    public String command() {
        return command;
    }
}
