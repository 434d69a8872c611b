package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.testrules.TestTimeouts;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Lists of keys over the network. */
class KeyListTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(1);

    private final StateClient client = CLIENTS.withoutSession();

    @Test
    void countsKeys() {
        KeyValues values = client.keyValues();
        for (String key : List.of("counted", "counted/a", "counted/b")) {
            values.put(key, "");
        }
        assertThat(values.count(KeyRange.of("counted"))).isEqualTo(3);
        assertThat(values.count(KeyRange.ofKey("counted"))).isEqualTo(1);
        assertThat(values.count(KeyRange.ofKey("count"))).isZero();
    }

    @Test
    void listsKeysWithOrWithoutTheirValues() throws Exception {
        KeyValues values = client.keyValues();
        long first = values.put("plain/a", "1");
        values.put("plain/b", "22");
        values.put("other", "");

        List<KeyInfo> names = values.list(KeyRange.of("plain/"));
        assertThat(names).extracting(KeyInfo::key).containsExactly("plain/a", "plain/b");
        assertThat(names).extracting(KeyInfo::size).containsExactly(1, 2);
        assertThat(names.get(0).revision())
                .isEqualTo(first)
                .isEqualTo(names.get(0).createRevision());
        assertThatThrownBy(() -> names.get(0).value())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("KeyRange.withValues()");

        assertThat(values.list(KeyRange.of("plain/").withValues()))
                .extracting(KeyInfo::text)
                .containsExactly("1", "22");
        KeyInfo cut = values.list(KeyRange.of("plain/").withValuesUpTo(1)).get(1);
        assertThat(cut.beginning()).containsExactly('2');
        assertThatThrownBy(cut::text).isInstanceOf(IllegalStateException.class);
        assertThat(values.list(KeyRange.of("plain/").after("plain/a"))).hasSize(1);
        assertThat(values.listAsync(KeyRange.of("plain/").first(1), ReadConsistency.LOCAL)
                        .get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                .extracting(KeyInfo::key)
                .containsExactly("plain/a");
        assertThat(values.list(KeyRange.of("nothing"))).isEmpty();
    }

    @Test
    void readsAsManyPagesAsTheListHas() throws Exception {
        List<CompletableFuture<Long>> writes = new ArrayList<>();
        try (Session session = CLIENTS.connect()) {
            for (int i = 0; i < 2_500; i++) {
                writes.add(session.keyValues().putAsync("many/%04d".formatted(i), new byte[0]));
                // A session takes up to 512 commands at a time.
                if (writes.size() == 250) {
                    CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new))
                            .get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
                    writes.clear();
                }
            }
        }
        KeyRange range = KeyRange.of("many/");
        assertThat(client.keyValues().list(range))
                .hasSize(2_500)
                .isSortedAccordingTo(Comparator.comparing(KeyInfo::key));
        assertThat(client.keyValues().list(range.first(1_500))).hasSize(1_500);
        assertThat(client.keyValues()
                        .listAsync(range, ReadConsistency.LINEARIZABLE)
                        .get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                .hasSize(2_500);
    }

    /** A server of an older version ignores the field of the new query, and so sees none. */
    @Test
    void saysThatAnOlderServerDoesNotKnowTheRequest() {
        RaftService connection = CLIENTS.connection();
        RaftService older = request -> connection.submit(
                request instanceof ClientRequest.Read read
                        ? new ClientRequest.Read(
                                read.consistency(),
                                read.minIndex(),
                                withoutNewQueries(read.query()),
                                read.timeoutMillis())
                        : request);
        StateClient newer = CLIENTS.withoutSession(CLIENTS.through(older), SessionOptions.defaults());
        assertThatThrownBy(() -> newer.keyValues().list(KeyRange.of("a")))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("list keys 'a…' was refused: the server has an older version")
                .hasMessageContaining("update the servers");
    }

    private static byte[] withoutNewQueries(byte[] query) {
        try {
            return Query.parseFrom(query).toBuilder().clearListKeys().build().toByteArray();
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void refusesWhatIsNoPositiveNumber() {
        assertThatThrownBy(() -> KeyRange.of("a").first(0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> KeyRange.of("a").withValuesUpTo(-1)).isInstanceOf(IllegalArgumentException.class);
    }
}
