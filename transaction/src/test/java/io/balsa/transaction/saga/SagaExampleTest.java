package io.balsa.transaction.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The example of {@code docs/reference/transactions.md}. */
@Timeout(TestTimeouts.TEST_SECONDS)
class SagaExampleTest {
    private final ConcurrentLinkedQueue<String> calls = new ConcurrentLinkedQueue<>();
    private final Stock stock = new Stock();
    private final Bank bank = new Bank();
    private final Post post = new Post();

    private static final class CardDeclinedException extends Exception {
        private static final long serialVersionUID = 1L;
    }

    private final class Stock {
        void reserve(String item, String key) {
            calls.add("reserve " + item + " " + key);
        }

        void release(String key) {
            calls.add("release " + key);
        }
    }

    private final class Bank {
        void take(String item, String key) throws CardDeclinedException {
            if (item.equals("gold")) {
                throw new CardDeclinedException();
            }
            calls.add("take " + key);
        }

        void refund(String key) {
            calls.add("refund " + key);
        }
    }

    private final class Post {
        void send(String item, String key) {
            calls.add("send " + item + " " + key);
        }
    }

    @Test
    void theExampleOfTheDocumentWorks() {
        try (TestCluster cluster = TestCluster.inMemory(1)) {
            cluster.awaitLeader();
            String addresses = cluster.clientAddresses();
            // The example begins here.
            Saga<String> order = Saga.named("order")
                    .neverRetry(CardDeclinedException.class)
                    .step(
                            "stock",
                            call -> stock.reserve(call.input(), call.key()),
                            call -> stock.release(call.stepKey()))
                    .step("payment", call -> bank.take(call.input(), call.key()), call -> bank.refund(call.stepKey()))
                    .finalStep("parcel", call -> post.send(call.input(), call.key()))
                    .build();

            try (Session session = Session.connect(addresses);
                    Sagas sagas = Sagas.on(session, order)) { // also goes on with the sagas of dead processes
                sagas.start(order, "4711", "tea"); // from here on, the order comes to its end
                SagaInfo end = sagas.awaitEnd(order, "4711", Duration.ofSeconds(30));
                System.out.println(end); // order/4711 DONE; or COMPENSATED, if the card was declined
                // The example ends here.
                assertThat(end).hasToString("order/4711 DONE");
                sagas.start(order, "4712", "gold");
                assertThat(sagas.awaitEnd(order, "4712", Duration.ofSeconds(30)))
                        .hasToString("order/4712 COMPENSATED");
            }
        }
        assertThat(calls)
                .containsExactly(
                        "reserve tea order/4711/stock",
                        "take order/4711/payment",
                        "send tea order/4711/parcel",
                        "reserve gold order/4712/stock",
                        "refund order/4712/payment",
                        "release order/4712/stock");
    }

    /** The formatter breaks lines at places that are bad for readers. */
    @Test
    void theExampleIsInTheDocument() throws IOException {
        List<String> source =
                Files.readAllLines(Path.of("src/test/java/io/balsa/transaction/saga/SagaExampleTest.java"));
        List<String> stripped = source.stream().map(String::strip).toList();
        List<String> example = source.subList(
                stripped.indexOf("// The example begins here.") + 1, stripped.indexOf("// The example ends here."));
        assertThat(withoutSpace(Files.readAllLines(Path.of("../docs/reference/transactions.md"))))
                .contains(withoutSpace(example));
    }

    private static String withoutSpace(List<String> lines) {
        return String.join("", lines).replaceAll("\\s+", "");
    }
}
