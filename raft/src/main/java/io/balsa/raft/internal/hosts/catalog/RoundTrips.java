package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds the peers whose messages this host has caught up with. Used with the catalog's lock held.
 *
 * <p>An entry that arrives after a call began may have been sent long before, and lack what another host has just acknowledged. So each call
 * also asks about a new, unused name. Every version responds to that and stores nothing, and a connection keeps its messages in order.
 */
final class RoundTrips {
    private static final String PREFIX = "balsa-round-trip-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9]{1,18}");

    private final GroupCatalog catalog;
    private final Map<NodeId, Long> completed = new TreeMap<>();
    private long latest;

    RoundTrips(GroupCatalog catalog) {
        this.catalog = catalog;
    }

    /** Returns the number of a new round trip to all peers. */
    long begin() {
        latest++;
        retry(catalog.host.peers());
        return latest;
    }

    void retry(Set<NodeId> peers) {
        peers.stream()
                .filter(peer -> completed.getOrDefault(peer, 0L) < latest)
                .forEach(peer -> catalog.send(peer, new Name(PREFIX + latest), true));
    }

    void received(NodeId from, CatalogMessage message) {
        if (!message.wantsResponse() && NAME.matcher(message.group()).matches()) {
            long number = Long.parseLong(message.group().substring(PREFIX.length()));
            // A higher one is from before this host's restart.
            if (number <= latest) {
                completed.merge(from, number, Math::max);
            }
        }
    }

    /** Those of some hosts whose messages from before a round trip have all arrived. */
    Set<NodeId> caughtUp(Set<NodeId> hosts, long number) {
        Set<NodeId> caughtUp = new TreeSet<>(hosts);
        caughtUp.removeIf(host -> !host.equals(catalog.self) && completed.getOrDefault(host, 0L) < number);
        return caughtUp;
    }
}
