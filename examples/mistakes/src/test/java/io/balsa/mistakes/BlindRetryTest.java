package io.balsa.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.testing.BalsaCluster;
import io.balsa.testing.TestCluster;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** When an answer is lost, the request may have had its effect. So make requests that have the same effect once and twice. */
@BalsaCluster
class BlindRetryTest {
    /** Counts the orders of the day. */
    static class Mistaken {
        void add(StateClient cluster, String order) {
            cluster.counters().add("orders", 1);
        }

        long count(StateClient cluster) {
            return cluster.counters().get("orders").value();
        }
    }

    static class Mended extends Mistaken {
        @Override
        void add(StateClient cluster, String order) {
            cluster.keyValues().put("orders/" + order, "");
        }

        @Override
        long count(StateClient cluster) {
            return cluster.keyValues().count(KeyRange.of("orders/"));
        }
    }

    private static void test(TestCluster cluster, Mistaken orders) throws IOException {
        int port = Integer.parseInt(cluster.addresses().split(":", 2)[1]);
        SessionOptions options =
                SessionOptions.builder().requestTimeout(Duration.ofSeconds(2)).build();
        try (LossyLink link = new LossyLink(port);
                StateClient client = StateClient.connect(link.address(), options)) {
            assertThat(orders.count(client)).isZero();
            link.loseResponses(true);
            assertThatThrownBy(() -> orders.add(client, "17")).isInstanceOf(OutcomeUnknownException.class);
            link.loseResponses(false);
            orders.add(client, "17"); // The customer tries again.
            assertThat(orders.count(client)).as("orders of the day").isEqualTo(1);
        }
    }

    @Test
    void findsTheMistake(TestCluster cluster) {
        assertThatThrownBy(() -> test(cluster, new Mistaken())).hasMessageContaining("orders of the day");
    }

    @Test
    void passesOnceMended(TestCluster cluster) throws IOException {
        test(cluster, new Mended());
    }
}
