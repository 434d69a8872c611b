package io.balsa.server.base;

import java.util.Objects;
import java.util.function.Supplier;

/** Ends a command with one line for its user and an exit code, without a stack trace. */
public class CommandFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ExitCode exitCode;

    public CommandFailure(ExitCode exitCode, String line) {
        this(exitCode, line, null);
    }

    public CommandFailure(ExitCode exitCode, String line, Throwable cause) {
        super(line, cause);
        this.exitCode = Objects.requireNonNull(exitCode, "exitCode");
    }

    /**
     * Makes a value of what the user has typed.
     *
     * @param where begins the message if it is wrong, such as {@code "--to: "}; may be empty
     * @param value throws an {@link IllegalArgumentException} if it is wrong
     */
    public static <T> T unlessWrong(String where, Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException wrong) {
            throw new CommandFailure(ExitCode.USAGE, where + wrong.getMessage(), wrong);
        }
    }

    public ExitCode exitCode() {
        return exitCode;
    }
}
