package io.balsa.cap.map.registry;

import io.balsa.cap.gossip.Copies;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.Synchronization;
import io.balsa.cap.internal.gossip.core.MapMessage;
import io.balsa.cap.internal.gossip.core.MapReplica;
import io.balsa.discovery.ServiceSelection;
import io.balsa.raft.core.NodeId;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Nodes with a registry, and instances that send heartbeats, come and go, in simulated time. */
public final class SimulatedRegistry {
    private static final long TICK_MILLIS = 100;
    private static final long TTL_MILLIS = 3_000;
    private static final RegistryOptions OPTIONS =
            new RegistryOptions(Duration.ofMillis(TTL_MILLIS), Duration.ofMillis(4 * TTL_MILLIS), Copies.ONE);
    private static final int STEPS = 600;

    private record Line(NodeId from, NodeId to) {}

    private final SplittableRandom random;
    /** How many times longer than usual some instances last without heartbeats. */
    private final int longest;

    private final List<NodeId> nodes;
    private final Map<NodeId, Node> running = new TreeMap<>();
    private final Map<Line, Deque<MapMessage>> lines = new HashMap<>();
    private final List<Client> clients = new ArrayList<>();
    private long millis = 1_000_000;
    private long runs;

    private final class Node implements ServiceTable.Store {
        private final MapReplica replica;
        private final ServiceTable table;

        Node(NodeId id) {
            Replica run = new Replica(id, ++runs);
            replica = new MapReplica(
                    run,
                    MapOptions.DEFAULT
                            .withStrategy(MergeStrategy.CONFLICT_FREE)
                            .withSynchronization(Synchronization.DELTA, 500));
            replica.setMembers(nodes);
            table = new ServiceTable(new Owner(id, run.run()), OPTIONS, this);
            table.tick(millis);
        }

        @Override
        public Optional<byte[]> get(String key) {
            return replica.get(key).stream().map(version -> version.value()).findFirst();
        }

        @Override
        public void put(String key, byte[] value) {
            replica.put(key, value, millis);
        }

        @Override
        public void remove(String key) {
            replica.remove(key, millis);
        }

        Set<String> ids() {
            Set<String> ids = new TreeSet<>();
            table.list(ServiceSelection.all()).forEach(instance -> ids.add(instance.id()));
            return ids;
        }
    }

    /** A process that registers one instance, as {@link io.balsa.discovery.RegistryDiscovery} does. */
    private final class Client {
        private final ServiceInstance instance;
        private final long number;
        private NodeId node;
        private boolean isAlive;
        private boolean isRegistered;
        private long nextMillis;

        Client(int number) {
            this.number = number;
            instance = ServiceInstance.of("orders", "i" + number, "10.0.0.1", 8_000 + number);
            node = nodes.get(random.nextInt(nodes.size()));
        }

        void start() {
            isAlive = true;
            isRegistered = false;
            nextMillis = millis;
        }

        void beatWhenDue() {
            if (isAlive && millis >= nextMillis) {
                nextMillis = millis + TTL_MILLIS / 3;
                ServiceTable table = running.get(node).table;
                if (!isRegistered || !table.renew(instance, number)) {
                    table.register(instance, number);
                    isRegistered = true;
                }
                if (longest > 1 && number % 2 == 0) {
                    table.keep(instance.name(), instance.id(), number, longest * TTL_MILLIS);
                }
            }
        }
    }

    private SimulatedRegistry(long seed, int longest) {
        this.longest = longest;
        random = new SplittableRandom(seed);
        nodes = IntStream.rangeClosed(1, 2 + random.nextInt(4))
                .mapToObj(i -> NodeId.of("n" + i))
                .toList();
        nodes.forEach(node -> running.put(node, new Node(node)));
        nodes.forEach(from -> nodes.forEach(to -> connect(from, to)));
        IntStream.range(0, 6).forEach(i -> clients.add(new Client(i)));
    }

    /** Lets a registry live through what a seed chooses. Says what is wrong, or nothing. */
    public static Optional<String> violation(long seed) {
        return violation(seed, 1);
    }

    /** The same with instances that last longer than usual without heartbeats. */
    static Optional<String> violation(long seed, int longest) {
        SimulatedRegistry registry = new SimulatedRegistry(seed, longest);
        return registry.run().map(finding -> "seed " + seed + ": " + finding);
    }

    private Optional<String> run() {
        for (int i = 0; i < STEPS; i++) {
            disturb();
            step();
            Optional<String> lost = lostWhereItIsHeard();
            if (lost.isPresent()) {
                return lost;
            }
        }
        nodes.forEach(from -> nodes.forEach(to -> connect(from, to)));
        // Instances of silent owners may only be judged when these had the time to beat, or to be found silent.
        for (int i = 0; i < (longest + 1) * TTL_MILLIS / TICK_MILLIS; i++) {
            step();
        }
        Set<String> living = new TreeSet<>();
        clients.stream().filter(client -> client.isAlive).forEach(client -> living.add(client.instance.id()));
        for (int i = 0; i < 6 * TTL_MILLIS / TICK_MILLIS; i++) {
            for (NodeId node : nodes) {
                Set<String> listed = running.get(node).ids();
                if (!listed.equals(living)) {
                    return Optional.of(node + " lists " + listed + " after the heal, but alive are " + living);
                }
            }
            step();
        }
        for (NodeId node : nodes) {
            int keys = running.get(node).replica.keys().size();
            if (keys > living.size() + nodes.size()) {
                return Optional.of(node + " keeps what has ended: "
                        + running.get(node).replica.keys());
            }
        }
        return Optional.empty();
    }

    private void disturb() {
        NodeId node = nodes.get(random.nextInt(nodes.size()));
        NodeId other = nodes.get(random.nextInt(nodes.size()));
        Client client = clients.get(random.nextInt(clients.size()));
        int dice = random.nextInt(100);
        if (dice < 3) {
            cut(node, other);
        } else if (dice < 8) {
            connect(node, other);
        } else if (dice < 9) {
            nodes.forEach(each -> {
                cut(node, each);
                cut(each, node);
            });
        } else if (dice < 10) {
            nodes.forEach(each -> {
                cut(node, each);
                cut(each, node);
            });
            running.put(node, new Node(node));
            nodes.forEach(each -> {
                connect(node, each);
                connect(each, node);
            });
        } else if (dice < 14) {
            client.start();
        } else if (dice < 16) {
            client.isAlive = false;
        } else if (dice < 18 && client.isAlive) {
            client.isAlive = false;
            running.get(client.node).table.deregister("orders", client.instance.id());
        } else if (dice < 22) {
            client.node = other;
            client.nextMillis = millis;
        }
    }

    private void step() {
        millis += TICK_MILLIS;
        running.values().forEach(node -> {
            node.replica.tick(millis);
            node.table.tick(millis);
        });
        clients.forEach(Client::beatWhenDue);
        do {
            running.values().forEach(node -> node.table.changed(node.replica.takeChanges()));
            running.forEach((from, node) -> node.replica.takeMessages().forEach(outgoing -> {
                Deque<MapMessage> line = lines.get(new Line(from, outgoing.to()));
                if (line != null) {
                    line.addLast(outgoing.message());
                }
            }));
        } while (deliver());
    }

    private boolean deliver() {
        boolean any = false;
        for (Line line : List.copyOf(lines.keySet())) {
            Deque<MapMessage> underWay = lines.get(line);
            for (MapMessage message = underWay.poll(); message != null; message = underWay.poll()) {
                running.get(line.to()).replica.receive(line.from(), message);
                any = true;
            }
        }
        return any;
    }

    private void connect(NodeId from, NodeId to) {
        if (!from.equals(to) && lines.putIfAbsent(new Line(from, to), new ArrayDeque<>()) == null) {
            running.get(from).replica.connected(to);
        }
    }

    private void cut(NodeId from, NodeId to) {
        if (lines.remove(new Line(from, to)) != null) {
            running.get(from).replica.disconnected(to);
        }
    }

    /** The node that hears an instance lists it, from its registration on. */
    private Optional<String> lostWhereItIsHeard() {
        for (Client client : clients) {
            boolean hasJustBeaten = client.nextMillis == millis + TTL_MILLIS / 3;
            if (client.isAlive
                    && hasJustBeaten
                    && !running.get(client.node).ids().contains(client.instance.id())) {
                return Optional.of(
                        client.node + " does not list " + client.instance.id() + ", whose heartbeat it has just heard");
            }
        }
        return Optional.empty();
    }
}
