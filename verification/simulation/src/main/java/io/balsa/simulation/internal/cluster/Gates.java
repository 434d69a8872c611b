package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.internal.port.transport.PeerDirectory;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.internal.machines.SimulatedDirectory;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.World;
import io.balsa.statemachine.CoordinationStateMachine;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.machine.CoordinationMachineAccess;
import io.balsa.statemachine.internal.node.CommandGate;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;

/**
 * Puts the {@link CommandGate} of a real node before each server of a cluster, and checks its decisions: no state exceeds its budget, no
 * command halts a server that waits for its upgrade, and no format is withdrawn once the log uses it.
 */
public final class Gates {
    /** The smallest limit, so that a few commands reach it. */
    private static final long MAX_STATE_BYTES = MemoryBudget.MIN_STATE_BYTES;

    /** The reserve for stored results does not shrink below this, however small the limit is. */
    private static final long MIN_RESULT_RESERVE_BYTES = 3 << 20;

    private static final long BUDGET_BYTES =
            MAX_STATE_BYTES + MemoryBudget.reserveBytes(MAX_STATE_BYTES) + MIN_RESULT_RESERVE_BYTES;

    /** The newest format of the older version: the last one without transactions. */
    private static final int OLDER_FORMAT = FormatVersions.WITH_TRANSACTIONS - 1;

    private final World world;
    private final SplittableRandom generations;
    private final Set<NodeId> older = new HashSet<>();
    private final Set<NodeId> everUpgraded = new HashSet<>();
    private final Map<Long, LogEntry> firstByFormat = new HashMap<>();

    /** @param generations the source of the ids that new clusters get */
    public Gates(World world, SplittableRandom generations) {
        this.world = world;
        this.generations = generations;
    }

    /** Installs the older or the current version for the next start of a server that is down. */
    public void install(SimulatedNode node, boolean isOlder) {
        if (isOlder) {
            older.add(node.id());
        } else {
            older.remove(node.id());
        }
    }

    /** The newest format of commands that a server announces in its handshakes. */
    int formatOf(SimulatedNode node) {
        return older.contains(node.id()) ? OLDER_FORMAT : FormatVersions.COMMAND;
    }

    /** The service that the clients of a new process reach. */
    RaftService before(SimulatedNode node, RaftNode raft, StateMachine machine) {
        if (older.contains(node.id())) {
            return request -> formatOf(request) > OLDER_FORMAT
                    ? CompletableFuture.completedFuture(new ClientResponse.Invalid("update the server"))
                    : raft.submit(request);
        }
        everUpgraded.add(node.id());
        MemoryBudget memory =
                new MemoryBudget(MemoryBudget.MIN_HEAP_BYTES, MemoryBudget.MIN_HEAP_BYTES, MAX_STATE_BYTES);
        CommandGate gate = new CommandGate(
                node.id(),
                raft,
                CoordinationMachineAccess.engine((CoordinationStateMachine) machine),
                memory,
                UnaryOperator.identity(),
                generations::nextLong);
        gate.join(raft, new Handshakes(node.directory()));
        return new RaftService() {
            @Override
            public CompletableFuture<ClientResponse> submit(ClientRequest request) {
                boolean isInUse = mustKnow(raft.status(), formatOf(request));
                CompletableFuture<ClientResponse> response = gate.submit(request);
                check(node, isInUse, response.getNow(null));
                return response;
            }

            @Override
            public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
                List<Boolean> areInUse = commands.stream()
                        .map(command -> mustKnow(raft.status(), formatOf(command)))
                        .toList();
                return gate.submitAll(commands, (first, some) -> {
                    check(node, areInUse.get(first), some.get(0));
                    responses.take(first, some);
                });
            }
        };
    }

    private void check(SimulatedNode node, boolean isFormatInUse, ClientResponse response) {
        if (response instanceof ClientResponse.Invalid invalid && isFormatInUse) {
            // The run ends after this event. An exception would only fail the request.
            InvariantBroken unused =
                    world.fail("format-in-use", node + " rejects a format that the log uses: " + invalid.reason());
        }
    }

    /** Whether a server has applied a command of a format, or would have one in its log if it led its term. */
    private boolean mustKnow(NodeStatus status, long format) {
        LogEntry first = firstByFormat.get(format);
        return first != null && (status.lastApplied() >= first.index() || status.term() > first.term());
    }

    private static long formatOf(ClientRequest request) {
        return request instanceof ClientRequest.Propose propose ? FormatVersions.of(propose.command()) : 0;
    }

    /** Called after a server has applied an entry. */
    void applied(SimulatedNode node, LogEntry entry, StateMachine machine) {
        CoordinationMachine state = CoordinationMachineAccess.engine((CoordinationStateMachine) machine);
        long bytes = state.heapUse().all();
        if (bytes > BUDGET_BYTES) {
            throw world.fail(
                    "state-budget",
                    "after entry " + entry.index() + ", the state of " + node + " takes " + bytes + " of "
                            + BUDGET_BYTES + " bytes");
        }
        if (entry.type() == EntryType.COMMAND) {
            firstByFormat.putIfAbsent(FormatVersions.of(entry.payload()), entry);
        }
        // An older version halts at a newer format, whether that comes in an entry or in a snapshot.
        int format = state.usedFormat();
        if (format > formatOf(node)) {
            if (!everUpgraded.contains(node.id())) {
                throw world.fail("halt", node + " waits for its upgrade, but the log uses format " + format);
            }
            world.after(0, node::kill);
        }
    }

    /** What a server remembers of the handshakes of its peers. */
    private record Handshakes(SimulatedDirectory directory) implements PeerDirectory {
        @Override
        public String clientAddressOf(NodeId peer) {
            return "";
        }

        @Override
        public int commandFormatOf(NodeId peer) {
            return directory.knownPeers().formats().of(peer);
        }
    }
}
