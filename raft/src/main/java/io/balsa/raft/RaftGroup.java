package io.balsa.raft;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.group.GroupFacts;
import io.balsa.raft.internal.group.RunningMember;
import io.balsa.raft.internal.group.SoleGroup;
import io.balsa.raft.internal.group.calls.GroupCalls;
import io.balsa.raft.internal.group.layer.StateLayerAccess;
import io.balsa.raft.internal.group.replica.LeaderListeners;
import io.balsa.raft.internal.group.replica.Replica;
import io.balsa.raft.internal.group.settings.GroupSettings;
import io.balsa.raft.internal.group.settings.SoleGroupSettings;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.storage.directory.GroupLayout;
import io.balsa.raft.port.ClusterHealth;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.NodeServices;
import io.balsa.raft.port.NodeState;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.Verification;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One member of a group that replicates the state of an application. Each member has a log on disk, and a copy of
 * the state in memory or on disk. While a majority of the members runs, the group applies commands. A command that was answered is never
 * lost. Thread-safe.
 *
 * <p>An application may use any member: each one passes commands on to the leader. {@link RaftGroups} runs several
 * groups in one process.
 *
 * <p>Listeners are called on the executor of the builder. Futures complete there too, unless {@link Builder#quickContinuations} is set. Futures fail with the exceptions
 * of {@link io.balsa.raft.client}.
 *
 * @param <M> the type of the state
 */
public final class RaftGroup<M> implements AutoCloseable {
    static {
        StateLayerAccess.install(group -> group.member.layer());
    }

    private final RunningMember<M> member;
    private final RaftNode node;
    private final GroupCalls calls;
    private final LeaderListeners leaders;
    private final Duration requestTimeout;

    RaftGroup(RunningMember<M> member) {
        this.member = member;
        this.node = member.node();
        this.calls = member.calls();
        this.leaders = member.leaders();
        this.requestTimeout = member.requestTimeout();
    }

    RaftNode node() {
        return node;
    }

    GroupFacts facts() {
        return member.facts();
    }

    /** Starts to configure a member. */
    public static Builder<Void> builder(String nodeId) {
        return new Builder<>(nodeId);
    }

    /** The id of this member. */
    public NodeId id() {
        return node.id();
    }

    /** Applies a command and waits for its result, with the request timeout; see {@link #call(byte[], Duration)}. */
    public byte[] call(byte[] command) {
        return call(command, requestTimeout);
    }

    /**
     * Proposes a command and waits for its result. It has the guarantees of {@link #propose(byte[], Duration)}, and
     * follows the commands that were proposed before. If too many calls are in flight, it waits for its turn, so any
     * number of threads may call at once. It needs no thread of the executor.
     *
     * <p>An interrupt ends the call with one of the first two exceptions, and the interrupt status stays set.
     *
     * @param timeout includes the wait for capacity and for a leader
     * @return the result of the state
     * @throws NotAppliedException if the command was certainly not applied, and never will be
     * @throws io.balsa.raft.client.OutcomeUnknownException if it may have been applied, or may still be. It is never
     *     applied after a later command of this object
     * @throws IllegalStateException if it would wait for its own thread, which is in a command or a read of this member
     */
    public byte[] call(byte[] command, Duration timeout) {
        return calls.call(node, command, timeout);
    }

    /** Proposes a command with the request timeout; see {@link #propose(byte[], Duration)}. */
    public CompletableFuture<byte[]> propose(byte[] command) {
        return propose(command, requestTimeout);
    }

    /**
     * Proposes a command, which all members then apply. If there is no leader, the call waits for one.
     *
     * <p>The commands of this object take effect <em>once and in the order of their calls, or not at all</em>, also through a failover, and
     * many may be in flight. One that has failed is never applied after a later one. The outcome is unknown if the timeout ends first; then read the
     * state. Cancelling the future does not take the command back.
     *
     * <p>Each call is a new command. If your own clients retry, for example at another member, the state must
     * recognize their request IDs; see docs/reference/migrating.md#deduplicate-your-clients-retries.
     *
     * <p>Until all members run a version of Balsa with this guarantee, commands may overtake each other, and a failover leaves outcomes unknown.
     *
     * @param command passed to {@link ReplicatedState#apply}; at most 1 MiB, unless the options say otherwise
     * @param timeout after this time the future fails. It includes the wait behind earlier commands, but is suspended, for up to 2 minutes, while a
     *     slow link to the leader is moving data
     * @return the result of the state. It completes after a majority has written the command to disk, and this member
     *     or the leader has applied it. It fails with a {@link NotAppliedException} if the command was certainly not
     *     applied and never will be, or with an {@link io.balsa.raft.client.OutcomeUnknownException}
     */
    public CompletableFuture<byte[]> propose(byte[] command, Duration timeout) {
        return calls.propose(command, timeout);
    }

    /** Proposes a command with the request timeout; see {@link #proposeAsLeader(long, byte[], Duration)}. */
    public CompletableFuture<byte[]> proposeAsLeader(long fencingToken, byte[] command) {
        return proposeAsLeader(fencingToken, command, requestTimeout);
    }

    /**
     * Proposes a command that is valid only in one leadership, such as a decision from the leader's memory. It enters
     * the log on this member during that leadership, or never. So each later {@link LeadershipListener#started}, on
     * any member, sees every such command that will ever be applied, even one whose outcome is unknown.
     *
     * <p>Otherwise it is like {@link #propose(byte[], Duration)}, and keeps its order with those commands. A command
     * that fails does not stop the later ones. It may be called from {@link LeadershipListener#stopped} while this
     * member closes.
     *
     * @param fencingToken the one that {@link LeadershipListener#started} got from this group on this member. The
     *     tokens of different groups can be equal
     * @return the result of the state. It fails at once with a {@link NotAppliedException} if the leadership has ended
     *     before the command reached the node. Otherwise it waits until this member learns the outcome. If that is cut
     *     off, hangs or catches up by a snapshot, the call fails with an {@link
     *     io.balsa.raft.client.OutcomeUnknownException}: by its timeout, or in seconds if other commands wait behind it
     */
    public CompletableFuture<byte[]> proposeAsLeader(long fencingToken, byte[] command, Duration timeout) {
        return calls.proposeAsLeader(fencingToken, command, timeout);
    }

    /** Reads the latest state with the request timeout; see {@link #read(ReadConsistency, Duration, Function)}. */
    public <R> CompletableFuture<R> read(Function<? super M, ? extends R> query) {
        return read(ReadConsistency.LINEARIZABLE, query);
    }

    /** Reads the state with the request timeout; see {@link #read(ReadConsistency, Duration, Function)}. */
    public <R> CompletableFuture<R> read(ReadConsistency consistency, Function<? super M, ? extends R> query) {
        return read(consistency, requestTimeout, query);
    }

    /**
     * Runs a function on this member's copy of the state. No command is applied while it runs, so it never sees a command that is applied in part. Only a
     * store that {@linkplain DiskState#isConcurrent is concurrent} is read beside its commands.
     *
     * <p>The commands and reads of this member wait for the function, so it should be quick. It must not change the
     * state, because the other members would not make the same change. It must return values or copies, not parts of
     * the state that later commands change. It runs at most once, on a thread of Balsa; with
     * {@link Builder#quickState}, perhaps on the calling one.
     *
     * <p>On the default executor, linearizable reads that were served together also complete together. If a function or
     * continuation among them blocks, the other results go on without it, usually after 1 to 2 ms.
     *
     * @param consistency {@link ReadConsistency#LINEARIZABLE} sees every command that was answered before this call, to
     *     any client of any member; this needs a leader. {@link ReadConsistency#SESSION} sees every command and read
     *     that this object has answered. {@link ReadConsistency#LOCAL} sees the present copy. These two need no leader
     * @return the function's result. It fails with the exception of the function, which harms nothing else, or with a
     *     {@link NotAppliedException} if the read was not served in time
     */
    public <R> CompletableFuture<R> read(
            ReadConsistency consistency, Duration timeout, Function<? super M, ? extends R> query) {
        return member.read(consistency, timeout, query);
    }

    /** Reads the latest state with the request timeout; see {@link #readShared(ReadConsistency, Duration, Function)}. */
    public <R> R readShared(Function<? super M, ? extends R> query) {
        return readShared(ReadConsistency.LINEARIZABLE, query);
    }

    /** Reads the state with the request timeout; see {@link #readShared(ReadConsistency, Duration, Function)}. */
    public <R> R readShared(ReadConsistency consistency, Function<? super M, ? extends R> query) {
        return readShared(consistency, requestTimeout, query);
    }

    /**
     * Runs a function once on this member's state, on the calling thread, as under a read lock: beside other calls of this method, and never
     * beside a command. It blocks until the state is as recent as the consistency requires.
     *
     * <p>Use it for short lookups in a state in memory. Otherwise use {@code read}, and always for a {@link DiskState}:
     * this method stops commands even on a concurrent store, so a long scan can cost the leadership. An interrupt of
     * the calling thread also closes a {@code FileChannel} that the function uses. If the store then fails, the member
     * reopens it and replays its log, and reads may fail until then.
     *
     * <p><b>The function must tolerate other readers,</b> so it must write nothing, not even a cache or the access order of a {@code LinkedHashMap}.
     * It must return values or copies. This member's commands wait for it, so it should be quick, and must not wait for this group.
     *
     * <p>Avoid nested reads. One of this member fails if it has to wait for the leader or a command: always with
     * {@code LINEARIZABLE}, at times with {@code LEASE} and {@code SESSION}, and never with {@code LOCAL}. Threads that
     * nest reads of two groups in opposite orders can block each other, and both groups' commands, until the timeout.
     *
     * @param consistency as for {@link #read(ReadConsistency, Duration, Function)}. A removed member may still serve
     *     {@code LOCAL} and {@code SESSION}, from a state that no longer advances
     * @param timeout bounds the wait before the function runs. The wait for a running command gets at least 100 ms
     * @return the function's result. What the function throws reaches the caller unwrapped, and harms nothing else
     * @throws NotAppliedException after the timeout; if this member is closed, halted or diverged; or if the thread is
     *     interrupted while it waits, and then its interrupt status stays set
     * @throws IllegalStateException if it would wait for its own thread, which is in a command or a read of this member
     */
    public <R> R readShared(ReadConsistency consistency, Duration timeout, Function<? super M, ? extends R> query) {
        return member.readShared(consistency, timeout, query);
    }

    /**
     * The client of this member, for libraries that have their own commands and queries. It sends them to the leader, as {@link #propose} does. For
     * example, a group that replicates Balsa's {@code CoordinationStateMachine} has sessions: {@code Session.over(group.client(), options)}.
     *
     * <p>It is closed with this member. Do not close it.
     */
    public RaftClient client() {
        return calls.client();
    }

    /**
     * The leader that this member knows; empty if it knows none. While a member with a {@link LeadershipListener}
     * closes, it names itself only to its state and within {@link LeadershipListener#stopped}.
     */
    public Optional<NodeId> leader() {
        return member.leader();
    }

    /** Whether this member leads, as far as it knows; see {@link #onLeaderChange}. */
    public boolean isLeader() {
        return leader().equals(Optional.of(id()));
    }

    /**
     * Adds a listener for changes of the leader. It is called with the present leader first, then after each change,
     * and with an empty value while there is no leader, and when this member halts or is closed.
     * The calls do not overlap, so the latest one counts. If it throws, it gets the current leader again
     * after a backoff.
     *
     * <p>A leader that has lost its connections may believe for a moment that it still leads after another one has been
     * elected.
     */
    public void onLeaderChange(Consumer<? super Optional<NodeId>> listener) {
        leaders.add(Objects.requireNonNull(listener, "listener"));
    }

    /**
     * Adds a listener for the times in which this member leads. Unlike {@link #onLeaderChange}, it starts only once the
     * state has applied all commands that earlier leaders have put into the log. If that is the case already, it is
     * called at once. A former leader's {@link #propose} is passed on to its successor and may be applied later, so
     * use {@link #proposeAsLeader} for what only the leader may decide.
     */
    public void onLeadership(LeadershipListener listener) {
        leaders.addForLeadership(Objects.requireNonNull(listener, "listener"));
    }

    /**
     * Adds a listener for committed changes of the members. It is called with the members as of the last applied command first, and then after
     * each change, also while a restarted member replays its log. The calls do not overlap, and changes in quick succession may come as one.
     * If it throws, it gets the current members again after a backoff.
     */
    public void onMembersChange(Consumer<? super Configuration> listener) {
        leaders.addForMembers(Objects.requireNonNull(listener, "listener"));
    }

    /**
     * Transfers the leadership to a voter, from any member. Commands wait meanwhile. A member with a higher election priority takes it back.
     *
     * @return completes when that voter leads, and this member knows it. It fails like {@link #changeMembers}
     */
    public CompletableFuture<Void> transferLeadership(NodeId voter) {
        return calls.transferLeadership(Objects.requireNonNull(voter, "voter"), requestTimeout);
    }

    /**
     * Waits until this member can serve reads and commands. Members may start in any order, even minutes apart. A new
     * group begins when all its members have met once. A typed state that differs from the leader's is ready once it is
     * repaired.
     *
     * @throws io.balsa.raft.port.NotReadyException after the timeout; the message names each member that can't be
     *     reached, and the reason
     */
    public void awaitReady(Duration timeout) {
        node.awaitReady(timeout);
    }

    /**
     * Takes a snapshot of this member's state now, which lets it compact its log. For a state on disk, that is a sync of the store.
     *
     * @return the index of a durable snapshot that has every command which this member had applied before the call. It fails with the cause if
     *     the snapshot can't be written, or the member stops. There is no timeout, since a large state may take minutes
     */
    public CompletableFuture<Long> snapshotNow() {
        return node.takeSnapshot();
    }

    /**
     * The lowest {@linkplain Builder#applicationVersion application version} among the members, learners included. Ask before you propose a command
     * that older versions don't know. A member that is down counts with the version that it announced last, and as 0 if this process has not
     * heard from it. Nothing keeps an older version from being started later.
     *
     * <p>So the result can fall after a restart. Let the state record that a new version is in use; see
     * docs/reference/byte-states.md#change-your-state-machine.
     */
    public int lowestApplicationVersion() {
        return member.lowestApplicationVersion();
    }

    /**
     * Compares the states of all members at one log index, which follows every command that was acknowledged before this call. The state must be
     * {@link io.balsa.raft.port.Verifiable}. A member that differs reports it until it is rebuilt or agrees in a later verification. Nothing is erased.
     *
     * @param timeout positive. A member that has no digest shortly before it ends is not compared
     * @return fails with a {@link NotAppliedException} if no leader responds for 10 s, or there is no result in time
     */
    public CompletableFuture<Verification> verify(Duration timeout) {
        return member.verify(timeout);
    }

    /** The status of this member and of the group, as this member knows it. */
    public NodeStatus status() {
        return node.status();
    }

    /** How well this member keeps up, and what is wrong with it or other members. Does not wait, even while this member hangs. */
    public Health health() {
        return node.health();
    }

    /** The metadata that this node was configured with, for each current member that has some. Immutable. */
    public Map<NodeId, Map<String, String>> metadata() {
        return node.metadata();
    }

    /** Whether the cluster works, and how many more failures it survives, as this node knew it a second ago. Sends no request, and does not wait. */
    public ClusterHealth clusterHealth() {
        return node.clusterHealth();
    }

    /** Where this node is in its life cycle, and when it has last seen each member. Does not wait. */
    public NodeState nodeState() {
        return node.nodeState();
    }

    /** The components that the application keeps with this node, and their health checks. */
    public NodeServices services() {
        return member.facts().monitor().services();
    }

    /**
     * Whether this member has lost its data, and must be closed and started again. Until then it serves nothing. After
     * that, it waits to be let back in under its name: add it as a learner, and let it replace its former self. Never
     * true for the groups of {@link RaftGroups}.
     */
    public boolean mustStartAgain() {
        return node.mustStartAgain();
    }

    /**
     * Adds, promotes, demotes, replaces or removes one member. To add a member, start it with {@link Builder#join}, add it as a
     * learner, and promote it when it has caught up.
     *
     * <p>If the change has to wait for an earlier change, or a promotion for a learner that is catching up, this method
     * retries until the request timeout. Take IDs from {@link #status()}, since that of a member that has rejoined is not its name.
     *
     * @return completes when the change is committed; a follower's status may show it a moment later.
     *     It fails with a {@link NotAppliedException} if the change was
     *     refused, or with an {@link io.balsa.raft.client.OutcomeUnknownException}: then look at {@link #status()}
     */
    public CompletableFuture<Void> changeMembers(MembershipChange change) {
        return calls.changeMembers(change, requestTimeout);
    }

    /**
     * Completes when this member has stopped: normally after {@link #close}, exceptionally if it halted. A member halts
     * when continuing could do harm, for example after an exception of the state. All calls fail from then on, and
     * applications usually end the process.
     */
    public CompletableFuture<Void> halted() {
        return member.halted();
    }

    /**
     * Stops this member. It first waits for {@link LeadershipListener#stopped} and then for its commands in flight, each for at most the request
     * timeout. Then a leader transfers its leadership, and a state in memory that has changed gets up to 10 s for a
     * snapshot. Other calls fail, and their exceptions say what is known about them. Closing twice does nothing.
     *
     * <p>No call to the state begins after this method has returned. It waits up to 30 s for one that is running, also on an interrupted thread.
     * A function of {@link #readShared} that outlasts the wait, or that calls this method itself, keeps the storage
     * open until it returns. The member can't be started again before that.
     */
    @Override
    public void close() {
        member.close();
    }

    /**
     * The settings of a member of a group.
     *
     * @param <M> the type of the state
     */
    public static final class Builder<M> extends GroupDescription<Builder<M>> {

        private final SoleGroupSettings description = new SoleGroupSettings(settings);
        private Supplier<Replica<M>> newReplica;

        private Builder(String nodeId) {
            super(nodeId, SoleGroupSettings.CLUSTER_ID);
        }

        @Override
        GroupSettings description() {
            return description;
        }

        /**
         * Like {@link #member}, for a worker: a member that replicates the state and serves its application, but never votes. List it on all
         * nodes. The leader adds it as a learner once it runs, so it counts neither for the bootstrap nor for the quorum. Changing the role of an
         * existing member takes {@link #followMemberList}.
         *
         * @throws IllegalArgumentException if the same name was added with another address or role
         */
        public Builder<M> worker(String nodeId, String address) {
            settings.addWorker(nodeId, address);
            return this;
        }

        /**
         * Makes the membership follow the {@link #member} list: edit it, and restart the nodes one at a time. Set it on all nodes. Default: off.
         *
         * <p>The leader adds a new node as a learner; it needs no {@link #join}. It votes once a majority of the voters list it, and it has been caught up
         * and healthy for 5 s. The leader removes a voter once all voters that stay have taken it off their lists, unless that would cost the quorum.
         * A node that restarts without itself in its list stays as a learner until it stops. {@link RaftGroup#health} says what is pending, and why.
         */
        public Builder<M> followMemberList() {
            settings.followsList = true;
            return this;
        }

        /**
         * Lets a member that has lost its data rejoin without an operator. It starts with an empty data directory, and once its former instance has
         * been silent for 10 s, it gets all data and votes again. Set it on all nodes, and only where an empty directory means that the former one is
         * lost. Default: off.
         *
         * <p>Such a node is ready only once it votes. Together with {@link #followMemberList}, a removed node that starts with itself in its list
         * renames its data directory to {@code NAME.discarded-N}, and rejoins too. Each start then asks the voters about that, for up to 2 s.
         *
         * <p>With this or {@link #followMemberList}, {@link #start} on an empty directory first asks the other members, for up to 5 s. If it reaches
         * none, the node may need a second start; see {@link RaftGroup#mustStartAgain}.
         */
        public Builder<M> restoreLostMembers() {
            settings.restoresLost = true;
            return this;
        }

        /**
         * The state to replicate.
         *
         * @param newState returns a new, empty state at each call, such as {@code Prices::new}
         */
        public <N extends ReplicatedState> Builder<N> state(Supplier<N> newState) {
            Objects.requireNonNull(newState, "state");
            return with(() -> Replica.of(newState));
        }

        /**
         * Replicates a store on disk instead of a {@link #state}. The member opens it in {@code state/store} below its {@link #dataDirectory}, and
         * closes it. {@link #encryption} does not cover the store's files.
         *
         * @param opener such as {@code Accounts::new}, for a constructor that takes the directory
         */
        public <N extends DiskState> Builder<N> diskState(DiskState.Opener<N> opener) {
            Objects.requireNonNull(opener, "opener");
            return with(() -> Replica.onDisk(opener, description, GroupLayout.ONLY_GROUP, settings.dataDirectory()));
        }

        /**
         * Creates the {@link #dataDirectory} of a new group's first member from a closed database, as {@code balsa data import} does. It copies the
         * files on the calling thread. Call it once, on one member, after all other settings and before {@link #start}; the other members then join.
         *
         * @param database the directory that the {@link #diskState} opens; it is not modified
         * @throws IllegalArgumentException if that has no files, or a setting is wrong
         * @throws io.balsa.raft.adapter.DataDirectoryException if the directory has Balsa's data, or the copy fails
         */
        public void importStore(Path database) {
            importStore(database, Duration.ZERO);
        }

        /**
         * Like {@link #importStore(Path)}, for a database that holds times, such as deadlines.
         *
         * @param time see {@link #importState(Object, Duration)}
         */
        public void importStore(Path database, Duration time) {
            SoleGroup.importStore(settings, database, Objects.requireNonNull(time, "time"));
        }

        /**
         * Like {@link #importStore}, for a state in memory: creates the {@link #dataDirectory} of a new group's first
         * member from a state that the application has loaded. Call it once, on one member, after all other settings
         * and before {@link #start}; the other members then join. It serves once all listed members have accepted it.
         * If it lists only itself, never call this merely because the directory is empty: after a lost disk, that
         * begins a second group.
         *
         * <p>It writes a snapshot on the calling thread, which {@link #start} restores. A {@link #state} is restored
         * into a new object, so keep no reference to a large one. The group's time begins at 0; for a state that holds
         * times, call {@link #importState(Object, Duration)}.
         *
         * @param loaded must not change during this call. It may be the object that {@link #stateMachine} got, whose
         *     {@link StateMachine#restore} must then replace the loaded data
         * @throws IllegalArgumentException if a setting is wrong
         * @throws io.balsa.raft.adapter.DataDirectoryException if the directory has Balsa's data, or the state can't
         *     be written. A failed write leaves none of its files
         */
        public void importState(M loaded) {
            importState(loaded, Duration.ZERO);
        }

        /**
         * Like {@link #importState(Object)}, for a state that holds times, such as deadlines.
         *
         * @param time at which the group's time continues, on the clock of the state's times: the last {@code
         *     timeMillis} of its former group, or the current time since 1970 if it counts from there
         * @throws IllegalArgumentException if that is negative, or over 200 years
         */
        public void importState(M loaded, Duration time) {
            Objects.requireNonNull(loaded, "loaded");
            SoleGroup.importState(settings, newReplica, loaded, Objects.requireNonNull(time, "time"));
        }

        /**
         * Replicates a {@link StateMachine} instead of a {@link #state}. The member keeps this object and restores
         * snapshots into it, so it can wrap a singleton store. It can write a snapshot while it changes. Each start
         * needs a new object, whose store is empty unless it was {@linkplain #importState imported}.
         */
        public <N extends StateMachine> Builder<N> stateMachine(N machine) {
            Objects.requireNonNull(machine, "stateMachine");
            return with(() -> ReplicatedStateMachine.replicaOf(machine));
        }

        /**
         * Checks each command before it enters the log, so that one which {@code apply} can't handle does not halt every member. It runs on the
         * member that proposes and on the leader, on a thread of its own and beside the state, so it must not read the state.
         * It may see a command more than once, and on any member. Default: none.
         *
         * @param check rejects a command by throwing; the call then fails with a {@link io.balsa.raft.client.MalformedRequestException}
         */
        public Builder<M> validator(Consumer<byte[]> check) {
            Objects.requireNonNull(check, "check");
            description.validator = Optional.of((group, command) -> check.accept(command));
            return this;
        }

        /**
         * Lets a typed state keep what this build computes from the log, although callers were told otherwise. It is
         * the last way out if all members contradict their log, as after a crash and a deploy of changed commands.
         * <b>Acknowledged outcomes are lost.</b> To keep them, start one member with the former build instead.
         *
         * <p>One member needs it, and the others then take its state. Later entries are still compared, so it does no
         * harm to leave it set.
         *
         * @param throughIndex the index that the member's health names
         */
        public Builder<M> acceptChangedOutcomes(long throughIndex) {
            description.accept(GroupLayout.ONLY_GROUP, throughIndex);
            return this;
        }

        /**
         * Says that the continuations of your futures are usually quick. Answers that come on the node's own thread then complete their futures there,
         * between its other work. Default: other threads do that, and the change of thread takes time. So chains of commands run
         * faster with this setting, most of all together with {@link #quickState}.
         *
         * <p>A continuation may still block. Each time, the node stands still for 5 to 10 ms, until another thread goes on with its work. Other answers and
         * the listeners keep the {@link #executor}, which must have threads of its own. With Netty 4.1 this setting has no effect.
         */
        public Builder<M> quickContinuations() {
            settings.quickContinuations = true;
            return this;
        }

        // This method is the only one that sets the field of that type.
        @SuppressWarnings("unchecked")
        private <N> Builder<N> with(Supplier<Replica<N>> newReplicaOfN) {
            Builder<N> changed = (Builder<N>) this;
            changed.newReplica = newReplicaOfN;
            return changed;
        }

        /**
         * Starts the member. It first opens the store, or restores the state from this member's latest snapshot, on the calling thread, however long that takes. It
         * does not wait for the other members; see {@link RaftGroup#awaitReady}.
         *
         * @throws IllegalArgumentException if a setting is wrong; the message names it
         * @throws io.balsa.raft.adapter.DataDirectoryException if the data directory is in use, is damaged, or belongs
         *     to another node
         * @throws io.balsa.raft.port.StorageException if the log or the snapshot is corrupt, the state can't be restored, or another kind of state has
         *     written data from which this one can't start
         * @throws java.io.UncheckedIOException if the node can't listen on its address
         */
        public RaftGroup<M> start() {
            if (newReplica == null) {
                throw new IllegalArgumentException("node '" + settings.id + "' needs a state to replicate: state(…)");
            }
            return new RaftGroup<>(SoleGroup.start(description, newReplica));
        }
    }
}
