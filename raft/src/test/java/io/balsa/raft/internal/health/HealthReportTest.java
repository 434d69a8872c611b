package io.balsa.raft.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.MemberMessages;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HealthReportTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final HealthReport REPORT = with(List.of(Part.LOG.finding(N1, true, "hangs")));

    private static HealthReport with(List<Health.Finding> findings) {
        return new HealthReport(
                7,
                8,
                9,
                100,
                true,
                false,
                true,
                findings,
                new ValidatorProbe.Sample(6, 5),
                true,
                new LeaderWarmup.Summary(4, 3),
                true);
    }

    @Test
    void metadataArrivesUnchangedUnlessItIsVeryLong() {
        Map<String, String> entries = Map.of("zone", "a\n", "", "😀".repeat(20_000));
        byte[] bytes = REPORT.with(List.of(), Set.of(), Map.of(N1, entries)).encode();
        assertThat(HealthReport.decode(bytes).orElseThrow().metadata())
                .isEqualTo(Map.of(N1, Map.of("zone", "a\n", "", "😀".repeat(10_000) + "…")));
    }

    @Test
    void securityAndTheLinkToALongNameArriveUnchanged() {
        HealthReport report = with(List.of(LinkRules.broken(N1, NodeId.of("n".repeat(64)), "host:1: no answer yet")))
                .with(Optional.of(new SecurityReport(
                        true, true, false, List.of("0a", "0b"), Optional.of("0b"), Map.of("0b", 2, "0c", 1))));
        assertThat(HealthReport.decode(report.encode())).contains(report);
    }

    @Test
    void theFieldsOfALaterVersionAreIgnored() {
        byte[] bytes = REPORT.encode();
        assertThat(HealthReport.decode(Arrays.copyOf(bytes, bytes.length + 9))).contains(REPORT);
    }

    @Test
    void theLargestReportFitsIntoAMessage() {
        Health.Finding huge = Part.APPLY.finding(N1, true, "漢".repeat(100_000));
        byte[] bytes = with(Collections.nCopies(300, huge)).encode();
        assertThat(bytes.length).isLessThan(MemberMessages.MAX_BYTES);
        assertThat(HealthReport.decode(bytes).flatMap(HealthReport::problem)).isPresent();
    }

    @Test
    void theWarningsOfManyWorkersDisplaceNoBrokenLinkAndNoProblem() {
        Health.Finding link = LinkRules.broken(N1, NodeId.of("n2"), "host:1: no answer yet");
        Health.Finding problem = Part.LOG.finding(N1, true, "hangs");
        List<Health.Finding> findings = new ArrayList<>();
        for (int worker = 0; worker < 50; worker++) {
            findings.add(Part.CERTIFICATE.finding(NodeId.of("w" + worker), false, "has a certificate that expires"));
        }
        findings.addAll(List.of(link, problem));
        assertThat(HealthReport.decode(with(findings).encode()).orElseThrow().findings())
                .startsWith(problem, link, findings.get(0));
    }

    @Test
    void everyTruncationIsRejectedAndNoChangedByteThrowsOrReachesATerminal() {
        byte[] bytes = REPORT.encode();
        // A report may end before each field that was appended later.
        Map<Integer, Long> warmupByLength = Map.of(
                bytes.length - 5 - Long.BYTES, 0L, bytes.length - 4, 4L, bytes.length - 3, 4L, bytes.length - 2, 4L);
        for (int at = 0; at < bytes.length; at++) {
            assertThat(HealthReport.decode(Arrays.copyOf(bytes, at))
                            .map(report -> report.warmup().nanos()))
                    .isEqualTo(Optional.ofNullable(warmupByLength.get(at)));
            byte[] changed = bytes.clone();
            for (int value = 0; value < 256; value++) {
                changed[at] = (byte) value;
                assertThat(HealthReport.decode(changed).toString().chars().anyMatch(Character::isISOControl))
                        .isFalse();
            }
        }
    }
}
