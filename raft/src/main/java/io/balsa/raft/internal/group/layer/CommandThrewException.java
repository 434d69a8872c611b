package io.balsa.raft.internal.group.layer;

/** A command has thrown, and may have left the state half changed. Its member rebuilds the state without it. */
public final class CommandThrewException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final String command;
    private final byte[] response;

    /**
     * Wraps what a command has thrown.
     *
     * @param command its name in messages
     * @param response for its caller
     */
    public CommandThrewException(String command, byte[] response, Throwable cause) {
        super(command + " threw " + cause, cause);
        this.command = command;
        this.response = response;
    }

    public Execution execution() {
        return new Execution(command, Execution.Outcome.REFUSED, response);
    }
}
