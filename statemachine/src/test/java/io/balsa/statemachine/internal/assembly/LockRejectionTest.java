package io.balsa.statemachine.internal.assembly;

import static io.balsa.statemachine.transaction.Transactions.acquire;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LockRejectionTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachWayToALockFailsAndTheSessionStillWrites(boolean isOverNetwork) {
        CoordinationNode.Builder builder = CoordinationNode.builder("n1")
                .member("n1", "127.0.0.1:" + LocalPorts.free())
                .inMemory();
        ConfiguredNodes.rejectLocks(builder, "this node stands in");
        SessionOptions options = SessionOptions.builder().requestTimeout(MINUTE).build();
        try (CoordinationNode node = builder.start();
                Session session =
                        isOverNetwork ? Session.connect(node.clientAddress(), options) : node.openSession(options)) {
            LockRequest exclusive = LockRequest.exclusive("a", MINUTE);
            List<ThrowingCallable> ways = List.of(
                    () -> session.locks().acquire(exclusive),
                    () -> session.locks().acquire(exclusive.waiting(MINUTE)),
                    () -> session.locks().acquire(LockRequest.shared("a", MINUTE)),
                    () -> session.locks().acquire(LockRequest.permits("a", 1, 2, MINUTE)),
                    () -> session.transaction()
                            .then(put("key", "0"), acquire(exclusive))
                            .commit());
            assertThat(ways).allSatisfy(way -> assertThatThrownBy(way)
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("this node stands in"));
            assertThat(session.keyValues().get("key")).isEmpty();

            session.transaction().then(put("key", "1")).commit();
            assertThat(session.keyValues().get("key")).isPresent();
            assertThat(session.locks().list("")).isEmpty();
        }
    }
}
