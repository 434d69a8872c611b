package io.balsa.raft.internal.group.layer;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.MemberMessages;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** A running member, as its {@link StateLayer} uses it. Thread-safe. */
public final class LayerMember {
    private static final long READ_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String name;
    private final String group;
    private final RaftNode node;
    private final Supplier<LayeredState> state;
    private final MemberMessages messages;

    /** Appends commands during the current leadership or never. Null unless {@link #leads}. */
    private volatile RaftService leadership;

    private volatile Runnable onChange = () -> {};

    /**
     * @param name the member in messages
     * @param group the name under which the other members know the group
     */
    public LayerMember(
            String name, String group, RaftNode node, Supplier<LayeredState> state, MemberMessages messages) {
        this.name = name;
        this.group = group;
        this.node = node;
        this.state = state;
        this.messages = messages;
    }

    public String name() {
        return name;
    }

    public String group() {
        return group;
    }

    public MemberMessages messages() {
        return messages;
    }

    /** The voters and learners. */
    public List<NodeId> members() {
        return node.members().members();
    }

    /** Sets the listener for changes of {@link #leads}. It must not block. */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    /** See {@link RaftNode#followLeadership}. */
    public void leadershipChanged(RaftService service) {
        leadership = service;
        onChange.run();
    }

    /** Whether this member leads, and has applied all commands of earlier leaders. */
    public boolean leads() {
        return leadership != null;
    }

    /** Whether this member has won the election. It may still be applying the commands of earlier leaders. */
    public boolean isElected() {
        return node.status().role() == Role.LEADER;
    }

    /** The response that makes a client try again, at the leader. */
    public ClientResponse notLeader() {
        return new ClientResponse.NotLeader(
                node.leader().filter(leader -> !leader.id().equals(node.id())));
    }

    /** Appends a command of the layer itself, which no validator sees. It belongs to no session. */
    public CompletableFuture<ClientResponse> append(byte[] command) {
        RaftService service = leadership;
        return service == null
                ? CompletableFuture.completedFuture(new ClientResponse.NotLeader(Optional.empty()))
                : service.submit(new ClientRequest.Propose(command));
    }

    /**
     * Runs a function on this member's state, beside no command, read, digest or snapshot cut. So it may change the
     * state, if it undoes that before it returns or throws. Once it has begun, this waits for its end.
     *
     * @throws NotAppliedException if the function has not begun, and never will
     */
    public <R> R runExclusively(Function<LayeredState, R> function) {
        return node.runExclusively(READ_TIMEOUT_NANOS, () -> function.apply(state.get()), reason -> {
            throw new NotAppliedException(reason);
        });
    }

    /**
     * Asks for a snapshot that has an applied entry, and for the deletion of the log up to another one.
     *
     * @param compactedIndex 0 to delete no more than the options demand
     * @return whether both were done before this call. Otherwise call again later
     */
    public boolean settle(long snapshotIndex, long compactedIndex) {
        var status = node.status();
        boolean isSettled = status.snapshotIndex() >= snapshotIndex && status.firstIndex() > compactedIndex;
        if (!isSettled) {
            node.compactThrough(snapshotIndex, compactedIndex);
        }
        return isSettled;
    }
}
