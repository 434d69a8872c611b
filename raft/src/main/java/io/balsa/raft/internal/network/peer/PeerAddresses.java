package io.balsa.raft.internal.network.peer;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.peers.HostAndPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The known addresses of each peer, the most likely first. They come from the operator's file, from the configurations of the groups and
 * from the peers themselves. Each of them may be outdated after a peer has moved. The newest address comes first, and so does an address
 * to which a connection has just succeeded. The others stay as alternatives. Thread-safe.
 */
final class PeerAddresses {
    /** One from each source, and one that worked before. */
    static final int MAX_PER_PEER = 4;

    private final Map<NodeId, List<HostAndPort>> known = new HashMap<>();
    private final Map<NodeId, HostAndPort> said = new HashMap<>();
    /** The latest {@link #names} of each peer that has connected. */
    private final Map<NodeId, List<String>> heard = new HashMap<>();

    /** Adds the newest address of a peer, or one to which a connection has succeeded. */
    synchronized void putFirst(NodeId peer, HostAndPort address) {
        List<HostAndPort> before = of(peer);
        if (!before.isEmpty() && before.get(0).equals(address)) {
            return;
        }
        List<HostAndPort> addresses = new ArrayList<>(before);
        addresses.remove(address);
        addresses.add(0, address);
        put(peer, addresses);
    }

    /** Adds an address that may be older than all others. */
    synchronized void putLast(NodeId peer, HostAndPort address) {
        List<HostAndPort> addresses = new ArrayList<>(of(peer));
        if (!addresses.contains(address)) {
            addresses.add(address);
            put(peer, addresses);
        }
    }

    private void put(NodeId peer, List<HostAndPort> addresses) {
        known.put(peer, List.copyOf(addresses.subList(0, Math.min(addresses.size(), MAX_PER_PEER))));
    }

    /**
     * Adds the address that an identified peer states for itself.
     *
     * @return whether it is new. Attempts to connect to another address are outdated then
     */
    synchronized boolean putSaid(NodeId peer, HostAndPort address) {
        if (address.equals(said.put(peer, address))) {
            // This server may be unable to connect to it, so the address that worked last stays the first.
            return false;
        }
        putFirst(peer, address);
        return true;
    }

    /** Whether a peer states this address for itself. */
    synchronized boolean isSaid(NodeId peer, HostAndPort address) {
        return address.equals(said.get(peer));
    }

    /** The addresses of a peer, the most likely first; empty if none is known. */
    synchronized List<HostAndPort> of(NodeId peer) {
        return known.getOrDefault(peer, List.of());
    }

    /** The names and hosts of all peers that have an address. */
    synchronized Set<String> names() {
        Set<String> names = new HashSet<>();
        known.forEach((peer, addresses) -> {
            names.add(peer.name());
            addresses.forEach(address -> names.add(address.host()));
        });
        return names;
    }

    /** Notes the {@link #names} that an identified peer knows. */
    synchronized void hear(NodeId peer, List<String> names) {
        heard.put(peer, names);
    }

    /**
     * Also the names that peers know. A node that is new or was down would otherwise reject a leader that it has yet to
     * learn of.
     */
    synchronized Set<String> namesWithHeard() {
        Set<String> names = names();
        heard.values().forEach(names::addAll);
        return names;
    }
}
