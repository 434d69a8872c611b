package io.balsa.raft.internal.members;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.port.ClientResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Which changes a node makes by itself while it leads, and what its messages therefore tell an operator. Thread-safe. */
public final class MemberPolicy implements MemberCommands {
    final boolean restoresLost;
    final SettingNames names;
    /** The names of those in this node's list. */
    final List<String> workers;

    private final boolean followsList;
    private final MemberCommands manual;
    private volatile Optional<String> pending = Optional.empty();
    /** For each peer that has announced its list, whether it is a worker there. */
    private final Map<NodeId, Boolean> announcedAsWorker = new ConcurrentHashMap<>();

    private volatile boolean awaitsShrink;
    private volatile boolean rejoinsByRestart;

    /** A policy whose messages name the {@code manual} commands for the changes that are not automatic. */
    public MemberPolicy(
            boolean followsList,
            boolean restoresLost,
            SettingNames names,
            MemberCommands manual,
            Collection<NodeId> workers) {
        this.workers = Announcement.namesOf(workers);
        this.followsList = followsList;
        this.restoresLost = restoresLost;
        this.names = names;
        this.manual = manual;
    }

    public boolean followsList() {
        return followsList;
    }

    /** Whether this node's list has a worker of that name. */
    public boolean isWorker(NodeId id) {
        return workers.contains(id.name());
    }

    /** The warning for a node that may bootstrap with these {@code listed} voters, if it would wait for none of the members that have its data. */
    public Optional<String> bootstrapRisk(Collection<NodeId> listed) {
        return listed.size() == 1 && !workers.isEmpty()
                ? Optional.of("it is the only voter in " + names.list
                        + ". If it loses its data and no worker responds at its next start,"
                        + " it bootstraps a second, empty cluster. List three voters, or set " + names.join
                        + " on it once the cluster exists")
                : Optional.empty();
    }

    /** Notes whether a peer's own list has it as a worker. */
    void noteRole(NodeId peer, Announcement list) {
        announcedAsWorker.put(peer, list.workers().contains(peer.name()));
    }

    /** Lets a request to add a node succeed if a leader was faster, however it spells the address. The learner keeps the one that it has. */
    public MembershipChange resolve(MembershipChange change, Configuration members) {
        return change instanceof MembershipChange.AddLearner add
                        && members.isLearner(add.id())
                        && announcedAsWorker.containsKey(add.id())
                        && !members.addresses().containsValue(add.address())
                ? new MembershipChange.AddLearner(add.id(), members.addresses().getOrDefault(add.id(), ""))
                : change;
    }

    /** Why an operator may not make this change: it would promote a worker. */
    public Optional<ClientResponse> objectionTo(MembershipChange change) {
        if (change instanceof MembershipChange.Replace replace) {
            // A voter that has lost its data first takes its former place, whatever its role is to be.
            boolean isRejoin = replace.voter().name().equals(replace.learner().name());
            return isRejoin ? Optional.empty() : objectionTo(new MembershipChange.Promote(replace.learner()));
        }
        return change instanceof MembershipChange.Promote promote && announcedAsWorker.getOrDefault(promote.id(), false)
                ? Optional.of(new ClientResponse.Refused(
                        false,
                        promote.id() + " is a worker, so it stays a learner; to let it vote, change its role in "
                                + names.list + " of all nodes, and restart them",
                        ClientResponse.Code.WORKER_PROMOTION))
                : Optional.empty();
    }

    /** Whether a removed node that lists itself sets its data aside when it starts, and rejoins. */
    boolean readmitsRemoved() {
        return followsList && restoresLost;
    }

    /** Whether this node must restart if a peer reports its removal, because that happened before this run. */
    public boolean rejoinsByRestart() {
        return rejoinsByRestart;
    }

    public void setRejoinsByRestart(boolean rejoins) {
        rejoinsByRestart = rejoins;
    }

    void setAwaitsShrink(boolean awaits) {
        awaitsShrink = awaits;
    }

    /** Why a node that can serve is not ready yet: the next step of a rollout would cost the quorum. */
    public Optional<String> obstacleToRollout(NodeId self, Configuration members) {
        // A program may wait for the learner to be ready before it requests the replacement itself.
        boolean isReplacedByOthers = restoresLost || names != SettingNames.JAVA;
        if (isReplacedByOthers
                && self.isOnNewDisk()
                && members.allVoters().stream()
                        .anyMatch(voter -> !voter.equals(self) && voter.name().equals(self.name()))) {
            return Optional.of(
                    "it has lost its data, and has yet to replace its former instance as a voter: " + restore(self));
        }
        return awaitsShrink
                ? Optional.of("the quorum still needs voters that are leaving " + names.list
                        + "; keep them running until the leader has demoted them")
                : Optional.empty();
    }

    /** The changes that are pending, and why. */
    public Optional<String> pending() {
        return pending;
    }

    void setPending(Optional<String> changes) {
        pending = changes;
    }

    @Override
    public String addAny() {
        return followsList
                ? "the leader adds it if all nodes have " + names.follow
                        + "; a leader of an earlier version adds no worker, and waits until the node is in "
                        + names.list + " of a majority of the voters"
                : manual.addAny();
    }

    @Override
    public String add(NodeId member, Optional<String> address) {
        return followsList ? addAny() : manual.add(member, address);
    }

    @Override
    public String remove(NodeId member) {
        return manual.remove(member);
    }

    @Override
    public String restore(NodeId member) {
        return restoresLost
                ? "a leader with " + names.restore + " does that by itself; otherwise " + manual.restore(member)
                : manual.restore(member);
    }

    @Override
    public Optional<String> restoreAll() {
        return manual.restoreAll();
    }

    @Override
    public String wayBack(NodeId member) {
        if (!restoresLost) {
            return manual.wayBack(member);
        }
        return followsList
                ? "start it with an empty data directory if it is to be a member: it rejoins while it is in "
                        + names.list + ", and after a removal it sets its old data aside by itself"
                : "start it with an empty data directory: a voter then rejoins by itself, and any other node by "
                        + manual.restore(member);
    }
}
