package io.balsa.backends.internal.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.backends.internal.base.ManualLoop;
import io.balsa.backends.internal.base.TestServers;
import io.balsa.raft.client.NotAppliedException;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;

/** Requests while no server of ZooKeeper runs. */
class EnsembleTest {
    @Test
    void allRequestsThatWaitForAConnectionShareOneTask() throws IOException {
        ManualLoop time = new ManualLoop();
        List<CompletableFuture<ZooKeeper>> sessions;
        try (Socket refusing = TestServers.refusing();
                CuratorFramework client = CuratorFrameworkFactory.newClient(
                        "127.0.0.1:" + refusing.getLocalPort(), new RetryOneTime(1))) {
            client.start();
            Ensemble ensemble = new Ensemble(client, Duration.ofSeconds(10), time);
            CompletableFuture<Void> request = new CompletableFuture<>();
            sessions =
                    Stream.generate(() -> ensemble.session(request)).limit(100).toList();
            time.advanceMillis(1_000);
            assertThat(time.pending()).isEqualTo(1);
            assertThat(sessions).noneMatch(CompletableFuture::isDone);
        }
        time.advanceMillis(1_000);
        assertThat(time.pending()).isZero();
        assertThat(sessions).allSatisfy(session -> assertThatThrownBy(session::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("closed"));
    }
}
