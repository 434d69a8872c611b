package io.balsa.statemachine.session;

import static io.balsa.statemachine.transaction.Transactions.add;
import static io.balsa.statemachine.transaction.Transactions.counter;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.testrules.TestTimeouts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Transactions at a real cluster, some of whose answers are lost. */
@Timeout(TestTimeouts.TEST_SECONDS)
class TransactionsOverNetworkTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(1);

    private static final SessionOptions PATIENT =
            SessionOptions.builder().requestTimeout(TestTimeouts.DEFAULT).build();

    @Test
    void threadsThatCountLoseNothingAlthoughAnswersAreLost() throws Exception {
        FaultyService server = CLIENTS.faultyConnection();
        Session session = CLIENTS.over(CLIENTS.through(server), PATIENT);
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            List<Future<?>> counting = new ArrayList<>();
            for (int thread = 0; thread < 4; thread++) {
                counting.add(threads.submit(() -> {
                    for (int i = 0; i < 20; i++) {
                        session.transact(view -> {
                            int before = view.get("n")
                                    .map(value -> Integer.parseInt(value.text()))
                                    .orElse(0);
                            view.put("n", "" + (before + 1));
                            view.also(add(counter("n"), 1));
                            return before;
                        });
                    }
                }));
            }
            server.loseReplies(3);
            for (Future<?> future : counting) {
                future.get();
            }

            assertThat(session.keyValues().get("n")).map(KeyValue::text).contains("80");
            assertThat(session.counters().get("n").value()).isEqualTo(80);
        } finally {
            threads.shutdownNow();
        }
    }

    /** The cluster could not recognize it if it came again. */
    @Test
    void withoutASessionATransactionWhoseAnswerIsLostIsNotSentAgain() {
        FaultyService server = CLIENTS.faultyConnection();
        RaftClient client = CLIENTS.through(server);
        StateClient state = CLIENTS.withoutSession(client, SessionOptions.defaults());
        server.loseReplies(1);

        assertThatThrownBy(
                        () -> state.transaction().then(add(counter("lost"), 1)).commit())
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("the transaction may or may not have been applied");
        assertThat(server.proposals()).isEqualTo(1);
        assertThat(state.counters().get("lost").value()).isEqualTo(1);
    }

    /** As during a rolling upgrade: an older member would halt at it. */
    @Test
    void aTransactionIsRefusedWhileAMemberDoesNotKnowIt() {
        RaftService leader = CLIENTS.connectionBefore(FormatVersions.WITH_TRANSACTIONS);
        RaftClient client = CLIENTS.through(leader);
        Session session = CLIENTS.over(client, PATIENT);
        StateClient state = CLIENTS.withoutSession(client, PATIENT);
        assertThatThrownBy(() -> session.transaction().then(put("a", "1")).commit())
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("the transaction was refused")
                .hasMessageContaining("which node n3 may not know");
        assertThatThrownBy(() -> state.transaction().then(put("a", "1")).commit())
                .isInstanceOf(InvalidRequestException.class);
        assertThat(session.keyValues().get("a")).isEmpty();
    }
}
