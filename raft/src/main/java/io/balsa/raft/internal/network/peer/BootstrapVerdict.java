package io.balsa.raft.internal.network.peer;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.transport.Identification;

/**
 * A server's response to a peer that has no data, and wants to bootstrap a cluster with it.
 *
 * <p>A server with data consents only to a voter that it has met. The initial members meet before any of them has data, and a later member becomes a
 * voter only after it has caught up. So that peer is a slow initial member, or has lost its directory, which {@code KnownPeers} detects. Any other peers
 * could form a majority of their own list, and elect a leader with an empty log.
 */
public enum BootstrapVerdict {
    CONSENT,
    /** The cluster exists, and has added the peer as a learner. The peer may connect, but must join instead of bootstrapping. */
    ADDED,
    /** The cluster exists without the peer. */
    NOT_A_MEMBER,
    /** This server bootstraps too, from a list without the peer. */
    NOT_LISTED,
    /** This server has no data either, and its list conflicts with that of the peer. */
    OTHER_LIST,
    /** The peer is a voter that this server has never met, so it can't tell whether the peer has lost its data. */
    NOT_MET,
    /** This server belongs to a cluster, and does not know its members yet. */
    UNKNOWN;

    /**
     * The verdict of a server in this stage, which knows these members.
     *
     * @param hasMet whether it knows a data directory under the ID of the peer
     */
    public static BootstrapVerdict of(Identification.Stage stage, Configuration members, NodeId peer, boolean hasMet) {
        if (stage == Identification.Stage.JOINING) {
            // It may be listed as an initial member. Introductions compares the two lists.
            return CONSENT;
        }
        if (members.isEmpty()) {
            return UNKNOWN;
        }
        if (stage == Identification.Stage.FOUNDING) {
            return members.isVoter(peer) ? CONSENT : NOT_LISTED;
        }
        if (members.isVoter(peer)) {
            return hasMet ? CONSENT : NOT_MET;
        }
        return members.isMember(peer) ? ADDED : NOT_A_MEMBER;
    }

    /** The verdict for a peer that says whether it would join an existing cluster, and wait there until the leader adds it. */
    public BootstrapVerdict orJoin(boolean mayJoin) {
        return mayJoin && this == NOT_A_MEMBER ? ADDED : this;
    }
}
