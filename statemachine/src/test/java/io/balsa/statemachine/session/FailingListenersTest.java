package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.client.ClientSession;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A watch whose listener throws backs off, and delivers the whole state again. In virtual time. */
class FailingListenersTest {
    private final VirtualTime time = new VirtualTime();
    private final VirtualCluster cluster = new VirtualCluster(time);
    private final ClientSession session = ClientSession.openAsync(
                    cluster.client(), () -> {}, SessionOptions.defaults(), time)
            .join();
    private int failuresLeft;
    private int calls;

    @AfterEach
    void close() {
        session.detach();
    }

    private void called() {
        calls++;
        if (failuresLeft > 0) {
            failuresLeft--;
            throw new AssertionError("the listener is broken");
        }
    }

    private void settle(CompletableFuture<?> write) {
        time.advance(1_000);
        assertThat(write).isCompleted();
    }

    private void put(String key, String value) {
        settle(session.keyValues().putAsync(key, value));
    }

    @Test
    void aWatchOfKeysDeliversAllKeysAfterAFailedChange() {
        Map<String, KeyValue> copy = new HashMap<>();
        List<KeyChanges.Kind> kinds = new ArrayList<>();
        failuresLeft = 1;
        session.keyValues().watch(KeyRange.of("k/"), changes -> {
            called();
            kinds.add(changes.kind());
            changes.applyTo(copy);
        });
        time.advance(1_000);
        failuresLeft = 1;
        put("k/a", "1");
        put("k/b", "2");
        assertThat(copy).containsOnlyKeys("k/a", "k/b");
        assertThat(kinds)
                .containsExactly(
                        KeyChanges.Kind.FIRST_STATE, KeyChanges.Kind.HISTORY_TOO_SHORT, KeyChanges.Kind.CHANGES);
    }

    @Test
    void aWatchOfServicesDeliversTheListAfterAFailedEvent() {
        List<Integer> sizes = new ArrayList<>();
        session.services().watch("web", new ServiceListener() {
            @Override
            public void onList(ServiceList list) {
                sizes.add(list.services().size());
            }

            @Override
            public void onEvent(ServiceEvent event) {
                called();
            }
        });
        time.advance(1_000);
        failuresLeft = 1;
        settle(session.services().registerAsync(ServiceInstance.of("web", "a", "host", 80)));
        assertThat(sizes).containsExactly(0, 1);
    }

    @Test
    void aWatchOfALockDeliversItsHoldersAgain() {
        failuresLeft = 1;
        session.locks().watch("orders", lock -> called());
        time.advance(1_000);
        assertThat(calls).isEqualTo(2);
    }

    @Test
    void aListenerThatAlwaysFailsIsCalledRarelyAndNotAfterClose() {
        failuresLeft = Integer.MAX_VALUE;
        KeyWatch watch = session.keyValues().watch(KeyRange.of("k/"), changes -> called());
        time.advance(100_000);
        assertThat(calls).isBetween(10, 20);
        watch.close();
        int before = calls;
        time.advance(100_000);
        assertThat(calls).isEqualTo(before);
    }

    @Test
    void aCacheFollowsChangesAfterAnErrorOfAListenerOrAParser() {
        try (KeyValueCache cache = KeyValueCache.openInBackground(session.keyValues(), "k/")) {
            List<Integer> seen = new ArrayList<>();
            CachedValue<String> parsed = cache.value("a", "", text -> {
                called();
                return text;
            });
            CachedValue<Integer> size = cache.intValue("a", 0);
            size.onChange(value -> called());
            size.onChange(seen::add);
            failuresLeft = 2;
            put("k/a", "1");
            put("k/a", "2");
            assertThat(seen).containsExactly(1, 2);
            assertThat(parsed.get()).isEqualTo("2");
        }
    }
}
