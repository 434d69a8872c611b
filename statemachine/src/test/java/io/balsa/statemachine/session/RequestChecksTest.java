package io.balsa.statemachine.session;

import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.lock;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.SessionOpened;
import io.balsa.statemachine.transaction.Action;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests that a session refuses before it sends them. The server of the test counts requests and answers only the first. */
class RequestChecksTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final String HALF = "a\ud83d";
    private static final String LONG_NAME = "n".repeat(513);
    private static final String LONG_KEY = "k".repeat(2049);

    private final AtomicInteger sent = new AtomicInteger();
    private final RaftClient client = new RaftClientBuilder()
            .service("server:1", request -> {
                byte[] opened = Result.newBuilder()
                        .setSessionOpened(SessionOpened.newBuilder().setSession(7))
                        .build()
                        .toByteArray();
                return sent.incrementAndGet() == 1
                        ? CompletableFuture.completedFuture(new ClientResponse.Applied(1, opened))
                        : new CompletableFuture<>();
            })
            .executor(Runnable::run)
            .build();
    private final ClientSession session = ClientSession.openAsync(client, () -> {}, options(TTL), new ManualTimer())
            .join();

    private static SessionOptions options(Duration ttl) {
        return SessionOptions.builder().ttl(ttl).keepAlive(false).build();
    }

    @AfterEach
    void end() {
        session.detach();
        client.close();
    }

    private void assertRefused(ThrowingCallable call, String... reasons) {
        assertThatThrownBy(call)
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContainingAll(reasons)
                .message()
                .hasSizeLessThan(500);
        assertThat(sent).as("requests").hasValue(1);
    }

    private void assertRefused(CompletableFuture<?> call, String... reasons) {
        assertThat(call).isCompletedExceptionally();
        assertRefused(
                () -> {
                    try {
                        call.join();
                    } catch (CompletionException e) {
                        throw e.getCause();
                    }
                },
                reasons);
    }

    @Test
    void transactionsBeyondTheLimitsAreRefused() {
        Action[] many = Collections.nCopies(1_001, get("k")).toArray(new Action[0]);

        assertRefused(
                () -> session.transaction().then(many).commit(), "it has 1001 actions, more than the limit of 1000");
        assertRefused(
                () -> session.transaction()
                        .then(put("a", new byte[600_000]), put("b", new byte[600_000]))
                        .commit(),
                "the transaction was refused: it has 1200",
                "more than the limit of 1051648 bytes; split it");
        assertRefused(() -> session.transaction().otherwise(put(LONG_KEY, "v")).commit(), "the key has 2049 bytes");
        assertRefused(() -> session.transaction().when(lock(LONG_NAME).isFree()).commit(), "the lock's name");
        assertThat(sent).hasValue(1);
    }

    @Test
    void aValueAboveTheLimitIsRefusedWithItsSizeTheLimitAndAWayOut() {
        byte[] value = new byte[(1 << 20) + 1];
        String[] reasons = {"put 'k'", "1048577 bytes", "limit of 1048576", "store its address"};
        assertRefused(() -> session.keyValues().put("k", value), reasons);
        assertRefused(session.keyValues().putAsync("k", value), reasons);
        assertRefused(
                () -> session.keyValues().compareAndSet("k", Expected.absent(), value), "the new value has 1048577");
        assertRefused(() -> session.keyValues().compareAndSet("k", Expected.value(value), new byte[1]), "1048577");
        assertThat(session.keyValues().putAsync("k", new byte[1 << 20])).isNotDone();
        assertThat(sent).as("one at the limit is sent").hasValue(2);
    }

    @Test
    void otherLargeArgumentsAreRefusedToo() {
        assertRefused(() -> session.keyValues().put(LONG_KEY, "v"), "the key has 2049 bytes", "limit of 2048");
        assertRefused(() -> session.keyValues().get("ü".repeat(1025)), "the key has 2050 bytes");
        assertRefused(session.keyValues().deleteAsync("n".repeat(10_000_000)), "the key has 10000000 bytes");
        assertRefused(() -> session.counters().add(LONG_NAME, 1), "the counter's name");
        assertRefused(() -> session.locks().acquire(LockRequest.exclusive(LONG_NAME, TTL)), "the lock's name");
        assertRefused(
                session.locks().acquireAsync(LockRequest.exclusive("l", TTL).showing("d".repeat(1_025))),
                "the holder's data has 1025 bytes",
                "limit of 1024");
        assertRefused(session.barriers().arriveAsync(LONG_NAME, 2, TTL), "the barrier's name");
        ServiceInstance instance = ServiceInstance.of("s", "1", "host", 1);
        assertRefused(
                session.services().registerAsync(instance.withMetadata(Map.of("k", "v".repeat(65_536)))),
                "the instance with its metadata",
                "limit of 65536");
    }

    @Test
    void anInvalidTtlIsNamedInTheWordsOfTheCaller() {
        Duration tooShort = Duration.ofMillis(1);
        assertRefused(
                () -> session.locks().acquire(LockRequest.exclusive("l", tooShort)),
                "acquire lock 'l' was refused: the lock's TTL must be from 100 ms to 24 h, not 1 ms");
        assertRefused(() -> session.locks().renew(new LockId("l", 7, 1, 1), Duration.ofHours(25)), "not 25 h");
        assertRefused(
                ClientSession.openAsync(client, () -> {}, options(tooShort), new ManualTimer()),
                "the session's TTL must be from 100 ms to 24 h, not 1 ms");
    }

    /** Protobuf would send a question mark instead, so that the request would use another key or lock. */
    @Test
    void halfOfASurrogatePairIsRefused() {
        String reason = "half of a surrogate pair, U+D83D, at index 1";
        assertRefused(() -> session.keyValues().put(HALF, new byte[1]), "the key", reason);
        assertRefused(() -> session.keyValues().put("k", HALF), "the value", reason);
        assertRefused(session.keyValues().putAsync("k", HALF), "the value", reason);
        assertRefused(session.keyValues().putAsync("k", HALF, Lifetime.session()), "the value", reason);
        assertRefused(session.keyValues().getAsync(HALF, ReadConsistency.LOCAL), "the key", reason);
        assertRefused(() -> session.counters().get(HALF), reason);
        assertRefused(session.latches().addAsync(HALF, 1), reason);
        assertRefused(session.counters().awaitAtMostAsync(HALF, 0, TTL), reason);
        assertRefused(() -> session.barriers().arrive(HALF, 2, TTL), reason);
        assertRefused(() -> session.services().discover(HALF), reason);
        assertRefused(session.services().deregisterAsync("s", HALF), reason);
        assertRefused(() -> session.locks().list(HALF), reason);
        List<ThrowingCallable> constructors = List.of(
                () -> LockRequest.exclusive(HALF, TTL),
                () -> LockRequest.exclusive("l", TTL).showing(HALF),
                () -> LockId.parse("1-2-3@" + HALF),
                () -> ServiceInstance.of("s", HALF, "host", 1),
                () -> ServiceInstance.of("s", "1", "host", 1).withMetadata(Map.of(HALF, "v")),
                () -> Expected.value(HALF),
                () -> SessionOptions.builder().clientName(HALF).build());
        assertThat(constructors).allSatisfy(constructor -> assertThatThrownBy(constructor)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason));
    }

    @Test
    @Tag("case-100")
    void textIsReadAndWrittenExactlyOrNotAtAll() {
        String text = "größe \0 \ud83d\ude00 \uffff";
        assertThat(UnicodeText.decode("the name", UnicodeText.encode("the name", text)))
                .isEqualTo(text);
        assertThatThrownBy(() -> UnicodeText.encode("the name", "a\ud83d")).hasMessageContaining("at index 1");
        assertThatThrownBy(() -> UnicodeText.decode("the name", new byte[] {'a', (byte) 0xE4, 'b'}))
                .hasMessage("the name is not UTF-8: byte 2, E4, belongs to no character");
        assertThatThrownBy(() -> UnicodeText.decode("the name", new byte[] {'a', (byte) 0xC3}))
                .hasMessageContaining("byte 2, C3");
    }

    @Test
    void textHasOnlyWholeSurrogatePairs() {
        assertThat(UnicodeText.indexOfHalfPair("größe 😀 \u20ac")).isEqualTo(-1);
        assertThat(UnicodeText.bytes("größe 😀 \u20ac"))
                .isEqualTo("größe 😀 \u20ac".getBytes(StandardCharsets.UTF_8).length);
        assertThat(UnicodeText.indexOfHalfPair("\udc00\ud800")).isZero();
        assertThat(UnicodeText.indexOfHalfPair("\ud800\ud800\udc00")).isZero();
        assertThat(UnicodeText.indexOfHalfPair("\ud800\udc00\udc00")).isEqualTo(2);
    }
}
