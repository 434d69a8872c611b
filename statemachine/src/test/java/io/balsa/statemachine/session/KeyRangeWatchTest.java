package io.balsa.statemachine.session;

import static io.balsa.statemachine.session.TestClients.LONG;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.internal.local.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Watches of several keys over the network. */
class KeyRangeWatchTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(1);

    private final StateClient client = CLIENTS.withoutSession();

    private static KeyChanges next(BlockingQueue<KeyChanges> told) throws InterruptedException {
        KeyChanges next = told.poll(LONG.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).as("told within " + LONG).isNotNull();
        return next;
    }

    private static String text(Optional<KeyValue> value) {
        return value.map(KeyValue::text).orElse("none");
    }

    @Test
    void tellsAllKeysAndThenEachChange() throws InterruptedException {
        KeyValues values = client.keyValues();
        values.put("told/a", "1");
        long second = values.put("told/b", "2");
        values.put("untold", "0");
        BlockingQueue<KeyChanges> told = new LinkedBlockingQueue<>();
        try (KeyWatch watch = values.watch(KeyRange.of("told/").withPrevious(), told::add)) {
            KeyChanges first = next(told);
            assertThat(first.kind()).isEqualTo(KeyChanges.Kind.FIRST_STATE);
            assertThat(first.changes()).extracting(KeyChange::key).containsExactly("told/a", "told/b");
            assertThat(first.revision()).isGreaterThanOrEqualTo(second);

            long third = values.put("told/a", "3");
            KeyChanges written = next(told);
            assertThat(written.kind()).isEqualTo(KeyChanges.Kind.CHANGES);
            KeyChange change = written.changes().get(0);
            assertThat(change.revision()).isEqualTo(third);
            assertThat(text(change.value())).isEqualTo("3");
            assertThat(text(change.previous())).isEqualTo("1");
            assertThat(change.value().orElseThrow().version()).isEqualTo(2);

            values.put("untold", "1");
            assertThat(values.deletePrefix("told/")).isEqualTo(2);
            KeyChanges deleted = next(told);
            assertThat(deleted.changes()).extracting(KeyChange::kind).containsOnly(KeyChange.Kind.DELETED);
            assertThat(deleted.changes())
                    .as("in one step")
                    .extracting(KeyChange::key)
                    .containsExactly("told/a", "told/b");
            Awaitility.await().atMost(LONG).until(() -> watch.revision() >= deleted.revision());
        }
    }

    @Test
    void aWatchOfKeysOnlyGetsEverythingButTheValues() throws InterruptedException {
        ObservedServer server = new ObservedServer(CLIENTS.connection(), _ -> {});
        KeyValues observed = CLIENTS.withoutSession(CLIENTS.through(server), SessionOptions.defaults())
                .keyValues();
        KeyValues values = client.keyValues();
        String key = "names";
        String large = "x".repeat(10_000);
        long created = values.put(key, large);
        BlockingQueue<KeyChanges> names = new LinkedBlockingQueue<>();
        BlockingQueue<KeyChanges> whole = new LinkedBlockingQueue<>();
        try (KeyWatch keysOnly = observed.watch(KeyRange.of(key).keysOnly(), names::add);
                KeyWatch plain = values.watch(KeyRange.of(key).withoutValues(), whole::add)) {
            assertThat(next(names).changes().get(0).value())
                    .contains(new KeyValue(key, new byte[0], created, created, 0, 0, Optional.empty()));
            assertThat(text(next(whole).changes().get(0).value())).isEqualTo(large);

            long written = values.put(key, large);
            KeyValue changed = next(names).changes().get(0).value().orElseThrow();
            assertThat(changed).isEqualTo(new KeyValue(key, new byte[0], written, created, 0, 0, Optional.empty()));
            assertThat(changed.version()).isEqualTo(2);
            assertThat(text(next(whole).changes().get(0).value())).isEqualTo(large);

            values.delete(key);
            assertThat(next(names).changes()).extracting(KeyChange::kind).containsExactly(KeyChange.Kind.DELETED);
            assertThat(List.of(keysOnly.revision(), plain.revision())).allMatch(revision -> revision >= created);
        }
        assertThat(server.responses.stream().anyMatch(response -> response.getSerializedSize() > large.length()))
                .as("a value was sent")
                .isFalse();
    }

    @Test
    void aWatchOfKeysOnlyHasNoPreviousValues() {
        assertThatThrownBy(() ->
                        client.keyValues().watch(KeyRange.of("a").keysOnly().withPrevious(), changes -> {}))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("either keysOnly() or withPrevious()");
    }

    @Test
    void reportsAnEntryThatDoesNotFitIntoOneResponseInOneCall() throws InterruptedException {
        KeyValues values = client.keyValues();
        List<String> keys = IntStream.range(10, 30).mapToObj(i -> "large/" + i).toList();
        keys.forEach(key -> values.put(key, "x".repeat(250_000)));
        BlockingQueue<KeyChanges> told = new LinkedBlockingQueue<>();
        try (KeyWatch watch = values.watch(KeyRange.of("large/").withPrevious(), told::add)) {
            assertThat(next(told).changes()).hasSize(20);

            values.deletePrefix("large/");
            long later = values.put("large/later", "1");

            KeyChanges deleted = next(told);
            assertThat(deleted.kind()).isEqualTo(KeyChanges.Kind.CHANGES);
            assertThat(deleted.changes()).extracting(KeyChange::key).isEqualTo(keys);
            assertThat(deleted.changes())
                    .allMatch(change -> text(change.previous()).length() == 250_000);
            assertThat(next(told).changes()).extracting(KeyChange::revision).containsExactly(later);
            assertThat(watch.revision()).isGreaterThanOrEqualTo(deleted.revision());
        }
    }

    @Test
    void watchesShareThreadsAndABlockedListenerDelaysNoOther() throws InterruptedException {
        int count = 500;
        Semaphore unblock = new Semaphore(0);
        CountDownLatch blocked = new CountDownLatch(10);
        CountDownLatch listed = new CountDownLatch(count);
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        try {
            for (int i = 0; i < 10; i++) {
                client.watchKey("blocked", value -> {
                    blocked.countDown();
                    unblock.acquireUninterruptibly();
                });
            }
            assertThat(blocked.await(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
            for (int i = 0; i < count; i++) {
                client.watchKey("shared/" + i, value -> {
                    threads.add(Thread.currentThread());
                    listed.countDown();
                });
            }

            assertThat(listed.await(LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(threads).hasSizeLessThan(count / 2);
        } finally {
            unblock.release(10);
        }
    }

    @Test
    void neverPartsTheChangesOfATransaction() throws InterruptedException {
        BlockingQueue<KeyChanges> told = new LinkedBlockingQueue<>();
        try (KeyWatch watch = client.keyValues().watch(KeyRange.of("together/"), told::add)) {
            assertThat(next(told).changes()).isEmpty();
            for (int i = 0; i < 50; i++) {
                client.transaction()
                        .then(put("together/a", Integer.toString(i)), put("together/b", Integer.toString(i)))
                        .commit();
            }
            Map<String, KeyValue> copy = new ConcurrentHashMap<>();
            while (!copy.containsKey("together/a")
                    || !copy.get("together/a").text().equals("49")) {
                next(told).applyTo(copy);
                assertThat(copy.get("together/a").text())
                        .isEqualTo(copy.get("together/b").text());
            }
            assertThat(watch.revision()).isPositive();
        }
    }

    /** It asks for one element at a time, while the server pushes changes. */
    @Test
    void aSlowSubscriberMissesNothing() {
        int writes = 200;
        List<String> told = new CopyOnWriteArrayList<>();
        client.keyValues().changes(KeyRange.ofKey("slow")).subscribe(new Flow.Subscriber<>() {
            private Flow.Subscription subscription;

            @Override
            public void onSubscribe(Flow.Subscription newSubscription) {
                subscription = newSubscription;
                subscription.request(1);
            }

            @Override
            public void onNext(KeyChanges changes) {
                changes.changes().forEach(change -> told.add(text(change.value())));
                if (told.size() < writes) {
                    subscription.request(1);
                } else {
                    subscription.cancel();
                }
            }

            @Override
            public void onError(Throwable failure) {
                told.add(failure.toString());
            }

            @Override
            public void onComplete() {
                told.add("complete");
            }
        });
        for (int i = 0; i < writes; i++) {
            client.keyValues().put("slow", Integer.toString(i));
            if (i == 0) {
                Awaitility.await().atMost(LONG).until(() -> !told.isEmpty());
            }
        }
        Awaitility.await().atMost(LONG).until(() -> told.size() >= writes);
        assertThat(told)
                .containsExactlyElementsOf(
                        IntStream.range(0, writes).mapToObj(Integer::toString).toList());
    }

    @Test
    void saysWhyAValueHasEndedByItself() throws InterruptedException {
        BlockingQueue<KeyChanges> told = new LinkedBlockingQueue<>();
        try (KeyWatch watch = client.keyValues().watch(KeyRange.of("ending/"), told::add)) {
            assertThat(next(told).changes()).isEmpty();
            try (Session session = CLIENTS.connect()) {
                session.keyValues().put("ending/worker", "busy", Lifetime.session());
                KeyValue worker = next(told).changes().get(0).value().orElseThrow();
                assertThat(worker.session()).isEqualTo(session.id());
                assertThat(worker.remaining()).isEmpty();

                session.keyValues().put("ending/code", "4711", Lifetime.of(Duration.ofMillis(500)));
                KeyValue code = next(told).changes().get(0).value().orElseThrow();
                assertThat(code.remaining().orElseThrow()).isBetween(Duration.ofMillis(1), Duration.ofMillis(500));
                assertThat(next(told).changes())
                        .extracting(KeyChange::key, KeyChange::kind)
                        .containsExactly(tuple("ending/code", KeyChange.Kind.EXPIRED));
            }
            assertThat(next(told).changes())
                    .extracting(KeyChange::key, KeyChange::kind)
                    .containsExactly(tuple("ending/worker", KeyChange.Kind.SESSION_ENDED));
            assertThat(watch.revision()).isPositive();
        }
    }

    @Test
    void stringsAreWrittenAsynchronouslyAsUtf8() {
        KeyValues values = client.keyValues();
        long lasting = values.putAsync("strings/lasting", "grüß").join();
        values.putAsync("strings/expiring", "茶", Lifetime.of(Duration.ofHours(1)))
                .join();

        assertThat(values.get("strings/lasting").orElseThrow())
                .extracting(KeyValue::text, KeyValue::revision, KeyValue::remaining)
                .containsExactly("grüß", lasting, Optional.empty());
        KeyValue expiring = values.get("strings/expiring").orElseThrow();
        assertThat(expiring.text()).isEqualTo("茶");
        assertThat(expiring.remaining()).isPresent();
    }

    @Test
    void aClientWithoutASessionRefusesAValueThatEndsWithIt() {
        assertThatThrownBy(() -> client.keyValues().put("ending/none", "x", Lifetime.session()))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("a StateClient has none")
                .hasMessageContaining("use a Session");
    }

    @Test
    void watchesOneKeyOrAPartOfTheKeys() throws InterruptedException {
        KeyValues values = client.keyValues();
        values.put("part/c", "0");
        BlockingQueue<KeyChanges> ofOne = new LinkedBlockingQueue<>();
        BlockingQueue<KeyChanges> ofPart = new LinkedBlockingQueue<>();
        try (KeyWatch one = values.watch(KeyRange.ofKey("part/b"), ofOne::add);
                KeyWatch part = values.watch(KeyRange.between("part/b", "part/d"), ofPart::add)) {
            assertThat(next(ofOne).changes()).isEmpty();
            assertThat(next(ofPart).changes()).extracting(KeyChange::key).containsExactly("part/c");
            for (String key : List.of("part/a", "part/bb", "part/b", "part/d")) {
                values.put(key, "1");
            }
            assertThat(next(ofOne).changes()).extracting(KeyChange::key).containsExactly("part/b");
            List<String> keys = new ArrayList<>();
            while (keys.size() < 2) {
                next(ofPart).changes().forEach(change -> keys.add(change.key()));
            }
            assertThat(keys).containsExactly("part/bb", "part/b");
            assertThat(one.revision()).isPositive();
            assertThat(part.revision()).isPositive();
        }
        assertThatThrownBy(() -> values.watch(KeyRange.of("part/").first(3), ofOne::add))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** The second watch goes on where the first one has ended. */
    @Test
    @Tag("case-81")
    void tellsEachChangeOnceAndInOrderThroughAFailover() {
        int writes = 90;
        SessionOptions patient =
                SessionOptions.builder().requestTimeout(Duration.ofSeconds(20)).build();
        try (TestCluster three = TestCluster.inMemory(3);
                Session writer = Session.connect(three.clientAddresses(), patient);
                StateClient watcher = StateClient.connect(three.clientAddresses(), patient)) {
            List<String> told = new CopyOnWriteArrayList<>();
            Map<String, KeyValue> copy = new ConcurrentHashMap<>();
            KeyChangeListener listener = changes -> {
                assertThat(changes.kind()).isIn(KeyChanges.Kind.FIRST_STATE, KeyChanges.Kind.CHANGES);
                changes.applyTo(copy);
                changes.changes().forEach(change -> told.add(text(change.value())));
            };
            KeyWatch watch = watcher.keyValues().watch(KeyRange.of("k/"), listener);
            Awaitility.await().atMost(LONG).until(() -> watch.revision() > 0);
            for (int i = 0; i < writes; i++) {
                long revision = writer.keyValues().put("k/" + i % 7, Integer.toString(i));
                if (i == writes / 3) {
                    three.stop(three.awaitLeader());
                }
                if (i == writes / 2) {
                    Awaitility.await().atMost(LONG).until(() -> watch.revision() >= revision);
                    watch.close();
                }
            }
            try (KeyWatch second = watcher.keyValues().watchFrom(KeyRange.of("k/"), watch.revision(), listener)) {
                Awaitility.await().atMost(LONG).until(() -> told.size() >= writes);
                assertThat(told)
                        .containsExactlyElementsOf(IntStream.range(0, writes)
                                .mapToObj(Integer::toString)
                                .toList());
                assertThat(copy.values()).hasSize(7);
                assertThat(second.revision()).isGreaterThan(watch.revision());
            }
        }
    }

    @Test
    void aListenerThatFailsCanEndItsWatch() throws InterruptedException {
        BlockingQueue<RequestException> ends = new LinkedBlockingQueue<>();
        client.keyValues().watch(KeyRange.of("failing/"), new KeyChangeListener() {
            @Override
            public void onChanges(KeyChanges changes) {
                throw new IllegalStateException("broken");
            }

            @Override
            public boolean resumesAfter(Throwable failure) {
                return false;
            }

            @Override
            public void onEnd(RequestException cause) {
                ends.add(cause);
            }
        });
        assertThat(ends.poll(LONG.toSeconds(), TimeUnit.SECONDS)).hasRootCauseMessage("broken");
    }
}
