package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;

/**
 * A request for a new replica. It names replicas, not hosts, so a late copy can't affect their successors.
 *
 * @param leaving the voter that it replaces; empty to add a voter
 */
public record Move(NodeId joining, String address, Optional<NodeId> leaving) {
    static final Comparator<Move> ORDER = Comparator.comparing(Move::joining)
            .thenComparing(Move::address)
            .thenComparing(move -> move.leaving().map(NodeId::value).orElse(""));

    /** The id of a host's next replica. Raft never readmits an id, since its votes and its log are gone. Empty if the name is too long. */
    public static Optional<NodeId> nextReplicaOn(NodeId host, Configuration members) {
        int generation = members.removed().stream()
                .filter(id -> Incarnation.hostOf(id).equals(host))
                .mapToInt(Move::generationOf)
                .max()
                .orElse(0);
        return nextReplicaOn(host, generation, members);
    }

    /** The ID ends in four digits for the generation of the host's data directory, and four that count its replicas of this group. */
    static Optional<NodeId> nextReplicaOn(NodeId host, int generation, Configuration members) {
        long earlier = members.removed().stream()
                .filter(id -> Incarnation.hostOf(id).equals(host) && generationOf(id) == generation)
                .count();
        return generation == 0 && earlier == 0
                ? Optional.of(host)
                : host.onNewDisk(String.format(Locale.ROOT, "%04x%04x", generation, earlier));
    }

    static int generationOf(NodeId replica) {
        String id = replica.value();
        return replica.isOnNewDisk() ? HexFormat.fromHexDigits(id, id.length() - 8, id.length() - 4) : 0;
    }

    /** Whether it has succeeded or was cancelled. All later members of the group agree. */
    boolean isOver(Configuration members) {
        return members.isVoter(joining) || members.removed().contains(joining);
    }

    MembershipChange nextStep(Configuration members) {
        if (!members.isLearner(joining)) {
            return new MembershipChange.AddLearner(joining, address);
        } else if (leaving.isEmpty()) {
            return new MembershipChange.Promote(joining);
        }
        // Otherwise another move has replaced that voter.
        return members.isVoter(leaving.get())
                ? new MembershipChange.Replace(leaving.get(), joining)
                : new MembershipChange.Remove(joining);
    }
}
