package io.balsa.server.command.status;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.SecurityReport;
import io.balsa.server.command.shared.Output;
import io.balsa.server.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What {@code balsa status} says about each node's mode, keys and clients. */
final class SecurityTable {
    private static final String UNKNOWN = "?";

    private SecurityTable() {}

    /**
     * A table with a row per member, so that a check can't overlook one that has not reported.
     *
     * @return empty if none has
     */
    static List<String> lines(Collection<NodeId> members, Map<NodeId, SecurityReport> reports) {
        if (reports.isEmpty()) {
            return List.of();
        }
        Set<NodeId> nodes = new TreeSet<>(members);
        nodes.addAll(reports.keySet());
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("NODE", "ACCEPTS", "DIALS", "TRUSTS", "SIGNS", "CLIENTS BY KEY"));
        for (NodeId node : nodes) {
            SecurityReport report = reports.get(node);
            rows.add(
                    report == null
                            ? List.of(node.toString(), UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN)
                            : row(node, report));
        }
        return Output.table(rows);
    }

    private static List<String> row(NodeId node, SecurityReport report) {
        List<String> clients = new ArrayList<>();
        report.clients()
                .forEach((key, count) ->
                        clients.add(key.equals(SecurityReport.PLAINTEXT) ? 0 : clients.size(), key + "=" + count));
        return List.of(
                node.toString(),
                String.join(",", report.accepts()),
                report.dials(),
                report.trustedKeys().isEmpty() ? "-" : String.join(",", report.trustedKeys()),
                report.signingKey().orElse("-"),
                String.join(" ", clients));
    }

    static Map<String, Object> json(SecurityReport report) {
        Map<String, Object> byKey = new TreeMap<>(report.clients());
        byKey.remove(SecurityReport.PLAINTEXT);
        byKey.remove(SecurityReport.NO_CERTIFICATE);
        return new JsonObject()
                .with("accepts", report.accepts())
                .with("dials", report.dials())
                .with("trustedKeys", report.trustedKeys())
                .with("signingKey", report.signingKey().orElse(null))
                .with("plaintextClients", report.clients().get(SecurityReport.PLAINTEXT))
                .with("clientsByKey", byKey)
                .with("clientsWithoutCertificate", report.clients().getOrDefault(SecurityReport.NO_CERTIFICATE, 0));
    }
}
