package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.node.RaftOptions;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** The machines of one run, the network between them, and the checkers. */
public final class Cluster {
    private static final int HEARTBEATS_PER_TIMEOUT = 5;

    private final World world;
    private final SimulationOptions options;
    private final FaultPlan plan;
    private final SimulatedNetwork network;
    private final Ledger ledger;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final Map<NodeId, SimulatedNode> nodesById = new HashMap<>();
    private final List<NodeId> firstVoters;
    private final SplittableRandom clocks;
    private final Administrator administrator;
    private final Nemesis nemesis;
    private final EditedLists lists;
    private Optional<Gates> gates = Optional.empty();

    public Cluster(World world, SimulationOptions options, FaultPlan plan) {
        this.world = world;
        this.options = options;
        this.plan = plan;
        this.network = new SimulatedNetwork(world, plan, mostNodes() + plan.clients(), nodes);
        this.clocks = world.random("clocks");
        for (int i = 0; i < plan.nodes(); i++) {
            add(new SimulatedNode(this, i, pace(clocks), false, Optional.empty(), Optional.empty()));
        }
        this.firstVoters = nodes.stream().map(SimulatedNode::id).toList();
        this.ledger = new Ledger(this, 0, Configuration.of(firstVoters));
        this.administrator = new Administrator(this);
        this.nemesis = new Nemesis(this);
        this.lists = new EditedLists(this);
    }

    /**
     * A cluster that begins with the state of a former one, on new machines with empty disks.
     *
     * @param first the members, and the entry after which the log begins
     */
    public Cluster(Cluster former, SnapshotMetadata first) {
        this.world = former.world;
        this.options = former.options;
        this.plan = former.plan;
        this.network = new SimulatedNetwork(world, plan, mostNodes() + plan.clients(), nodes);
        this.clocks = world.random("clocks");
        for (NodeId member : first.configuration().members()) {
            add(new SimulatedNode(this, nodes.size(), pace(clocks), true, Optional.empty(), Optional.of(member)));
        }
        this.firstVoters = first.configuration().allVoters();
        this.ledger = new Ledger(this, first.index(), first.configuration());
        this.administrator = new Administrator(this);
        this.nemesis = new Nemesis(this);
        this.lists = new EditedLists(this);
        nemesis.calm();
    }

    /** Draws the speed of a clock of this run. */
    double pace(SplittableRandom random) {
        return 1 + plan.drift() * (2 * random.nextDouble() - 1);
    }

    public World world() {
        return world;
    }

    public SimulationOptions options() {
        return options;
    }

    public FaultPlan plan() {
        return plan;
    }

    public SimulatedNetwork network() {
        return network;
    }

    public Ledger ledger() {
        return ledger;
    }

    public Nemesis nemesis() {
        return nemesis;
    }

    /** Puts the admission of a real node before each server. Call it before they start. */
    public void useGates(Gates used) {
        gates = Optional.of(used);
    }

    Optional<Gates> gates() {
        return gates;
    }

    EditedLists lists() {
        return lists;
    }

    public Administrator administrator() {
        return administrator;
    }

    /** All machines that have ever run a server of the group, including removed ones. */
    public List<SimulatedNode> nodes() {
        return nodes;
    }

    /** The maximum number of machines in a run. */
    int mostNodes() {
        return plan.nodes() + plan.spares();
    }

    /** The addresses at which servers accept clients, including servers that join later. */
    public List<String> clientAddresses() {
        return IntStream.range(0, mostNodes())
                .mapToObj(SimulatedNode::clientAddress)
                .toList();
    }

    /** The voters with which the group begins. */
    public List<NodeId> firstVoters() {
        return firstVoters;
    }

    /** Whether all founders have taken part. Until then, the group can't lose any of them. */
    public boolean isFounded() {
        return firstVoters.stream().allMatch(id -> node(id).disk().hardState().term() > 0);
    }

    /**
     * A new machine with an empty disk; null if there is none left.
     *
     * @param former the server whose name it gets; empty for a new name
     */
    public SimulatedNode install(Optional<NodeId> former) {
        if (nodes.size() == mostNodes()) {
            return null;
        }
        SimulatedNode node = new SimulatedNode(this, nodes.size(), pace(clocks), true, former, Optional.empty());
        add(node);
        return node;
    }

    private void add(SimulatedNode node) {
        nodes.add(node);
        nodesById.put(node.id(), node);
    }

    /** The machine of a server, or null. */
    public SimulatedNode node(NodeId id) {
        return nodesById.get(id);
    }

    RaftOptions raftOptions(long seed, Duration electionTimeout) {
        return RaftOptions.builder()
                .heartbeatInterval(electionTimeout.dividedBy(HEARTBEATS_PER_TIMEOUT))
                .electionTimeout(electionTimeout)
                .inboxCapacity(256)
                .compaction(new CompactionPolicy(64L << 20, plan.snapshotEveryEntries(), plan.keptEntries()))
                .maxSnapshotBytesPerSecond(plan.snapshotBytesPerSecond())
                .snapshotTimeout(Duration.ofSeconds(3))
                .seed(seed)
                .build();
    }
}
