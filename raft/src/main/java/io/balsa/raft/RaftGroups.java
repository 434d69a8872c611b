package io.balsa.raft;

import io.balsa.raft.adapter.HostAndPort;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.StateMachine;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Many groups in one process. They share a few threads, one port, one connection to each other process for Raft, and
 * one log on disk, so that one sync covers all of them. Each group has its own state and leader. One whose state is slow or blocks, or
 * that halts or closes, holds up no other. Thread-safe.
 *
 * <p>If the leader of a group is in another process, that group also has a connection for the commands of this process.
 * The connection is closed after a minute without commands. A process accepts at most 4,096 such connections.
 *
 * <p>The data directory has a part for each group. Copy and restore it only as a whole.
 */
public final class RaftGroups implements AutoCloseable {
    private final GroupsHost host;

    private RaftGroups(GroupsHost host) {
        this.host = host;
    }

    /** Starts to configure this process. The other processes have members of the same groups. */
    public static Builder builder(String nodeId) {
        return new Builder(nodeId);
    }

    /** The id of this process in all groups. */
    public NodeId id() {
        return host.id();
    }

    /**
     * Starts this process's member of a group. The other processes start the same group, in any order. Like {@link
     * RaftGroup.Builder#start}, it restores the state on the calling thread.
     *
     * <p>A group without data bootstraps with the members of the builder, once all of them have consented. A host consents only if it has the
     * same initial members for this group. Otherwise the group waits, and {@link RaftGroup#awaitReady} names that host.
     *
     * @param group the name of the group: 1 to 64 letters, digits, {@code .}, {@code _} and {@code -}
     * @param newState returns a new, empty state at each call, such as {@code Prices::new}
     * @return the member; closing it ends only this group, while {@link #close} ends all of them
     * @throws IllegalArgumentException if this process has already started the group, or the name is not valid
     * @throws IllegalStateException if this process has consented to bootstrap the group with hosts that its member list now lacks
     */
    public <M extends ReplicatedState> RaftGroup<M> start(String group, Supplier<M> newState) {
        return host.start(group, () -> Replica.of(newState));
    }

    /**
     * Starts a group whose state can write a snapshot while it changes.
     *
     * @param machine a new object for each start
     */
    public <M extends StateMachine> RaftGroup<M> startMachine(String group, M machine) {
        return host.start(group, () -> Replica.of(machine));
    }

    /** Like {@link #start}, for a state on disk; see {@link RaftGroup.Builder#diskState}. */
    public <M extends DiskState> RaftGroup<M> startOnDisk(String group, DiskState.Opener<M> opener) {
        return host.startOnDisk(group, Objects.requireNonNull(opener, "opener"));
    }

    /**
     * Stops this process's member of every group. Leaders first transfer their leadership. Closing twice does nothing.
     */
    @Override
    public void close() {
        host.close();
    }

    /** The settings of this process. */
    public static final class Builder extends GroupDescription<Builder> {
        static final String CLUSTER_ID = "raft-groups";

        private Builder(String nodeId) {
            super(nodeId, CLUSTER_ID);
        }

        @Override
        Builder self() {
            return this;
        }

        /** Like {@link RaftGroup.Builder#validator}, for all groups. It gets the name of the group too, and groups may call it at the same time. */
        public Builder validator(BiConsumer<String, byte[]> check) {
            validator = Optional.of(check);
            return this;
        }

        @Override
        String nameOf(String group) {
            return "group '" + group + "' of node " + id;
        }

        @Override
        String wayOut() {
            return "leave the data directory in place, since the other groups need it. Remove this member from this group with changeMembers on another host, and add a different host instead";
        }

        /**
         * Opens the log and the port that the groups share.
         *
         * @throws IllegalArgumentException if a setting is wrong; the message names it
         * @throws io.balsa.raft.adapter.DataDirectoryException if the data directory is in use, is damaged, or belongs
         *     to another node
         * @throws java.io.UncheckedIOException if the node can't listen on its address
         */
        public RaftGroups open() {
            Map<NodeId, HostAndPort> members = settings.checkedMembers();
            return new RaftGroups(GroupsHost.open(this, members));
        }
    }
}
