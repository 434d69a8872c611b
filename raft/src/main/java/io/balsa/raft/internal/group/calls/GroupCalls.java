package io.balsa.raft.internal.group.calls;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.client.engine.MemberChanges;
import io.balsa.raft.internal.group.layer.StateLayer;
import io.balsa.raft.internal.group.reads.FunctionReads;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The calls of an application to its group. Commands first go to this node, and then to the leader that this node
 * names. Only this node serves reads.
 */
public final class GroupCalls implements AutoCloseable {
    /** Frames are larger than the largest command, and responses may take longer than usual. */
    public static final ServiceConnectionLimits LIMITS =
            new ServiceConnectionLimits(8 << 20, 60_000, 2_000, 5_000, 5_000, 50);

    private static final String CLOSED = "the node was closed";

    private final RaftClient commands;
    private final RaftClient reads;
    private final MemberChanges memberChanges;
    private final GroupSession session;
    private final Optional<OwnCommands> own;
    private final Supplier<Optional<String>> divergence;

    /**
     * @param group the name under which the other members know the group
     * @param divergence why this member's state must not be read, if so
     */
    public GroupCalls(GroupPort port, String group, Optional<StateLayer> layer, Supplier<Optional<String>> divergence) {
        this.divergence = divergence;
        // The service of this node, which may start later.
        RaftService node = port.clients().service(group);
        own = layer.map(present -> new OwnCommands(present, node));
        commands = new RaftClientBuilder()
                .service(port.address(), own.isPresent() ? own.get() : node)
                .connector(leader -> port.links().to(leader, group))
                .timer(port.timer().shared())
                .name(group)
                .batchOn(port.threads().taskLoop()::execute)
                .executor(port.answers())
                .build();
        reads = new RaftClientBuilder()
                .service(port.address(), request -> node.submit(request).thenApply(GroupCalls::withoutHint))
                .timer(port.timer().shared())
                .name(group + "-reads")
                .executor(port.answers())
                .build();
        session = new GroupSession(commands, reads, Optional.of(port.address()));
        memberChanges = new MemberChanges(commands, port.address(), port.timer());
    }

    /** Removes the hint to the leader, because another server can't run a function of this process. */
    private static ClientResponse withoutHint(ClientResponse response) {
        return response instanceof ClientResponse.NotLeader ? new ClientResponse.NotLeader(Optional.empty()) : response;
    }

    /** The client of the commands. It also reads, from any member. */
    public RaftClient client() {
        return commands;
    }

    public CompletableFuture<byte[]> propose(byte[] command, Duration timeout) {
        Optional<MalformedRequestException> rejection = rejectionOf(command);
        return rejection.isPresent()
                ? CompletableFuture.failedFuture(rejection.get())
                : session.propose(command, timeout);
    }

    private Optional<MalformedRequestException> rejectionOf(byte[] command) {
        return own.isPresent() ? own.get().rejectionOf(command) : Optional.empty();
    }

    /**
     * Lets the commands that a layer has validated on their callers' threads go straight to the node.
     *
     * @param node empty while they would overtake a command that waits for the validator
     */
    public void bypassValidator(Supplier<Optional<RaftService>> node) {
        own.ifPresent(commandsOfLayer -> commandsOfLayer.bypassValidator(node));
    }

    /**
     * See {@link RaftGroup#call}. A follower could get its result from the leader while its own state is held. It fails
     * too, since it may become the leader at any time.
     */
    public byte[] call(RaftNode node, byte[] command, Duration timeout) {
        if (node.isStateHeldByCurrentThread()) {
            throw new IllegalStateException("call would wait for its own thread, which is in a command or a read of"
                    + " the same state; call after that has returned, or use propose without waiting");
        }
        rejectionOf(command).ifPresent(rejection -> {
            throw rejection;
        });
        return session.call(command, timeout);
    }

    public CompletableFuture<byte[]> proposeAsLeader(long fencingToken, byte[] command, Duration timeout) {
        Optional<MalformedRequestException> rejection = rejectionOf(command);
        return rejection.isPresent()
                ? CompletableFuture.failedFuture(rejection.get())
                : session.proposeAsLeader(fencingToken, command, timeout);
    }

    /** See {@link GroupSession#leadershipChanged}. */
    public void leadershipChanged(RaftService service, long fencingToken) {
        session.leadershipChanged(service, fencingToken);
    }

    /** The client for {@link FunctionReads}, which knows only this node. */
    public RaftClient readClient() {
        return reads;
    }

    /** See {@link RaftGroup#read}. As for {@link #readShared}, the session need not note what it sees. */
    public <M, R> CompletableFuture<R> read(
            FunctionReads<M> functions,
            ReadConsistency consistency,
            Duration timeout,
            Function<? super M, ? extends R> query) {
        long timeoutNanos = Durations.toNanos(timeout);
        Optional<String> rejection = divergence.get();
        return rejection.isPresent()
                ? CompletableFuture.failedFuture(new NotAppliedException(rejection.get()))
                : functions.read(consistency, session.minIndex(consistency), timeoutNanos, query);
    }

    /** See {@link RaftGroup#readShared}. The session need not note what it sees, since this member's state never goes back. */
    public <R> R readShared(RaftNode node, ReadConsistency consistency, Duration timeout, Supplier<R> query) {
        return node.readShared(
                consistency, session.minIndex(consistency), Durations.toNanos(timeout), query, reason -> {
                    throw new NotAppliedException("the read was not served: " + reason);
                });
    }

    /** Changes the members. The future completes when the change is in effect. */
    public CompletableFuture<Void> changeMembers(MembershipChange change, Duration timeout) {
        return memberChanges.change(change, timeout);
    }

    public CompletableFuture<Void> transferLeadership(NodeId voter, Duration timeout) {
        return memberChanges.transferLeadership(voter, timeout);
    }

    /** Rejects later commands, and waits for the earlier ones. */
    public void drain(Duration timeout) {
        session.drain(CLOSED, timeout);
    }

    /** Fails all calls, including later ones. */
    public void end(String reason) {
        commands.close(reason);
        reads.close(reason);
        memberChanges.end();
    }

    @Override
    public void close() {
        end(CLOSED);
    }
}
