package io.balsa.cap.map.registry;

import io.balsa.cap.gossip.Copies;
import io.balsa.cap.gossip.GossipLimits;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.internal.gossip.MemoryNetwork;
import io.balsa.cap.map.EventualMaps;
import io.balsa.contracts.TestedService;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.RegistryDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.raft.core.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Three nodes with a registry. Clients go to one after the other. */
final class MapDiscoveryWorld implements TestedService<ServiceDiscovery, DiscoveryOptions> {
    private static final List<NodeId> NODES = List.of(NodeId.of("n1"), NodeId.of("n2"), NodeId.of("n3"));
    private static final RegistryOptions OPTIONS =
            new RegistryOptions(Duration.ofSeconds(3), Duration.ofSeconds(20), Copies.ALL);

    private final MemoryNetwork network = new MemoryNetwork();
    private final List<EventualMaps> running = new ArrayList<>();
    private final List<MapRegistry> registries = new ArrayList<>();
    private final Map<ServiceDiscovery, RegistryLine> lines = new HashMap<>();
    private int opened;

    MapDiscoveryWorld() {
        start();
    }

    @Override
    public ServiceDiscovery open(DiscoveryOptions options) {
        RegistryLine line = new RegistryLine(next().backend());
        ServiceDiscovery discovery = RegistryDiscovery.over(line, options);
        lines.put(discovery, line);
        return discovery;
    }

    private MapRegistry next() {
        return registries.get(opened++ % NODES.size());
    }

    @Override
    public void cut(ServiceDiscovery client) {
        lines.get(client).cut();
    }

    /** Requests within this JVM can't be under way, so this is the same as a cut. */
    @Override
    public void pause(ServiceDiscovery client) {
        cut(client);
    }

    @Override
    public void restore(ServiceDiscovery client) {
        lines.get(client).leadTo(next().backend());
    }

    @Override
    public void kill() {
        lines.values().forEach(RegistryLine::cut);
        running.forEach(EventualMaps::close);
        running.clear();
        registries.clear();
    }

    @Override
    public void start() {
        for (NodeId node : NODES) {
            EventualMaps maps = network.startMaps(node, NODES);
            running.add(maps);
            registries.add(new MapRegistry(maps, OPTIONS, MapOptions.DEFAULT, GossipLimits.DEFAULT));
        }
        lines.values().forEach(line -> line.leadTo(next().backend()));
    }

    @Override
    public void close() {
        running.forEach(EventualMaps::close);
    }
}
