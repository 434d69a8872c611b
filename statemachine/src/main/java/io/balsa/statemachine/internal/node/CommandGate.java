package io.balsa.statemachine.internal.node;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.node.requests.FailureCounts;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.internal.port.transport.PeerDirectory;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.StateSize;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * All client requests of a node pass here before they reach Raft. This class rejects two kinds of commands before they reach the log: commands
 * in a format that this server or another member does not know, since they would halt that server, and commands that the heap has no capacity for.
 *
 * <p>Thread-safe.
 */
public final class CommandGate implements PartsService {
    private final RaftService service;
    private final StateSizeLimit room;
    private final MemberFormats formats;
    private final FormatUse formatUse;
    private final UnaryOperator<NodeStatus> completion;
    private final FailureCounts refusals = new FailureCounts();
    private final RaftService admitted = this::proposeAdmitted;
    private final Function<ClientResponse, CompletableFuture<ClientResponse>> rejected = this::refused;

    /**
     * Puts a gate before a node.
     *
     * @param service the node, which applies its log to the state machine
     * @param memory its budget
     * @param completion adds to the status of this server what neither Raft nor the gate knows
     */
    public CommandGate(
            NodeId id,
            RaftService service,
            CoordinationMachine stateMachine,
            MemoryBudget memory,
            UnaryOperator<NodeStatus> completion) {
        this(id, service, stateMachine, memory, completion, () -> new SecureRandom().nextLong());
    }

    /** Like the other constructor, with the source of the random number that identifies a new cluster. */
    public CommandGate(
            NodeId id,
            RaftService service,
            CoordinationMachine stateMachine,
            MemoryBudget memory,
            UnaryOperator<NodeStatus> completion,
            LongSupplier generations) {
        this.service = service;
        this.room = new StateSizeLimit(
                id,
                memory.share(MemoryBudget.Use.STATE).limitBytes(),
                stateMachine,
                memory.share(MemoryBudget.Use.MAPS)::usedBytes);
        this.completion = completion;
        this.formats = new MemberFormats(stateMachine::usedFormat);
        this.formatUse = new FormatUse(service, formats, generations);
    }

    /** Called when the node has started. From then on the formats and limits of the other members count too. */
    public void join(RaftNode node, PeerDirectory peers) {
        room.join(node, peers);
        formats.join(node::status, peers);
    }

    public StateSize stateSize() {
        return room.size();
    }

    /** Adds to the status of this server what Raft does not know. */
    public NodeStatus complete(NodeStatus status) {
        return completion.apply(status.withStateSize(room.size()));
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        if (request instanceof ClientRequest.Propose propose) {
            return propose(propose);
        }
        return request instanceof ClientRequest.Status
                ? service.submit(request).thenApply(this::completed)
                : service.submit(request);
    }

    /** Raft serves only the requests for its health and for the next leader, so each user may send them. */
    @Override
    public Demand demandOf(ClientRequest.ForPart request) {
        boolean isStatus = HealthReport.isRequest(request) || NextLeader.isRequest(request);
        return new Demand(isStatus ? "status" : "unknown request", "", Set.of());
    }

    @Override
    public String resultOf(ClientRequest.ForPart request, byte[] answer) {
        return "done";
    }

    private CompletableFuture<ClientResponse> propose(ClientRequest.Propose propose) {
        CommandCost cost = room.costOf(propose.command());
        Optional<ClientResponse> refusal = refusalOf(cost.format());
        return refusal.isPresent() ? refused(refusal.get()) : room.admit(propose, cost, admitted, rejected);
    }

    @Override
    public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
        Optional<Responses> admittedRun =
                costOfRun(commands).flatMap(cost -> room.admitAll(cost, commands.size(), responses));
        if (admittedRun.isEmpty()) {
            return PartsService.super.submitAll(commands, responses);
        }
        formatUse.beforeCommand();
        return service.submitAll(commands, admittedRun.get());
    }

    /** Empty if one of the commands is large, or has a format that is rejected. */
    private Optional<CommandCost> costOfRun(List<ClientRequest.Propose> commands) {
        long stateBytes = 0;
        long checkedFormat = 0;
        List<InFlightReads.Read> reads = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            CommandCost cost = room.costOf(commands.get(i).command());
            boolean isChecked = i > 0 && cost.format() == checkedFormat;
            if (!cost.isSmall() || (!isChecked && refusalOf(cost.format()).isPresent())) {
                return Optional.empty();
            }
            checkedFormat = cost.format();
            stateBytes += cost.stateBytes();
            if (!cost.reads().isEmpty()) {
                reads.addAll(cost.reads());
            }
        }
        return Optional.of(CommandCost.ofRun(stateBytes, reads));
    }

    private Optional<ClientResponse> refusalOf(long format) {
        Optional<String> unknown = FormatVersions.refusalOf(format);
        if (unknown.isPresent()) {
            return Optional.of(new ClientResponse.Invalid(unknown.get()));
        }
        return format > FormatVersions.KNOWN_EVERYWHERE ? formats.refusalOf(format) : Optional.empty();
    }

    private CompletableFuture<ClientResponse> proposeAdmitted(ClientRequest propose) {
        formatUse.beforeCommand();
        return service.submit(propose);
    }

    private CompletableFuture<ClientResponse> refused(ClientResponse response) {
        refusals.count(response);
        return CompletableFuture.completedFuture(response);
    }

    /** The commands that it has refused. */
    public FailureCounts refusals() {
        return refusals;
    }

    private ClientResponse completed(ClientResponse response) {
        return response instanceof ClientResponse.Status status
                ? new ClientResponse.Status(complete(status.status()), status.encrypts())
                : response;
    }
}
