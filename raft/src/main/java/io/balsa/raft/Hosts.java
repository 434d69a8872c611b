package io.balsa.raft;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.GroupsHost;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.peers.HostAndPort;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds, drains, replaces and removes the hosts of {@link RaftGroups}, while the others keep running. Thread-safe.
 *
 * <p>A change needs a majority of the hosts, and no running host may be of an earlier version. Its future completes on the builder's executor.
 * The request timeout runs only while no replica makes progress. After a {@link io.balsa.raft.client.NotAppliedException} nothing has changed.
 * After an {@link io.balsa.raft.client.OutcomeUnknownException} or a crash, repeat the call on any host. A name or an address that is not valid
 * throws an {@link IllegalArgumentException}.
 */
public final class Hosts {
    private final GroupsHost<?> own;
    private final Consumer<? super HostProgress> listener;

    Hosts(GroupsHost<?> own, Consumer<? super HostProgress> listener) {
        this.own = own;
        this.listener = listener;
    }

    /** Returns an object whose calls notify a listener, on the executor, whenever replicas have moved. */
    public Hosts withProgress(Consumer<? super HostProgress> progress) {
        return new Hosts(own, Objects.requireNonNull(progress, "progress"));
    }

    /** The names of the hosts, including those that are down or drained. Does not block. */
    public SortedSet<String> list() {
        return own.catalog().roster().members().stream()
                .map(NodeId::value)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * The hosts that are down or have lost their data, and the groups that lack a voter for that reason, as this host sees them. Also the
     * groups whose restore has not finished, this host's failed restores, and its replicas that have failed to start, halted or
     * {@linkplain RaftGroup#verify diverged}, and the files that it needs for a restart and has lost.
     * Also each host that can't connect to another, if both vote in one group. The texts are for people. May wait for
     * the disk.
     */
    public List<String> problems() {
        return Stream.concat(HostsView.of(own.catalog()).problems().stream(), own.failedReplicas().stream())
                .toList();
    }

    /**
     * The restored groups that work, but have fewer voters than before their restore, as this host sees them. The texts are for people. May wait
     * for the disk.
     */
    public List<String> warnings() {
        return List.copyOf(HostsView.of(own.catalog()).warnings());
    }

    /**
     * Connects to a running host, and waits until a majority knows it. A host that was drained or removed takes replicas again.
     *
     * @param address {@code host:port}
     */
    public CompletableFuture<Void> add(String host, String address) {
        return own.changeHosts(
                calls -> calls.add(NodeId.of(host), HostAndPort.parse(address).toString()));
    }

    /** Moves each voter of a host to the running host with the fewest replicas, and removes its learners. It gets no new ones, and may be down. */
    public CompletableFuture<Void> drain(String host) {
        return own.changeHosts(calls -> calls.drain(NodeId.of(host), this::moved));
    }

    /** {@linkplain #drain Drains} a host, which then counts toward no majority. */
    public CompletableFuture<Void> remove(String host) {
        return own.changeHosts(calls -> calls.remove(NodeId.of(host), this::moved));
    }

    /**
     * Rebuilds the replicas of a host on a running successor, which may have its address, and removes the host.
     *
     * @param successor another host; or the same, after it has started with an empty data directory. Its former directory is then rejected
     * @return fails also if the host is its own successor, and one of its voters has halted or failed to start
     */
    public CompletableFuture<Void> replace(String host, String successor) {
        return own.changeHosts(calls -> calls.replace(NodeId.of(host), NodeId.of(successor), this::moved));
    }

    /**
     * Declares that a host's data is lost for good. It needs no majority, and moves no replica. Groups that have lost their majority with it can
     * then be deleted or recovered. <b>If the host is only partitioned, one name may become two groups.</b>
     */
    public CompletableFuture<Void> abandon(String host) {
        return own.changeHosts(calls -> calls.abandon(NodeId.of(host)));
    }

    private void moved(int replicas, int total) {
        own.tell(() -> listener.accept(new HostProgress(replicas, total)));
    }
}
