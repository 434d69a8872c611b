package io.balsa.spring.actuator;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.NodeStatus;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.Session;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;

/** Shows operators the members of the cluster, the role of this application's node, and the locks that are held. */
@Endpoint(id = "balsa")
public class BalsaEndpoint {
    /** The largest number of locks, holders or waiters in one answer. The others are only counted. */
    static final int MOST = 100;

    private final Session session;
    private final Optional<CoordinationNode> node;
    private final ClusterView cluster;

    BalsaEndpoint(Optional<CoordinationNode> node, Session session) {
        this.session = session;
        this.node = node;
        this.cluster = new ClusterView(node, session);
    }

    /** The cluster, and the first {@value #MOST} locks by name. */
    @ReadOperation
    public Map<String, Object> overview() {
        Map<String, Object> overview = cluster.summary();
        node.ifPresent(own -> overview.put("members", members(own)));
        try {
            List<LockInfo> locks = session.locks().list("", MOST + 1);
            overview.put(
                    "locks",
                    locks.stream().limit(MOST).map(BalsaEndpoint::summary).toList());
            overview.put("moreLocks", locks.size() > MOST);
        } catch (RequestException e) {
            overview.put("locks", "unknown: " + e.getMessage());
        }
        return overview;
    }

    private static List<Map<String, Object>> members(CoordinationNode node) {
        NodeStatus status = node.status();
        Map<NodeId, Map<String, String>> metadata = node.metadata();
        Set<NodeId> reachable = node.reachableMembers();
        return status.configuration().members().stream()
                .map(id -> {
                    Map<String, Object> member = new LinkedHashMap<>();
                    member.put("id", id.toString());
                    member.put("address", status.configuration().addresses().get(id));
                    member.put("votes", status.configuration().isVoter(id));
                    member.put(
                            "leads",
                            status.leader()
                                    .filter(leader -> leader.id().equals(id))
                                    .isPresent());
                    member.put("reachable", reachable.contains(id));
                    if (metadata.containsKey(id)) {
                        member.put("metadata", metadata.get(id));
                    }
                    status.progress().stream()
                            .filter(progress -> progress.id().equals(id))
                            .findFirst()
                            .ifPresent(progress -> describe(progress, status.lastIndex(), member));
                    return member;
                })
                .toList();
    }

    private static void describe(MemberProgress progress, long lastIndex, Map<String, Object> member) {
        member.put("entriesBehind", Math.max(0, lastIndex - progress.matchIndex()));
        member.put("silentMillis", progress.silentMillis());
    }

    private static Map<String, Object> summary(LockInfo lock) {
        Map<String, Object> summary = new LinkedHashMap<>();
        summary.put("name", lock.name());
        summary.put("mode", lock.mode());
        lock.holder().ifPresent(holder -> summary.put("holder", holder(holder)));
        summary.put("holders", lock.holderCount());
        summary.put("waiters", lock.waiterCount());
        return summary;
    }

    private static Map<String, Object> holder(LockInfo.Holder holder) {
        Map<String, Object> described = new LinkedHashMap<>();
        described.put("client", holder.clientName());
        described.put("token", holder.id().token());
        described.put("lease", holder.id().toString());
        described.put("heldMillis", holder.held().toMillis());
        described.put("remainingMillis", holder.remaining().toMillis());
        return described;
    }

    /**
     * One lock, with the first {@value #MOST} of its holders and waiters.
     *
     * @param name the parts of its name between slashes
     */
    @ReadOperation
    public Map<String, Object> lock(@Selector(match = Selector.Match.ALL_REMAINING) String... name) {
        LockInfo lock = session.locks().show(String.join("/", name));
        Map<String, Object> described = summary(lock);
        described.remove("holder");
        described.put(
                "holders",
                lock.holders().stream().limit(MOST).map(BalsaEndpoint::holder).toList());
        described.put("holderCount", lock.holderCount());
        described.put(
                "waiters",
                lock.waiters().stream().limit(MOST).map(BalsaEndpoint::waiter).toList());
        described.put("waiterCount", lock.waiterCount());
        return described;
    }

    private static Map<String, Object> waiter(LockInfo.Waiter waiter) {
        Map<String, Object> described = new LinkedHashMap<>();
        described.put("client", waiter.clientName());
        waiter.waiting().ifPresent(waiting -> described.put("waitingMillis", waiting.toMillis()));
        described.put("remainingMillis", waiter.remaining().toMillis());
        return described;
    }
}
