package io.balsa.statemachine.session;

import static io.balsa.statemachine.session.TestClients.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.transaction.Transactions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Caches of configuration over the network. */
class KeyValueCacheTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(1);

    private final StateClient client = CLIENTS.withoutSession();

    private enum Mode {
        READ_ONLY,
        READ_WRITE,
        Locked
    }

    private void put(String key, String value) {
        client.keyValues().put(key, value);
    }

    private static <T> void awaitValue(CachedValue<T> value, T expected) {
        Awaitility.await().atMost(LONG).untilAsserted(() -> assertThat(value.get())
                .isEqualTo(expected));
    }

    @Test
    void readsValuesOfEachType() {
        put("types/text", " a b ");
        put("types/int", "41 ");
        put("types/long", "-5000000000");
        put("types/double", "0.25");
        put("types/boolean", "TRUE");
        put("types/duration", "1m30s500ms");
        put("types/iso", "PT2H");
        put("types/mode", "read-only");
        put("types/other-mode", "locked");
        put("types/list", "a, b,c");
        put("types/path", "/var/lib");
        try (KeyValueCache cache = KeyValueCache.open(client.keyValues(), "types/")) {
            assertThat(cache.text("text", "").get()).isEqualTo(" a b ");
            assertThat(cache.intValue("int", 0).get()).isEqualTo(41);
            assertThat(cache.longValue("long", 0).get()).isEqualTo(-5_000_000_000L);
            assertThat(cache.doubleValue("double", 0).get()).isEqualTo(0.25);
            assertThat(cache.booleanValue("boolean", false).get()).isTrue();
            assertThat(cache.duration("duration", LONG).get()).isEqualTo(Duration.ofMillis(90_500));
            assertThat(cache.duration("iso", LONG).get()).isEqualTo(Duration.ofHours(2));
            assertThat(cache.enumValue("mode", Mode.READ_WRITE).get()).isEqualTo(Mode.READ_ONLY);
            assertThat(cache.enumValue("other-mode", Mode.READ_WRITE).get()).isEqualTo(Mode.Locked);
            assertThat(cache.list("list", List.of()).get()).containsExactly("a", "b", "c");
            assertThat(cache.value("path", Path.of("/"), Path::of).get()).isEqualTo(Path.of("/var/lib"));
            assertThat(cache.intValue("missing", 7).get()).isEqualTo(7);
            assertThat(cache.intValue("int", 0)).as("asked for twice").isSameAs(cache.intValue("int", 0));
            assertThat(cache.all()).hasSize(11).containsKey("int");
            assertThat(cache.get("int")).map(KeyValue::key).contains("types/int");
        }
    }

    @Test
    void keepsTheLastGoodValueIfTheNextOneCannotBeRead() throws InterruptedException {
        put("changing/size", "1");
        try (KeyValueCache cache = KeyValueCache.open(client.keyValues(), "changing/")) {
            CachedValue<Integer> size = cache.intValue("size", 10);
            CachedValue<String> other = cache.text("other", "none");
            BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
            BlockingQueue<Set<String>> names = new LinkedBlockingQueue<>();
            size.onChange(sizes::add);
            size.onChange(value -> {
                throw new IllegalStateException("a broken listener");
            });
            cache.onChange(names::add);

            put("changing/size", "2");
            assertThat(sizes.poll(LONG.toSeconds(), TimeUnit.SECONDS)).isEqualTo(2);
            assertThat(names.poll(LONG.toSeconds(), TimeUnit.SECONDS)).containsExactly("size");
            put("changing/size", "many");
            put("changing/other", "later");
            awaitValue(other, "later");
            assertThat(size.get()).as("the last good one").isEqualTo(2);
            client.keyValues().delete("changing/size");
            awaitValue(size, 10);
            assertThat(sizes.poll(LONG.toSeconds(), TimeUnit.SECONDS)).isEqualTo(10);
        }
    }

    @Test
    void aListenerThatThrewGetsWhatItMissed() {
        put("missed/payments", "on");
        try (KeyValueCache cache = KeyValueCache.open(client.keyValues(), "missed/")) {
            CachedValue<String> payments = cache.text("payments", "");
            AtomicBoolean isBroken = new AtomicBoolean(true);
            List<Object> accepted = new CopyOnWriteArrayList<>();
            List<Object> healthy = new CopyOnWriteArrayList<>();
            Consumer<Object> listener = state -> {
                if (isBroken.get()) {
                    throw new IllegalStateException("a broken listener");
                }
                // The names arrive together, unless the listener recovers in the middle of a round of retries.
                accepted.addAll(state instanceof Set<?> names ? names : Set.of(state));
            };
            payments.onChange(listener);
            cache.onChange(listener);
            payments.onChange(healthy::add);
            cache.onChange(healthy::add);

            put("missed/payments", "slow");
            Awaitility.await().until(() -> healthy.size() == 2);
            put("missed/payments", "off");
            Awaitility.await().until(() -> healthy.size() == 4);
            put("missed/other", "1");
            Awaitility.await().until(() -> healthy.size() == 5);
            isBroken.set(false);

            Awaitility.await().until(() -> accepted.size() >= 3);
            assertThat(accepted).containsExactlyInAnyOrder("off", "payments", "other");
            assertThat(healthy).containsExactly("slow", Set.of("payments"), "off", Set.of("payments"), Set.of("other"));
        }
    }

    @Test
    void oneBadValueDoesNotBlockTheListener() {
        try (KeyValueCache cache = KeyValueCache.open(client.keyValues(), "mistyped/")) {
            Map<String, Integer> applied = new ConcurrentHashMap<>();
            cache.onChange(names -> {
                Map<String, Integer> parsed = new HashMap<>();
                names.forEach(name -> parsed.put(
                        name, Integer.valueOf(cache.get(name).orElseThrow().text())));
                applied.putAll(parsed);
            });

            client.transaction()
                    .then(Transactions.put("mistyped/bad", "ten"), Transactions.put("mistyped/beside", "1"))
                    .commit();
            for (int i = 0; i < 5; i++) {
                put("mistyped/later" + i, Integer.toString(i));
            }
            Awaitility.await().until(() -> applied.size() == 6);
            assertThat(applied).containsKey("beside").doesNotContainKey("bad");

            put("mistyped/bad", "10");
            Awaitility.await().untilAsserted(() -> assertThat(applied).containsEntry("bad", 10));
        }
    }

    @Test
    void anApplicationMayStartBeforeItsCluster(@TempDir Path directory) {
        try (TestCluster late = TestCluster.stopped(1, directory);
                StateClient early = StateClient.connect(
                        late.clientAddresses(),
                        SessionOptions.builder()
                                .requestTimeout(Duration.ofSeconds(1))
                                .build())) {
            assertThatThrownBy(() -> KeyValueCache.open(early.keyValues(), "late/", Duration.ofMillis(50)))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("connection refused");
            try (KeyValueCache cache = KeyValueCache.openInBackground(early.keyValues(), "late/")) {
                CachedValue<Integer> size = cache.intValue("size", 10);
                assertThat(cache.awaitLoaded(Duration.ofMillis(50))).isFalse();
                assertThat(size.get()).isEqualTo(10);

                late.start("n1");
                assertThat(cache.awaitLoaded(LONG)).isTrue();
                early.keyValues().put("late/size", "3");
                awaitValue(size, 3);
            }
        }
    }
}
