package io.balsa.raft.internal.core;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The leader's side of membership changes (section 6 of the paper; thesis, chapter 4). Adding or removing a learner takes
 * one log entry. Every change of voters, even of a single one, uses a joint configuration. A new leader completes the change
 * that an earlier leader began.
 */
final class MembershipChanger {
    private static final long NO_REQUEST = Long.MIN_VALUE;

    private final ServerState server;
    private final Replication replication;
    private long requestId = NO_REQUEST;
    /** The voter that the request in flight keeps as a learner. Released versions can't read a joint configuration that says so. */
    private Optional<NodeId> demoted = Optional.empty();

    MembershipChanger(ServerState server, Replication replication) {
        this.server = server;
        this.replication = replication;
    }

    /** Appends the first entry of a change, or refuses it with a reason. */
    void start(Input.ChangeMembership request) {
        Configuration current = server.configuration();
        if (!replication.hasCommittedInTerm()) {
            // Otherwise two leaders could change the same configuration in two ways whose majorities do not overlap.
            // This is the bug in single-server changes that Ongaro reported in 2015.
            refuse(request, Ready.Refusal.Reason.NOT_YET, "this leader has not committed an entry of its term yet");
        } else if (isUnderWay()) {
            refuse(request, Ready.Refusal.Reason.NOT_YET, "another change is under way: " + current);
        } else {
            Verdict verdict = judge(request.change(), current);
            if (verdict.refusal != null) {
                refuse(request, verdict.refusal, verdict.detail);
            } else if (verdict.next.equals(current)) {
                server.outbox.outcome(request.requestId(), Ready.Outcome.Result.DONE);
            } else if (!ConfigurationCodec.hasRoomFor(verdict.next)) {
                refuse(request, Ready.Refusal.Reason.INVALID, whyTooLarge(current));
            } else if (!hasLiveMajority(verdict.next)) {
                refuse(request, Ready.Refusal.Reason.NOT_YET, whyWithoutMajority(verdict.next));
            } else {
                requestId = request.requestId();
                demoted = request.change() instanceof MembershipChange.Demote demote
                        ? Optional.of(demote.id())
                        : Optional.empty();
                replication.appendConfiguration(verdict.next);
            }
        }
    }

    private boolean isUnderWay() {
        return server.configuration().isJoint() || server.log.configurationIndex() > server.log.commitIndex();
    }

    /**
     * Appends a configuration with the same members at other addresses. Does nothing if the leader cannot append one yet.
     */
    void correctAddresses(Map<NodeId, String> addresses) {
        Configuration corrected = server.configuration().withAddresses(addresses);
        if (replication.hasCommittedInTerm() && !isUnderWay() && !corrected.equals(server.configuration())) {
            replication.appendConfiguration(corrected);
        }
    }

    /**
     * Whether a majority of the new voters has answered within the last election timeout. Without it, the group would stop
     * as soon as their majority is needed. Removing a voter that does not answer remains possible, because this check looks
     * only at the voters that stay.
     */
    private boolean hasLiveMajority(Configuration next) {
        int voters = next.voters().size();
        return !next.isJoint() || voters - silentOf(next).size() >= Quorum.majority(voters);
    }

    private List<NodeId> silentOf(Configuration next) {
        return next.voters().stream().filter(replication::isSilent).toList();
    }

    private String whyWithoutMajority(Configuration next) {
        return "of the voters " + next.voters() + " that this change leaves, " + silentOf(next)
                + " don't answer, so there would be no majority; start them again, or remove them first";
    }

    private static String whyTooLarge(Configuration current) {
        return "this group remembers the ids of " + current.removed().size()
                + " removed servers, and has no room for more changes; restore its state from a backup as a new cluster";
    }

    private void refuse(Input.ChangeMembership request, Ready.Refusal.Reason reason, String detail) {
        server.outbox.refused(request.requestId(), reason, detail);
    }

    /**
     * The configuration to which a change leads. If the change is already done, this is the current configuration, so a
     * client may repeat its request.
     */
    private Verdict judge(MembershipChange change, Configuration current) {
        return switch (change) {
            case MembershipChange.AddLearner add -> addLearner(add, current);
            case MembershipChange.Promote promote -> promote(promote.id(), current);
            case MembershipChange.Demote demote ->
                current.isLearner(demote.id()) ? Verdict.of(current) : withoutVoter(demote.id(), current);
            case MembershipChange.Remove remove -> remove(remove.id(), current);
            case MembershipChange.Move move -> move(move, current);
            case MembershipChange.Replace replace -> replace(replace, current);
        };
    }

    private static Verdict addLearner(MembershipChange.AddLearner add, Configuration current) {
        NodeId id = add.id();
        if (current.removed().contains(id)) {
            return Verdict.invalid(
                    id + " was removed from this group, so add its server under a new ID and without data. To keep its"
                            + " name, start it empty, restart it if it asks for that, and add it once it waits");
        }
        if (current.isMember(id)) {
            boolean same = current.addresses().getOrDefault(id, "").equals(add.address());
            return current.isLearner(id) && same
                    ? Verdict.of(current)
                    : Verdict.invalid(
                            id + " is a member already" + at(current.addresses().get(id)));
        }
        return at(id, add.address(), current, NextConfiguration.withLearner(current, id, add.address()));
    }

    private static Verdict move(MembershipChange.Move move, Configuration current) {
        return current.isMember(move.id())
                ? at(
                        move.id(),
                        move.address(),
                        current,
                        NextConfiguration.withAddress(current, move.id(), move.address()))
                : Verdict.invalid(move.id() + " is not a member of this group");
    }

    /** The next configuration, unless another member has the same address. */
    private static Verdict at(NodeId id, String address, Configuration current, Configuration next) {
        for (Map.Entry<NodeId, String> other : current.addresses().entrySet()) {
            // A server that comes back without its data has the address of the member that it replaces.
            if (!address.isEmpty()
                    && other.getValue().equals(address)
                    && !other.getKey().name().equals(id.name())) {
                return Verdict.invalid(other.getKey() + " is reached at " + address + " already");
            }
        }
        return Verdict.of(next);
    }

    private static String at(String address) {
        return address == null || address.isEmpty() ? "" : ", at " + address;
    }

    private Verdict promote(NodeId id, Configuration current) {
        if (current.isVoter(id)) {
            return current.learners().stream()
                    .filter(learner -> learner.name().equals(id.name()))
                    .findFirst()
                    .map(learner -> Verdict.invalid(id.value() + " votes already; to let the learner " + learner.value()
                            + " vote in its place, replace the one by the other"))
                    .orElse(Verdict.of(current));
        }
        if (!current.isLearner(id)) {
            return Verdict.invalid(id + " is not a learner of this group");
        }
        if (!replication.hasCaughtUp(id)) {
            return lagging(id);
        }
        List<NodeId> voters = new ArrayList<>(current.voters());
        voters.add(id);
        return Verdict.of(NextConfiguration.joint(current, voters));
    }

    private static Verdict remove(NodeId id, Configuration current) {
        if (current.removed().contains(id)) {
            return Verdict.of(current);
        }
        if (current.isLearner(id)) {
            return Verdict.of(NextConfiguration.withoutLearner(current, id));
        }
        return withoutVoter(id, current);
    }

    private static Verdict withoutVoter(NodeId id, Configuration current) {
        if (!current.isVoter(id)) {
            return Verdict.invalid(id + " is not a member of this group");
        }
        if (current.voters().size() == 1) {
            return Verdict.invalid(id + " is the only voter of this group");
        }
        List<NodeId> voters = new ArrayList<>(current.voters());
        voters.remove(id);
        return Verdict.of(NextConfiguration.joint(current, voters));
    }

    private Verdict replace(MembershipChange.Replace replace, Configuration current) {
        NodeId leaving = replace.voter();
        NodeId coming = replace.learner();
        if (current.removed().contains(leaving) && current.voters().contains(coming)) {
            return Verdict.of(current);
        }
        if (!current.isVoter(leaving)) {
            return Verdict.invalid(leaving + " is not a voter of this group");
        }
        if (!current.isLearner(coming)) {
            return Verdict.invalid(coming + " is not a learner of this group; add it first");
        }
        if (!replication.hasCaughtUp(coming)) {
            return lagging(coming);
        }
        List<NodeId> voters = new ArrayList<>(current.voters());
        voters.remove(leaving);
        voters.add(coming);
        return Verdict.of(NextConfiguration.joint(current, voters));
    }

    private Verdict lagging(NodeId id) {
        return new Verdict(
                null,
                Ready.Refusal.Reason.NOT_YET,
                "the log of " + id + " has not caught up: it has " + replication.matchIndexOf(id) + " of "
                        + server.log.lastIndex() + " entries");
    }

    /**
     * Continues a change once the latest configuration is committed. After a joint configuration the final one follows.
     * After the final one, the client gets its answer.
     *
     * @return whether this server is no longer a voter and must step down, so that another server leads
     */
    boolean advance() {
        Configuration current = server.configuration();
        if (!replication.hasCommittedInTerm() || server.log.configurationIndex() > server.log.commitIndex()) {
            return false;
        }
        if (current.isJoint()) {
            replication.appendConfiguration(demoted.map(voter -> NextConfiguration.afterDemotion(current, voter))
                    .orElseGet(() -> NextConfiguration.afterJoint(current)));
            return false;
        }
        replication.forgetRemovedServers();
        if (requestId != NO_REQUEST) {
            server.outbox.outcome(requestId, Ready.Outcome.Result.DONE);
            requestId = NO_REQUEST;
        }
        return !current.isVoter(server.self);
    }

    /**
     * Answers the client when this server loses its leadership. The next leader may or may not have the change in its log.
     */
    void leadershipEnded() {
        demoted = Optional.empty();
        if (requestId != NO_REQUEST) {
            server.outbox.outcome(requestId, Ready.Outcome.Result.UNKNOWN);
            requestId = NO_REQUEST;
        }
    }

    private record Verdict(Configuration next, Ready.Refusal.Reason refusal, String detail) {
        static Verdict of(Configuration next) {
            return new Verdict(next, null, "");
        }

        static Verdict invalid(String detail) {
            return new Verdict(null, Ready.Refusal.Reason.INVALID, detail);
        }
    }
}
