package io.balsa.raft.health;

import io.balsa.raft.logging.Log;
import io.balsa.raft.port.Health;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Logs a finding when it appears or becomes a problem, once a minute while it lasts, and when it is gone. Not thread-safe. */
public final class FindingLog {
    private static final Log LOG = Log.of(FindingLog.class);
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Logged(Health.Finding finding, long nanos) {}

    private final String prefix;
    private final Map<String, Logged> byPart = new HashMap<>();
    private long nowNanos;

    /** A log for a member of a group, whose name is empty unless the process has many. */
    public FindingLog(String group) {
        this.prefix = group.isEmpty() ? "" : "group '" + group + "': ";
    }

    /** Takes the current findings of one member. */
    public void update(List<Health.Finding> findings, long elapsedNanos) {
        nowNanos += elapsedNanos;
        for (Health.Finding finding : findings) {
            if (Part.OUTPUT.isNamedBy(finding) || Part.MEMBERSHIP.isNamedBy(finding)) {
                // The lines of many groups would displace others. The output reports its losses when it is back.
                // Pending membership changes are logged where they are planned.
                continue;
            }
            Logged before = byPart.get(finding.part());
            if (before == null
                    || nowNanos - before.nanos >= QUIET_NANOS
                    || (finding.isProblem() && !before.finding.isProblem())) {
                byPart.put(finding.part(), new Logged(finding, nowNanos));
                LOG.warn("{}{}", prefix, finding.detail());
            }
        }
        for (Logged logged : List.copyOf(byPart.values())) {
            String part = logged.finding.part();
            if (findings.stream().noneMatch(finding -> finding.part().equals(part))) {
                byPart.remove(part);
                LOG.info("{}node {} has recovered ({})", prefix, logged.finding.member(), part);
            }
        }
    }
}
