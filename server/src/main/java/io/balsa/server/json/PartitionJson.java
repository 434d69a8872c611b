package io.balsa.server.json;

import io.balsa.lock.internal.partition.GroupChanges.Change;
import io.balsa.lock.internal.partition.GroupReport;
import java.time.Duration;
import java.util.Map;

/** Describes partition groups in JSON. */
public final class PartitionJson {
    private PartitionJson() {}

    /** The fields that a list has for each group. */
    public static Map<String, Object> listed(GroupReport group) {
        return new JsonObject()
                .with("name", group.name())
                .with("count", group.count())
                .with("liveInstances", group.liveInstances())
                .with("unowned", group.unowned())
                .with("failing", group.failing())
                .with("moves", group.moves());
    }

    /** A group with its instances and partitions. */
    public static Map<String, Object> of(GroupReport group) {
        Map<String, Object> json = listed(group);
        json.put("instances", group.instances().stream().map(PartitionJson::of).toList());
        json.put(
                "partitions", group.partitions().stream().map(PartitionJson::of).toList());
        return json;
    }

    /** An operator's request that is stored. */
    public static Map<String, Object> of(Change change) {
        return new JsonObject()
                .with("summary", change.summary())
                .with("warning", change.warning().orElse(null));
    }

    private static Map<String, Object> of(GroupReport.InstanceRow instance) {
        return new JsonObject()
                .with("id", instance.id())
                .with("state", instance.state())
                .with("owned", instance.owned())
                .with("requestedCount", instance.count())
                .with(
                        "remainingMillis",
                        instance.remaining().map(Duration::toMillis).orElse(null));
    }

    private static Map<String, Object> of(GroupReport.PartitionRow partition) {
        return new JsonObject()
                .with("number", partition.number())
                .with("owner", partition.owner().orElse(null))
                .with("token", partition.token().orElse(null))
                .with("next", partition.next().orElse(null))
                .with("moves", partition.moves())
                .with("checkpoint", partition.checkpoint().orElse(null))
                .with("failure", partition.failure().orElse(null));
    }
}
