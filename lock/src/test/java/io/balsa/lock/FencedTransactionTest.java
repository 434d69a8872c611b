package io.balsa.lock;

import static io.balsa.statemachine.transaction.Transactions.*;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.transaction.TransactionResult;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The example of {@code docs/reference/transactions.md}: who has lost the lock changes nothing. */
class FencedTransactionTest {
    private static TransactionResult sell(Session session, LockLease lease, long version) {
        return session.transaction()
                .when(key("stock/tea").hasVersion(version), lock("orders").isHeldBy(lease))
                .then(put("stock/tea", "41"), delete("cart/7"), add(counter("sold"), 1))
                .otherwise(get("stock/tea"))
                .commit();
    }

    @Test
    void onlyTheHolderOfTheLockSells() {
        try (LocalCluster cluster = LocalCluster.start(1);
                Session session = Session.connect(cluster.clientAddresses())) {
            session.transaction().then(put("stock/tea", "42")).commit();
            LockLease lease = NativeLock.on(session).acquire("orders", Duration.ofMinutes(1));

            assertThat(sell(session, lease, 1).succeeded()).isTrue();
            assertThat(session.counters().get("sold").value()).isEqualTo(1);

            lease.release();
            TransactionResult late = sell(session, lease, 2);
            assertThat(late.failedCondition()).contains(lock("orders").isHeldBy(lease));
            assertThat(late.value("stock/tea")).map(KeyValue::text).contains("41");
            assertThatThrownBy(() -> lock("tea").isHeldBy(lease))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("'orders', not 'tea'");
        }
    }
}
