package io.balsa.raft.internal.network.peer;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.InvariantViolation;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.port.transport.GroupNames;
import io.balsa.raft.internal.port.transport.Identification;
import io.balsa.raft.internal.port.transport.Refusal;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The groups of this process, which share its connections. Thread-safe. */
final class GroupTable implements Introductions.Groups {
    /** All groups that have a transport, and those of them that have started. */
    private final Map<String, NettyGroupTransport> all = new ConcurrentHashMap<>();

    private final Map<String, NettyGroupTransport> started = new ConcurrentHashMap<>();
    private final StoppedGroups stopped = new StoppedGroups();
    private final UnknownGroups unknown;

    GroupTable(NodeId self) {
        this.unknown = new UnknownGroups(self);
    }

    /** Adds a group that has yet to start. Fails if there is one of this name. */
    void add(NettyGroupTransport group) {
        if (all.putIfAbsent(group.name(), group) != null) {
            throw GroupNames.taken(group.name());
        }
    }

    /** From now on the group receives messages. */
    void start(NettyGroupTransport group) {
        started.put(group.name(), group);
        stopped.started(group.name());
    }

    /** Returns false if the group was removed before. */
    boolean remove(NettyGroupTransport group) {
        if (started.remove(group.name(), group)) {
            stopped.stopped(group.name(), System.nanoTime());
        }
        return all.remove(group.name(), group);
    }

    /** All groups, whether they have started or not. */
    Collection<NettyGroupTransport> all() {
        return all.values();
    }

    Optional<NettyGroupTransport> find(String name) {
        return Optional.ofNullable(all.get(name));
    }

    /** The names of the groups that have started. */
    Collection<String> started() {
        return started.keySet();
    }

    /** See {@link StoppedGroups}. */
    List<Integer> stoppedHashes() {
        return stopped.hashes(System.nanoTime());
    }

    // ---- events on the connections ---------------------------------------------------------------------------------

    /** Hands a message to its group, or drops it if that group has not started here. */
    void deliver(String name, Message message) {
        NettyGroupTransport group = started.get(name);
        if (group == null) {
            unknown.drop(name, message);
        } else {
            group.deliver(message);
        }
    }

    /** The number of messages that were dropped since their group had not started here. */
    long droppedOfUnknownGroups() {
        return unknown.dropped();
    }

    void deliverReport(String name, NodeId peer, byte[] report) {
        NettyGroupTransport group = started.get(name);
        if (group != null) {
            group.deliverReport(peer, report);
        }
    }

    void damaged(String name, InvariantViolation damage) {
        NettyGroupTransport group = started.get(name);
        if (group != null) {
            group.damaged(damage);
        }
    }

    void unreachable(String name, NodeId peer) {
        NettyGroupTransport group = started.get(name);
        if (group != null) {
            group.unreachable(peer);
        }
    }

    /** See {@link BootstrapVerdict#ADDED}. */
    void added() {
        find(NettyGroupTransports.ONLY_GROUP).ifPresent(NettyGroupTransport::added);
    }

    /** @param stoppedThere the groups for which the sign does not count; see {@link StoppedGroups} */
    void signOfLife(NodeId peer, Set<Integer> stoppedThere) {
        for (NettyGroupTransport group : started.values()) {
            if (stoppedThere.isEmpty() || !stoppedThere.contains(StoppedGroups.hashOf(group.name()))) {
                group.signOfLife(peer);
            }
        }
    }

    void connected(NodeId peer) {
        started.values().forEach(group -> group.welcome(peer));
    }

    void refused(NodeId peer, Refusal refusal) {
        started.values().forEach(group -> group.refused(peer, refusal));
    }

    // ---- members ---------------------------------------------------------------------------------------------------

    /** The servers that were removed from every group. The connection to another one still serves some group. */
    Set<NodeId> removedFromAll() {
        Set<NodeId> fromAll = null;
        for (NettyGroupTransport group : started.values()) {
            if (fromAll == null) {
                fromAll = new HashSet<>(group.members().removed());
            } else {
                fromAll.retainAll(group.members().removed());
            }
            if (fromAll.isEmpty()) {
                // The usual case. Each start of a group asks, and must not visit all the others.
                break;
            }
        }
        return fromAll == null ? Set.of() : fromAll;
    }

    @Override
    public boolean isMember(NodeId peer) {
        return started.values().stream().anyMatch(group -> group.members().isMember(peer));
    }

    /** Whether a group has voters with the names of both servers. */
    boolean haveVoters(NodeId one, NodeId other) {
        return started.values().stream()
                .map(group ->
                        group.members().allVoters().stream().map(NodeId::name).toList())
                .anyMatch(voters -> voters.contains(one.name()) && voters.contains(other.name()));
    }

    /** Lets each group ignore the servers that were removed from it, and returns all of these servers. */
    Set<NodeId> ignoreRemoved() {
        Set<NodeId> removed = new HashSet<>();
        for (NettyGroupTransport group : started.values()) {
            group.ignoreRemoved();
            removed.addAll(group.members().removed());
        }
        return removed;
    }

    @Override
    public boolean areFounding() {
        return areAll(Identification.Stage.FOUNDING);
    }

    @Override
    public boolean areJoining() {
        return areAll(Identification.Stage.JOINING);
    }

    private boolean areAll(Identification.Stage stage) {
        return !all.isEmpty() && all.values().stream().allMatch(group -> group.stage() == stage);
    }

    @Override
    public BootstrapVerdict judgeBootstrap(NodeId peer, boolean hasMet) {
        NettyGroupTransport only = all.get(NettyGroupTransports.ONLY_GROUP);
        return only == null ? BootstrapVerdict.CONSENT : only.judgeBootstrap(peer, hasMet);
    }

    @Override
    public boolean isVoter(NodeId peer) {
        return started.values().stream().anyMatch(group -> group.members().isVoter(peer));
    }
}
