package io.balsa.server.command.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.NotAppliedException;
import org.junit.jupiter.api.Test;

class ClusterHintTest {
    private static Throwable failureOfRequest(NotAppliedException cause) {
        NotAppliedException failure = new NotAppliedException("get 'a' was not answered");
        failure.initCause(cause);
        return catchThrowable(() -> Cluster.explained(() -> {
            throw failure;
        }));
    }

    @Test
    void theNetworkIsNotBlamedForABusyServer() {
        assertThat(failureOfRequest(new NotAppliedException("no leader"))).hasMessageContaining("firewall");
        assertThat(failureOfRequest(new BusyException("RateLimited"))).hasMessageNotContaining("firewall");
    }
}
