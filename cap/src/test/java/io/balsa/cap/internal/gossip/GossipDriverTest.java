package io.balsa.cap.internal.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.gossip.Compression;
import io.balsa.cap.gossip.Copies;
import io.balsa.cap.gossip.GossipLimits;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.raft.core.NodeId;
import io.balsa.testrules.TestTimeouts;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(TestTimeouts.TEST_SECONDS)
class GossipDriverTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");

    /** The thread of the maps then finds the connection and the read at the same time. */
    @Test
    void aReadAsksANodeThatWasConnectedAMomentAgo() {
        MemoryNetwork network = new MemoryNetwork();
        CompletableFuture<Void> goesOn = new CompletableFuture<>();
        try (GossipDriver a = new GossipDriver(network.of(A), List.of(A, B), Compression.NONE)) {
            GossipMap map = a.open("m", MapOptions.DEFAULT, GossipLimits.DEFAULT);
            a.inbox().always(goesOn::join);
            try (GossipDriver b = new GossipDriver(network.of(B), List.of(A, B), Compression.NONE)) {
                b.open("m", MapOptions.DEFAULT, GossipLimits.DEFAULT);
                CompletableFuture<Void> read = map.refresh(Optional.of("key"), Copies.ALL);
                goesOn.complete(null);
                assertThat(read.handle((done, failure) -> failure).join()).isNull();
            }
        }
    }
}
