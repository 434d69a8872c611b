package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.group.agreement.Agreement;
import io.balsa.raft.internal.group.agreement.AtomicState;
import io.balsa.raft.internal.group.agreement.SealBudget;
import io.balsa.raft.internal.group.replica.GroupMachine;
import io.balsa.raft.internal.group.replica.LeaderListeners;
import io.balsa.raft.internal.group.replica.Replica;
import io.balsa.raft.internal.group.replica.RunningQueries;
import io.balsa.raft.internal.group.settings.SoleGroupSettings;
import io.balsa.raft.internal.group.verify.LocalReplica;
import io.balsa.raft.internal.health.Activities;
import io.balsa.raft.internal.network.client.RaftConnection;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.state.hosted.Divergence;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.internal.cluster.JournalLayer.Build;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * One process with a {@link JournalLayer}. It connects the real {@link GroupMachine} and {@link Agreement} as {@code
 * GroupAssembly} does, but to the simulated clock and network. Its node never calls the inherited state.
 */
final class AgreeingMember extends IdMachine implements EmbeddingMachine, Timer, Agreement.Leaders {
    private static final String NAME = "member";
    private static final long MILLI = 1_000_000;
    private static final long REQUEST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final AgreementChecks checks;
    private final Function<SimulatedNode, Build> deployed;
    private final Replica<?> replica;
    private final GroupMachine machine;

    // Set by embed.
    private SimulatedNode server;
    private Cluster cluster;
    private Build build;
    private Executor process;
    private SplittableRandom random;
    private Agreement agreement;
    private AgreementChecks.Watch watch;

    AgreeingMember(Map<Long, Journal> journals, AgreementChecks checks, Function<SimulatedNode, Build> deployed) {
        this.checks = checks;
        this.deployed = deployed;
        this.replica = Replica.of(new JournalLayer(journals, this::build));
        NodeId id = NodeId.of(NAME);
        Activities activities = new Activities();
        var verified = new LocalReplica.Settings(id, NAME, Optional.empty(), "", LocalReplica.MAX_HOLD, "");
        this.machine = new GroupMachine(
                NAME,
                new SoleGroupSettings(new NodeSettings(NAME, "simulation")),
                replica,
                new RunningQueries(),
                new LeaderListeners(id, Runnable::run, activities),
                activities,
                new LocalReplica(verified, replica::verifiable),
                Optional.empty(),
                Optional.of(new Agreement.Settings(NAME, 1, 0, index -> "accept(" + index + ")")),
                this::nanoTime);
    }

    static Optional<AgreeingMember> on(SimulatedNode server) {
        return server.machine().map(AgreeingMember.class::cast);
    }

    Build build() {
        return build;
    }

    JournalLayer.State state() {
        return (JournalLayer.State) replica.layered();
    }

    /** The one condition under which a member refuses reads. */
    Optional<Divergence> divergence() {
        return machine.divergence();
    }

    /** A proxy, since the checks need few of the many methods. */
    @Override
    public StateMachine forNode(StateMachine watched) {
        return (StateMachine) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {HostedMachine.class, Divergence.Source.class},
                (_, method, arguments) -> call(method, arguments));
    }

    private Object call(Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("apply")) {
            return applyChecked((LogEntry) arguments[0]);
        }
        if (method.getName().equals("cutSnapshot")) {
            watch.cutsSnapshot();
        }
        try {
            return method.invoke(machine, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }

    private byte[] applyChecked(LogEntry entry) {
        boolean isNew = entry.index() > cluster.ledger().committedEntries();
        cluster.ledger().applying(server, entry);
        if (isNew) {
            checks.committed(entry);
        }
        byte[] response = machine.apply(entry);
        watch.applied(entry, response);
        return response;
    }

    @Override
    public TaskRunner beside(TaskRunner ofNode) {
        return ofNode;
    }

    @Override
    public void embed(SimulatedNode host, RaftNode node, BooleanSupplier isGone) {
        server = host;
        cluster = host.cluster();
        build = deployed.apply(host);
        process = host.process().orElseThrow();
        random = cluster.world()
                .random("member " + host + " at " + cluster.world().nowNanos());
        watch = checks.watch(host, this);
        AtomicState state = machine.atomicState().orElseThrow();
        agreement = Agreement.start(
                new Agreement.Parts(
                        node,
                        cluster.raftOptions(0, host.electionTimeout()),
                        this,
                        step -> schedule(random.nextLong((random.nextInt(10) == 0 ? 500 : 5) * MILLI), step),
                        new SealBudget(),
                        this,
                        () -> state.divergence().isPresent(),
                        () -> {},
                        checks::repaired),
                state);
        node.followLeadership((bound, _) -> {
            if (agreement.leadershipChanged(bound)) {
                watch.leads(node.status().term());
            }
        });
    }

    @Override
    public RaftService before(RaftService node) {
        return agreement.before(node);
    }

    /** Lets a leader record its last commands, as before a close. It may never complete. */
    CompletableFuture<Void> finish() {
        return agreement.finish();
    }

    @Override
    public RaftConnection connect(LeaderHint leader) {
        SimulatedNode other = cluster.node(leader.id());
        return new RaftConnection() {
            @Override
            public CompletableFuture<ClientResponse> submit(ClientRequest request) {
                CompletableFuture<ClientResponse> response = new CompletableFuture<>();
                schedule(REQUEST_TIMEOUT_NANOS, () -> response.complete(new ClientResponse.Unknown("timeout")));
                send(server, other, () -> {
                    CompletableFuture<?> unused = other.submit(request)
                            .thenAccept(answer ->
                                    send(other, server, () -> process.execute(() -> response.complete(answer))));
                });
                return response;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void askForSeal(NodeId leader) {
        SimulatedNode other = cluster.node(leader);
        send(server, other, () -> on(other).ifPresent(there -> there.process.execute(there.agreement::sealRequested)));
    }

    private void send(SimulatedNode from, SimulatedNode to, Runnable arrival) {
        cluster.network().sendRequest(from.index(), to.index(), arrival);
    }

    @Override
    public long nanoTime() {
        return server.clock().nanoTime();
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        long worldNanos = server.clock().worldNanosAfter(delayNanos);
        return cluster.world().after(worldNanos, () -> process.execute(task))::cancel;
    }

    @Override
    public void close() {
        // The process ends without closing anything.
    }
}
