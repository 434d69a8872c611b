package io.balsa.server.json;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.MemoryUse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.StateSize;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Describes the members of a cluster in JSON. */
public final class MemberJson {
    private MemberJson() {}

    /** How far the log of a node reaches, and how much of its memory and connections is in use. */
    public static Map<String, Object> log(NodeStatus status) {
        return new JsonObject()
                .with("commitIndex", status.commitIndex())
                .with("lastApplied", status.lastApplied())
                .with("lastIndex", status.lastIndex())
                .with("firstIndex", status.firstIndex())
                .with("snapshotIndex", status.snapshotIndex())
                .withPresent("stateBytes", status.stateSize().map(StateSize::bytes))
                .withPresent("maxStateBytes", status.stateSize().map(StateSize::maxBytes))
                .withPresent("memory", status.memory().map(MemberJson::memory))
                .withPresent("connections", status.connections().map(MemberJson::connections));
    }

    private static Map<String, Object> memory(MemoryUse use) {
        Map<String, Object> shares = new JsonObject();
        use.shares()
                .forEach(share -> shares.put(
                        share.name(),
                        new JsonObject().with("usedBytes", share.usedBytes()).with("limitBytes", share.limitBytes())));
        Map<String, Object> state = new JsonObject();
        use.state().forEach(part -> state.put(part.name(), part.bytes()));
        return new JsonObject()
                .with("heapBytes", use.heapBytes())
                .with("shares", shares)
                .with("stateBytes", state);
    }

    private static Map<String, Object> connections(ConnectionCounts counts) {
        return new JsonObject()
                .with("open", counts.open())
                .with("max", counts.max())
                .with("rejected", counts.rejected());
    }

    /** What the cluster knows of a member. Only the leader knows how far its log reaches. */
    public static Map<String, Object> of(NodeId id, NodeStatus status, Map<NodeId, Map<String, String>> metadata) {
        Map<String, Object> json = new JsonObject()
                .with("id", id)
                .with("role", roleOf(id, status.configuration()))
                .with("address", status.configuration().addresses().getOrDefault(id, ""))
                .withPresent(
                        "clientAddress",
                        Optional.ofNullable(status.clientAddresses().get(id)))
                .with("leader", leads(id, status))
                .withPresent("metadata", Optional.ofNullable(metadata.get(id)));
        progressOf(id, status).ifPresent(progress -> {
            json.put("matchIndex", progress.matchIndex());
            json.put("caughtUp", progress.caughtUp());
            json.put("mode", modeOf(progress));
            json.put("silentMillis", progress.silentMillis());
            json.put("roundTripMillis", progress.roundTripMillis());
        });
        return json;
    }

    public static boolean leads(NodeId id, NodeStatus status) {
        return status.leader().map(LeaderHint::id).equals(Optional.of(id));
    }

    public static Optional<MemberProgress> progressOf(NodeId id, NodeStatus status) {
        return status.progress().stream()
                .filter(progress -> progress.id().equals(id))
                .findFirst();
    }

    public static String modeOf(MemberProgress progress) {
        return progress.mode().toLowerCase(Locale.ROOT);
    }

    public static String roleOf(NodeId id, Configuration configuration) {
        if (configuration.isLearner(id)) {
            return "learner";
        } else if (!configuration.voters().contains(id)) {
            return "leaving";
        } else if (configuration.isJoint() && !configuration.outgoingVoters().contains(id)) {
            return "entering";
        }
        return "voter";
    }
}
