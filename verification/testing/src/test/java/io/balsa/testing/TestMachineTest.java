package io.balsa.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.client.ThreadTimer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TestMachineTest {
    /** Time no longer passes for a closed client, so the timeouts of an unused one would never fire. */
    @Test
    void aClientWithoutConnectionsIsOpenUntilItClosesItsTimer() {
        TestMachine machine = new TestMachine("shop", null);
        ThreadTimer timer = machine.timer("test");
        try (timer) {
            ((CuttableWay) machine.wayTo("n1", request -> new CompletableFuture<>())).close();
            assertThat(machine.isClosed()).isFalse();
        }
        assertThat(machine.isClosed()).isTrue();
    }
}
