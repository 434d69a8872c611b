package io.balsa.statemachine.internal.node;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.internal.port.transport.PeerDirectory;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.StateSize;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.operation.OperationTraits;
import io.balsa.statemachine.internal.operation.OperationTraits.Quota;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import io.balsa.statemachine.internal.state.HeapUse;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Rejects commands that would take the replicated state beyond its share of the memory budget.
 *
 * <p>The leader decides before a command is in the log, since all servers must execute the same log. It counts the {@link CommandCost} of each
 * command until that is applied, so no prefix of the log takes more memory than was admitted. The smallest limit of all voters counts. Some
 * commands may exceed it, into the reserve:
 *
 * <ul>
 *   <li>Commands that free memory, and renewals, are not rejected.
 *   <li>Sessions, locks with elections and barriers, counters with latches, services, and partitions have a reserve each. While one of them
 *       takes less than its reserve, it is not rejected, whatever has filled the rest. Stored results have one too: see {@link ResultLimit}.
 *   <li>A transaction counts as each of its actions.
 *   <li>Beyond these reserves, small commands exceed the limit a little, services and partitions more, and new sessions most.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class StateSizeLimit {
    /** The size up to which a command or result is small. */
    static final int SMALL_BYTES = 4 << 10;

    /** Each reserve is 1/16 of the limit, and that of partitions half of it. */
    private static final int SHARE_OF_RESERVE = 16;

    /** Small commands may exceed the limit by 1/16. */
    private static final int SHARE_FOR_SMALL_COMMANDS = 16;

    /** Services may exceed the limit by 1/10, so that they leave room for new sessions. */
    private static final int SHARE_FOR_SERVICES = 10;

    /** New sessions may exceed the limit by 1/8. */
    private static final int SHARE_FOR_SESSIONS = 8;

    /** For the results of some 15,000 commands that keep or release something. */
    private static final long UPKEEP_MARGIN_BYTES = 2 << 20;

    private final Limit ownLimit;
    private final CoordinationMachine state;
    private final LongSupplier mapBytes;
    private final InFlightCosts inFlight = new InFlightCosts();
    private final ResultLimit results = new ResultLimit();
    private final ToIntFunction<String> maxValueBytes;
    private volatile Optional<Group> group = Optional.empty();

    private record Group(RaftNode node, PeerDirectory peers) {}

    private record Limit(NodeId node, long bytes) {}

    /**
     * @param ownMaxBytes the limit of the state on this server
     * @param mapBytes gives the size of the maps of the AP side, which count as state
     */
    StateSizeLimit(NodeId self, long ownMaxBytes, CoordinationMachine state, LongSupplier mapBytes) {
        this.ownLimit = new Limit(self, ownMaxBytes);
        this.state = state;
        this.mapBytes = mapBytes;
        // In this order, so that a value that is applied meanwhile is not missed.
        maxValueBytes = key -> Math.max(inFlight.maxValueBytesOf(key), state.maxValueBytesOf(key));
    }

    /** Called when the node has started. From then on the limits of the other voters count too. */
    void join(RaftNode node, PeerDirectory peers) {
        group = Optional.of(new Group(node, peers));
    }

    /** The size of the state on this server. */
    StateSize size() {
        return new StateSize(state.heapUse().all(), ownLimit.bytes());
    }

    /** The cost of a command, given the values that are stored or in flight now. */
    CommandCost costOf(byte[] command) {
        return CommandCost.of(command, maxValueBytes);
    }

    /**
     * Proposes a command if there is capacity for it. Otherwise the response is {@link ClientResponse.Busy} if a retry can succeed, and {@link
     * ClientResponse.NoRoom} if something must be deleted first. A server that is not the leader rejects nothing here.
     *
     * @param rejected makes the future of a rejection
     */
    CompletableFuture<ClientResponse> admit(
            ClientRequest.Propose propose,
            CommandCost cost,
            RaftService leader,
            Function<ClientResponse, CompletableFuture<ClientResponse>> rejected) {
        // Counted first, so that concurrent commands see each other.
        inFlight.add(cost);
        Optional<ClientResponse> rejection = rejectionOf(propose.command(), cost);
        if (rejection.isPresent() && isLeader()) {
            inFlight.remove(cost);
            return rejected.apply(rejection.get());
        }
        inFlight.admitted(cost);
        CompletableFuture<ClientResponse> response = leader.submit(propose);
        CompletableFuture<?> unused = response.whenComplete((result, failure) -> inFlight.remove(cost));
        return response;
    }

    /**
     * Admits a run of small commands if no limit is near, so that {@link #admit} would accept each of them.
     *
     * @return the receiver to propose them with, which frees their cost; empty if each must be admitted separately
     */
    Optional<Responses> admitAll(CommandCost cost, int count, Responses responses) {
        inFlight.add(cost);
        long pending = inFlight.stateBytes() + inFlight.resultBytes();
        long limitBytes = smallestLimit().bytes();
        if (!results.isIdle()
                || pending + state.heapUse().all() + mapBytes.getAsLong() > limitBytes
                || (pending > limitBytes / SHARE_OF_RESERVE && isCatchingUp())) {
            inFlight.remove(cost);
            return Optional.empty();
        }
        AtomicInteger unanswered = new AtomicInteger(count);
        return Optional.of((first, some) -> {
            if (unanswered.addAndGet(-some.size()) == 0) {
                inFlight.remove(cost);
            }
            responses.take(first, some);
        });
    }

    private Optional<ClientResponse> rejectionOf(byte[] command, CommandCost cost) {
        // Read before the state, so that a command that is applied meanwhile counts twice rather than not at all.
        long pendingState = inFlight.stateBytes();
        long pendingResults = inFlight.resultBytes();
        HeapUse use = state.heapUse();
        Limit limit = smallestLimit();
        long resultReserve = MemoryBudget.resultBytes(limit.bytes());
        long resultsSoon = use.largeResults() + pendingResults;
        if (!results.admits(cost, resultsSoon, resultReserve)) {
            return busy("the results that clients have not acknowledged fill the " + mebibytes(resultReserve)
                    + " MiB that node " + limit.node() + " has for them");
        }
        // The entries of earlier leaders were admitted against the same capacity, and are counted nowhere here.
        if (pendingState + pendingResults - cost.stateBytes() - cost.resultBytes() > limit.bytes() / SHARE_OF_RESERVE
                && isCatchingUp()) {
            return Optional.of(new ClientResponse.Busy("the new leader is still applying earlier entries"));
        }
        long lasting = use.all() - use.largeResults() + mapBytes.getAsLong();
        long bytesSoon =
                lasting + pendingState + Math.max(0, resultsSoon + inFlight.growthOfResultsBy(cost) - resultReserve);
        return bytesSoon <= limit.bytes()
                ? Optional.empty()
                : rejectionBeyond(limit, command, cost, use, lasting, pendingState, bytesSoon);
    }

    /** Decides on a command that would take the state beyond the limit. */
    private Optional<ClientResponse> rejectionBeyond(
            Limit limit,
            byte[] command,
            CommandCost cost,
            HeapUse use,
            long lasting,
            long pendingState,
            long bytesSoon) {
        Command parsed;
        try {
            parsed = CommandCost.parse(command);
        } catch (IOException e) {
            // The state machine rejects it, which adds nothing, like an empty transaction.
            parsed = Command.newBuilder()
                    .setTransact(Transact.getDefaultInstance())
                    .build();
        }
        Set<Command.OperationCase> operations = operationsIn(parsed);
        Quota ofPuts = putsOnlyPartitions(parsed) ? Quota.PARTITIONS : Quota.KEYS;
        List<Quota> quotas = operations.stream()
                .map(operation -> operation == Command.OperationCase.PUT ? ofPuts : quotaOf(operation))
                .toList();
        boolean isSmall = command.length <= SMALL_BYTES && cost.stateBytes() <= limit.bytes() / SHARE_OF_RESERVE;
        if (lasting + cost.stateBytes() - limit.bytes()
                > allowedExcess(quotas, isSmall, cost.stateBytes(), use, limit.bytes())) {
            return Optional.of(new ClientResponse.NoRoom(full(lasting, limit)));
        }
        return isFloodOfResults(operations, cost, use, pendingState, limit.bytes())
                        || bytesSoon - limit.bytes() > allowedExcess(quotas, isSmall, pendingState, use, limit.bytes())
                ? busy("the commands in flight and their results would fill the " + mebibytes(limit.bytes())
                        + " MiB that node " + limit.node() + " has for the replicated state")
                : Optional.empty();
    }

    /**
     * Even a command that frees memory leaves a result. When unacknowledged results have taken all reserves, such commands are rejected unless
     * they free those of their session. Keep-alives and releases get a margin, which only a client that never acknowledges theirs can fill.
     */
    private static boolean isFloodOfResults(
            Set<Command.OperationCase> operations, CommandCost cost, HeapUse use, long pendingBytes, long limitBytes) {
        if (cost.acknowledgesAll()
                || operations.contains(Command.OperationCase.CLOSE_SESSION)
                || use.results() <= MemoryBudget.resultBytes(limitBytes)) {
            return false;
        }
        long ceiling = limitBytes + MemoryBudget.reserveBytes(limitBytes);
        // A state that is far above a lowered limit is no flood.
        long bytes =
                use.results() + Math.min(use.all() - use.results(), ceiling - MemoryBudget.resultBytes(limitBytes));
        boolean isUpkeep =
                !operations.isEmpty() && operations.stream().allMatch(operation -> quotaOf(operation) == Quota.UPKEEP);
        return isUpkeep ? bytes > ceiling + UPKEEP_MARGIN_BYTES : bytes + pendingBytes > ceiling;
    }

    /** How far a command with these quotas may exceed the limit, if the state grows by so many bytes. */
    private long allowedExcess(List<Quota> quotas, boolean isSmall, long addedBytes, HeapUse use, long limitBytes) {
        return quotas.stream()
                .mapToLong(quota -> isWithinItsReserve(quota, addedBytes, use, limitBytes)
                        ? excessWithinReserveOf(quota, limitBytes)
                        : excessOf(quota, isSmall, limitBytes))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private static Optional<ClientResponse> busy(String cause) {
        return Optional.of(
                new ClientResponse.Busy(cause + "; a retry can succeed, and a larger heap (-Xmx) raises the limit"));
    }

    private static String full(long bytes, Limit limit) {
        return "the replicated state is full: it takes " + mebibytes(bytes) + " of the "
                + mebibytes(limit.bytes()) + " MiB that node " + limit.node()
                + " has for it; delete keys or service instances, or restart that node with a larger heap (-Xmx) or a"
                + " higher state.max_bytes";
    }

    private boolean isCatchingUp() {
        return group.isPresent()
                && state.appliedTerm() < group.get().node().status().term();
    }

    /** Called for each command, so it builds no set of voters. */
    private Limit smallestLimit() {
        Optional<Group> joined = group;
        if (joined.isEmpty()) {
            return ownLimit;
        }
        Configuration members = joined.get().node().members();
        PeerDirectory peers = joined.get().peers();
        return smallestOf(smallestOf(ownLimit, members.voters(), peers), members.outgoingVoters(), peers);
    }

    private static Limit smallestOf(Limit known, List<NodeId> voters, PeerDirectory peers) {
        Limit smallest = known;
        for (int i = 0; i < voters.size(); i++) {
            long bytes = peers.maxStateBytesOf(voters.get(i));
            if (bytes > 0 && bytes < smallest.bytes()) {
                smallest = new Limit(voters.get(i), bytes);
            }
        }
        return smallest;
    }

    private boolean isLeader() {
        return group.isPresent() && group.get().node().status().role() == Role.LEADER;
    }

    private static Quota quotaOf(Command.OperationCase operation) {
        return OperationTraits.of(operation).quota();
    }

    private boolean isWithinItsReserve(Quota quota, long addedBytes, HeapUse use, long limitBytes) {
        long used =
                switch (quota) {
                    case SESSIONS -> use.sessions();
                    case LOCKS -> use.locks();
                    case COUNTERS -> use.counters();
                    case SERVICES -> use.services();
                    case PARTITIONS -> state.partitionBytes() + limitBytes / SHARE_OF_RESERVE / 2;
                    // These have no reserve.
                    case UPKEEP, EXEMPT, CHECKS, KEYS -> limitBytes;
                };
        return used + addedBytes <= limitBytes / SHARE_OF_RESERVE;
    }

    /** Each change of an instance adds to the history of services, so these commands may take more than the instances' reserve. */
    private static long excessWithinReserveOf(Quota quota, long limitBytes) {
        return quota == Quota.SERVICES ? MemoryBudget.reserveBytes(limitBytes) : Long.MAX_VALUE;
    }

    /** How far a command may exceed the limit. */
    private static long excessOf(Quota quota, boolean isSmall, long limitBytes) {
        return switch (quota) {
            case UPKEEP, EXEMPT -> Long.MAX_VALUE;
            case CHECKS -> MemoryBudget.reserveBytes(limitBytes);
            case SESSIONS -> limitBytes / SHARE_FOR_SESSIONS;
            case SERVICES -> isSmall ? limitBytes / SHARE_FOR_SERVICES : 0;
            case PARTITIONS -> limitBytes / SHARE_FOR_SERVICES;
            case LOCKS, COUNTERS, KEYS -> isSmall ? limitBytes / SHARE_FOR_SMALL_COMMANDS : 0;
        };
    }

    private static boolean putsOnlyPartitions(Command command) {
        if (!command.hasTransact()) {
            return command.getPut().getKey().startsWith(OperationTraits.PARTITION_PREFIX);
        }
        return Stream.concat(
                        command.getTransact().getThenList().stream(), command.getTransact().getOtherwiseList().stream())
                .filter(Action::hasPut)
                .allMatch(action -> action.getPut().getKey().startsWith(OperationTraits.PARTITION_PREFIX));
    }

    /** What a command does; of a transaction, what its actions would do as single commands. */
    private static Set<Command.OperationCase> operationsIn(Command parsed) {
        return switch (parsed.getOperationCase()) {
            case TRANSACT -> operationsIn(parsed.getTransact());
            // A part and a decision take memory themselves, also without an action.
            case PREPARE_PART ->
                with(Command.OperationCase.PREPARE_PART, parsed.getPreparePart().getPart());
            case COMMIT_PARTS ->
                parsed.getCommitParts().getParticipantsCount() == 0
                        ? operationsIn(parsed.getCommitParts().getPart())
                        : with(
                                Command.OperationCase.COMMIT_PARTS,
                                parsed.getCommitParts().getPart());
            case UPDATE_COUNTER -> Set.of(operationOf(parsed.getUpdateCounter()));
            default ->
                parsed.hasInNewSession()
                        ? EnumSet.of(parsed.getOperationCase(), Command.OperationCase.OPEN_SESSION)
                        : Set.of(parsed.getOperationCase());
        };
    }

    private static Set<Command.OperationCase> with(Command.OperationCase operation, Transact part) {
        Set<Command.OperationCase> operations = operationsIn(part);
        operations.add(operation);
        return operations;
    }

    private static Set<Command.OperationCase> operationsIn(Transact transact) {
        Set<Command.OperationCase> operations = EnumSet.noneOf(Command.OperationCase.class);
        for (List<Action> actions : List.of(transact.getThenList(), transact.getOtherwiseList())) {
            for (Action action : actions) {
                switch (action.getActionCase()) {
                    case PUT -> operations.add(Command.OperationCase.PUT);
                    case UPDATE_COUNTER -> operations.add(operationOf(action.getUpdateCounter()));
                    case ACQUIRE_LOCK -> operations.add(Command.OperationCase.ACQUIRE_LOCK);
                    case REGISTER_SERVICE -> operations.add(Command.OperationCase.REGISTER_SERVICE);
                    case DELETE, RELEASE_LOCK, DEREGISTER_SERVICE, GET_KEY, GET_COUNTER, ACTION_NOT_SET -> {}
                }
            }
        }
        return operations;
    }

    private static Command.OperationCase operationOf(UpdateCounter update) {
        return neverAddsTo(update) ? Command.OperationCase.DELETE : Command.OperationCase.UPDATE_COUNTER;
    }

    /** Whether an update removes a counter, or counts one down that is there. A counter of 0 takes no memory. */
    private static boolean neverAddsTo(UpdateCounter update) {
        return switch (update.getChangeCase()) {
            case ADD ->
                update.getAdd().getDelta() <= 0
                        && update.getAdd().getHasFloor()
                        && update.getAdd().getFloor() >= 0;
            case SET -> update.getSet() == 0;
            case COMPARE_AND_SET -> update.getCompareAndSet().getNewValue() == 0;
            case CHANGE_NOT_SET -> true;
        };
    }

    /** With one decimal. A formatter would be most of the cost of a rejection, and a flood gets many. */
    private static String mebibytes(long bytes) {
        long tenths = Math.round(bytes * 10.0 / (1 << 20));
        return tenths / 10 + "." + tenths % 10;
    }
}
