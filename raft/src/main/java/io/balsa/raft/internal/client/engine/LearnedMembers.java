package io.balsa.raft.internal.client.engine;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which advertised addresses a client uses beside its configured ones. Owned by the loop.
 *
 * <p>From behind a tunnel or a load balancer, an advertised address may drop packets or lead to another cluster. So calls use it only after a
 * probe has reached its member there. A member that a configured address leads to is not learned, since that would bypass the user's proxy.
 */
final class LearnedMembers {
    private final List<String> configured;

    /** The advertised addresses, voters first. */
    private Map<NodeId, String> advertised = Map.of();

    /** For each address at which a member has responded, the one that this member advertised then. */
    private final Map<String, String> reached = new HashMap<>();

    /** The configured addresses at which the last probe found no member. */
    private final Set<String> unreachable = new HashSet<>();

    /** The leader in the last current status; null before the first. */
    private LeaderHint leader;

    private String clusterId = "";

    LearnedMembers(List<String> configured) {
        this.configured = configured;
    }

    /** A server that was removed, is cut off or is still joining may have an outdated list. */
    static boolean isCurrent(NodeStatus status) {
        return status.leader().isPresent()
                && status.exclusion().isEmpty()
                && status.configuration().isMember(status.id());
    }

    /** Takes the status of a server that the client trusts, and returns whether the addresses have changed. An outdated one only adds. */
    boolean update(String source, NodeStatus status) {
        Map<NodeId, String> before = advertised;
        Map<NodeId, String> addresses = new HashMap<>(before);
        addresses.putAll(status.clientAddresses());
        Set<NodeId> members = new LinkedHashSet<>();
        if (isCurrent(status)) {
            clusterId = status.clusterId();
            leader = status.leader().orElseThrow();
            members.add(leader.id());
            if (!leader.clientAddress().isEmpty()) {
                // The oldest servers report no other address.
                addresses.put(leader.id(), leader.clientAddress());
            }
        } else {
            members.addAll(before.keySet());
            addresses.putAll(before);
        }
        members.addAll(status.configuration().allVoters());
        members.addAll(status.configuration().members());

        Map<NodeId, String> after = new LinkedHashMap<>();
        for (NodeId member : members) {
            if (addresses.containsKey(member) && after.size() < MemberPoller.MAX_MEMBERS) {
                after.put(member, addresses.get(member));
            }
        }
        advertised = after;
        probed(source, status.id());
        reached.keySet().removeIf(address -> !keeps(address));
        return !after.equals(before);
    }

    /** Whether a status is of this cluster. Clusters with the same names still differ in the process of their leader, if servers report it. */
    boolean isOfThisCluster(NodeStatus status) {
        return leader != null
                && status.clusterId().equals(clusterId)
                && (!leader.canForward() || leader.equals(status.leader().orElse(null)));
    }

    /**
     * Returns whether the probe has found a member.
     *
     * @param node the node of this cluster that has responded at the address; null if none has
     */
    boolean probed(String address, NodeId node) {
        boolean isMember = node != null && advertised.containsKey(node);
        if (isMember) {
            reached.put(address, advertised.get(node));
            unreachable.remove(address);
        } else if (configured.contains(address)) {
            unreachable.add(address);
        }
        return isMember;
    }

    /** Whether a current member advertises an address, or has responded there. */
    boolean leadsToMember(String address) {
        return advertised.containsValue(address) || advertised.containsValue(reached.get(address));
    }

    /** Whether an address is configured, and was not probed yet. */
    boolean isUnprobed(String address) {
        return configured.contains(address) && !reached.containsKey(address) && !unreachable.contains(address);
    }

    /** Whether an address is configured or advertised. */
    boolean keeps(String address) {
        return configured.contains(address) || advertised.containsValue(address);
    }

    /** The addresses to probe; none if the configured ones lead to all members. */
    List<String> unconfirmed() {
        List<String> addresses = additional();
        if (!addresses.isEmpty()) {
            addresses.removeAll(usable());
            addresses.addAll(0, unadvertised());
        }
        return addresses;
    }

    /** The addresses that calls may use beside the configured ones. */
    List<String> usable() {
        List<String> addresses = additional();
        addresses.removeIf(address -> !address.equals(reached.get(address)));
        return addresses;
    }

    /** The configured addresses that learned ones have replaced: no member advertises them, or responds there. */
    List<String> retired() {
        List<String> addresses = unadvertised();
        addresses.retainAll(usable().isEmpty() ? Set.of() : unreachable);
        return addresses;
    }

    private List<String> unadvertised() {
        List<String> addresses = new ArrayList<>(configured);
        addresses.removeAll(advertised.values());
        return addresses;
    }

    private List<String> additional() {
        Set<String> addresses = new LinkedHashSet<>(advertised.values());
        for (String address : configured) {
            addresses.remove(address);
            addresses.remove(reached.get(address));
        }
        return new ArrayList<>(addresses);
    }
}
