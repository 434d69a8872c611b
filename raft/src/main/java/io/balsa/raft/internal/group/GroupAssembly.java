package io.balsa.raft.internal.group;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.group.agreement.Agreement;
import io.balsa.raft.internal.group.agreement.AtomicState;
import io.balsa.raft.internal.group.agreement.GroupLeaders;
import io.balsa.raft.internal.group.calls.GroupCalls;
import io.balsa.raft.internal.group.calls.GroupPort;
import io.balsa.raft.internal.group.layer.LayerMember;
import io.balsa.raft.internal.group.layer.StateLayer;
import io.balsa.raft.internal.group.news.GroupPeers;
import io.balsa.raft.internal.group.reads.ConcurrentReads;
import io.balsa.raft.internal.group.reads.FunctionReads;
import io.balsa.raft.internal.group.replica.CommandValidation;
import io.balsa.raft.internal.group.replica.GroupMachine;
import io.balsa.raft.internal.group.replica.GroupQueries;
import io.balsa.raft.internal.group.replica.LeaderListeners;
import io.balsa.raft.internal.group.replica.Replica;
import io.balsa.raft.internal.group.replica.RunningQueries;
import io.balsa.raft.internal.group.settings.GroupMemberCommands;
import io.balsa.raft.internal.group.settings.GroupSettings;
import io.balsa.raft.internal.group.trial.SnapshotTrials;
import io.balsa.raft.internal.group.trial.TrialBudget;
import io.balsa.raft.internal.group.verify.GroupMarkers;
import io.balsa.raft.internal.group.verify.LocalReplica;
import io.balsa.raft.internal.group.verify.Verifier;
import io.balsa.raft.internal.health.Activities;
import io.balsa.raft.internal.health.Part;
import io.balsa.raft.internal.health.Vitals;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.node.leadership.LeaderFence;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.CloseBudget;
import io.balsa.raft.internal.state.hosted.Divergence;
import io.balsa.raft.internal.state.hosted.HostHeartbeats;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Creates a {@link RunningMember} around a node. The owner of the node chooses its storage and connections. */
public final class GroupAssembly<M> {
    /** A quick state is applied on the thread that also sends heartbeats. */
    private static final Duration MAX_QUICK_HOLD = Duration.ofMillis(100);

    /** The application can't shorten a layer's digest, which takes as long as the pause for a snapshot. */
    private static final Duration MAX_LAYER_HOLD = Duration.ofMinutes(1);

    private final GroupSettings description;
    private final GroupPort port;
    private final String group;
    private final GroupCalls calls;
    private final RunningQueries queries = new RunningQueries();
    private final LeaderListeners leaders;
    private final GroupMachine machine;
    private final LocalReplica verified;
    private final OpenParts parts;
    private final Replica<M> replica;
    private final String name;
    private final Activities activities = new Activities();

    /**
     * @param group the name under which the other members know the group
     * @param parts closes the calls. They are added before the node, so they are closed after it: answers that the node
     *     still gives reach the application
     * @param member this replica's id in the group, which is not its name after it has rejoined
     */
    public GroupAssembly(
            GroupSettings description,
            NodeId member,
            Optional<Path> directory,
            GroupPort port,
            String group,
            Replica<M> replica,
            OpenParts parts) {
        this.description = description;
        this.port = port;
        this.group = group;
        this.calls = parts.keep("calls", new GroupCalls(port, group, replica.layer(), this::divergence));
        this.leaders = new LeaderListeners(member, port.executor(), activities);
        parts.keep("listeners", leaders::close);
        this.name = description.nameOf(group);
        this.verified = new LocalReplica(
                new LocalReplica.Settings(
                        member,
                        name,
                        directory,
                        LocalReplica.balsaVersion() + " with application version " + description.applicationVersion
                                + (replica.store().isPresent() ? " on disk" : " in memory")
                                + replica.layer()
                                        .map(layer -> " (digest format " + layer.digestVersion() + ")")
                                        .orElse(""),
                        maxHold(description, replica),
                        description.wayOut()),
                replica::verifiable);
        if (replica.store().isEmpty()) {
            // Closing a store waits for its digest anyway.
            parts.keep("digest", verified::awaitEnd);
        }
        var tried = new SnapshotTrials.Settings(
                member, name, directory, description.node.encryption.current().isPresent());
        Optional<SnapshotTrials> trials = replica.layer()
                .map(_ -> parts.keep("trials", new SnapshotTrials(tried, TrialBudget.OF_JVM, SystemClock.INSTANCE)));
        Optional<Agreement.Settings> agreement = replica.layer()
                .map(layer -> new Agreement.Settings(
                        name,
                        layer.digestVersion(),
                        description.acceptedIndexes.getOrDefault(group, 0L),
                        index -> description.acceptance(group, index)));
        this.machine = new GroupMachine(
                name,
                description,
                replica,
                queries,
                leaders,
                activities,
                verified,
                trials,
                agreement,
                SystemClock.INSTANCE::nanoTime);
        this.parts = parts;
        this.replica = replica;
    }

    private static Duration maxHold(GroupSettings description, Replica<?> replica) {
        if (description.hasQuickState) {
            return MAX_QUICK_HOLD;
        }
        return replica.layer().isPresent() ? MAX_LAYER_HOLD : LocalReplica.MAX_HOLD;
    }

    private Optional<String> divergence() {
        return machine.divergence()
                .filter(Divergence::isOutvoted)
                .map(found -> name + " serves no reads, so read on another member: " + found.problem());
    }

    /** Present also if no state has a majority. */
    public Optional<String> divergenceProblem() {
        return machine.divergence().map(found -> name + " has diverged: " + found.problem());
    }

    /** Loads the state from its latest snapshot, as a node's start does, and closes it if it is on disk. */
    public void load(LogStorage log, SnapshotStorage snapshots) throws IOException {
        try (SnapshotStorage opened = machine.open(log, snapshots);
                InputStream state = opened.read(opened.latest().orElseThrow())) {
            machine.restore(state);
        }
    }

    /** Runs an action, which may block, once the application has executed a command. */
    public void whenServed(Runnable action) {
        CompletableFuture<?> unused = machine.served.thenRunAsync(action, port.executor());
    }

    /** Fails the calls in flight, and all later ones. */
    public void failCalls(String reason) {
        calls.end(reason);
    }

    /** Notes that the whole host closes; see {@link LeaderListeners#beginToClose}. */
    public void beginToClose() {
        machine.closeWithin(port.closeBudget());
        leaders.beginToClose();
    }

    /** See {@link LeaderListeners#onMembersApplied}. */
    public void onMembersApplied(Runnable listener) {
        leaders.onMembersApplied(listener);
    }

    /** The members as of the last applied entry. */
    public Configuration appliedMembers() {
        return leaders.appliedMembers();
    }

    /**
     * Gives a node the options, threads and address of this group.
     *
     * @param hosting adds what a host of many groups gives the node
     */
    public RaftNode.Builder describe(RaftNode.Builder node, RaftOptions options, UnaryOperator<TaskRunner> hosting) {
        return node.options(options)
                .wrapDutyRunner(ofNode -> hosting.apply(port.states().beside(ofNode, description.hasQuickState)))
                .executor(port.executor())
                .clientAddress(port.address())
                .stateMachine(machine)
                .monitor(port.monitor())
                .memberCommands(new GroupMemberCommands())
                .onRoleChange(leaders);
    }

    /**
     * Starts to serve the group.
     *
     * @param node a node that is already started
     * @param heartbeats empty if the group never sleeps
     * @param hosting adds the requests that a host of many groups serves
     * @param close closes everything
     */
    public RunningMember<M> begin(
            RaftNode node,
            RaftOptions options,
            GroupPeers peers,
            Optional<HostHeartbeats.Replica> heartbeats,
            UnaryOperator<RaftService> hosting,
            Runnable close) {
        FunctionReads<M> reads = new FunctionReads<>(
                calls.readClient(),
                machine.batches(),
                replica.state(),
                concurrentReads(options),
                port.batchAlarms(),
                options.maxPendingReads());
        parts.keep("handover", peers.priorities().add(group, node, options.electionPriority(), heartbeats));
        // The group may have fallen asleep while its members computed their digests.
        heartbeats.ifPresent(sleeper -> verified.onDivergence(sleeper::disturb));
        Verifier verifier = parts.keep(
                "verifier",
                Verifier.start(node, verified, peers.transports().memberMessages(), group, new GroupMarkers(node)));
        Optional<Agreement> agreement =
                machine.atomicState().map(state -> agree(state, node, options, peers, heartbeats, reads));
        UnaryOperator<RaftService> agreeing = next -> next == null
                ? null
                : agreement.map(present -> present.before(next)).orElse(next);
        RaftService service = agreeing.apply(hosting.apply(verifier.before(node)));
        Optional<CommandValidation> validation = validationBefore(service, options);
        Optional<LayerMember> layered = replica.layer().map(layer -> begin(layer, node, peers));
        node.followLeadership((unchecked, token) -> {
            boolean mayWork = agreement
                    .map(present -> present.leadershipChanged(unchecked))
                    .orElse(true);
            layered.ifPresent(member -> member.leadershipChanged(unchecked));
            RaftService bound = agreeing.apply(unchecked);
            // The calls come first, so that they know a token before a listener gets it.
            calls.leadershipChanged(validation.isPresent() ? validation.get().leadershipChanged(bound) : bound, token);
            leaders.leadershipChanged(mayWork ? token : LeaderFence.NONE);
        });
        if (description.validator.isEmpty()) {
            validation.ifPresent(
                    queue -> calls.bypassValidator(() -> queue.isIdle() ? Optional.of(service) : Optional.empty()));
        }
        RaftService validated =
                validation.map(present -> unlessHung(present, node, options)).orElse(service);
        port.clients()
                .begin(
                        group,
                        new GroupQueries<>(
                                validated, reads, queries, replica, options.maxCommandBytes(), port.timer()));
        // The last part is closed first, so the leader's work and the commands in flight end while the node still runs.
        agreement.ifPresent(present -> parts.keep("last seal", () -> sealBeforeClose(present, node)));
        parts.keep("commands", () -> calls.drain(description.requestTimeout));
        parts.keep("leadership", () -> leaders.stopLeadership(description.requestTimeout));
        GroupFacts facts = new GroupFacts(group, port.tls().context(), parts, port.monitor(), machine.atomicState());
        return new RunningMember<>(
                name,
                node,
                facts,
                calls,
                reads,
                replica,
                leaders,
                peers.versions(),
                timeout -> verifier.verify(timeout, port.executor()),
                description.requestTimeout,
                () -> {
                    machine.closeWithin(new CloseBudget());
                    close.run();
                });
    }

    private Agreement agree(
            AtomicState state,
            RaftNode node,
            RaftOptions options,
            GroupPeers peers,
            Optional<HostHeartbeats.Replica> heartbeats,
            FunctionReads<M> reads) {
        reads.checkBeforeEach(() -> divergence().ifPresent(problem -> {
            throw new NotAppliedException(problem);
        }));
        GroupLeaders others = new GroupLeaders(port.links(), peers.transports().memberMessages(), group);
        Agreement agreement = Agreement.start(
                new Agreement.Parts(
                        node,
                        options,
                        port.timer(),
                        ApplicationThreads.shared(),
                        port.sealBudget(),
                        others,
                        () -> state.divergence().isPresent() || verified.isOutvoted(),
                        () -> heartbeats.ifPresent(HostHeartbeats.Replica::disturb),
                        verified::repaired),
                state);
        String task = "commands of " + group;
        parts.keep("agreement", () -> {
            others.close();
            agreement.close();
            port.monitor().services().unregister(FallibleTask.PREFIX + task);
        });
        port.monitor().watch(task, agreement);
        others.onSealRequested(agreement::sealRequested);
        return agreement;
    }

    /** A replica that is moved or deleted needs none, and a caller that is inside the state would wait for itself. */
    private void sealBeforeClose(Agreement agreement, RaftNode node) {
        machine.closeBudget().filter(_ -> !node.isStateHeldByCurrentThread()).ifPresent(budget -> {
            CompletableFuture<Void> sealed = agreement.finish();
            if (!sealed.isDone()) {
                Uninterrupted.await(sealed, budget.remainingSealNanos());
            }
        });
    }

    private LayerMember begin(StateLayer layer, RaftNode node, GroupPeers peers) {
        LayerMember member = new LayerMember(
                name, group, node, replica::layered, peers.transports().memberMessages());
        String task = "schema of " + group;
        parts.keep("layer", () -> {
            layer.close();
            port.monitor().services().unregister(FallibleTask.PREFIX + task);
        });
        port.monitor().watch(task, layer);
        layer.begin(member);
        return member;
    }

    private Optional<ConcurrentReads<M>> concurrentReads(RaftOptions options) {
        if (!machine.allowsConcurrentReads()) {
            return Optional.empty();
        }
        Predicate<Consumer<M>> withStore = read ->
                replica.store().orElseThrow().test(store -> activities.run(Part.READ, false, () -> read.accept(store)));
        return Optional.of(parts.keep(
                "reads",
                new ConcurrentReads<>(
                        port.reads(), withStore, port.answers(), port.timer(), options.maxPendingReads())));
    }

    /** A follower whose validator hangs must still direct clients to the leader, which validates their commands itself. */
    private RaftService unlessHung(RaftService validation, RaftNode node, RaftOptions options) {
        long toleranceNanos = Vitals.toleranceNanos(options.electionTimeout());
        BooleanSupplier isHungFollower = () -> activities.nanosIn(Part.VALIDATOR) >= toleranceNanos
                && node.status().role() != Role.LEADER;
        return new RaftService() {
            @Override
            public CompletableFuture<ClientResponse> submit(ClientRequest request) {
                return request instanceof ClientRequest.Propose && isHungFollower.getAsBoolean()
                        ? CompletableFuture.completedFuture(new ClientResponse.NotLeader(node.leader()))
                        : validation.submit(request);
            }

            // The application's own validator may be slow, so it holds up no command that it has passed.
            @Override
            public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
                return description.validator.isPresent() || isHungFollower.getAsBoolean()
                        ? RaftService.super.submitAll(commands, responses)
                        : validation.submitAll(commands, responses);
            }
        };
    }

    private Optional<CommandValidation> validationBefore(RaftService service, RaftOptions options) {
        Optional<StateLayer> layer = replica.layer();
        if (layer.isEmpty() && description.validator.isEmpty()) {
            return Optional.empty();
        }
        Consumer<byte[]> validator = command -> {
            layer.ifPresent(present -> present.validate(command));
            description.validator.ifPresent(own -> own.accept(group, command));
        };
        return Optional.of(parts.keep(
                "validator",
                CommandValidation.before(
                        service,
                        command -> activities.run(Part.VALIDATOR, true, () -> validator.accept(command)),
                        payload -> layer.flatMap(
                                present -> present.admit(() -> SessionCommand.applicationCommand(payload))),
                        options,
                        port.states().newSlot(),
                        activities.probe())));
    }
}
