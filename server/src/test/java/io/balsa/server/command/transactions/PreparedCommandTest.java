package io.balsa.server.command.transactions;

import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.balsa.server.support.Cli;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.transaction.Participant;
import io.balsa.statemachine.transaction.TransactionId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An administrator finishes what the decision of a lost cluster has left behind. */
class PreparedCommandTest {
    private static final String LOST = "f".repeat(32);

    @Test
    void preparedTransactionsAreShownCommittedAndUndone() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1);
                Session session = Session.connect(cluster.clientAddresses())) {
            Participant participant = session.participant();
            String group = participant.identify().get();
            TransactionId first = new TransactionId(LOST, 7, 1);
            TransactionId second = new TransactionId(LOST, 7, 2);
            participant.prepare(group, first, List.of(), List.of(put("a", "1"))).get();
            participant
                    .prepare(group, second, List.of(), List.of(put("b", "1")))
                    .get();
            TransactionId decided = participant.begin(group).orElseThrow();
            participant
                    .commit(decided, List.of(), List.of(put("c", "1")), List.of(LOST), List.of())
                    .get();

            assertThat(Cli.runAt(cluster.clientAddresses(), "prepared", "list")
                            .out()
                            .lines())
                    .satisfiesExactly(
                            line -> assertThat(line).startsWith(LOST + "/7/1  prepared  since "),
                            line -> assertThat(line).startsWith(LOST + "/7/2  prepared  since "),
                            line -> assertThat(line)
                                    .startsWith(decided + "  committed  since ")
                                    .endsWith("  with " + LOST));
            String since = Cli.runAt(cluster.clientAddresses(), "prepared", "list")
                    .out()
                    .split("\\s+", -1)[3];
            assertThat(Instant.parse(since)).isCloseTo(Instant.now(), within(1, ChronoUnit.HOURS));
            Cli.runAt(cluster.clientAddresses(), "prepared", "commit", first.toString())
                    .succeeded();
            Cli.runAt(cluster.clientAddresses(), "prepared", "undo", second.toString())
                    .succeeded();
            assertThat(Cli.runAt(cluster.clientAddresses(), "prepared", "undo", second.toString())
                            .exitCode())
                    .isEqualTo(94);
            Cli.runAt(cluster.clientAddresses(), "prepared", "forget", decided.toString())
                    .succeeded();
            assertThat(Cli.runAt(cluster.clientAddresses(), "prepared", "forget", "nonsense")
                            .exitCode())
                    .isEqualTo(2);
            assertThat(Cli.runAt(cluster.clientAddresses(), "prepared", "list").out())
                    .isEmpty();
            assertThat(session.keyValues().get("a")).isPresent();
            assertThat(session.keyValues().get("b")).isEmpty();
        }
    }
}
