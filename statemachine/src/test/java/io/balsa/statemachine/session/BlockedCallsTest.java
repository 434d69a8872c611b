package io.balsa.statemachine.session;

import static io.balsa.statemachine.session.TestClients.done;
import static io.balsa.statemachine.transaction.Transactions.add;
import static io.balsa.statemachine.transaction.Transactions.counter;
import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.transaction.TransactionId;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Threads share a session, and the cluster can't execute the blocking call of one of them yet. */
@Timeout(TestTimeouts.TEST_SECONDS)
class BlockedCallsTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(1);

    private static final AtomicLong NUMBERS = new AtomicLong();

    private final TransactionId stuck = new TransactionId("f".repeat(32), 7, NUMBERS.incrementAndGet());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletableFuture<Void> blocked = new CompletableFuture<>();
    private Session session;
    private String group;

    @BeforeEach
    void lockAKeyAndACounter() throws Exception {
        RaftService server = CLIENTS.connection();
        session = CLIENTS.over(
                CLIENTS.through(request -> server.submit(request).whenComplete((response, failure) -> {
                    if (response instanceof ClientResponse.Applied applied
                            && Wire.resultOrNull(applied.result()).hasError()) {
                        blocked.complete(null);
                    }
                })),
                SessionOptions.builder()
                        .requestTimeout(TestTimeouts.DEFAULT)
                        .ttl(TestTimeouts.DEFAULT)
                        .build());
        group = done(session.participant().identify());
        done(session.participant().prepare(group, stuck, List.of(), List.of(put("k", ""), add(counter("k"), 1))));
    }

    private void unlock() throws Exception {
        done(session.participant().finish(group, stuck, true));
    }

    @AfterEach
    void stop() throws Exception {
        unlock();
        threads.shutdownNow();
    }

    static Stream<Named<Consumer<Session>>> writes() {
        return Stream.of(
                named("put", session -> session.keyValues().put("k", "v")),
                named("delete", session -> session.keyValues().delete("k")),
                named("deletePrefix", session -> session.keyValues().deletePrefix("k")),
                named("compareAndSet", session -> session.keyValues()
                        .compareAndSet("k", Expected.absent(), new byte[1])),
                named("counter", session -> session.counters().add("k", 1)),
                named(
                        "commit",
                        session -> session.transaction().then(put("k", "v")).commit()),
                named(
                        "transact",
                        session -> session.transact(view -> {
                            view.put("k", "v");
                            return true;
                        })));
    }

    @ParameterizedTest
    @MethodSource("writes")
    void otherThreadsOvertakeAWriteThatWaitsForATwoPhaseCommit(Consumer<Session> write) throws Exception {
        Future<?> waiting = threads.submit(() -> write.accept(session));
        done(blocked);

        LockGrant lock = session.locks()
                .acquire("free", TestTimeouts.DEFAULT, Duration.ZERO)
                .orElseThrow();
        session.keyValues().put("free", "v");
        assertThat(session.locks().release(lock.id())).isTrue();
        assertThat(waiting).isNotDone();

        unlock();
        waiting.get();
    }

    @Test
    @Tag("slow")
    void threadsWaitAtTheLimitOfStoredResults() throws Exception {
        session.keyValues().put("large", new byte[1 << 20]);
        List<Future<Boolean>> commits = Stream.generate(() -> threads.submit(() -> session.transaction()
                        .then(get("large"), add(counter("reads"), 1))
                        .commit()
                        .succeeded()))
                .limit(40)
                .toList();

        assertThat(commits).allSatisfy(commit -> assertThat(commit.get()).isTrue());
        assertThat(session.counters().get("reads").value()).isEqualTo(40);
    }
}
