package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GatheredCommandsTest {
    @Test
    void theLastResponseReleasesTheChargeOfAllCommandsOnce() {
        List<String> answered = new ArrayList<>();
        GatheredCommands run = new GatheredCommands((id, request, bytes, response) -> answered.add(id + ":" + bytes));
        for (long id = 7; id < 10; id++) {
            run.add(id, new ClientRequest.Propose(new byte[1]), 100);
        }
        ClientResponse busy = new ClientResponse.Busy();

        run.take(1, List.of(busy, busy));
        run.take(0, List.of(busy, busy));

        assertThat(answered).containsExactly("8:0", "9:0", "7:300");
    }
}
