package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.client.SessionlessClient;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Lists of one level while the cluster changes between their pages, in virtual time. */
class KeyChildrenFaultsTest {
    private static final long MAX_REQUEST_MILLIS = 60_000;
    private static final int FOLDERS = 1_100;
    private static final KeyRange RANGE = KeyRange.of("k/");

    private final VirtualTime time = new VirtualTime();
    private final VirtualCluster cluster = new VirtualCluster(time);
    private final KeyValues values = connect(cluster);

    @BeforeEach
    void fill() {
        for (int i = 0; i < FOLDERS; i++) {
            result(values.putAsync("k/%04d/key".formatted(i), ""));
        }
    }

    private KeyValues connect(RaftService service) {
        return new SessionlessClient(
                        ClientSession.onDemand(cluster.client(service), () -> {}, SessionOptions.defaults(), time))
                .keyValues();
    }

    private <T> T result(CompletableFuture<T> request) {
        time.advanceUntil(request::isDone, MAX_REQUEST_MILLIS);
        assertThat(request).isDone();
        return request.join();
    }

    private KeyChildren page(KeyRange range) {
        return result(values.pageChildrenAsync(range, "/", ReadConsistency.LINEARIZABLE));
    }

    private void putElsewhere(String key) {
        cluster.executeAgain(Command.newBuilder()
                .setVersion(FormatVersions.WITHOUT_SESSION)
                .setPut(Put.newBuilder().setKey(key))
                .build());
    }

    /** A snapshot has no history. */
    private void compact() {
        putElsewhere("k/-first/key");
        putElsewhere("k/last/key");
        cluster.restore();
    }

    @Test
    void aListRestartsIfItsRevisionIsCompacted() {
        AtomicInteger requests = new AtomicInteger();
        KeyValues reader = connect(request -> {
            if (requests.incrementAndGet() == 2) {
                compact();
            }
            return cluster.submit(request);
        });

        KeyChildren all = result(reader.listChildrenAsync(RANGE, "/", ReadConsistency.LINEARIZABLE));

        assertThat(all.folders()).hasSize(FOLDERS + 2).startsWith("k/-first/").endsWith("k/last/");
        assertThat(requests).as("one, one that was rejected, and two").hasValue(4);
    }

    @Test
    void afterCompactionAPageFailsAtItsRevisionAndContinuesWithoutIt() {
        KeyChildren first = page(RANGE);
        compact();

        assertThatThrownBy(() -> page(RANGE.after(first))).hasCauseInstanceOf(CompactedException.class);
        assertThat(page(RANGE.after(first).atRevision(0)).folders())
                .hasSize(101)
                .startsWith("k/1000/")
                .endsWith("k/last/");
    }

    @Test
    void aPageOfARestoredClusterDoesNotContinueAnEarlierOne() {
        byte[] backup = cluster.snapshot();
        result(values.putAsync("k/last/key", ""));
        KeyChildren first = page(RANGE);
        cluster.stop();
        cluster.replace(backup);
        cluster.start();

        assertThatThrownBy(() -> page(RANGE.after(first))).hasCauseInstanceOf(CompactedException.class);
        assertThat(result(values.listChildrenAsync(RANGE, "/", ReadConsistency.LINEARIZABLE))
                        .folders())
                .hasSize(FOLDERS);
    }

    @Test
    void aListKeepsItsRevisionThroughAnOutage() {
        AtomicInteger requests = new AtomicInteger();
        KeyValues reader = connect(request -> {
            if (requests.incrementAndGet() == 2) {
                putElsewhere("k/last/key");
                cluster.cutOff(true);
            }
            return cluster.submit(request);
        });
        CompletableFuture<KeyChildren> all = reader.listChildrenAsync(RANGE, "/", ReadConsistency.LINEARIZABLE);
        time.advance(1_000);
        assertThat(all).isNotDone();
        cluster.cutOff(false);

        assertThat(result(all).folders()).hasSize(FOLDERS);
    }
}
