package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.simulation.Fault;
import io.balsa.simulation.internal.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The faults of the {@link Nemesis} that concern whole data directories. Servers return with their old ids but without
 * their earlier promises. None of them may take part in the group again, no matter what the other servers do.
 */
public final class LostDirectories {
    private static final long MILLI = 1_000_000;
    private static final long LONGEST_NANOS = 6_000 * MILLI;
    private static final long EARLIEST_END_NANOS = 5_000 * MILLI;
    private static final long LATEST_END_NANOS = 20_000 * MILLI;

    private final Cluster cluster;
    private final World world;
    private final SplittableRandom random;
    private final Set<NodeId> oldCopies = new HashSet<>();
    private boolean majorityWiped;

    LostDirectories(Cluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.random = world.random("lost directories");
    }

    /** Wipes a majority some time after the group was founded, if the seed has that fault. */
    void begin() {
        if (cluster.plan().kinds().contains(Fault.WIPED_MAJORITY)) {
            world.after(random.nextLong(EARLIEST_END_NANOS, LATEST_END_NANOS), this::wipeMajority);
        }
    }

    /** Whether the group has lost most of its disks, and so can never serve again. */
    public boolean isMajorityWiped() {
        return majorityWiped;
    }

    /** Deletes the data directory of a server that the group can lose, and restarts the server. */
    boolean wipe(SimulatedNode node) {
        if (!isSoundVoter(node) || !canLose(node)) {
            return false;
        }
        node.wipe();
        cluster.nemesis().restartLater(node);
        return true;
    }

    /** Copies the directory of a stopped server, and later replaces the directory by that copy. */
    boolean restoreOldCopy(SimulatedNode node) {
        if (!isSoundVoter(node)) {
            return false;
        }
        node.kill();
        SimulatedNode.Copy copy = node.copyDirectory();
        node.start();
        world.after(random.nextLong(LONGEST_NANOS), () -> {
            if (!cluster.nemesis().isCalm() && restore(node, copy)) {
                cluster.nemesis().struck(Fault.OLD_COPY);
                cluster.nemesis().restartLater(node);
            }
        });
        return false;
    }

    /** Replaces a server's directory by an old copy, if the group can recognize the copy and do without the server. */
    boolean restore(SimulatedNode node, SimulatedNode.Copy copy) {
        if (!isSoundVoter(node) || !isKnownToAll(node, copy)) {
            return false;
        }
        oldCopies.add(node.id());
        if (!canLose(node)) {
            oldCopies.remove(node.id());
            return false;
        }
        node.restore(copy);
        return true;
    }

    /**
     * Whether no old copy can get a majority from servers that have lost their data, if more servers lose theirs. A copy does not know
     * that its configuration was replaced, so former configurations count too. Such a majority can't tell itself from a group whose
     * other servers are down.
     */
    boolean staysMinority(Set<NodeId> more) {
        return cluster.ledger().everVoters().stream()
                .filter(voters -> !Collections.disjoint(voters, oldCopies))
                .allMatch(voters -> voters.stream()
                                .filter(id -> more.contains(id) || runsWithoutItsData(id))
                                .count()
                        <= voters.size() / 2);
    }

    private boolean runsWithoutItsData(NodeId id) {
        return cluster.node(id).isRuined() && !cluster.node(id).isGoneForever();
    }

    /**
     * Whether the group can lose a server's data, and another founder remembers the other data directories. If all
     * founders lose their directories, nothing distinguishes them from new founders while they meet only each other.
     */
    private boolean canLose(SimulatedNode node) {
        return cluster.administrator().canMiss(Set.of(node.id()))
                && cluster.firstVoters().stream()
                        .map(cluster::node)
                        .anyMatch(founder -> founder != node && !founder.isRuined());
    }

    private boolean isKnownToAll(SimulatedNode node, SimulatedNode.Copy copy) {
        return cluster.nodes().stream()
                .filter(other -> other != node && !other.isRuined())
                .allMatch(other -> other.directory().knowsThatIsOld(node.id(), copy.directory())
                        || other.directory().hasHeardThatIsOld(node.id(), copy.directory()));
    }

    /**
     * Wipes most disks, and restarts their servers as if for the first time. One founder keeps its data. The rest of
     * the group's data is lost, and no other data may replace it.
     */
    private void wipeMajority() {
        Configuration configuration = cluster.ledger().configuration();
        List<NodeId> voters = new ArrayList<>(configuration.voters());
        Optional<NodeId> witness = cluster.firstVoters().stream()
                .filter(founder ->
                        voters.contains(founder) && !cluster.node(founder).isRuined())
                .findFirst();
        if (cluster.nemesis().isCalm() || !cluster.isFounded() || voters.size() < 2 || witness.isEmpty()) {
            return;
        }
        majorityWiped = true;
        cluster.nemesis().struck(Fault.WIPED_MAJORITY);
        voters.remove(witness.get());
        Collections.shuffle(voters, new Random(random.nextLong()));
        int most = voters.size() / 2 + 1;
        for (NodeId id : voters.subList(0, random.nextInt(most, voters.size() + 1))) {
            cluster.node(id).wipe();
            cluster.nemesis().restartLater(cluster.node(id));
        }
    }

    private boolean isSoundVoter(SimulatedNode node) {
        return cluster.isFounded()
                && !node.isRuined()
                && cluster.ledger().configuration().isVoter(node.id());
    }
}
