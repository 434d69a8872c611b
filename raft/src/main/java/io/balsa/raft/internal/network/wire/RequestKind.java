package io.balsa.raft.internal.network.wire;

import io.balsa.raft.internal.port.ClientRequest;

/**
 * Kinds of requests, each with its own limit on a connection. So waiting reads do not block commands, and neither of them blocks the
 * requests that keep a session alive.
 */
public enum RequestKind {
    /** Commands that keep a session alive, or only release something. */
    UPKEEP,
    /** All other commands, and changes in other parts of the server than Raft. */
    COMMAND,
    /** Reads that the server keeps, and answers again and again. */
    WATCH,
    /** Other reads, and requests of administrators. */
    OTHER;

    /** The position of this kind in an array that has one element for each kind. */
    @SuppressWarnings("EnumOrdinal")
    public int place() {
        return ordinal();
    }

    /** Whether a request may use the memory that is reserved for keep-alives, releases and operators. */
    public static boolean isReserved(ClientRequest request) {
        if (request instanceof ClientRequest.Forward forward) {
            return isReserved(forward.request());
        }
        return request instanceof ClientRequest.Propose propose
                ? propose.isUpkeep()
                : !(request instanceof ClientRequest.Read || request instanceof ClientRequest.ForPart);
    }

    /** For how long the server may keep a request by the choice of its client; 0 for most kinds. */
    public static long waitMillis(ClientRequest request) {
        if (request instanceof ClientRequest.Read read) {
            return read.timeoutMillis();
        }
        return request instanceof ClientRequest.ForPart forPart ? forPart.timeoutMillis() : 0;
    }

    public static RequestKind of(ClientRequest request) {
        if (request instanceof ClientRequest.Propose propose) {
            return propose.isUpkeep() ? UPKEEP : COMMAND;
        } else if (request instanceof ClientRequest.Forward forward) {
            return of(forward.request());
        }
        if (request instanceof ClientRequest.Read read && read.isWatched()) {
            return WATCH;
        }
        return request instanceof ClientRequest.ForPart && request.isChange() ? COMMAND : OTHER;
    }
}
