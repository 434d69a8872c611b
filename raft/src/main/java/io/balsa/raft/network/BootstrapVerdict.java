package io.balsa.raft.network;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Identification;

/**
 * A server's response to a peer that has no data, and wants to bootstrap a cluster with it.
 *
 * <p>Only a server that knows the peer as a voter consents. A later member becomes a voter only after it has caught up, so a voter without data is an
 * initial member, or has lost its directory, which {@code KnownPeers} detects. Any other peers could form a majority of their own list, and elect a
 * leader with an empty log.
 */
public enum BootstrapVerdict {
    CONSENT,
    /** The cluster exists, and has added the peer as a learner. The peer may connect, but must join instead of bootstrapping. */
    ADDED,
    /** The cluster exists without the peer. */
    NOT_A_MEMBER,
    /** This server bootstraps too, from a list without the peer. */
    NOT_LISTED,
    /** This server does not know the members yet. */
    UNKNOWN;

    /** The verdict of a server in this stage, which knows these members. */
    public static BootstrapVerdict of(Identification.Stage stage, Configuration members, NodeId peer) {
        if (stage == Identification.Stage.JOINING || members.isEmpty()) {
            return UNKNOWN;
        }
        if (members.isVoter(peer)) {
            return CONSENT;
        }
        if (stage == Identification.Stage.FOUNDING) {
            return NOT_LISTED;
        }
        return members.isMember(peer) ? ADDED : NOT_A_MEMBER;
    }
}
