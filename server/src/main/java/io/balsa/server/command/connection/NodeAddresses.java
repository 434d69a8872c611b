package io.balsa.server.command.connection;

import io.balsa.raft.internal.network.connection.PinnedHost;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.DaemonThreads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * The nodes that the addresses of {@code --cluster} stand for. One name may have an IP address for each node, as a headless Service has, and
 * any of them may be down or without data.
 *
 * @param nodes the given addresses, with a name replaced by its IP addresses if it has several of the version of IP that the system prefers
 * @param alternatives the names' addresses of the other version of IP. They mostly lead to the same nodes, or nowhere
 */
public record NodeAddresses(List<HostAndPort> nodes, List<HostAndPort> alternatives) {
    /** A name that can't be resolved in time stays as it is, and its connection reports why. */
    static NodeAddresses resolve(List<HostAndPort> given, Duration timeout) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        List<CompletableFuture<List<InetAddress>>> lookups =
                given.stream().map(address -> beginLookUp(address.host())).toList();
        List<HostAndPort> nodes = new ArrayList<>();
        List<HostAndPort> alternatives = new ArrayList<>();
        for (int i = 0; i < given.size(); i++) {
            List<InetAddress> found = await(lookups.get(i), endNanos);
            List<HostAndPort> preferred = new ArrayList<>();
            for (InetAddress address : found) {
                (address.getClass() == found.get(0).getClass() ? preferred : alternatives)
                        .add(PinnedHost.of(given.get(i), address));
            }
            nodes.addAll(preferred.size() > 1 ? preferred : List.of(given.get(i)));
        }
        return new NodeAddresses(List.copyOf(nodes), List.copyOf(alternatives));
    }

    private static CompletableFuture<List<InetAddress>> beginLookUp(String host) {
        if (PinnedHost.literalOf(host) != null) {
            return CompletableFuture.completedFuture(List.of());
        }
        return CompletableFuture.supplyAsync(() -> lookUp(host), task -> DaemonThreads.create("balsa-lookup", task)
                .start());
    }

    private static List<InetAddress> await(CompletableFuture<List<InetAddress>> lookup, long endNanos) {
        try {
            return lookup.get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        } catch (ExecutionException | TimeoutException e) {
            return List.of();
        }
    }

    private static List<InetAddress> lookUp(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host)).distinct().toList();
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }
}
