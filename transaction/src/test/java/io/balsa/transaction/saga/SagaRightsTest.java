package io.balsa.transaction.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.port.Credentials;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The rights that {@code docs/reference/transactions.md} names are enough. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
class SagaRightsTest {
    /** Checking a password takes seconds on a busy host. */
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;

    private static SessionOptions as(String user) {
        return SessionOptions.builder()
                .requestTimeout(PATIENCE)
                .openTimeout(PATIENCE)
                .credentials(Credentials.password(user, "secret"))
                .build();
    }

    @Test
    void anApplicationAndAnOperatorNeedOnlyTheirRights() {
        try (TestCluster cluster = TestCluster.inMemory(1)) {
            cluster.awaitLeader();
            String addresses = cluster.clientAddresses();
            try (StateClient open = StateClient.connect(addresses)) {
                open.users().add("root", Optional.of("secret"), Set.of(Users.ADMIN), false);
            }
            try (StateClient root = StateClient.connect(addresses, as("root"))) {
                Users users = root.users();
                users.addRole("orders", List.of(new Grant(Right.WRITE, "saga/order/"), new Grant(Right.LOCK, "saga/")));
                users.addRole("viewer", List.of(new Grant(Right.READ, "saga/")));
                users.add("shop", Optional.of("secret"), Set.of("orders"), false);
                users.add("ann", Optional.of("secret"), Set.of("viewer"), false);
            }
            Saga<String> order =
                    Saga.named("order").finalStep("parcel", call -> {}).build();
            try (Session session = Session.connect(addresses, as("shop"));
                    Sagas sagas = Sagas.on(session, order);
                    StateClient viewer = StateClient.connect(addresses, as("ann"))) {
                sagas.start(order, "1", "");
                assertThat(sagas.awaitEnd(order, "1", PATIENCE).state()).isEqualTo(SagaState.DONE);

                SagaOperator operator = new SagaOperator(viewer);
                assertThat(operator.list("", true, 10)).hasSize(1);
            }
        }
    }
}
