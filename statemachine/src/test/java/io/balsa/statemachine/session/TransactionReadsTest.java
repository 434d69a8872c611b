package io.balsa.statemachine.session;

import static io.balsa.raft.port.ReadConsistency.LINEARIZABLE;
import static io.balsa.statemachine.transaction.Transactions.add;
import static io.balsa.statemachine.transaction.Transactions.counter;
import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.LockedException;
import io.balsa.statemachine.transaction.TransactionId;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads in and beside transactions, with large sizes and locked keys. In virtual time. */
class TransactionReadsTest {
    private static final TransactionId STUCK = new TransactionId("f".repeat(32), 7, 1);

    private final VirtualTime time = new VirtualTime();
    private final VirtualCluster cluster = new VirtualCluster(time);
    private final Session session = open(cluster);
    private final String group = result(session.participant().identify());

    private Session open(RaftService service) {
        return result(Session.overAsync(cluster.client(service), SessionOptions.defaults(), () -> {}, time));
    }

    private <T> T result(CompletableFuture<T> request) {
        time.advanceUntil(request::isDone, 60_000);
        return request.getNow(null);
    }

    private CompletableFuture<?> commit(Action... actions) {
        return session.transaction().then(actions).commitAsync();
    }

    private void prepare(Action... actions) {
        result(session.participant().prepare(group, STUCK, List.of(), List.of(actions)));
    }

    private void put11000Keys() {
        for (int first = 0; first < 11_000; first += 1_000) {
            result(commit(IntStream.range(first, first + 1_000)
                    .mapToObj(i -> put("a/" + i, "old"))
                    .toArray(Action[]::new)));
        }
    }

    private long transactionsInLog() {
        return cluster.commands().stream()
                .filter(command -> command.hasTransact())
                .count();
    }

    @ParameterizedTest(name = "another key is locked: {0}")
    @ValueSource(booleans = {false, true})
    void aFunctionThatOnlyReadsNeedsNoEntryAndNoRetryWhateverItsSize(boolean isAnyLocked) {
        put11000Keys();
        result(commit(put("b", "old"), put("c/1", "old")));
        if (isAnyLocked) {
            prepare(put("other", ""));
        }
        long before = transactionsInLog();
        AtomicInteger calls = new AtomicInteger();

        List<String> seen = result(session.transactAsync(view -> view.listAsync("a/")
                .thenCompose(all -> commit(put("a/7", "new"), put("b", "new"), put("c/1", "new")))
                .thenCompose(written -> view.getAsync("a/7")
                        .thenCombine(
                                view.getAsync("b"),
                                (a, b) ->
                                        a.orElseThrow().text() + b.orElseThrow().text())
                        .thenCombine(
                                view.listAsync("c/"),
                                (ab, c) -> List.of(ab, c.get(0).text(), "call " + calls.incrementAndGet())))));

        assertThat(seen).containsExactly("oldold", "old", "call 1");
        assertThat(transactionsInLog()).as("only the concurrent write").isEqualTo(before + 1);
    }

    /** Its primary may have committed the part before the function began. */
    @ParameterizedTest(name = "older server: {0}")
    @ValueSource(booleans = {false, true})
    void aFunctionSeesAPartThatWasPreparedAtItsFirstRead(boolean isOlder) {
        Session reader = isOlder ? open(this::withoutSnapshotReads) : session;
        prepare(put("b", "new"));

        Optional<KeyValue> seen = result(reader.transactAsync(view -> view.listAsync("a/")
                .thenCompose(all -> session.participant().finish(group, STUCK, true))
                .thenCompose(finished -> view.getAsync("b"))));

        assertThat(seen).map(KeyValue::text).contains("new");
        assertThat(transactionsInLog() > 0).isEqualTo(isOlder);
    }

    private CompletableFuture<ClientResponse> withoutSnapshotReads(ClientRequest request) {
        if (!(request instanceof ClientRequest.Read read)) {
            return cluster.submit(request);
        }
        try {
            byte[] query = Query.parseFrom(read.query()).toBuilder()
                    .clearIsSnapshotRead()
                    .build()
                    .toByteArray();
            return cluster.submit(
                    new ClientRequest.Read(read.consistency(), read.minIndex(), query, read.timeoutMillis()));
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aCancelledFunctionChangesNothing() {
        CompletableFuture<Void> hanging = new CompletableFuture<>();
        CompletableFuture<Void> call = session.transactAsync(view -> {
            view.put("late", "");
            return hanging;
        });
        time.advance(1_000);

        call.cancel(false);
        hanging.complete(null);
        time.advance(1_000);

        assertThat(transactionsInLog()).isZero();
    }

    @Test
    void aLockedKeyDelaysNoRangeWithoutIt() {
        String longKey = "l".repeat(2047);
        result(commit(put("k/1", ""), put("k/3", ""), put(longKey, "")));
        prepare(put("k/10", ""), put(longKey + "0", ""));

        for (KeyRange range : List.of(
                KeyRange.ofKey("k/1"),
                KeyRange.ofKey(longKey),
                KeyRange.between("k/2", "k/4"),
                KeyRange.of("k/").first(1))) {
            assertThat(result(session.keyValues().listAsync(range, LINEARIZABLE)))
                    .as("%s", range)
                    .hasSize(1);
        }
        assertThat(result(session.keyValues().countAsync(KeyRange.ofKey("k/"), LINEARIZABLE)))
                .isZero();
        assertThat(result(session.keyValues().listAsync(KeyRange.ofKey("k".repeat(2048)), LINEARIZABLE)))
                .isEmpty();
    }

    @Test
    void aReadThatALockOutlastsNamesItsTransaction() {
        prepare(put("k/1", ""), add(counter("k/1"), 1));

        List<CompletableFuture<?>> reads = List.of(
                session.keyValues().getAsync("k/1", LINEARIZABLE),
                session.keyValues().listAsync(KeyRange.of("k/"), LINEARIZABLE),
                session.keyValues().countAsync(KeyRange.of(""), LINEARIZABLE),
                session.counters().getAsync("k/1"),
                session.transactAsync(view -> view.getAsync("k/1")));

        for (CompletableFuture<?> read : reads) {
            assertThatThrownBy(() -> result(read))
                    .hasCauseInstanceOf(LockedException.class)
                    .hasMessageContaining("'k/1' is locked by transaction " + STUCK);
        }
    }

    @Test
    void aReadWaitsForALockThatIsReleasedInTime() {
        prepare(put("k", "new"));
        CompletableFuture<Optional<KeyValue>> read = session.keyValues().getAsync("k", LINEARIZABLE);
        time.advance(session.options().requestTimeout().toMillis() - 100);
        assertThat(read).isNotDone();

        result(session.participant().finish(group, STUCK, true));

        assertThat(result(read)).map(KeyValue::text).contains("new");
    }

    @Test
    void aTransactionThatReadsTooMuchIsInvalid() {
        result(commit(put("a", new byte[600_000])));
        result(commit(put("b", new byte[600_000])));

        assertThatThrownBy(() -> result(commit(get("a"), get("b"))))
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("a retry can't help");
        int both = result(session.transactAsync(view -> view.getAsync("a")
                .thenCombine(
                        view.getAsync("b"),
                        (a, b) ->
                                a.orElseThrow().value().length + b.orElseThrow().value().length)));
        assertThat(both).isEqualTo(1_200_000);
    }

    @Test
    void aWatchBeginsWhenALockIsReleasedHoweverLate() {
        prepare(put("k/1", "new"));
        Map<String, KeyValue> copy = new HashMap<>();
        session.keyValues().watch(KeyRange.of("k/"), changes -> changes.applyTo(copy));
        time.advance(3 * session.options().requestTimeout().toMillis());

        result(session.participant().finish(group, STUCK, true));
        time.advanceUntil(() -> !copy.isEmpty(), 60_000);

        assertThat(copy).containsOnlyKeys("k/1");
    }

    @Test
    void aDeletionByPrefixThatStopsHalfwayDoesNotClaimToHaveChangedNothing() {
        put11000Keys();
        AtomicInteger steps = new AtomicInteger();
        cluster.refuse(command -> command.hasDeleteKeys() && steps.incrementAndGet() > 1
                ? Optional.of(new ClientResponse.Denied("no longer allowed"))
                : Optional.empty());

        assertThatThrownBy(() -> result(session.keyValues().deletePrefixAsync("a/")))
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("10000 keys were deleted");
        assertThatThrownBy(() -> result(session.keyValues().deletePrefixAsync("a/")))
                .hasCauseInstanceOf(NotAppliedException.class);
    }
}
