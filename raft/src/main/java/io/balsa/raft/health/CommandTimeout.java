package io.balsa.raft.health;

import io.balsa.raft.port.RequestTrace;
import java.util.concurrent.TimeUnit;

/**
 * For how much longer a client waits for a command. It travels in the place of the trace of a command that has none, because the released record
 * {@code ClientRequest.Propose} can't gain a component.
 *
 * @param isLocal whether the command has crossed no link, which might have stopped its client's clock
 */
public record CommandTimeout(long millis, boolean isLocal) implements RequestTrace {
    private static final long MAX_MILLIS = TimeUnit.DAYS.toMillis(1);

    /** What a command with this trace and timeout carries after a link. A timeout of 0 is unknown. */
    public static RequestTrace attach(RequestTrace trace, long millis) {
        return attach(trace, millis, false);
    }

    /** Like {@link #attach}, in the process of the client. */
    public static RequestTrace attachLocally(RequestTrace trace, long millis) {
        return attach(trace, millis, true);
    }

    private static RequestTrace attach(RequestTrace trace, long millis, boolean isLocal) {
        return trace == NONE && millis > 0 ? new CommandTimeout(Math.min(millis, MAX_MILLIS), isLocal) : trace;
    }

    /** The timeout that a command carries; 0 if it is unknown. */
    public static long millisOf(RequestTrace carried) {
        return carried instanceof CommandTimeout timeout ? timeout.millis : 0;
    }

    @Override
    public byte[] traceParent() {
        return NONE.traceParent();
    }
}
