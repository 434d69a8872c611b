package io.balsa.statemachine.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.proto.Result;
import org.junit.jupiter.api.Test;

/**
 * The texts of refused commands are stored with the results, and their bytes count for a limit. Another text could let the
 * servers of a mixed cluster decide differently.
 */
class RefusalTextTest {
    private final TestReplica replica = new TestReplica();
    private final TestSession alice = replica.open("alice");
    private final TestSession bob = replica.open("bob");

    private static String text(Result result) {
        return result.getError().getMessage();
    }

    @Test
    void refusedCommandsHaveTheTextsOfTheReleasedVersions() {
        assertThat(text(alice.puts("", "v"))).isEqualTo("the key is empty");
        assertThat(text(alice.puts("k".repeat(513), "v"))).isEqualTo("the key has more than 512 bytes");
        assertThat(text(alice.acquires("a", 1, 0))).isEqualTo("ttl_millis is not from 100 to 86400000");
        assertThat(text(alice.acquires("a", 1_000, -1))).isEqualTo("wait_millis is not from 0 to 86400000");
        assertThat(text(alice.arrives("barrier", 0))).isEqualTo("parties is not from 1 to 10000");
        assertThat(text(alice.takes("seats", 3, 2))).isEqualTo("permits is not from 1 to the capacity, 2");

        bob.takes("seats", 1, 2);
        assertThat(text(alice.tries("seats")))
                .isEqualTo(
                        "lock 'seats' is a semaphore with 2 permits, not a mutex or read-write lock; it is so as long as"
                                + " anybody holds it or waits for it");
        alice.reads("orders");
        assertThat(text(alice.tries("orders")))
                .isEqualTo("the handle holds lock 'orders' in mode shared and would wait for itself in mode exclusive;"
                        + " release or cancel it first");
        alice.sets("count", Long.MAX_VALUE);
        assertThat(text(alice.adds("count", 1)))
                .isEqualTo("the counter is 9223372036854775807, and with 1 added it would have more than 64 bits");
    }
}
