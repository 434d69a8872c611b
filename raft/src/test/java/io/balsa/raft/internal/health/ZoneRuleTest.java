package io.balsa.raft.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZoneRuleTest {
    /** Node n1 is in the zone of the first letter, and so on; {@code -} is no zone. Members are given by their numbers. */
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
            # zones, voters, outgoing voters, learners, zones at risk
            abc,   123,   '',  '', ''
            aab,   123,   '',  '', a
            aaa,   123,   '',  '', a
            a,     1,     '',  '', a
            aabb,  1234,  '',  '', ab
            aabc,  1234,  '',  '', a
            aabbc, 12345, '',  '', ''
            abbbc, 12345, '',  '', b
            abcaa, 123,   '',  45, ''
            aabcd, 123,   '',  45, a
            a--,   123,   '',  '', ''
            aa-,   123,   '',  '', a
            abca,  124,   123, '', a
            abca,  123,   124, '', a
            abca,  234,   123, '', ''
            """)
    void aZoneIsAtRiskIfTheOtherVotersAreNoQuorum(
            String zones, String voters, String outgoing, String learners, String atRisk) {
        Map<NodeId, Map<String, String>> metadata = new TreeMap<>();
        for (int i = 0; i < zones.length(); i++) {
            metadata.put(
                    NodeId.of("n" + (i + 1)),
                    Map.of(zones.charAt(i) == '-' ? "rack" : "zone", zones.substring(i, i + 1)));
        }
        List<Reading> readings = ZoneRule.of(
                new Configuration(ids(voters), ids(outgoing), ids(learners), List.of(), Map.of()), metadata);

        assertThat(readings.stream()
                        .filter(reading -> reading.finding().isPresent())
                        .map(Reading::subject)
                        .collect(Collectors.joining()))
                .isEqualTo(atRisk);
        assertThat(Reading.findings(readings)).noneMatch(finding -> finding.isProblem());
    }

    private static List<NodeId> ids(String numbers) {
        return numbers.chars().mapToObj(digit -> NodeId.of("n" + (char) digit)).toList();
    }
}
