package io.balsa.simulation.internal.cluster;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.client.engine.GroupProposer;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.platform.threads.TaskKind;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.state.sessions.GroupSessions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.simulation.ClientProcess;
import io.balsa.simulation.Fault;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.SimulationResult;
import io.balsa.simulation.Simulator;
import io.balsa.simulation.Workload;
import io.balsa.simulation.WorkloadContext;
import io.balsa.simulation.internal.cluster.IdMachine.Command;
import io.balsa.simulation.internal.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Each server embeds an application that hands out IDs from its memory while it leads, and replicates them as commands
 * that are bound to that leadership. Its workers never hear of the end, and go on with their old tokens. They also
 * propose ordinary commands in the same session.
 *
 * <p>Besides the usual faults, the drivers of all servers sometimes hang together, as on a shared disk. The watchdog
 * then ends a leadership that no election replaces.
 */
public final class SimulatedLeaderCommands implements Workload {
    private static final long MILLI = 1_000_000;
    private static final long TIMEOUT_NANOS = 3_000 * MILLI;
    private static final long LOOK_NANOS = 100 * MILLI;
    private static final long HANG_NANOS = 1_500 * MILLI;

    /** A worker outlives its leadership by this many, so it meets the later ones of its server. */
    private static final int MAX_WORKERS = 2;

    /** What became of a bound command that was in flight when its leadership ended. */
    enum Outcome {
        APPLIED,
        NOT_APPLIED,
        UNKNOWN
    }

    /**
     * Without the unknown ones of the minority that the simulator cuts off after the faults, and of an election that
     * takes seconds.
     */
    final Set<Outcome> lateOutcomes = new HashSet<>();

    private final Set<Fault> faults;
    private final GroupSessions sessions = new GroupSessions();
    private final Set<Long> applied = new HashSet<>();
    private final Set<Long> notApplied = new HashSet<>();
    private final Set<Long> tokens = new HashSet<>();
    private final Map<Long, Long> lastAppliedByProcess = new HashMap<>();
    private WorkloadContext context;
    private long lastNoOp;
    private long lastId;
    private long commands;
    private long processes;
    private long succeeded;
    private boolean isStopped;

    /** @param faults the kinds from which a seed draws its mix; all if there are none */
    public SimulatedLeaderCommands(Set<Fault> faults) {
        this.faults = faults;
    }

    /** Runs a seed. Call it once. */
    public SimulationResult run(long seed) {
        SimulationOptions.Builder options = SimulationOptions.builder()
                .stateMachine(Member::new)
                .workload(given -> {
                    context = given;
                    return this;
                });
        return Simulator.run(seed, (faults.isEmpty() ? options : options.faults(faults)).build());
    }

    @Override
    public void begin(ClientProcess process) {
        // The clients run inside the servers.
    }

    @Override
    public void applied(LogEntry entry, byte[] result) {
        lastNoOp = entry.type() == EntryType.NO_OP ? entry.index() : lastNoOp;
        LogEntry executed = sessions.take(entry).entry();
        if (executed.type() != EntryType.COMMAND) {
            return;
        }
        Command command = Command.decode(executed.payload());
        Long previous = lastAppliedByProcess.put(command.process(), command.number());
        require(previous == null || previous < command.number(), "call-order", command, "follows command " + previous);
        require(!notApplied.contains(command.number()), "outcome", command, "is applied after it has failed");
        applied.add(command.number());
        if (command.fencingToken() != 0) {
            require(command.id() > lastId, "unique-id", command, "is applied after ID " + lastId);
            require(command.fencingToken() == lastNoOp, "own-leadership", command, "is in that of token " + lastNoOp);
            lastId = command.id();
        }
    }

    private void require(boolean condition, String invariant, Command command, String otherwise) {
        context.require(condition, invariant, () -> command + " " + otherwise);
    }

    @Override
    public void stop() {
        isStopped = true;
    }

    @Override
    public long succeeded() {
        return succeeded;
    }

    /** The work of one leadership. */
    private static final class Worker {
        final long fencingToken;
        long lastId;

        Worker(long fencingToken, long lastId) {
            this.fencingToken = fencingToken;
            this.lastId = lastId;
        }
    }

    /** The application of one process. Its threads run while those of the node hang or are paused. */
    private final class Member extends IdMachine implements EmbeddingMachine, Timer {
        private final List<Worker> workers = new ArrayList<>();
        private long process;
        private Cluster cluster;
        private BooleanSupplier isGone;
        private SplittableRandom random;
        private GroupProposer proposer;
        private long currentToken;
        private int index;
        private boolean wasCutOff;

        @Override
        public void embed(SimulatedNode server, RaftNode node, BooleanSupplier gone) {
            process = ++processes;
            cluster = server.cluster();
            index = server.index();
            isGone = gone;
            random = context.random("member " + process);
            RaftClient client = new RaftClientBuilder()
                    .service(server.clientAddress(), request -> {
                        cluster.ledger().arrived(request);
                        return node.submit(request);
                    })
                    .connector(this::connect)
                    .timer(this)
                    .batchOn(this::soon)
                    .executor(this::soon)
                    .seed(random.nextLong())
                    .build();
            proposer = new GroupProposer(client, Optional.of(server.clientAddress()), index -> {});
            node.followLeadership((service, token) -> {
                proposer.leadershipChanged(service, token);
                currentToken = token;
                if (token != 0) {
                    context.require(tokens.add(token), "token-unique", () -> "two leaderships get token " + token);
                    started(token);
                }
            });
            soon(this::work);
        }

        private RaftService connect(String address) {
            SimulatedNode server = cluster.nodes().stream()
                    .filter(node -> node.clientAddress().equals(address))
                    .findFirst()
                    .orElseThrow();
            return request -> {
                CompletableFuture<ClientResponse> response = new CompletableFuture<>();
                cluster.world().after(random.nextLong(5 * MILLI), () -> {
                    CompletableFuture<?> unused =
                            server.submit(request).thenAccept(known -> soon(() -> response.complete(known)));
                });
                return response;
            };
        }

        private void started(long token) {
            workers.add(0, new Worker(token, lastId()));
            workers.subList(Math.min(workers.size(), MAX_WORKERS), workers.size())
                    .clear();
        }

        private void work() {
            if (isStopped) {
                return;
            }
            for (int left = 1 + random.nextInt(4); left > 0; left--) {
                if (workers.isEmpty() || random.nextInt(4) == 0) {
                    Command command = new Command(++commands, process, 0, 0);
                    watch(command, proposer.propose(command.encode(), TIMEOUT_NANOS));
                } else {
                    Worker worker = workers.get(random.nextInt(8) == 0 ? workers.size() - 1 : 0);
                    Command command = new Command(++commands, process, worker.fencingToken, ++worker.lastId);
                    watch(command, proposer.proposeAsLeader(worker.fencingToken, command.encode(), TIMEOUT_NANOS));
                }
            }
            wasCutOff |= !isChaos() && isCutOff();
            boolean leads = currentToken != 0;
            if (leads && faults.isEmpty() && isChaos() && random.nextInt(200) == 0) {
                cluster.nodes().forEach(node -> node.standStill(HANG_NANOS));
            }
            schedule(random.nextLong((leads ? 60 : 400) * MILLI), this::work);
        }

        private boolean isChaos() {
            return nanoTime() < cluster.options().chaos().toNanos();
        }

        private boolean isCutOff() {
            long unreachable = cluster.nodes().stream()
                    .filter(other -> cluster.network().isCut(index, other.index()))
                    .count();
            return 2 * unreachable > cluster.nodes().size();
        }

        private void watch(Command command, CompletableFuture<byte[]> call) {
            long calledNanos = nanoTime();
            boolean isBound = command.fencingToken() != 0;
            boolean hadEnded = isBound && command.fencingToken() != currentToken;
            CompletableFuture<?> unused = call.whenComplete((result, failure) -> {
                Outcome outcome = failure == null
                        ? Outcome.APPLIED
                        : failure instanceof NotAppliedException ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
                if (outcome == Outcome.APPLIED) {
                    require(
                            applied.contains(command.number())
                                    && Command.decode(result).equals(command),
                            "outcome",
                            command,
                            "is acknowledged, but not applied");
                    succeeded++;
                } else if (outcome == Outcome.NOT_APPLIED) {
                    require(!applied.contains(command.number()), "outcome", command, "was applied, but: " + failure);
                    notApplied.add(command.number());
                }
                if (hadEnded) {
                    require(
                            outcome == Outcome.NOT_APPLIED && nanoTime() - calledNanos < 100 * MILLI,
                            "outcome",
                            command,
                            "comes after its leadership, but is not rejected at once");
                } else if (isBound
                        && command.fencingToken() != currentToken
                        && !(outcome == Outcome.UNKNOWN && (wasCutOff || hasNoSuccessor(command, calledNanos)))) {
                    lateOutcomes.add(outcome);
                }
            });
        }

        /** Whether no later leader has committed anything for a second after the call, as after split votes. */
        private boolean hasNoSuccessor(Command command, long calledNanos) {
            return lastNoOp == command.fencingToken() && nanoTime() - calledNanos >= 1_000 * MILLI;
        }

        @Override
        public TaskRunner beside(TaskRunner ofNode) {
            return new TaskRunner() {
                @Override
                public TaskSlot slot(String task) {
                    return ofNode.slot(task);
                }

                @Override
                public TaskSlot slot(String task, TaskKind kind) {
                    return ofNode.slot(task, kind);
                }

                @Override
                public Runnable watch(LongConsumer check) {
                    schedule(LOOK_NANOS, () -> {
                        check.accept(LOOK_NANOS);
                        watch(check);
                    });
                    return () -> {};
                }
            };
        }

        private void soon(Runnable task) {
            schedule(random.nextLong(2 * MILLI), task);
        }

        @Override
        public long nanoTime() {
            return context.nowNanos();
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            World.Event event = cluster.world().after(delayNanos, () -> {
                if (!isGone.getAsBoolean()) {
                    task.run();
                }
            });
            return event::cancel;
        }

        @Override
        public void close() {
            // The process ends without closing anything.
        }
    }
}
