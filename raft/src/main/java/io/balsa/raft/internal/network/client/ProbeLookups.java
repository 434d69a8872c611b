package io.balsa.raft.internal.network.client;

import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs the DNS lookups of a client's probes one at a time. Behind a tunnel, each advertised name may take seconds to fail. Together they would
 * occupy all resolver threads, and delay a reconnect to the tunnel. Thread-safe.
 */
final class ProbeLookups {
    private CompletableFuture<?> previous = CompletableFuture.completedFuture(null);

    synchronized CompletableFuture<InetAddress[]> add(Supplier<CompletableFuture<InetAddress[]>> lookup) {
        CompletableFuture<InetAddress[]> addresses = previous.thenCompose(done -> lookup.get());
        previous = addresses.exceptionally(failure -> null);
        return addresses;
    }
}
