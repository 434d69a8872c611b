package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RequestTrace;
import io.balsa.raft.internal.port.Watcher;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.WatchKey;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.testrules.TestTimeouts;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Watches whose clients have left before the node got their query, for example while it asked the leader for the rights of the user. */
class LeftWatchesTest {
    private static final byte[] QUERY = Query.newBuilder()
            .setVersion(FormatVersions.QUERY)
            .setWatchKey(WatchKey.newBuilder().setKey("k"))
            .build()
            .toByteArray();

    @Test
    void leaveNothingAtTheNode() throws Exception {
        try (CoordinationNode node = CoordinationNode.builder("n1")
                .member("n1", "127.0.0.1:" + LocalPorts.free())
                .inMemory()
                .start()) {
            Watcher left = new Watcher() {
                @Override
                public boolean take(ClientResponse.Answer answer) {
                    return true;
                }
            };
            left.end();
            ClientResponse response = CoordinationNodeAccess.running(node)
                    .raft()
                    .submit(new ClientRequest.Read(ReadConsistency.LOCAL, 0, QUERY, 600_000, RequestTrace.NONE, left))
                    .get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
            assertThat(response).isInstanceOf(ClientResponse.ReadTimedOut.class);
            assertThat(CoordinationNodeAccess.running(node)
                            .raft()
                            .figures()
                            .requests()
                            .get(1)
                            .pending())
                    .isZero();
        }
    }
}
