package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.network.server.NettyServiceServer;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Watches over TCP, through a port that counts their queries. */
@Timeout(TestTimeouts.TEST_SECONDS)
class PushedWatchTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(1);

    private static final int CHANGES = 50;

    private final Door door = new Door(CLIENTS.connection());
    private NettyServiceServer port = CLIENTS.port(door, 0);
    private final Session writer = CLIENTS.connect();

    /** Passes requests to the node. */
    private static final class Door implements RaftService {
        private final RaftService node;
        private final AtomicInteger watches = new AtomicInteger();

        Door(RaftService node) {
            this.node = node;
        }

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            if (request instanceof ClientRequest.Read read && read.isWatched()) {
                watches.incrementAndGet();
            }
            return node.submit(request);
        }
    }

    private StateClient client() {
        return StateClient.connect("127.0.0.1:" + port.port());
    }

    private void changeAWatchedKey() throws InterruptedException {
        writer.keyValues().delete("k");
        try (StateClient client = client()) {
            BlockingQueue<Optional<KeyValue>> values = new LinkedBlockingQueue<>();
            client.watchKey("k", values::add);
            assertThat(next(values)).isEmpty();
            for (int i = 0; i < CHANGES; i++) {
                long revision = writer.keyValues().put("k", "v" + i);
                assertThat(next(values).orElseThrow().revision()).isEqualTo(revision);
            }
        }
    }

    @Test
    void oneQueryTellsAllChangesOfAKey() throws InterruptedException {
        changeAWatchedKey();
        assertThat(door.watches).hasValue(1);
    }

    @Test
    void oneQueryTellsAllChangesOfServicesAndLocks() throws InterruptedException {
        try (StateClient client = client()) {
            BlockingQueue<Long> indexes = new LinkedBlockingQueue<>();
            client.watchServices(
                    "web", new ServiceConsumer(list -> indexes.add(0L), event -> indexes.add(event.index())));
            assertThat(next(indexes)).isZero();
            for (int i = 0; i < CHANGES; i++) {
                assertThat(writer.services().register(ServiceInstance.of("web", "a", "host", i)))
                        .isEqualTo(next(indexes));
            }
            BlockingQueue<Boolean> isHeld = new LinkedBlockingQueue<>();
            client.watchLock("l", lock -> isHeld.add(lock.isHeld()));
            assertThat(next(isHeld)).isFalse();
            for (int i = 0; i < CHANGES; i++) {
                LockGrant grant = writer.locks()
                        .acquire("l", Duration.ofMinutes(1), Duration.ZERO)
                        .orElseThrow();
                assertThat(next(isHeld)).isTrue();
                writer.locks().release(grant.id());
                assertThat(next(isHeld)).isFalse();
            }
        }
        assertThat(door.watches).hasValue(2);
    }

    @Test
    void aBrokenConnectionLosesNoChangeAndRepeatsNone() throws InterruptedException {
        try (StateClient client = client()) {
            BlockingQueue<Long> indexes = new LinkedBlockingQueue<>();
            BlockingQueue<Integer> lists = new LinkedBlockingQueue<>();
            client.watchServices(
                    "web",
                    new ServiceConsumer(
                            list -> lists.add(list.services().size()), event -> indexes.add(event.index())));
            assertThat(next(lists)).isZero();
            for (int i = 0; i < 3; i++) {
                long whileOpen = writer.services().register(ServiceInstance.of("web", "a", "host", 2 * i));
                assertThat(next(indexes)).isEqualTo(whileOpen);
                port.close();
                long whileClosed = writer.services().register(ServiceInstance.of("web", "a", "host", 2 * i + 1));
                port = CLIENTS.port(door, port.port());
                assertThat(next(indexes)).isEqualTo(whileClosed);
            }
            assertThat(indexes).isEmpty();
            assertThat(lists).as("further lists").isEmpty();
        }
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
        assertThat(next).as("told in time").isNotNull();
        return next;
    }
}
