package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.client.SessionlessClient;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Lists and watches of keys while the cluster fails or forgets, in virtual time. */
class KeyRangeFaultsTest {
    private static final long LONGEST_REQUEST_MILLIS = 60_000;

    private final VirtualTime time = new VirtualTime();
    private final VirtualCluster cluster = new VirtualCluster(time);
    private final KeyValues values = connect(cluster).keyValues();
    private final List<KeyChanges> told = new ArrayList<>();
    private final Map<String, KeyValue> copy = new TreeMap<>();

    private StateClient connect(RaftService service) {
        return new SessionlessClient(
                ClientSession.onDemand(cluster.client(service), () -> {}, SessionOptions.defaults(), time));
    }

    private <T> T result(CompletableFuture<T> request) {
        time.advanceUntil(request::isDone, LONGEST_REQUEST_MILLIS);
        assertThat(request).isDone();
        return request.join();
    }

    private long put(String key, String value) {
        return result(values.putAsync(key, value.getBytes(StandardCharsets.UTF_8)));
    }

    private KeyWatch watch(KeyValues reader) {
        return reader.watch(KeyRange.of("k/"), changes -> {
            told.add(changes);
            changes.applyTo(copy);
        });
    }

    private String copied() {
        StringBuilder text = new StringBuilder();
        copy.values().forEach(value -> text.append(value.key())
                .append('=')
                .append(value.text())
                .append(' '));
        return text.toString().strip();
    }

    private List<KeyChanges.Kind> kinds() {
        return told.stream().map(KeyChanges::kind).toList();
    }

    @Test
    void aWatchGoesOnAfterAnOutageWithEachChange() {
        watch(values);
        put("k/a", "1");
        time.advance(1_000);
        cluster.cutOff(true);
        time.advance(120_000);
        cluster.cutOff(false);
        put("k/a", "2");
        put("k/b", "3");
        time.advance(30_000);

        assertThat(copied()).isEqualTo("k/a=2 k/b=3");
        assertThat(kinds()).startsWith(KeyChanges.Kind.FIRST_STATE);
        assertThat(kinds().subList(1, told.size())).containsOnly(KeyChanges.Kind.CHANGES);
    }

    /** Another client writes while this one has no connection. */
    private void putElsewhere(String key, String value) {
        cluster.executeAgain(Command.newBuilder()
                .setVersion(FormatVersions.WITHOUT_SESSION)
                .setPut(Put.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(value)))
                .build());
    }

    @Test
    void aWatchTellsAllKeysAgainIfTheHistoryIsTooShort() {
        put("k/a", "1");
        put("k/b", "1");
        watch(values);
        time.advance(1_000);
        cluster.cutOff(true);
        time.advance(60_000);
        putElsewhere("k/a", "2");
        putElsewhere("k/a", "3");
        cluster.restore();
        cluster.cutOff(false);
        time.advance(30_000);

        assertThat(kinds()).containsExactly(KeyChanges.Kind.FIRST_STATE, KeyChanges.Kind.HISTORY_TOO_SHORT);
        assertThat(copied()).isEqualTo("k/a=3 k/b=1");
        put("k/b", "4");
        time.advance(1_000);
        assertThat(kinds()).endsWith(KeyChanges.Kind.CHANGES);
        assertThat(copied()).isEqualTo("k/a=3 k/b=4");
    }

    @Test
    void aWatchTellsAllKeysAgainIfTheClusterWasSetUpAgain() {
        for (int i = 0; i < 20; i++) {
            put("k/a", "old");
        }
        watch(values);
        time.advance(1_000);
        cluster.stop();
        time.advance(1_000);
        cluster.wipe();
        cluster.start();
        put("k/b", "new");
        time.advance(60_000);

        assertThat(kinds()).containsExactly(KeyChanges.Kind.FIRST_STATE, KeyChanges.Kind.CLUSTER_RESTORED);
        assertThat(copied()).isEqualTo("k/b=new");
    }

    /** Another client has seen the revision in a former cluster. */
    @Test
    void aWatchFromARevisionBeyondTheLogBeginsWithAllKeys() {
        put("k/a", "1");
        KeyWatch unused = values.watchFrom(KeyRange.of("k/"), 5_000, changes -> {
            told.add(changes);
            changes.applyTo(copy);
        });
        time.advance(60_000);
        put("k/a", "2");
        time.advance(1_000);

        assertThat(kinds()).startsWith(KeyChanges.Kind.CLUSTER_RESTORED);
        assertThat(copied()).isEqualTo("k/a=2");
    }

    /** The backup lacks what the watch has told last. */
    @Test
    void aWatchTellsAllKeysAgainIfTheClusterWasRestored() {
        put("k/a", "1");
        watch(values);
        time.advance(1_000);
        byte[] backup = cluster.snapshot();
        put("k/a", "2");
        put("k/b", "2");
        time.advance(1_000);
        assertThat(copied()).isEqualTo("k/a=2 k/b=2");
        cluster.stop();
        time.advance(30_000);
        cluster.replace(backup);
        cluster.start();
        time.advance(60_000);

        assertThat(copied()).isEqualTo("k/a=1");
        assertThat(kinds()).endsWith(KeyChanges.Kind.CLUSTER_RESTORED);
    }

    @Test
    void aWatchBeginsAtAnEarlierRevisionIfTheClusterHasIt() {
        long first = put("k/a", "1");
        put("k/a", "2");
        values.watch(KeyRange.of("k/").atRevision(first), told::add);
        time.advance(1_000);
        assertThat(kinds()).containsExactly(KeyChanges.Kind.FIRST_STATE, KeyChanges.Kind.CHANGES);
        assertThat(told).extracting(KeyChanges::changes).extracting(List::size).containsExactly(1, 1);

        cluster.restore();
        values.watch(KeyRange.of("k/").atRevision(first), told::add);
        time.advance(1_000);
        assertThat(kinds()).hasSize(3).endsWith(KeyChanges.Kind.HISTORY_TOO_SHORT);
    }

    @Test
    void aListBeginsAgainIfItsRevisionIsGone() {
        for (int i = 0; i < 2_100; i++) {
            put("k/%04d".formatted(i), "1");
        }
        AtomicInteger pages = new AtomicInteger();
        KeyValues reader = connect(request -> {
                    if (pages.incrementAndGet() == 2) {
                        putElsewhere("k/0000", "2");
                        putElsewhere("k/0001", "2");
                        cluster.restore();
                    }
                    return cluster.submit(request);
                })
                .keyValues();
        List<KeyInfo> keys = result(reader.listAsync(KeyRange.of("k/").withValues(), ReadConsistency.LINEARIZABLE));
        assertThat(keys).hasSize(2_100);
        assertThat(keys.get(0).text()).isEqualTo("2");
        assertThat(pages).as("one, one that was refused, and three").hasValue(5);
        assertThatThrownBy(() -> result(reader.pageAsync(
                        KeyRange.of("k/").atRevision(keys.get(7).revision()), ReadConsistency.LINEARIZABLE)))
                .hasCauseInstanceOf(CompactedException.class);
        assertThatThrownBy(() -> result(values.listAsync(
                        KeyRange.of("k/").atRevision(keys.get(7).revision()), ReadConsistency.LINEARIZABLE)))
                .hasCauseInstanceOf(CompactedException.class);
    }

    /** Asks for what the test wants. */
    private static final class Subscriber implements Flow.Subscriber<KeyChanges> {
        private final List<String> signals = new ArrayList<>();
        private Flow.Subscription subscription;

        @Override
        public void onSubscribe(Flow.Subscription newSubscription) {
            subscription = newSubscription;
        }

        @Override
        public void onNext(KeyChanges changes) {
            signals.add(changes.kind() + " " + changes.changes().size());
        }

        @Override
        public void onError(Throwable failure) {
            signals.add(failure.getClass().getSimpleName());
        }

        @Override
        public void onComplete() {
            signals.add("complete");
        }
    }

    @Test
    void aSubscriberGetsNoMoreThanItHasAskedFor() {
        put("k/a", "1");
        Subscriber subscriber = new Subscriber();
        values.changes(KeyRange.of("k/")).subscribe(subscriber);
        time.advance(1_000);
        assertThat(subscriber.signals).isEmpty();

        subscriber.subscription.request(1);
        time.advance(1_000);
        put("k/a", "2");
        time.advance(1_000);
        put("k/a", "3");
        time.advance(60_000);
        assertThat(subscriber.signals).containsExactly("FIRST_STATE 1");

        subscriber.subscription.request(Long.MAX_VALUE);
        subscriber.subscription.request(Long.MAX_VALUE);
        time.advance(1_000);
        assertThat(subscriber.signals).containsExactly("FIRST_STATE 1", "CHANGES 2");

        subscriber.subscription.cancel();
        put("k/a", "4");
        time.advance(60_000);
        assertThat(subscriber.signals).hasSize(2);
    }

    @Test
    void aSubscriptionEndsOnce() {
        Subscriber impossible = new Subscriber();
        values.changes(KeyRange.of("k/")).subscribe(impossible);
        impossible.subscription.request(1);
        time.advance(1_000);
        impossible.subscription.request(0);
        time.advance(1_000);
        impossible.subscription.request(1);
        time.advance(1_000);
        assertThat(impossible.signals).containsExactly("FIRST_STATE 0", "IllegalArgumentException");

        StateClient closing = connect(cluster);
        Subscriber waiting = new Subscriber();
        closing.keyValues().changes(KeyRange.of("k/")).subscribe(waiting);
        time.advance(1_000);
        closing.close();
        time.advance(1_000);
        assertThat(waiting.signals).hasSize(1).first().asString().endsWith("Exception");
    }
}
