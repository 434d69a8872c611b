package io.balsa.server.json;

import io.balsa.raft.port.ClusterHealth;
import java.util.Map;
import java.util.OptionalInt;

/** The fields of a cluster's health that the commands and the HTTP port show. */
public final class HealthJson {
    private HealthJson() {}

    /** For the failures, see {@link ClusterHealth#isHealthy(OptionalInt)}. */
    public static Map<String, Object> of(ClusterHealth health, OptionalInt failures) {
        return new JsonObject()
                .with("healthy", health.isHealthy(failures))
                .with("summary", health.summary(failures))
                .with("leader", health.leader().orElse(null))
                .with("voters", health.voters())
                .with("working", health.working())
                .with("survives", health.leader().isEmpty() ? 0 : Math.max(0, health.survives()))
                .with("problems", health.problems())
                .with("warnings", health.warnings());
    }
}
