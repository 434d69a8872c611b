package io.balsa.simulation.internal.checkers;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.NodeStatus;
import io.balsa.simulation.internal.world.World;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The {@code Ledger}'s checks of the members of the group, including configurations that are not committed yet. */
public final class Members {
    private final World world;
    private final Set<LogEntry> uncommitted = new LinkedHashSet<>();
    private final Set<List<NodeId>> everVoters = new HashSet<>();
    private final Set<Long> termsWithCommit = new HashSet<>();
    private Configuration committed;
    private long committedIndex;

    public Members(World world, Configuration first) {
        this.world = world;
        this.committed = first;
        everVoters.add(first.voters());
    }

    /** Every set of voters that any log has had. A server on an old copy of its directory may still believe in any of them. */
    public Set<List<NodeId>> everVoters() {
        return everVoters;
    }

    public Configuration committed() {
        return committed;
    }

    /**
     * Called when a server has written or sent an entry.
     *
     * @return whether the entry holds a configuration that was not seen before
     */
    public boolean seen(LogEntry entry) {
        boolean isNew =
                entry.type() == EntryType.CONFIGURATION && entry.index() > committedIndex && uncommitted.add(entry);
        if (isNew) {
            everVoters.add(Configuration.decode(entry.payload()).voters());
        }
        return isNew;
    }

    public List<Configuration> possible(long commitIndex) {
        uncommitted.removeIf(entry -> entry.index() <= commitIndex);
        List<Configuration> possible = new ArrayList<>();
        possible.add(committed);
        uncommitted.forEach(entry -> possible.add(Configuration.decode(entry.payload())));
        return possible;
    }

    /**
     * Checks that a leader that is not a voter steps down once it has committed its latest configuration and an entry of its term. Until
     * then it may lead: a learner, or a server that is being removed, may be the only one that can win (thesis, section 4.2.2).
     *
     * @param commits whether the leader has just advanced its commit index
     */
    public void leads(NodeId leader, NodeStatus status, boolean commits) {
        if (commits) {
            termsWithCommit.add(status.term());
        }
        if (termsWithCommit.contains(status.term())
                && status.commitIndex() >= committedIndex
                && status.configuration().equals(committed)
                && !committed.isVoter(leader)) {
            throw world.fail(
                    "leader-is-voter",
                    String.format(
                            Locale.ROOT,
                            "%s still leads term %d, although it has committed %s",
                            leader,
                            status.term(),
                            committed));
        }
    }

    /**
     * Checks that voters change only through a joint configuration, that there is one change at a time, and that no
     * removed server returns.
     */
    public void committed(LogEntry entry) {
        if (entry.type() != EntryType.CONFIGURATION) {
            return;
        }
        Configuration before = committed;
        Configuration next = Configuration.decode(entry.payload());
        committed = next;
        committedIndex = entry.index();
        boolean stepwise = next.isJoint()
                ? !before.isJoint() && next.outgoingVoters().equals(before.voters())
                : next.voters().equals(before.voters());
        Set<NodeId> back = new HashSet<>(next.members());
        back.retainAll(before.removed());
        if (!stepwise || !back.isEmpty() || !next.removed().containsAll(before.removed())) {
            throw world.fail(
                    "membership", String.format(Locale.ROOT, "entry %d makes %s of %s", entry.index(), next, before));
        }
    }
}
