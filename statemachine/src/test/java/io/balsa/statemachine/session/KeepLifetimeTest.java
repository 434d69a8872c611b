package io.balsa.statemachine.session;

import static io.balsa.statemachine.session.TestClients.done;
import static io.balsa.statemachine.transaction.Transactions.put;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.TransactionView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@link Lifetime#keep} through the Java API, and the lifetimes of a {@link TransactionView}. */
class KeepLifetimeTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(1);

    private static final Lifetime HOUR = Lifetime.of(Duration.ofHours(1));

    private final Session owner = CLIENTS.connect();
    private final Session writer = CLIENTS.connect();
    private final KeyValues values = writer.keyValues();

    private KeyValue stored(String key) {
        return values.get(key).orElseThrow();
    }

    private void transact(Consumer<TransactionView> function) {
        writer.transact(view -> {
            function.accept(view);
            return null;
        });
    }

    @Test
    void eachKindOfWriteLeavesAKeyWithItsOwner() {
        String key = "workers/7";
        Lifetime keep = Lifetime.keep();
        KeyValues sessionless = CLIENTS.withoutSession().keyValues();
        List<Consumer<String>> writes = List.of(
                text -> values.put(key, text, keep),
                text -> values.putAsync(key, text, keep).join(),
                text -> sessionless.put(key, text, keep),
                text -> values.compareAndSet(key, Expected.value("old"), text.getBytes(UTF_8), keep),
                text -> writer.transaction().then(put(key, text, keep)).commit(),
                text -> transact(view -> view.put(key, text, keep)),
                text -> writer.transactAsync(view -> {
                            view.put(key, text.getBytes(UTF_8), keep);
                            return CompletableFuture.completedFuture(null);
                        })
                        .join());
        for (Consumer<String> write : writes) {
            owner.keyValues().put(key, "old", Lifetime.session());
            write.accept("new");
            assertThat(stored(key).text()).isEqualTo("new");
            assertThat(stored(key).session()).isEqualTo(owner.id());
        }
        owner.close();
        assertThat(values.get(key)).isEmpty();
    }

    @Test
    void anAbsentKeyIsNotCreated() {
        Lifetime keep = Lifetime.keep();
        assertThatExceptionOfType(NoSuchKeyException.class)
                .isThrownBy(() -> values.put("absent", "", keep))
                .returns("absent", NoSuchKeyException::key);
        assertThatThrownBy(() -> done(values.putAsync("absent", "", keep)))
                .hasCauseInstanceOf(NoSuchKeyException.class);
        assertThat(values.compareAndSet("absent", Expected.revision(1), new byte[0], keep)
                        .isSet())
                .isFalse();
        assertThatExceptionOfType(InvalidRequestException.class)
                .isThrownBy(() -> values.compareAndSet("absent", Expected.absent(), new byte[0], keep))
                .withMessageContaining("no lifetime to keep");
        Action keeping = put("absent", "", keep);
        assertThat(writer.transaction()
                        .then(put("absent/beside", ""), keeping)
                        .commit()
                        .failedAction())
                .containsSame(keeping);
        assertThatExceptionOfType(NoSuchKeyException.class)
                .isThrownBy(() -> transact(view -> {
                    view.put("absent/beside", "");
                    view.put("absent", "", keep);
                }));
        assertThat(values.count(KeyRange.of("absent"))).isZero();
    }

    @Test
    void aFunctionKeepsTheLifetimeOfItsOwnEarlierWrite() {
        values.put("view/permanent", "old", HOUR);
        values.put("view/kept", "old", HOUR);
        transact(view -> {
            view.put("view/timed", "first", HOUR);
            view.put("view/ephemeral", "first", Lifetime.session());
            view.put("view/permanent", "first");
            view.put("view/kept", "first", Lifetime.keep());
            view.list("view/").forEach(value -> view.put(value.key(), value.text() + " second", Lifetime.keep()));
        });
        assertThat(List.of("timed", "ephemeral", "permanent", "kept"))
                .allSatisfy(name -> assertThat(stored("view/" + name).text()).isEqualTo("first second"));
        assertThat(stored("view/timed").remaining()).isPresent();
        assertThat(stored("view/ephemeral").session()).isEqualTo(writer.id());
        assertThat(stored("view/permanent").remaining()).isEmpty();
        assertThat(stored("view/kept").remaining()).isPresent();

        assertThatExceptionOfType(NoSuchKeyException.class)
                .isThrownBy(() -> transact(view -> {
                    view.delete("view/kept");
                    view.put("view/kept", "third", Lifetime.keep());
                }));
        assertThat(stored("view/kept").text()).isEqualTo("first second");
    }

    @Test
    void aFunctionRunsAgainIfTheKeyThatItReadHasGone() {
        values.put("gone", "old", HOUR);
        transact(view -> {
            boolean exists = view.get("gone").isPresent();
            owner.keyValues().delete("gone");
            view.put("gone", exists ? "updated" : "created", exists ? Lifetime.keep() : HOUR);
        });
        assertThat(stored("gone").text()).isEqualTo("created");
    }

    @Test
    void aClusterThatIsBeingUpgradedRejectsOnlyThatWrite() {
        Session early = CLIENTS.over(
                CLIENTS.through(CLIENTS.connectionBefore(FormatVersions.WITH_KEPT_LIFETIMES)),
                SessionOptions.defaults());
        early.keyValues().put("early", "old", Lifetime.session());
        assertThatExceptionOfType(NotAppliedException.class)
                .isThrownBy(() -> early.keyValues().put("early", "new", Lifetime.keep()))
                .withMessageContainingAll("put 'early' that keeps a key's lifetime", "node n3 may not know");
        early.keyValues().put("early/next", "");
        assertThat(stored("early").text()).isEqualTo("old");
    }

    @Test
    void itIsNoOtherLifetime() {
        assertThat(Lifetime.keep()).isNotEqualTo(Lifetime.session()).isNotEqualTo(HOUR);
    }
}
