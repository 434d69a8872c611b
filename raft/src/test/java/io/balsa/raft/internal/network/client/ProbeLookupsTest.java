package io.balsa.raft.internal.network.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ProbeLookupsTest {
    @Test
    void aLookupStartsWhenThePreviousOneHasFailed() {
        ProbeLookups lookups = new ProbeLookups();
        CompletableFuture<InetAddress[]> slow = new CompletableFuture<>();
        CompletableFuture<?> first = lookups.add(() -> slow);
        CompletableFuture<?> second = lookups.add(() -> CompletableFuture.completedFuture(new InetAddress[0]));
        assertThat(second).isNotDone();

        slow.completeExceptionally(new UnknownHostException());

        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompleted();
    }
}
