package io.balsa.transaction.groups;

import static io.balsa.statemachine.transaction.Transactions.add;
import static io.balsa.statemachine.transaction.Transactions.counter;
import static io.balsa.statemachine.transaction.Transactions.delete;
import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.key;
import static io.balsa.statemachine.transaction.Transactions.lock;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.NoSuchKeyException;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.Participant;
import io.balsa.statemachine.transaction.TransactionId;
import io.balsa.testrules.TestTimeouts;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Transactions over two clusters with real nodes. */
@Timeout(TestTimeouts.TEST_SECONDS)
class GroupTransactionsTest {
    private static LocalCluster first;
    private static LocalCluster second;

    private Session eu;
    private Session us;
    private GroupTransactions groups;

    @BeforeAll
    static void startClusters() {
        first = LocalCluster.start(1);
        second = LocalCluster.start(1);
    }

    @AfterAll
    static void stopClusters() {
        first.close();
        second.close();
    }

    @BeforeEach
    void connect() {
        SessionOptions options =
                SessionOptions.builder().requestTimeout(TestTimeouts.DEFAULT).build();
        eu = Session.connect(first.clientAddresses(), options);
        us = Session.connect(second.clientAddresses(), options);
        groups = GroupTransactions.over(Map.of("eu", eu, "us", us));
        eu.keyValues().put("account/7", "100");
        us.keyValues().put("account/8", "0");
    }

    @AfterEach
    void disconnect() {
        groups.close();
        eu.close();
        us.close();
    }

    private static String text(Session session, String key) {
        return session.keyValues().get(key).map(KeyValue::text).orElse("");
    }

    @Test
    void allActionsHappenIfAllConditionsHold() {
        long version = eu.keyValues().get("account/7").orElseThrow().version();
        GroupTransactionResult result = groups.transaction()
                .when("eu", key("account/7").hasVersion(version))
                .when("us", key("account/8").hasValue("0"))
                .then("eu", put("account/7", "60"))
                .then("us", get("account/8"), put("account/8", "40"), add(counter("moved"), 40), delete("none"))
                .commit();

        assertThat(result.isCommitted()).isTrue();
        assertThat(result.value("us", "account/8").orElseThrow().text()).isEqualTo("0");
        assertThat(text(eu, "account/7")).isEqualTo("60");
        assertThat(text(us, "account/8")).isEqualTo("40");
        assertThat(us.keyValues().get("account/8").orElseThrow().revision())
                .isEqualTo(result.results().get("us").revision());
        assertThat(eu.keyValues().get("account/7").orElseThrow().revision())
                .isEqualTo(result.results().get("eu").revision());
    }

    @Test
    void nothingHappensIfOneConditionDoesNotHold() {
        for (String wrong : List.of("eu", "us")) {
            GroupTransactionResult result = groups.transaction()
                    .when(wrong, key("missing").exists())
                    .then("eu", put("account/7", "60"))
                    .then("us", put("account/8", "40"))
                    .commit();
            assertThat(result.isCommitted()).isFalse();
            assertThat(result.results().keySet()).containsExactly(wrong);
            assertThat(result.results().get(wrong).failedCondition())
                    .contains(new Condition.KeyExists("missing", true));
            assertThat(text(eu, "account/7")).isEqualTo("100");
            assertThat(text(us, "account/8")).isEqualTo("0");
        }
    }

    @Test
    void oneGroupMayHaveConditionsOnLocks() {
        LockGrant lease = us.locks()
                .acquire("bank", Duration.ofSeconds(30), Duration.ZERO)
                .orElseThrow();
        GroupTransaction fenced = groups.transaction()
                .when("us", lock("bank").isHeldBy(lease))
                .then("eu", put("account/7", "60"))
                .then("us", put("account/8", "40"));
        assertThat(fenced.commit().isCommitted()).isTrue();
        us.locks().release(lease.id());
        assertThat(fenced.commit().isCommitted()).isFalse();

        GroupTransaction both = groups.transaction()
                .when("us", lock("bank").isFree())
                .when("eu", lock("bank").isFree());
        assertThatThrownBy(both::commit)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("only one group of a transaction may have them");
    }

    @Test
    void aFunctionReadsAndWritesSeveralGroups() {
        int moved = groups.transact(accounts -> {
            int amount = Integer.parseInt(
                    accounts.get("eu", "account/7").orElseThrow().text());
            accounts.delete("eu", "account/7");
            accounts.put("us", "account/8", String.valueOf(amount));
            assertThat(accounts.get("us", "account/8").orElseThrow().text()).isEqualTo("100");
            return amount;
        });
        assertThat(moved).isEqualTo(100);
        assertThat(eu.keyValues().get("account/7")).isEmpty();
        assertThat(text(us, "account/8")).isEqualTo("100");
    }

    @Test
    void writesKeepTheLifetimesOfTheirKeys() {
        for (Session owner : List.of(eu, us)) {
            Session timed = owner.equals(eu) ? us : eu;
            owner.keyValues().put("kept", "old", Lifetime.session());
            timed.keyValues().put("kept", "old", Lifetime.of(Duration.ofHours(1)));
            groups.transact(keys -> {
                keys.put("eu", "kept", "new", Lifetime.keep());
                keys.put("us", "kept", "new", Lifetime.keep());
                keys.put("us", "created", "first", Lifetime.of(Duration.ofHours(1)));
                keys.put("us", "created", "second", Lifetime.keep());
                return null;
            });
            assertThat(List.of(text(eu, "kept"), text(us, "kept"))).containsOnly("new");
            assertThat(owner.keyValues().get("kept").orElseThrow().session()).isEqualTo(owner.id());
            assertThat(timed.keyValues().get("kept").orElseThrow().remaining()).isPresent();
            assertThat(us.keyValues().get("created").orElseThrow().remaining()).isPresent();
        }
    }

    @Test
    void nothingHappensIfAKeyHasNoLifetimeToKeep() {
        for (String group : List.of("eu", "us")) {
            GroupTransactionResult result = groups.transaction()
                    .then("eu", put("account/7", "60"))
                    .then("us", put("account/8", "40"))
                    .then(group, put("missing", "", Lifetime.keep()))
                    .commit();
            assertThat(result.isCommitted()).isFalse();
            assertThat(result.results().get(group).failedAction()).isPresent();
            assertThatThrownBy(() -> groups.transact(keys -> {
                        keys.put("eu", "account/7", "60");
                        keys.put(group, "missing", "", Lifetime.keep());
                        return null;
                    }))
                    .isInstanceOf(NoSuchKeyException.class);
        }
        assertThat(List.of(text(eu, "account/7"), text(us, "account/8"))).containsExactly("100", "0");
    }

    @Test
    void everyClusterMayHaveKeysWithATtl() {
        Lifetime hour = Lifetime.of(Duration.ofHours(1));
        for (String expected : List.of("", "x", "xx")) {
            String seen = groups.transact(keys -> {
                String text = keys.get("eu", "ttl").map(KeyValue::text).orElse("");
                keys.put("eu", "ttl", text + "x", hour);
                keys.put("us", "ttl", text + "x", hour);
                return text;
            });
            assertThat(seen).isEqualTo(expected);
        }
        assertThat(us.keyValues().get("ttl").orElseThrow().remaining()).isPresent();
    }

    private static int balance(GroupView accounts, String group, String key) {
        return accounts.get(group, key)
                .map(value -> Integer.parseInt(value.text()))
                .orElse(0);
    }

    @Test
    void aFunctionNeverSeesAStateThatDidNotExist() {
        List<Integer> sums = new ArrayList<>();
        AtomicInteger calls = new AtomicInteger();
        groups.transact(accounts -> {
            int target = balance(accounts, "us", "account/8");
            if (calls.incrementAndGet() == 1) {
                groups.transaction()
                        .then("eu", put("account/7", "0"))
                        .then("us", put("account/8", "100"))
                        .commit();
            }
            try {
                return sums.add(target + balance(accounts, "eu", "account/7"));
            } catch (RuntimeException e) {
                throw new AssertionError("not for the caller", e);
            }
        });

        assertThat(sums).containsExactly(100);
    }

    /** The key that was absent is absent again when it is read for the second time. */
    @Test
    void aFunctionNeverMissesAKeyThatMovesBackAndForth() {
        eu.keyValues().put("token", "1");
        AtomicInteger calls = new AtomicInteger();
        groups.transact(keys -> {
            keys.get("us", "token");
            if (calls.incrementAndGet() == 1) {
                groups.transaction()
                        .then("eu", delete("token"))
                        .then("us", put("token", "1"))
                        .commit();
                groups.transaction()
                        .then("eu", put("token", "1"))
                        .then("us", delete("token"))
                        .commit();
            }
            return keys.get("eu", "token");
        });

        assertThat(calls).hasValue(2);
    }

    private static <T> T replacing(Class<T> type, T target, String name, Function<Object[], Object> replacement) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> method.getName().equals(name)
                        ? replacement.apply(arguments)
                        : method.invoke(target, arguments)));
    }

    // The proxy returns the future to its caller.
    @SuppressWarnings("FutureReturnValueIgnored")
    private static Session identifiedBy(Session session, Supplier<CompletableFuture<String>> ids) {
        Participant participant = replacing(Participant.class, session.participant(), "identify", none -> ids.get());
        return replacing(Session.class, session, "participant", none -> participant);
    }

    /** The client knows an outdated ID of one group, as it does after that group was restored from a backup. */
    @Test
    void aTransactionCommitsAlthoughAnotherHasJustDiscardedTheIdOfItsGroup() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        CompletableFuture<String> euId = new CompletableFuture<>();
        CompletableFuture<String> usId = new CompletableFuture<>();
        Session restored = identifiedBy(
                eu, () -> requests.incrementAndGet() == 1 ? CompletableFuture.completedFuture("0".repeat(32)) : euId);
        try (GroupTransactions client =
                GroupTransactions.over(Map.of("eu", restored, "us", identifiedBy(us, () -> usId)))) {
            CompletableFuture<GroupTransactionResult> waiting = client.transaction()
                    .then("eu", put("account/7", "60"))
                    .then("us", put("account/8", "40"))
                    .commitAsync();
            CompletableFuture<GroupTransactionResult> discarding =
                    client.transaction().then("eu", put("unrelated", "1")).commitAsync();
            await().until(() -> requests.get() == 2);

            usId.complete(us.participant().identify().get());
            euId.complete(eu.participant().identify().get());

            assertThat(waiting.get().isCommitted()).isTrue();
            assertThat(discarding.get().isCommitted()).isTrue();
            assertThat(text(eu, "account/7")).isEqualTo("60");
            assertThat(text(us, "account/8")).isEqualTo("40");
        }
    }

    @Test
    void anExceptionOfAFunctionThatHasSeenOneStateReachesTheCaller() {
        AtomicReference<GroupView> kept = new AtomicReference<>();
        assertThatThrownBy(() -> groups.transact(accounts -> {
                    kept.set(accounts);
                    accounts.put("us", "account/8", "1");
                    throw new ArithmeticException("sum " + balance(accounts, "eu", "account/7"));
                }))
                .hasMessage("sum 100");

        assertThat(text(us, "account/8")).isEqualTo("0");
        assertThatThrownBy(() -> kept.get().get("eu", "late")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aFunctionThatOnlyReadsIsNotBoundByTheLimitsOfATransaction() {
        int sum = groups.transact(accounts -> {
            int all = balance(accounts, "us", "account/8");
            for (int number = 0; number <= 1_000; number++) {
                all += balance(accounts, "eu", "account/" + number);
            }
            return all;
        });

        assertThat(sum).isEqualTo(100);
    }

    /** Another client stops after it has prepared a part. */
    @Test
    void readsAndWritesWaitUntilADeadClientsPartIsUndone() throws Exception {
        Participant deciding = eu.participant();
        Participant prepared = us.participant();
        TransactionId id = deciding.begin(deciding.identify().get()).orElseThrow();
        prepared.prepare(prepared.identify().get(), id, List.of(), List.of(put("account/8", "40")))
                .get();

        CompletableFuture<Long> write =
                us.keyValues().putAsync("account/8", "1".getBytes(java.nio.charset.StandardCharsets.UTF_8));
        assertThat(groups.finisher().finishNow().get()).isEqualTo(1);
        assertThat(write.get()).isPositive();
        assertThat(text(us, "account/8")).isEqualTo("1");
        assertThat(deciding.commit(id, List.of(), List.of(), List.of(), List.of())
                        .get())
                .isEmpty();
    }

    /** The function reads both keys at the revision of the first one. At that time, the other change was committed, but not finished here. */
    @Test
    void aFunctionThatOnlyReadsSeesWhatWasCommittedBeforeItBegan() throws Exception {
        us.keyValues().put("rate", "1");
        Participant deciding = eu.participant();
        Participant prepared = us.participant();
        String group = prepared.identify().get();
        TransactionId id = deciding.begin(deciding.identify().get()).orElseThrow();
        prepared.prepare(group, id, List.of(), List.of(put("account/8", "40"))).get();
        deciding.commit(id, List.of(), List.of(), List.of(group), List.of()).get();

        String seen = us.transact(keys -> {
            keys.get("rate");
            prepared.finish(group, id, true).join();
            return keys.get("account/8").orElseThrow().text();
        });
        assertThat(seen).isEqualTo("40");
        deciding.forget(List.of(id)).get();
    }

    @Test
    void aFailureSaysThatNothingWasChanged() {
        GroupTransaction tooLarge =
                groups.transaction().then("eu", put("account/7", "60")).then("us", put("account/8", new byte[2 << 20]));
        assertThatThrownBy(tooLarge::commit).isInstanceOf(NotAppliedException.class);
        assertThat(text(eu, "account/7")).isEqualTo("100");
    }
}
