package io.balsa.bench.cap;

import io.balsa.cap.gossip.Compression;
import io.balsa.cap.internal.gossip.EventualMapsAccess;
import io.balsa.cap.internal.gossip.GossipDriver;
import io.balsa.cap.internal.gossip.MemberGossip;
import io.balsa.cap.map.EventualMaps;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.statemachine.node.CoordinationNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Nodes in this JVM, connected over TCP, with maps that need no quorum. */
final class CapNodes implements AutoCloseable {
    private static final long POLL_MICROS = 500;
    private static final long LONGEST_SECONDS = 120;

    private final List<CoordinationNode> nodes = new ArrayList<>();
    private final List<CuttableGossip> connections = new ArrayList<>();
    private final List<EventualMaps> maps = new ArrayList<>();
    private final AtomicLong sentBytes = new AtomicLong();

    private CapNodes() {}

    /** @param logs for the logs of all nodes; empty to keep them in memory */
    static CapNodes start(int count, Optional<Path> logs) throws IOException {
        List<Integer> ports = LocalPorts.free(count);
        List<NodeId> ids = IntStream.rangeClosed(1, count)
                .mapToObj(number -> NodeId.of("n" + number))
                .toList();
        CapNodes started = new CapNodes();
        for (NodeId id : ids) {
            CoordinationNode.Builder node = CoordinationNode.builder(id.value());
            if (logs.isPresent()) {
                node.dataDirectory(logs.get().resolve(id.value()));
            } else {
                node.inMemory();
            }
            for (int i = 0; i < count; i++) {
                node.member(ids.get(i).value(), "127.0.0.1:" + ports.get(i));
            }
            started.nodes.add(node.start());
        }
        for (CoordinationNode node : started.nodes) {
            CuttableGossip gossip =
                    new CuttableGossip(new MemberGossip(node.memberMessages(), "bench"), started.sentBytes);
            started.connections.add(gossip);
            started.maps.add(EventualMapsAccess.over(new GossipDriver(gossip, ids, Compression.NONE)));
        }
        await(() -> started.connections.stream()
                .allMatch(gossip -> gossip.connected().size() == count - 1));
        return started;
    }

    /** Waits for a condition, which is asked again and again. */
    static void await(BooleanSupplier condition) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - began > TimeUnit.SECONDS.toNanos(LONGEST_SECONDS)) {
                throw new IllegalStateException("the nodes did not get there in " + LONGEST_SECONDS + " s");
            }
            LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(POLL_MICROS));
        }
    }

    List<CoordinationNode> nodes() {
        return nodes;
    }

    /** The maps of each node. */
    List<EventualMaps> maps() {
        return maps;
    }

    /** The bytes that all maps have sent. */
    long sentBytes() {
        return sentBytes.get();
    }

    /** Cuts the connections between the first nodes and the others. */
    void cut(int first) {
        for (int i = 0; i < nodes.size(); i++) {
            boolean isFirst = i < first;
            connections
                    .get(i)
                    .cutOff(Set.copyOf((isFirst ? nodes.subList(first, nodes.size()) : nodes.subList(0, first))
                            .stream().map(CoordinationNode::id).toList()));
        }
    }

    /** Ends {@link #cut}. */
    void heal() {
        connections.forEach(gossip -> gossip.cutOff(Set.of()));
    }

    @Override
    public void close() {
        maps.forEach(EventualMaps::close);
        nodes.forEach(CoordinationNode::close);
    }
}
