package io.balsa.raft;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.group.replica.Replica;
import io.balsa.raft.internal.hosts.GroupsHost;
import io.balsa.raft.internal.hosts.HostSettings;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.NodeServices;
import io.balsa.raft.port.StateMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Many groups in one process. They share a few threads, one port, one connection to each other process for Raft, and
 * one log on disk, so that one sync covers all of them. Each group has its own state and leader. One whose state is slow or blocks, or
 * that halts or closes, holds up no other. Thread-safe.
 *
 * <p>Commands for leaders in another process share a second connection to it, which is closed after a minute without commands.
 *
 * <p>With {@link Builder#eachGroup}, groups are {@linkplain #create created}, {@linkplain #move moved} and {@linkplain #delete deleted} at run time,
 * from any host. These calls need a majority of the {@linkplain #hosts hosts}, and have the builder's request timeout. Their futures complete on its
 * executor. They fail with a {@link io.balsa.raft.client.NotAppliedException}, or with an {@link io.balsa.raft.client.OutcomeUnknownException}: the
 * hosts then continue by themselves, also after a crash, and repeating the call waits for that.
 *
 * <p>The data directory has a part for each group. Copy and restore it only as a whole.
 *
 * <p>Snapshot transfers share the {@code maxSnapshotBytesPerSecond} of the builder's options, except for a checkpoint that the
 * log has outrun. A group yields to waiting ones after 10 s.
 *
 * <p>At most 8,190 idle groups sleep per pair of hosts, and a running member of an earlier version keeps its groups awake. A
 * group with a deadline wakes to write the time to its log, every 10 to 60 s by default. If a restarted host takes over, the
 * deadline is late by up to that interval.
 */
public final class RaftGroups implements AutoCloseable {
    private static final int MAX_INITIAL_MEMBERS = 32;
    private static final int MAX_PROPERTY_CHARACTERS = 4096;

    private final GroupsHost<RaftGroup<?>> host;

    private RaftGroups(GroupsHost<RaftGroup<?>> host) {
        this.host = host;
    }

    /** Starts to configure this process. Its members are the hosts that it knows, including itself. */
    public static Builder builder(String nodeId) {
        return new Builder(nodeId);
    }

    /** How many replicas sleep because their groups are idle. */
    long sleeping() {
        return host.sleeping();
    }

    /** The id of this process in all groups. */
    public NodeId id() {
        return host.id();
    }

    /** The components that the application keeps with this host, and their health checks. */
    public NodeServices services() {
        return host.services();
    }

    /**
     * Starts this process's member of a group. The other processes start the same group, in any order. Like {@link
     * RaftGroup.Builder#start}, it restores the state on the calling thread. An interrupt during the call may fail it, and affects no other group.
     *
     * <p>A group without data bootstraps with the members of the builder, once all of them have consented. A host consents only if it has the
     * same initial members for this group. Otherwise the group waits, and {@link RaftGroup#awaitReady} names that host.
     *
     * @param group the name of the group: 1 to 64 letters, digits, {@code .}, {@code _} and {@code -}
     * @param newState returns a new, empty state at each call, such as {@code Prices::new}
     * @return the member; closing it ends only this group, while {@link #close} ends all of them
     * @throws IllegalArgumentException if this process has already started the group, or the name is not valid
     * @throws IllegalStateException if this process has consented to bootstrap the group with hosts that its member list now lacks; if the
     *     group was deleted; or if it has moved away or was created on other hosts; or if it is new, and this host was {@linkplain Hosts#replace replaced}
     */
    public <M extends ReplicatedState> RaftGroup<M> start(String group, Supplier<M> newState) {
        return typed(host.start(group, () -> Replica.of(newState)));
    }

    /**
     * Starts a group whose state can write a snapshot while it changes.
     *
     * @param machine a new object with an empty store for each start, since the replica replays its log
     */
    public <M extends StateMachine> RaftGroup<M> startMachine(String group, M machine) {
        return typed(host.start(group, () -> ReplicatedStateMachine.replicaOf(machine)));
    }

    /** Like {@link #start}, for a state on disk; see {@link RaftGroup.Builder#diskState}. */
    public <M extends DiskState> RaftGroup<M> startOnDisk(String group, DiskState.Opener<M> opener) {
        return typed(host.startOnDisk(group, Objects.requireNonNull(opener, "opener")));
    }

    // The host has just been given a state of this type, or has checked its class.
    @SuppressWarnings("unchecked")
    private static <M> RaftGroup<M> typed(RaftGroup<?> group) {
        return (RaftGroup<M>) group;
    }

    /** Creates a group without properties; see {@link #create(String, Collection, Map)}. */
    public CompletableFuture<Void> create(String group, Collection<String> hosts) {
        return create(group, hosts, Map.of());
    }

    /**
     * Creates a group, with an empty state. Each of its hosts starts its replica by {@link Builder#eachGroup}, or else
     * must call {@link #start}. Succeeds also if the group exists and was created with the same arguments.
     *
     * @param group as for {@link #start}; it may be the name of a deleted group
     * @param hosts its initial members, at most 32. All must be running, and not drained. This host need not be one
     * @param properties for {@link GroupSetup#properties}: at most 4,096 characters in all. They are stored unencrypted
     * @return completes when the group exists, and this host has started its replica, if it has one
     * @throws IllegalArgumentException if an argument is not valid
     */
    public CompletableFuture<Void> create(String group, Collection<String> hosts, Map<String, String> properties) {
        GroupsHost.checkName(group);
        Set<NodeId> initial = hosts.stream().map(NodeId::of).collect(Collectors.toSet());
        if (initial.isEmpty() || initial.size() > MAX_INITIAL_MEMBERS || initial.size() < hosts.size()) {
            throw new IllegalArgumentException(
                    "a group needs 1 to " + MAX_INITIAL_MEMBERS + " different hosts, not " + hosts);
        }
        Map<String, String> copy = Map.copyOf(properties);
        long characters = copy.entrySet().stream()
                .mapToLong(property ->
                        (long) property.getKey().length() + property.getValue().length())
                .sum();
        if (characters > MAX_PROPERTY_CHARACTERS) {
            throw new IllegalArgumentException("the properties of a group have at most " + MAX_PROPERTY_CHARACTERS
                    + " characters, not " + characters);
        }
        return host.call(calls -> calls.create(group, initial, copy));
    }

    /**
     * Deletes a group on all hosts, with its data. A host that is down erases its replica when it returns. Succeeds also if there is no such group.
     * It erases nothing unless a majority of the voters responds or was {@linkplain Hosts#abandon abandoned}.
     *
     * <p>Every host keeps one small file per deleted name, in {@code catalog/}. If the remaining logs exceed 8 MiB, the group's
     * entries stay in the shared log for about a second per MiB.
     *
     * @return completes when a majority of the group's voters has stopped for good, so that its name is free, and this host has erased its replica
     */
    public CompletableFuture<Void> delete(String group) {
        GroupsHost.checkName(group);
        return host.call(calls -> calls.delete(group));
    }

    /** Moves a replica without reporting progress; see {@link #move(String, String, String, Consumer)}. */
    public CompletableFuture<Void> move(String group, String from, String to) {
        return move(group, from, to, progress -> {});
    }

    /**
     * Moves a replica of a group that has a leader. The new replica catches up as a learner, and then replaces the old one in a single change.
     * The old host, which may be down, closes its {@link RaftGroup} and erases its data. To cancel a move, remove the learner with {@link
     * RaftGroup#changeMembers}. Succeeds also if the replica has moved already.
     *
     * @param to a running host; it may have had a replica before. If it lacks {@link Builder#eachGroup}, it must
     *     {@link #start} the new replica, or the move does not finish
     * @param progress called on the executor whenever the new replica has advanced, at most ten times a second
     * @return completes when the new replica votes. The timeout runs only while the leader does not hear from it
     */
    public CompletableFuture<Void> move(String group, String from, String to, Consumer<? super MoveProgress> progress) {
        GroupsHost.checkName(group);
        Objects.requireNonNull(progress, "progress");
        Optional<NodeId> source = Optional.of(NodeId.of(from));
        NodeId target = NodeId.of(to);
        return host.call(calls -> calls.move(
                group,
                source,
                target,
                (index, last) -> host.tell(() -> progress.accept(new MoveProgress(index, last)))));
    }

    /**
     * Adds this host to the voters of a group. It works like {@link #move}, but no replica leaves. It may directly follow a {@link
     * RaftGroup#changeMembers} on any host: a removed replica is rebuilt, and a demoted one is promoted.
     * Without {@link Builder#eachGroup}, the call completes only after you {@link #start} the new replica; that
     * throws until the replica is assigned.
     *
     * @return succeeds also if this host votes already. With {@link Builder#eachGroup}, it fails if that voter has halted or failed to start
     */
    public CompletableFuture<Void> join(String group) {
        GroupsHost.checkName(group);
        return host.call(calls -> calls.move(group, Optional.empty(), id(), (index, last) -> {}));
    }

    /** Saves all groups without reporting progress; see {@link #backup(Path, Consumer)}. */
    public CompletableFuture<Void> backup(Path directory) {
        return backup(directory, group -> {});
    }

    /**
     * Saves each group of the cluster as {@code NAME.backup}, one after the other, encrypted if this host is. Each file has all writes that were
     * acknowledged before the call. A replica gets 10 minutes for its snapshot. A host without a key saves no group
     * from a host that has one.
     *
     * <p>An existing backup is replaced, unless it can't be read, or is from another cluster or generation. Then it is
     * renamed to {@code NAME.backup.kept-N}, and a warning is logged. That includes the backup of a group that has
     * since lost its data, or was deleted and created again.
     *
     * @param progress gets the name of each saved group, on the executor
     * @return fails with an {@link java.io.UncheckedIOException} that names the groups that were not saved; the others are
     * @throws IllegalArgumentException if the directory does not exist
     */
    public CompletableFuture<Void> backup(Path directory, Consumer<? super String> progress) {
        Objects.requireNonNull(progress, "progress");
        if (!Files.isDirectory(directory)) {
            throw new IllegalArgumentException("there is no directory " + directory);
        }
        return host.backup(directory, group -> host.tell(() -> progress.accept(group)));
    }

    /**
     * <b>Replaces a group on all hosts,</b> if it exists, by one that starts on this host from a backup, with its current properties. Its former
     * hosts then get voters again, including those of demoted voters. It needs what {@link #delete} needs.
     *
     * <p>Under an unused name, the group gets the properties and the number of voters in the backup. This host is one of them, and the others are
     * its former hosts, or substitutes for those that this cluster lacks. {@link Hosts#warnings} reports it if there are too few.
     *
     * <p>If the group exists, this host first stops its own replica, and opens the backup with a state from {@link Builder#eachGroup}. If that fails, the replica
     * restarts, and the group is unchanged. Otherwise each host moves its replica to {@code replaced/group-NAME/latest} in its data directory.
     * If space lacks while the group serves, a host deletes the copies of earlier restores, except the last one that has executed a command.
     *
     * <p>That first opening, the trial, does not call {@code onStart}. The restored
     * replica starts with the trial's {@code GroupSetup} and its state in memory, so both may hold an exclusive resource. A
     * {@code DiskState} is closed and opened again. If no replica gets the trial's state, Balsa closes it, provided that it is
     * {@code AutoCloseable}.
     *
     * <p>If a former host is replaced, drained or
     * abandoned before its new replica votes, its new disk or the host with the fewest replicas takes its place. One that had left
     * before the restore gets no substitute. To accept a smaller number of voters, call {@code recover} on the leader while no
     * client writes.
     *
     * @param backup a backup of any group, or such a directory, to undo a restore. Unencrypted, or encrypted with a key of this host
     * @return completes when the restored replica runs. The timeout does not cover the unpacking. After a timeout, which is an {@link
     *     io.balsa.raft.client.OutcomeUnknownException}, this host continues by itself until a second call cancels that and restores again. {@link
     *     Hosts#problems} reports a restore that is overdue or has failed
     * @throws IllegalStateException if this host has no data directory, or lacks {@link Builder#eachGroup}
     */
    public CompletableFuture<Void> restore(String group, Path backup) {
        GroupsHost.checkName(group);
        Objects.requireNonNull(backup, "backup");
        return host.restore(restores -> restores.restore(group, backup));
    }

    /**
     * Like {@link #restore}, from this host's own replica: for a group that has lost its majority, after {@link Hosts#abandon}. <b>Acknowledged
     * writes that this replica lacks are lost,</b> and those at the end of its log take effect even if they were never committed.
     */
    public CompletableFuture<Void> recover(String group) {
        GroupsHost.checkName(group);
        return host.restore(restores -> restores.recover(group, () -> host.retire(group)));
    }

    /** The hosts of the cluster, and the calls that change them. */
    public Hosts hosts() {
        return new Hosts(host, progress -> {});
    }

    /** The names of the groups of which this host has a replica, whether or not it runs. */
    public SortedSet<String> list() {
        return host.catalog().replicas();
    }

    /** The hosts of each group in the cluster, learners included, as far as this host has heard. For routing requests and planning moves. */
    public Map<String, SortedSet<String>> placement() {
        return host.catalog().placement();
    }

    /**
     * This host's running replica of a group. It is closed when it moves away or the group is deleted, so look it up for each use. Does not block.
     *
     * @return empty if there is none
     * @throws IllegalArgumentException if its state is of another class
     * @throws IllegalStateException if it has failed to start; {@link #start} or a restart of the host tries again
     */
    public <M> Optional<RaftGroup<M>> group(String group, Class<M> stateType) {
        return host.group(group, Objects.requireNonNull(stateType, "stateType")).map(RaftGroups::typed);
    }

    /**
     * Completes on the executor when this host has stopped: normally after {@link #close}, or exceptionally, within about a second, after a write
     * or sync of the shared log has failed, as on a full disk. No replica can write from then on, so close the host, or end the process.
     *
     * <p>A replica that halts alone does not halt its host; see {@link RaftGroup#halted} and {@link Hosts#problems}.
     */
    public CompletableFuture<Void> halted() {
        return host.halted();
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

        private final HostSettings<RaftGroup<?>> description = new HostSettings<>(settings);

        private Builder(String nodeId) {
            super(nodeId, HostSettings.CLUSTER_ID);
        }

        @Override
        HostSettings<RaftGroup<?>> description() {
            return description;
        }

        /**
         * Makes this host start its replicas by itself: those in its data directory during {@link #open}, and new ones when a group is created on
         * it or moves to it. It also erases a replica that was removed from its group.
         *
         * @param setup gives a replica its state and its options, such as {@code group -> group.state(Prices::new)}. It is called once before each
         *     start, or before the trial of a {@linkplain RaftGroups#restore restore} that precedes it, for several groups at the same time. If it throws, only that replica fails
         */
        public Builder eachGroup(Consumer<GroupSetup> setup) {
            Objects.requireNonNull(setup);
            description.eachGroup = Optional.of(replica -> setup.accept(new GroupSetup(replica)));
            return this;
        }

        /**
         * Whether this host evens out the number of leaders with the other hosts that do so and have the same election priority. That may undo a
         * {@link RaftGroup#transferLeadership}. Default: true with {@link #eachGroup}, otherwise false.
         */
        public Builder balanceLeaders(boolean balances) {
            description.balancesLeaders = Optional.of(balances);
            return this;
        }

        /** Like {@link RaftGroup.Builder#validator}, for all groups. It gets the name of the group too, and groups may call it at the same time. */
        public Builder validator(BiConsumer<String, byte[]> check) {
            description.validator = Optional.of(check);
            return this;
        }

        /** Like {@link RaftGroup.Builder#acceptChangedOutcomes}, for one group. Call it once for each such group. */
        public Builder acceptChangedOutcomes(String group, long throughIndex) {
            description.accept(group, throughIndex);
            return this;
        }

        /**
         * Opens the log and the port that the groups share. With {@link #eachGroup}, it also starts the replicas of this host, and waits for that.
         *
         * @throws IllegalArgumentException if a setting is wrong; the message names it
         * @throws io.balsa.raft.adapter.DataDirectoryException if the data directory is in use, is damaged, or belongs
         *     to another node
         * @throws io.balsa.raft.port.StorageException if the shared log or the catalog is corrupt; the message names the remedy
         * @throws java.io.UncheckedIOException if the node can't listen on its address
         */
        public RaftGroups open() {
            return new RaftGroups(GroupsHost.open(description, member -> new RaftGroup<>(member)));
        }
    }
}
