package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.internal.checkers.EntryStamps;
import io.balsa.simulation.internal.checkers.Members;
import io.balsa.simulation.internal.checkers.Position;
import io.balsa.simulation.internal.checkers.StateHash;
import io.balsa.simulation.internal.checkers.Votes;
import io.balsa.simulation.internal.world.Describe;
import io.balsa.simulation.internal.world.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Checks what must always hold of a group: the safety properties in figure 3 of the paper, and Balsa's own guarantees.
 * Each step of a server is compared with everything that was seen before. The ledger survives the crashes of the
 * servers.
 */
public final class Ledger {
    /** The states of the servers are compared each time after this many entries. */
    private static final long HASH_EVERY = 32;

    private record Written(LogEntry entry, long previousTerm) {}

    private record Committed(LogEntry entry, long byTerm) {}

    private record Observed(long term, long commitIndex, long lastApplied, Configuration configuration) {}

    private static final Observed NOTHING = new Observed(0, 0, 0, Configuration.EMPTY);

    private final Cluster cluster;
    private final Map<Long, NodeId> leaders = new HashMap<>();
    private final Map<Position, Written> entries = new HashMap<>();
    private final Map<Long, Long> lastIndexOfLeader = new HashMap<>();
    /** The entry before the first one of the log; 0 unless the cluster began with the state of a former one. */
    private final long base;

    private final List<Committed> committed = new ArrayList<>();
    private final Map<Long, Long> hashes = new HashMap<>();
    private final Map<NodeId, Observed> observed = new HashMap<>();
    private final Map<NodeId, HardState> saved = new HashMap<>();
    private final List<Integer> results = new ArrayList<>();
    private final Votes votes;
    private final Map<NodeId, Long> lastWritten = new HashMap<>();
    /** Servers that have overwritten entries, and have not yet acknowledged that they agree with a leader. */
    private final Set<NodeId> overwritten = new HashSet<>();

    private final Members members;
    private final EntryStamps stamps;
    private final PowerCuts powerCuts;
    private long highestCommitIndex;
    private BiConsumer<LogEntry, byte[]> onFirstApplied = (entry, result) -> {};
    private Consumer<SimulatedNode> onLeader = leader -> {};

    Ledger(Cluster cluster, long base, Configuration first) {
        this.cluster = cluster;
        this.base = base;
        this.members = new Members(cluster.world(), first);
        this.votes = new Votes(cluster.world());
        this.stamps = new EntryStamps(cluster.world(), cluster.plan().drift());
        this.powerCuts = new PowerCuts(cluster, base, first);
    }

    /** Sets a listener for committed entries. It gets each one with its result when the first server applies it. */
    public void onFirstApplied(BiConsumer<LogEntry, byte[]> listener) {
        onFirstApplied = listener;
    }

    /** Sets a listener for the leader of each term. It is called before the leader's first message leaves. */
    public void onLeader(Consumer<SimulatedNode> listener) {
        onLeader = listener;
    }

    /** The index of the last committed entry. */
    public long committedEntries() {
        return base + committed.size();
    }

    public int terms() {
        return leaders.size();
    }

    /** The latest committed configuration. */
    public Configuration configuration() {
        return members.committed();
    }

    /** All proposed configurations that any server may use now or later. */
    List<Configuration> possibleConfigurations() {
        return members.possible(committedEntries());
    }

    /** See {@link Members#everVoters}. */
    Set<List<NodeId>> everVoters() {
        return members.everVoters();
    }

    /** A committed entry. */
    public LogEntry committed(long index) {
        return committed.get((int) (index - base) - 1).entry();
    }

    // ---- servers ---------------------------------------------------------------------------------------------------

    void started(SimulatedNode node, NodeStatus status) {
        observed.put(node.id(), NOTHING);
        if (node.isStranger()) {
            return;
        }
        // A save that a crash interrupted may have reached the disk.
        votes.saved(node.id(), node.disk().hardState());
        HardState before = saved.getOrDefault(node.id(), HardState.INITIAL);
        require(
                node.disk().hardState().term() >= before.term(),
                "term-monotonic",
                () -> String.format(
                        Locale.ROOT,
                        "%s starts in term %d, and was in %d before",
                        node,
                        node.disk().hardState().term(),
                        before.term()));
    }

    void ended(SimulatedNode node) {
        observed.put(node.id(), NOTHING);
    }

    /** Called when a request of a client has reached a machine. */
    void arrived(ClientRequest request) {
        if (request instanceof ClientRequest.Propose propose) {
            stamps.arrived(propose.command());
        }
    }

    /** Called after each operation of a disk. */
    void diskChanged() {
        powerCuts.check();
    }

    /** Only a server with the data directory that holds its earlier promises may make new ones. */
    private void takesPart(SimulatedNode node, Object by) {
        require(
                !node.isStranger(),
                "one-directory",
                () -> String.format(Locale.ROOT, "%s, whose data directory was lost, takes part by %s", node, by));
    }

    void saved(SimulatedNode node, HardState state) {
        takesPart(node, state);
        World world = cluster.world();
        world.trace().event(world.nowNanos(), node.index(), state.hashCode());
        if (world.trace().isReadable()) {
            world.trace().line(world.nowNanos(), node.id().value(), "saves " + Describe.hardState(state));
        }
        votes.saved(node.id(), state);
        HardState before = saved.put(node.id(), state);
        if (before == null) {
            return;
        }
        require(
                state.term() >= before.term(),
                "term-monotonic",
                () -> String.format(Locale.ROOT, "%s saves term %d after %d", node, state.term(), before.term()));
        require(
                state.term() > before.term()
                        || before.votedFor().isEmpty()
                        || before.votedFor().equals(state.votedFor()),
                "one-vote-per-term",
                () -> String.format(
                        Locale.ROOT,
                        "%s voted for %s in term %d, and now for %s",
                        node,
                        before.votedFor(),
                        state.term(),
                        state.votedFor()));
    }

    void appended(SimulatedNode node, List<LogEntry> appended) {
        takesPart(node, appended);
        World world = cluster.world();
        Long lastWritten = this.lastWritten.put(
                node.id(), appended.get(appended.size() - 1).index());
        if (lastWritten != null && lastWritten >= appended.get(0).index()) {
            overwritten.add(node.id());
        }
        if (world.trace().isReadable()) {
            world.trace().line(world.nowNanos(), node.id().value(), "writes " + Describe.entries(appended));
        }
        for (LogEntry entry : appended) {
            world.trace().event(world.nowNanos(), node.index(), entry.index() * 1_000_003 + entry.term());
            long previousTerm =
                    entry.index() > node.disk().firstIndex() ? node.disk().termWritten(entry.index() - 1) : -1;
            matches(node, entry, previousTerm);
            seen(node, entry, previousTerm);
            if (node.id().equals(leaders.get(entry.term())) && isInTerm(node, entry.term())) {
                leaderAppends(node, entry);
            }
        }
    }

    private void seen(SimulatedNode node, LogEntry entry, long previousTerm) {
        if (powerCuts.seen(entry, previousTerm)) {
            stamps.appeared(entry);
        }
        if (members.seen(entry)) {
            cluster.nemesis().timedFaults().configurationAppears(node, Configuration.decode(entry.payload()));
        }
    }

    /**
     * Whether a server is still in a term. It may get back entries of its own leadership from a later leader, like any
     * other follower.
     */
    private boolean isInTerm(SimulatedNode node, long term) {
        HardState state = saved.get(node.id());
        return state != null && state.term() == term;
    }

    /**
     * Log matching: if two entries have the same index and term, they are equal, and so are all entries before them.
     */
    private void matches(SimulatedNode node, LogEntry entry, long previousTerm) {
        Position position = Position.of(entry);
        Written written = entries.get(position);
        if (written == null || written.previousTerm() < 0) {
            entries.put(position, new Written(entry, previousTerm));
        }
        if (written == null) {
            return;
        }
        require(
                written.entry().equals(entry),
                "log-matching",
                () -> String.format(Locale.ROOT, "%s writes %s where %s was", node, entry, written));
        require(
                previousTerm < 0 || written.previousTerm() < 0 || written.previousTerm() == previousTerm,
                "log-matching",
                () -> String.format(
                        Locale.ROOT,
                        "%s writes %s after an entry of term %d, which was after one of term %d before",
                        node,
                        entry,
                        previousTerm,
                        written.previousTerm()));
    }

    private void leaderAppends(SimulatedNode node, LogEntry entry) {
        Long last = lastIndexOfLeader.put(entry.term(), entry.index());
        if (last != null) {
            require(
                    entry.index() == last + 1
                            || (entry.index() <= last && node.disk().lastIndex() >= entry.index()),
                    "leader-append-only",
                    () -> String.format(
                            Locale.ROOT,
                            "%s, leader of term %d, writes entry %d after its entry %d",
                            node,
                            entry.term(),
                            entry.index(),
                            last));
            return;
        }
        // This is the first entry of its term, so the log before it is the one with which the leader was elected.
        for (long i = committedEntries(); i > base; i--) {
            Committed before = committed.get((int) (i - base) - 1);
            if (before.byTerm() < entry.term()) {
                require(
                        i < entry.index()
                                && (i < node.disk().firstIndex()
                                        || node.disk().termWritten(i)
                                                == before.entry().term()),
                        "leader-completeness",
                        () -> String.format(
                                Locale.ROOT,
                                "%s leads term %d without entry %s, which was committed in term %d",
                                node,
                                entry.term(),
                                before.entry(),
                                before.byTerm()));
                return;
            }
        }
    }

    /**
     * Called when a message is sent to a server that let the sender in. A server with the right data directory never
     * lets in a server on a lost directory, if it has met a later state of that.
     *
     * <p>However, two old copies, or an old copy and a server that is wiped or new, may meet while the other servers are down. A
     * pre-vote promises nothing, so they may ask each other for it and grant it. But nothing may follow from a majority
     * of pre-votes: no new term, vote, entry or acknowledgement.
     */
    void speaks(SimulatedNode node, SimulatedNode to, Message message) {
        boolean binds = !(message instanceof Message.PreVote || message instanceof Message.PreVoteResponse);
        boolean couldTell = !to.isStranger() && to.directory().knowsThatIsOld(node.id(), node.directory());
        if (binds || couldTell) {
            takesPart(node, message);
        }
    }

    void sending(SimulatedNode node, Message message) {
        HardState durable = node.disk().hardState();
        require(
                durable.term() >= message.term()
                        || message instanceof Message.PreVote
                        || message instanceof Message.PreVoteResponse,
                "term-durable",
                () -> String.format(
                        Locale.ROOT, "%s sends %s, but its disk says term %d", node, message, durable.term()));
        if (message instanceof Message.AppendEntries append) {
            leads(node, append.term());
            long previousTerm = append.prevLogTerm();
            for (LogEntry entry : append.entries()) {
                seen(node, entry, previousTerm);
                previousTerm = entry.term();
            }
        } else if (message instanceof Message.InstallSnapshot install) {
            leads(node, install.term());
        } else if (message instanceof Message.RequestVoteResponse response && response.granted()) {
            require(
                    durable.term() > response.term() || durable.votedFor().equals(Optional.of(response.to())),
                    "vote-durable",
                    () -> String.format(
                            Locale.ROOT,
                            "%s grants its vote to %s, but its disk says %s",
                            node,
                            response.to(),
                            durable));
        } else if (message instanceof Message.AppendEntriesAccepted accepted) {
            require(
                    accepted.matchIndex() <= node.disk().durableLastIndex(),
                    "acknowledged-durable",
                    () -> String.format(
                            Locale.ROOT,
                            "%s acknowledges entry %d, but only %d are durable",
                            node,
                            accepted.matchIndex(),
                            node.disk().durableLastIndex()));
            node.status().ifPresent(status -> agrees(node, accepted, status));
        }
    }

    /** When a server's whole log agrees with its leader's, its configuration must be the latest one in that log. */
    private void agrees(SimulatedNode node, Message.AppendEntriesAccepted accepted, NodeStatus status) {
        boolean whole = accepted.term() == status.term()
                && accepted.matchIndex() == status.lastIndex()
                && accepted.matchIndex() == node.disk().lastIndex();
        if (!whole || !overwritten.remove(node.id())) {
            return;
        }
        Optional<Configuration> latest = node.disk().latestConfiguration();
        require(
                latest.isEmpty() || latest.get().equals(status.configuration()),
                "configuration-in-effect",
                () -> String.format(
                        Locale.ROOT,
                        "%s uses the configuration %s, but the latest in its log is %s",
                        node,
                        status.configuration(),
                        latest));
    }

    private void leads(SimulatedNode node, long term) {
        NodeId before = leaders.putIfAbsent(term, node.id());
        if (before == null) {
            World world = cluster.world();
            if (world.trace().isReadable()) {
                world.trace().line(world.nowNanos(), node.id().value(), "leads term " + term);
            }
            cluster.nemesis().timedFaults().leaderAppears(node);
            onLeader.accept(node);
        }
        require(
                before == null || before.equals(node.id()),
                "election-safety",
                () -> String.format(Locale.ROOT, "%s and %s both lead term %d", before, node, term));
    }

    /** Called when a thread of a server has done some work. */
    void ran(SimulatedNode node, NodeStatus status) {
        if (status.commitIndex() > highestCommitIndex) {
            highestCommitIndex = status.commitIndex();
            cluster.nodes().stream().filter(other -> other != node).forEach(this::checkLease);
        } else if (status.commitIndex() < highestCommitIndex) {
            checkLease(node);
        }
        Observed before = observed.getOrDefault(node.id(), NOTHING);
        if (status.term() == before.term()
                && status.commitIndex() == before.commitIndex()
                && status.lastApplied() == before.lastApplied()
                // Usually it is the same object, which equals checks first. This runs after each round of every thread.
                && Objects.equals(status.configuration(), before.configuration())) {
            return;
        }
        require(
                status.term() >= before.term(),
                "term-monotonic",
                () -> String.format(Locale.ROOT, "%s goes from term %d to %d", node, before.term(), status.term()));
        require(
                status.commitIndex() >= before.commitIndex(),
                "commit-monotonic",
                () -> String.format(
                        Locale.ROOT,
                        "%s goes from commit index %d to %d",
                        node,
                        before.commitIndex(),
                        status.commitIndex()));
        require(
                status.lastApplied() <= status.commitIndex() && status.commitIndex() <= status.lastIndex(),
                "commit-monotonic",
                () -> String.format(
                        Locale.ROOT,
                        "%s has applied %d, committed %d, and its last is %d",
                        node,
                        status.lastApplied(),
                        status.commitIndex(),
                        status.lastIndex()));
        if (status.role() == Role.LEADER) {
            leads(node, status.term());
            votes.elected(node.id(), status, before.configuration());
            members.leads(
                    node.id(), status, status.term() == before.term() && status.commitIndex() > before.commitIndex());
            if (status.commitIndex() > before.commitIndex()) {
                commits(node, status, before);
            }
        }
        observed.put(
                node.id(),
                new Observed(status.term(), status.commitIndex(), status.lastApplied(), status.configuration()));
    }

    /** A read would be stale in this state, whether or not a client happens to send one. */
    private void checkLease(SimulatedNode node) {
        require(
                !node.hasReadLease() || node.status().orElseThrow().commitIndex() >= highestCommitIndex,
                "read-lease",
                () -> node + " holds a read lease, but another server has committed further, to " + highestCommitIndex);
    }

    /**
     * Checks that an entry that a leader commits is on the disks of a majority; in a joint configuration, of both
     * majorities.
     *
     * @param before the state that was seen just before. If the leader has changed its configuration since, it
     *     committed by the earlier one
     */
    private void commits(SimulatedNode node, NodeStatus status, Observed before) {
        long index = status.commitIndex();
        if (index > node.disk().lastIndex() || index < node.disk().firstIndex()) {
            return;
        }
        if (isHeld(status.configuration(), index, status.term())
                || isHeld(before.configuration(), index, status.term())) {
            // The leader's own disk may be the last to write the entry, and may still hold an older one that it
            // replaces.
            return;
        }
        long term = node.disk().termWritten(index);
        require(
                before.term() != status.term() || term == status.term(),
                "commit-own-term",
                () -> String.format(
                        Locale.ROOT,
                        "%s, leader of term %d, commits entry %d of term %d by counting",
                        node,
                        status.term(),
                        index,
                        term));
        require(
                isHeld(status.configuration(), index, term) || isHeld(before.configuration(), index, term),
                "commit-durable",
                () -> String.format(
                        Locale.ROOT,
                        "%s commits entry %d of term %d, which too few disks of %s hold",
                        node,
                        index,
                        term,
                        status.configuration()));
    }

    private boolean isHeld(Configuration configuration, long index, long term) {
        return Votes.isMajority(configuration, id -> holds(id, index, term));
    }

    private boolean holds(NodeId id, long index, long term) {
        SimulatedNode node = cluster.node(id);
        // A name that only an edited list has belongs to no machine.
        return node != null && node.disk().holdsDurably(index, term);
    }

    // ---- state machines --------------------------------------------------------------------------------------------

    void applying(SimulatedNode node, LogEntry entry) {
        World world = cluster.world();
        world.trace().event(world.nowNanos(), node.index() + 32, entry.index());
        require(
                entry.index() > base,
                "state-machine-safety",
                () -> node + " applies " + entry + ", but its cluster began with entry " + base);
        if (entry.index() <= committedEntries()) {
            LogEntry before = committed(entry.index());
            require(
                    before.equals(entry),
                    "state-machine-safety",
                    () -> String.format(Locale.ROOT, "%s applies %s, others %s", node, entry, before));
            return;
        }
        require(
                entry.index() == committedEntries() + 1,
                "state-machine-safety",
                () -> String.format(Locale.ROOT, "%s applies %s after %d entries", node, entry, committedEntries()));
        committed.add(new Committed(entry, node.status().map(NodeStatus::term).orElse(Long.MAX_VALUE)));
        members.committed(entry);
        stamps.committed(entry);
        powerCuts.committed(entry);
    }

    void applied(SimulatedNode node, LogEntry entry, byte[] result, StateMachine machine) {
        int resultHash = Arrays.hashCode(result);
        if (entry.index() > base + results.size()) {
            results.add(resultHash);
            onFirstApplied.accept(entry, result);
        } else {
            require(
                    results.get((int) (entry.index() - base) - 1) == resultHash,
                    "state-machine-safety",
                    () -> String.format(Locale.ROOT, "%s has another result for %s than others", node, entry));
        }
        if (entry.index() % HASH_EVERY == 0) {
            compareState(node, entry.index(), machine);
        }
    }

    /** Called when a snapshot has replaced the state of a server. */
    void restored(SimulatedNode node, StateMachine machine) {
        try (StateMachine.Snapshot cut = machine.cutSnapshot()) {
            require(
                    cut.index() <= committedEntries(),
                    "state-machine-safety",
                    () -> String.format(
                            Locale.ROOT,
                            "%s restores a snapshot of entry %d, but only %d are committed",
                            node,
                            cut.index(),
                            committedEntries()));
            compareState(node, cut.index(), machine);
        }
    }

    /** Checks that states at equal indexes are equal. */
    public void compareState(SimulatedNode node, long index, StateMachine machine) {
        long hash = StateHash.of(machine);
        cluster.world().trace().mix(hash);
        Long before = hashes.putIfAbsent(index, hash);
        require(
                before == null || before == hash,
                "state-hash",
                () -> String.format(Locale.ROOT, "%s has another state than others at index %d", node, index));
    }

    private void require(boolean condition, String invariant, Supplier<String> detail) {
        if (!condition) {
            throw cluster.world().fail(invariant, detail.get());
        }
    }
}
