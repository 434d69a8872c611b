package io.balsa.raft.internal.health;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Warns of each zone whose loss would cost the quorum. A voter without a zone is assumed to be in none of them. A pure function. */
public final class ZoneRule {
    private static final String KEY = "zone";

    private ZoneRule() {}

    /** One reading per zone with voters. A finding belongs to the zone's first voter, so that all members report the same one. */
    public static List<Reading> of(Configuration members, Map<NodeId, Map<String, String>> metadata) {
        if (metadata.isEmpty()) {
            return List.of();
        }
        Map<String, List<NodeId>> zones = new TreeMap<>();
        for (NodeId voter : members.allVoters()) {
            String zone = metadata.getOrDefault(voter, Map.of()).getOrDefault(KEY, "");
            if (!zone.isBlank()) {
                zones.computeIfAbsent(zone, name -> new ArrayList<>()).add(voter);
            }
        }
        return zones.entrySet().stream()
                .map(zone -> reading(members, zone.getKey(), zone.getValue()))
                .toList();
    }

    private static Reading reading(Configuration members, String zone, List<NodeId> voters) {
        String loss = "the loss of zone '" + zone.replaceAll("\\p{Cc}", " ") + "' (" + HealthText.names(voters) + ")";
        return HealthVerdict.failureTolerance(members, voters) >= 0
                ? Reading.well(Part.ZONE, zone, time -> loss + " would no longer cost the quorum")
                : Reading.warning(
                        Part.ZONE,
                        zone,
                        voters.get(0),
                        loss
                                + " would cost the quorum; spread the voters so that each zone has fewer than half of them");
    }
}
