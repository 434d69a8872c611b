package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.KeyState;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A read times out by itself, and later than the request timeout if it is in a queue that moves. Its caller must not give up before. */
class BlockingReadTest {
    private final ManualServer server = new ManualServer(new ManualTimer());

    /** A blocked caller checks that the timer runs, each time after the request timeout. The response comes with the second check. */
    private final ManualTimer runtime = new ManualTimer() {
        private int checks;

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            if (delayNanos > 0) {
                return super.schedule(delayNanos, task);
            }
            task.run();
            if (++checks == 2) {
                Answer absent = Answer.newBuilder()
                        .setKeyState(KeyState.getDefaultInstance())
                        .build();
                server.sent().get(0).complete(new ClientResponse.Answer(1, absent.toByteArray()));
            }
            return () -> {};
        }
    };

    @Test
    void theCallerWaitsAsLongAsItsRead() {
        SessionOptions options =
                SessionOptions.builder().requestTimeout(Duration.ofMillis(10)).build();
        try (RaftClient raft = server.client();
                StateClient client = StateClient.over(raft, options, runtime)) {
            assertThat(client.keyValues().get("key")).isEmpty();
        }
    }
}
