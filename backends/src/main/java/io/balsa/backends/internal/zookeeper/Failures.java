package io.balsa.backends.internal.zookeeper;

import io.balsa.raft.internal.client.Futures;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;

/** What the failures of {@link Requests} mean. */
public final class Failures {
    private Failures() {}

    /** The error code. Any other exception is a defect, and counts as a system error. */
    public static Code code(Throwable failure) {
        return Futures.unwrap(failure) instanceof KeeperException keeper ? keeper.code() : Code.SYSTEMERROR;
    }

    /**
     * Whether the request got no answer, or an answer from a server without a majority. It may have taken effect, and can be
     * repeated.
     */
    public static boolean isUnanswered(Throwable failure) {
        return switch (code(failure)) {
            case CONNECTIONLOSS,
                    OPERATIONTIMEOUT,
                    REQUESTTIMEOUT,
                    SESSIONMOVED,
                    NEWCONFIGNOQUORUM,
                    THROTTLEDOP,
                    NOTREADONLY -> true;
            default -> false;
        };
    }

    /** Whether the session is over, and its nodes are deleted. */
    public static boolean isExpiry(Throwable failure) {
        Code code = code(failure);
        return code == Code.SESSIONEXPIRED || code == Code.SESSIONCLOSEDREQUIRESASLAUTH;
    }

    public static boolean isMissing(Throwable failure) {
        return code(failure) == Code.NONODE;
    }

    /** What ZooKeeper said, and what to do. */
    public static String message(Throwable failure) {
        String message = Futures.unwrap(failure).getMessage();
        return switch (code(failure)) {
            case UNIMPLEMENTED -> "its servers are older than 3.5.3, and have no container nodes; update them";
            case NONODE -> message + "; a path that follows the servers' addresses must exist";
            default -> message;
        };
    }
}
