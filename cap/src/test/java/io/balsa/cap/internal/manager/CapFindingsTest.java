package io.balsa.cap.internal.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.CapOptions;
import io.balsa.cap.CapOptionsTest;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Health;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CapFindingsTest {
    /** The last nodes are down, so workers fail first. */
    @ParameterizedTest
    @CsvSource({
        "3, 0, 1, cap.strategy cp, ''",
        "3, 0, 2, cap.strategy cp, ''",
        "3, 0, 2, cap.strategy ap, ''",
        "3, 1, 1, cap.strategy ca, needs-3-voters",
        "3, 0, 1, cap.strategy ca, requests",
        "1, 1, 1, consistency.write_consistency all, ''",
        "3, 0, 0, consistency.read_consistency all, needs-3-voters",
        "3, 0, 1, consistency.read_consistency all, requests",
        "3, 0, 0, cap.availability.min_available_nodes 2, ''",
        "3, 0, 0, cap.availability.min_available_nodes 4, requests",
        "5, 0, 1, cap.availability.min_available_nodes 4, needs-4-voters",
        "3, 1, 0, cap.availability.min_available_nodes 3, ''",
        "3, 1, 1, cap.availability.min_available_nodes 3, needs-3-voters",
        "3, 2, 2, cap.strategy ap consistency.write_consistency quorum, needs-3-voters",
        "3, 1, 1, cap.strategy ap consistency.write_consistency all, requests",
        "1, 1, 0, consistency.replication_factor 2, ''",
        "1, 1, 1, consistency.replication_factor 2, copies",
        "3, 0, 2, consistency.replication_factor 2, ''",
        "3, 0, 2, cap.strategy ap consistency.replication_factor 2, copies"
    })
    void findsWhatTheSettingsMean(int voters, int workers, int down, String settings, String parts) {
        int size = voters + workers;
        CapOptions options = CapOptionsTest.read(settings.split(" ", -1));
        SimulatedCluster cluster = new SimulatedCluster(size, options);
        List<NodeId> ids = cluster.ids;
        cluster.workers.addAll(ids.subList(voters, size));
        ids.subList(size - down, size).forEach(cluster::end);
        cluster.run(3);
        Configuration members = new Configuration(
                ids.subList(0, voters),
                List.of(),
                ids.subList(voters, size),
                List.of(),
                ids.stream().collect(Collectors.toMap(id -> id, id -> id + ":1")));

        List<Health.Finding> findings = new CapFindings(
                        options, cluster.state(1), members, Set.copyOf(ids.subList(0, size - down)))
                .list(false);

        assertThat(findings.stream().map(Health.Finding::part).collect(Collectors.joining(" ")))
                .isEqualTo(parts);
    }
}
