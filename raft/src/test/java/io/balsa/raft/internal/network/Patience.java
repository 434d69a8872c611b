package io.balsa.raft.internal.network;

import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.server.ServiceLimits;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** How long tests with real threads wait for what must come: as long as a busy machine may need. */
public final class Patience {
    public static final Duration PATIENCE = Duration.ofSeconds(30);

    /** The limits of a client that waits that long. The first connection with TLS takes seconds on a busy machine. */
    public static final ServiceConnectionLimits CLIENT_LIMITS =
            new ServiceConnectionLimits(4 << 20, 30_000, 30_000, 30_000, 30_000, 50);

    /** The same for the server. */
    public static final ServiceLimits SERVER_LIMITS =
            new ServiceLimits(4 << 20, 4096, 16 << 10, 16L << 20, 30_000, 60_000, 1_000);

    private Patience() {}

    public static ConditionFactory await() {
        return Awaitility.await().atMost(PATIENCE);
    }
}
