package io.balsa.raft.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Health;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many failures a cluster with broken links survives, whichever voters fail. */
class LinkRulesTest {
    private static NodeId node(Object number) {
        return NodeId.of("n" + number);
    }

    private static List<NodeId> nodes(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(LinkRulesTest::node).toList();
    }

    /** @param links such as {@code 2>3 4>5} */
    private static List<Health.Finding> broken(String links) {
        return Stream.of(links.split(" "))
                .filter(link -> !link.isEmpty())
                .map(link -> link.split(">", -1))
                .map(ends -> LinkRules.broken(node(ends[0]), node(ends[1]), "host:1: connection refused"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "3,  3,  '',                      1",
        "3,  3,  2>3,                     0",
        "3,  3,  2>3 3>2,                 0",
        "3,  2,  1>3 2>3,                 0",
        "3,  2,  1>2,                     -1",
        "5,  4,  1>5 2>5 3>5 4>5,         1",
        "5,  5,  2>3,                     1",
        // Without n1, each of the others still reaches two.
        "5,  5,  2>3 4>5,                 1",
        // Without n1, only n2 reaches a quorum, and the others refuse their votes if they have longer logs.
        "5,  5,  3>4 3>5 4>5,             0",
        "5,  4,  2>3,                     0",
        "7,  7,  2>3,                     2",
        "11, 11, 2>3,                     4",
        "41, 41, 2>3 3>2,                 19"
    })
    void theToleranceHoldsForEachChoiceOfFailures(int voters, int working, String links, int tolerance) {
        assertThat(LinkRules.failureTolerance(Configuration.of(nodes(1, voters)), nodes(1, working), broken(links)))
                .isEqualTo(tolerance);
    }

    @Test
    void aMembershipChangeNeedsTheLinksOfBothQuorums() {
        Configuration joint = new Configuration(nodes(1, 3), nodes(3, 5), List.of(), List.of(), Map.of());
        assertThat(LinkRules.failureTolerance(joint, nodes(1, 5), broken(""))).isEqualTo(1);
        assertThat(LinkRules.failureTolerance(joint, nodes(1, 5), broken("4>5")))
                .isZero();
    }

    @Test
    void aVoterOnANewDiskHasTheLinksOfItsName() {
        List<NodeId> voters = List.of(node(1), node(2), node("3.disk-0000000a"));
        assertThat(LinkRules.failureTolerance(Configuration.of(voters), voters, broken("2>3")))
                .isZero();
    }

    @Test
    void aVoterThatIsDownRaisesNoAlertForItsLinks() {
        List<Health.Finding> findings = new ArrayList<>(broken("1>2 1>3"));
        findings.add(Part.CONTACT.finding(node(3), false, "does not answer"));
        assertThat(LinkRules.amongHeard(nodes(1, 3), findings)).isEqualTo(broken("1>2"));
    }
}
