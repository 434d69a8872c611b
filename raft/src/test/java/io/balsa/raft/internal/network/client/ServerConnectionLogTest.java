package io.balsa.raft.internal.network.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.base.logging.CapturedLog;
import io.balsa.raft.internal.network.connection.Listener;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.tls.TestCertificates;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client logs the failed connections of a server's restart at INFO. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class ServerConnectionLogTest {
    private final OpenParts parts = new OpenParts("the test");
    private final NetworkThreads threads = parts.keep("threads", NetworkThreads.ofNode("client-log-test"));

    @AfterEach
    void close() {
        parts.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aServerStopsDuringTheHandshake(boolean hasTls, @TempDir Path folder) {
        Tls tls = hasTls
                ? Tls.open(Optional.of(TestCertificates.create(folder, "CA").node("any")))
                : Tls.NONE;
        Listener stopping = Listener.open(threads, new HostAndPort("127.0.0.1", 0), 100, channel -> {
            Future<?> unused = channel.close();
        });
        parts.keep("listener", (AutoCloseable) stopping::close);
        stopping.accept();

        CapturedLog clientLog = parts.keep("log", new CapturedLog(ServerConnection.class));
        NettyRaftService client = parts.keep(
                "client",
                new NettyRaftService(
                        new HostAndPort("127.0.0.1", stopping.port()),
                        "test",
                        ServiceConnectionLimits.DEFAULT,
                        tls,
                        Optional.empty(),
                        threads));
        client.submit(new ClientRequest.Status()).join();
        assertThat(clientLog.levelsOf("can't use")).startsWith("INFO");
    }
}
