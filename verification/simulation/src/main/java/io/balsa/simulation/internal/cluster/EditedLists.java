package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.simulation.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/**
 * The lists of nodes with which servers start. An operator edits them after the group was founded: a list gets shorter or longer, or a node in it
 * gets another name. The data of a server say who the members are, so this must not change anything.
 */
final class EditedLists {
    private static final int PERCENT = 40;
    private static final NodeId UNKNOWN = NodeId.of("n99");

    /** A scenario in which the membership does follow the lists. */
    interface Followed {
        Configuration listFor(SimulatedNode node);

        /** Called when a process starts. Returns the receiver of its peers' broadcasts. */
        BiConsumer<NodeId, byte[]> started(SimulatedNode node, SimulatedTransport transport);

        /** The port of a server that is starting or stopping, behind which no node runs. */
        Optional<SimulatedTransport> barePortOf(SimulatedNode node);
    }

    private final Cluster cluster;
    private final SplittableRandom random;
    private Optional<Configuration> rolledOut = Optional.empty();
    private Optional<Followed> followed = Optional.empty();

    EditedLists(Cluster cluster) {
        this.cluster = cluster;
        this.random = cluster.world().random("edited lists");
    }

    /** Gives every later start this list, also that of a new server which should have been told to join. */
    void rollOut(Configuration list) {
        rolledOut = Optional.of(list);
    }

    void follow(Followed scenario) {
        followed = Optional.of(scenario);
    }

    Optional<Followed> followed() {
        return followed;
    }

    /**
     * The list for the next start of a server.
     *
     * @param joins whether the server has joined the group, and needs no list
     */
    Configuration listFor(SimulatedNode node, boolean joins) {
        if (followed.isPresent()) {
            return followed.get().listFor(node);
        }
        if (rolledOut.isPresent()) {
            return rolledOut.get();
        }
        Configuration usual = joins ? Configuration.EMPTY : Configuration.of(cluster.firstVoters());
        boolean hasData = node.disk().hardState().term() > 0;
        boolean isEdited = cluster.plan().kinds().contains(Fault.EDITED_LIST)
                && !node.isStranger()
                && (hasData || (!joins && isFoundedByOthers()))
                && random.nextInt(100) < PERCENT;
        return isEdited ? edited(node, usual, hasData) : usual;
    }

    private Configuration edited(SimulatedNode node, Configuration usual, boolean hasData) {
        List<NodeId> edited = new ArrayList<>(usual.voters());
        edited.remove(node.id());
        // A server without data waits for all founders that it does not know yet. So its list may only get shorter.
        int choice = hasData ? random.nextInt(4) : 0;
        if (choice < 2) {
            edited.clear();
        } else if (choice == 2 && !edited.isEmpty()) {
            edited.remove(random.nextInt(edited.size()));
        }
        if (choice >= 2) {
            edited.add(UNKNOWN);
        }
        edited.add(node.id());
        cluster.nemesis().struck(Fault.EDITED_LIST);
        cluster.nemesis().note(node + " starts with the list " + edited);
        return Configuration.of(edited);
    }

    /** Whether a founder has taken part. It has met all others before. */
    private boolean isFoundedByOthers() {
        return cluster.firstVoters().stream()
                .anyMatch(id -> cluster.node(id).disk().hardState().term() > 0);
    }
}
