package io.balsa.statemachine.session;

import static io.balsa.statemachine.session.TestClients.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Far more calls than the window holds, in one session with real threads. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class SharedSessionTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(1);

    private static final SessionOptions OPTIONS = SessionOptions.builder()
            .ttl(LONG.multipliedBy(4))
            .requestTimeout(LONG)
            .build();
    private static final int CALLERS = 10_000;

    private static Session open(boolean isEmbedded) {
        return isEmbedded
                ? CLIENTS.closing(
                        CLIENTS.cluster().node(CLIENTS.cluster().awaitLeader()).openSession(OPTIONS))
                : CLIENTS.connect(OPTIONS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twentyThousandAsynchronousWritesAllSucceed(boolean isEmbedded) {
        Session session = open(isEmbedded);
        List<CompletableFuture<Long>> puts = IntStream.range(0, 20_000)
                .mapToObj(i -> session.keyValues().putAsync("key" + i, new byte[100]))
                .toList();
        assertThat(puts.stream().map(CompletableFuture::join).distinct()).hasSize(20_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tenThousandCallersShareOneSession(boolean isEmbedded) throws Exception {
        Session session = open(isEmbedded);
        String counter = "callers-" + isEmbedded;
        List<Callable<Boolean>> callers = IntStream.range(0, CALLERS)
                .<Callable<Boolean>>mapToObj(i -> () -> {
                    LockGrant lock = session.locks()
                            .acquire("lock" + i, LONG.multipliedBy(4), Duration.ZERO)
                            .orElseThrow();
                    session.counters().add(counter, 1);
                    return session.locks().release(lock.id());
                })
                .toList();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            for (Future<Boolean> released : threads.invokeAll(callers)) {
                assertThat(released.get()).isTrue();
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(session.counters().get(counter).value()).isEqualTo(CALLERS);
    }
}
