package io.balsa.transaction.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.StateClient;
import io.balsa.transaction.internal.proto.SagaRecord;
import io.balsa.transaction.internal.proto.SagaStep;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pages of open sagas: their order, and how many keys they list. */
class SagaSearchTest {
    private static final int MANY = 2_000;

    private static TestCluster cluster;
    private static StateClient client;

    private final AtomicInteger listedKeys = new AtomicInteger();

    private enum Kind {
        RUNNING,
        WAITING,
        ENDED
    }

    @BeforeAll
    static void storeSagas() {
        cluster = TestCluster.inMemory(1);
        cluster.awaitLeader();
        client = StateClient.connect(cluster.clientAddresses());
        List<CompletableFuture<?>> puts = new ArrayList<>();
        for (int i = 0; i < MANY; i++) {
            store("busy", i, Kind.RUNNING, puts);
            store("quiet", i, i < MANY - 3 ? Kind.ENDED : Kind.RUNNING, puts);
            store("stuck", i, Kind.WAITING, puts);
            if (i < 90) {
                store(i < 60 ? "mixed" : "mixed2", i, kindOf(i), puts);
            }
            if (puts.size() > 200 || i == MANY - 1) {
                puts.forEach(CompletableFuture::join);
                puts.clear();
            }
        }
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static Kind kindOf(int number) {
        return Kind.values()[number % 3];
    }

    private static String idOf(int number) {
        return Integer.toString(10_000 + number);
    }

    /** Runners and times sort the running sagas in another order than their ids. */
    private static void store(String saga, int number, Kind kind, List<CompletableFuture<?>> puts) {
        SagaRecord record = SagaRecord.newBuilder()
                .setSaga(saga)
                .setId(idOf(number))
                .addSteps(SagaStep.getDefaultInstance())
                .setState(kind == Kind.ENDED ? SagaRecord.State.DONE : SagaRecord.State.RUNNING)
                .setWaiting(kind == Kind.WAITING)
                .setRunner("r" + number % 7)
                .setStartedMillis(MANY - number)
                .build();
        String key = SagaKeys.ofRecord(saga, record.getId());
        KeyValues values = client.keyValues();
        puts.add(
                kind == Kind.ENDED
                        ? values.putAsync(key, record.toByteArray(), Lifetime.of(Duration.ofHours(1)))
                        : values.putAsync(key, record.toByteArray()));
        SagaKeys.besides(record).ifPresent(besides -> puts.add(values.putAsync(besides, new byte[0])));
    }

    private SagaPage page(String prefix, String after, int limit, boolean onlyWaiting) {
        KeyValues counting = (KeyValues) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {KeyValues.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(client.keyValues(), arguments);
                    return method.getName().equals("listAsync")
                            ? ((CompletableFuture<?>) result)
                                    .whenComplete((keys, failure) -> listedKeys.addAndGet(((List<?>) keys).size()))
                            : result;
                });
        return new SagaSearch(new SagaStore(counting, client), prefix, after, limit)
                .run(onlyWaiting, UnaryOperator.identity())
                .join();
    }

    private static List<String> mixed(Kind kind) {
        return IntStream.range(0, 90)
                .filter(i -> kindOf(i) == kind)
                .mapToObj(SagaSearchTest::idOf)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 20, 30, 60, Integer.MAX_VALUE})
    void pagesHaveEachOpenSagaOnceAndInOrder(int limit) {
        List<String> found = new ArrayList<>();
        for (Optional<String> cursor = Optional.of(""); cursor.isPresent(); ) {
            SagaPage page = page("mix", cursor.get(), limit, false);
            assertThat(page.sagas()).hasSize(Math.min(limit, 60 - found.size()));
            page.sagas().forEach(saga -> found.add(saga.id()));
            cursor = page.cursor();
        }
        assertThat(found.subList(0, 30)).isEqualTo(mixed(Kind.WAITING));
        assertThat(found.subList(30, found.size())).isEqualTo(mixed(Kind.RUNNING));
    }

    @ParameterizedTest
    @CsvSource({
        "'',          '',             10001, 10",
        "'',          0/stuck/11500,  11501, 10",
        "'',          1/busy/11500,   11501, 10",
        "busy,        '',             10000, 10",
        "busy/11234,  '',             11234, 1",
        "busy/112,    1/busy/11295,   11296, 4",
        "stuck/11234, '',             11234, 1",
        "quiet,       '',             11997, 3"
    })
    void aPageListsFewMoreKeysThanItShows(String prefix, String after, String firstId, int size) {
        List<SagaInfo> sagas = page(prefix, after, 10, false).sagas();
        assertThat(sagas).hasSize(size);
        assertThat(sagas.get(0).id()).isEqualTo(firstId);
        assertThat(listedKeys).hasValueLessThanOrEqualTo(33);
    }

    @Test
    void onlyWaitingSagasAreListedOnRequest() {
        assertThat(page("mix", "", 100, true).sagas()).map(SagaInfo::id).isEqualTo(mixed(Kind.WAITING));
    }
}
