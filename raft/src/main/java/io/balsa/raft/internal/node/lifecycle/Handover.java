package io.balsa.raft.internal.node.lifecycle;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Transfers the leadership of a node that is about to close, so that the others need not wait for an election timeout. */
public final class Handover {

    private Handover() {}

    /**
     * Asks one server after the other to take over, until one does or the time is over.
     *
     * @param node which leads
     */
    public static void run(NodeId id, RaftService node, Clock clock, Duration timeout) {
        Log logger = Log.ofReplica(Handover.class);
        long endNanos = clock.nanoTime() + timeout.toNanos();
        ClientResponse response;
        try {
            do {
                response = node.submit(new ClientRequest.TransferLeadership(Optional.empty()))
                        .get(Math.max(0, endNanos - clock.nanoTime()), TimeUnit.NANOSECONDS);
            } while (response instanceof ClientResponse.TransferTimedOut);
            if (response instanceof ClientResponse.Done) {
                logger.info("node {} closes; another node leads now", id);
            } else {
                logger.info(
                        "node {} closes; it can't tell that another node has taken over: {}", id, reasonOf(response));
            }
        } catch (TimeoutException | ExecutionException late) {
            logger.info("node {} closes; no other node has taken over within {} ms", id, timeout.toMillis());
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    private static String reasonOf(ClientResponse response) {
        if (response instanceof ClientResponse.Refused refused) {
            return refused.reason();
        }
        return response instanceof ClientResponse.Unknown unknown ? unknown.reason() : "it leads no more";
    }
}
