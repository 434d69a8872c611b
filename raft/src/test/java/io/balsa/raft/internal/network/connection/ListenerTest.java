package io.balsa.raft.internal.network.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ListenerTest {
    private static final int WAITING = 8;

    /** An event loop runs its tasks between two rounds of reads. */
    @Test
    void connectionsThatWaitAreAcceptedInOneRound() throws IOException {
        AtomicInteger accepted = new AtomicInteger();
        CompletableFuture<Integer> inFirstRound = new CompletableFuture<>();
        List<Socket> clients = new ArrayList<>();
        try (NetworkThreads threads = NetworkThreads.ofNode("test")) {
            Listener listener = Listener.open(threads, new HostAndPort("127.0.0.1", 0), 100, channel -> {
                accepted.incrementAndGet();
                channel.eventLoop().execute(() -> inFirstRound.complete(accepted.get()));
            });
            for (int i = 0; i < WAITING; i++) {
                clients.add(new Socket(InetAddress.getLoopbackAddress(), listener.port()));
            }

            listener.accept();

            assertThat(inFirstRound).succeedsWithin(TestTimeouts.DEFAULT).isEqualTo(WAITING);
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }
}
