package io.balsa.raft.internal.port;

import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ClientResponse.Code;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes a reason by its text, where no field tells it: in the responses of a server of protocol version 2, and in
 * the stored results of sessions. No other class reads these texts.
 *
 * <p>Servers must keep sending them while they accept version 2, whose clients read them too. Those of a
 * {@link StateReason} are part of the replicated state, and never change.
 */
public final class Version2Texts {
    private static final Pattern RATE = Pattern.compile("\\b([1-9]\\d{0,8}) per second");

    /** Why the state machine of the coordination service has rejected a request. */
    public enum StateReason {
        OTHER,
        SESSION_OF_ANOTHER_CLIENT,
        UNKNOWN_QUERY,
        EXPIRING_VALUE,
        RESULT_BYTES,
        TRANSACTION_READS,
        NEEDS_DELETION
    }

    private Version2Texts() {}

    public static ClientResponse.Busy busy(String text) {
        if (text.startsWith("RateLimited")) {
            Matcher rate = RATE.matcher(text);
            return new ClientResponse.Busy(text, Code.RATE_LIMIT, rate.find() ? Integer.parseInt(rate.group(1)) : 0);
        }
        Code code =
                switch (text) {
                    case "the leader hands its leadership to another server" -> Code.HANDING_OVER;
                    case "commands arrive faster than the application's state applies them;"
                            + " send fewer, or make it faster" -> Code.OVERLOADED;
                    case "commands arrive faster than the servers' links and disks replicate them;"
                            + " send fewer, or allow a longer timeout" -> Code.CONGESTED;
                    case "the command waits in the leader's queue" -> Code.REPLACED;
                    default -> Code.OTHER;
                };
        return new ClientResponse.Busy(text, code);
    }

    /** A member that forwards a request passes on the verdict of its handshake with the leader. */
    public static ClientResponse.Unavailable unavailable(String text) {
        return new ClientResponse.Unavailable(
                text, text.contains("TOO_MANY_CLIENTS") ? Code.CONNECTION_LIMIT : Code.OTHER);
    }

    public static ClientResponse.Refused refused(boolean tryAgain, String text) {
        boolean isWorker = text.contains(" is a worker, so it stays a learner");
        return new ClientResponse.Refused(tryAgain, text, isWorker ? Code.WORKER_PROMOTION : Code.OTHER);
    }

    public static ClientResponse.Denied denied(String text) {
        return new ClientResponse.Denied(text, text.contains("'unknown query'") ? Code.UNKNOWN_QUERY : Code.OTHER);
    }

    /** Whether the problem of a replica in a host's list of groups only prevents a restart. */
    public static boolean onlyPreventsRestart(String problem) {
        return problem.endsWith(" can't restart");
    }

    /** The reason of a state machine's error with the code {@code SESSION_EXPIRED}. */
    public static StateReason ofExpiredSession(String text) {
        return text.equals("the session with this id belongs to another client")
                ? StateReason.SESSION_OF_ANOTHER_CLIENT
                : StateReason.OTHER;
    }

    /** The reason of a state machine's error with the code {@code INVALID}. */
    public static StateReason ofInvalid(String text) {
        if (text.equals("an empty query")) {
            return StateReason.UNKNOWN_QUERY;
        }
        return text.contains("' ends by itself; only one of the groups")
                ? StateReason.EXPIRING_VALUE
                : StateReason.OTHER;
    }

    /** The reason of a state machine's error with the code {@code LIMIT}. */
    public static StateReason ofLimit(String text) {
        if (text.startsWith("the results that clients did not acknowledge")) {
            return StateReason.RESULT_BYTES;
        }
        if (text.startsWith("the values that the transaction reads")) {
            return StateReason.TRANSACTION_READS;
        }
        return text.endsWith(" keys") || text.endsWith(" counters") || text.startsWith("keys and values")
                ? StateReason.NEEDS_DELETION
                : StateReason.OTHER;
    }
}
