package io.balsa.transaction.groups;

import static io.balsa.statemachine.transaction.Transactions.add;
import static io.balsa.statemachine.transaction.Transactions.counter;
import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.key;
import static io.balsa.statemachine.transaction.Transactions.lock;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.client.Futures;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.VirtualGroups;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The ids of the groups choose the primary, and nothing that an application sees depends on that. These groups use command format 6, in which no
 * prepared part may name a value with a TTL.
 */
class DeciderChoiceTest {
    private static final List<String> NAMES = List.of("eu", "us", "asia");
    private static final Lifetime HOUR = Lifetime.of(Duration.ofHours(1));

    /** Three clusters with fixed ids. Each rotation gives them other names, so another name has the smallest id. */
    private static final class Setup {
        private final VirtualGroups clusters = new VirtualGroups("0", "1", "2");
        private final GroupTransactions groups;

        Setup(int rotation) {
            Map<String, Session> byNumber =
                    clusters.process(Duration.ofHours(1)).sessions();
            Map<String, Session> byName = new LinkedHashMap<>();
            for (int i = 0; i < NAMES.size(); i++) {
                byName.put(NAMES.get(i), byNumber.get(String.valueOf((i + rotation) % NAMES.size())));
            }
            groups = new GroupTransactions(byName, clusters.timer(), new SplittableRandom(1));
        }

        /** The outcome without revisions. */
        String commit(GroupTransaction transaction) {
            return clusters.await(transaction.commitAsync().handle((result, failure) -> {
                if (failure != null) {
                    return Futures.unwrap(failure).getClass().getSimpleName();
                }
                Map<String, String> objections = new TreeMap<>();
                result.results().forEach((group, part) -> {
                    part.failedCondition().ifPresent(condition -> objections.put(group, condition.toString()));
                    part.failedAction().ifPresent(action -> objections.put(group, action.toString()));
                });
                return result.isCommitted() ? "committed" : objections.toString();
            }));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anIdempotencyKeyWithATtlWorksBesideAnyOtherPart(int rotation) {
        Setup setup = new Setup(rotation);
        for (boolean isFenced : new boolean[] {false, true}) {
            String done = "done/" + isFenced;
            GroupTransaction sale = setup.groups
                    .transaction()
                    .when("eu", key(done).isAbsent())
                    .then("eu", put(done, "", HOUR))
                    .then("us", add(counter("sold"), 1))
                    .then("asia", add(counter("sold"), 1));
            if (isFenced) {
                sale.when("us", lock("audit").isFree());
            }

            assertThat(setup.commit(sale)).isEqualTo("committed");
            assertThat(setup.commit(sale)).isEqualTo("{eu=" + key(done).isAbsent() + "}");
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void randomTransactionsHaveTheSameOutcomesUnderEachPrimary(long seed) {
        List<String> first = outcomes(new Setup(0), seed);

        assertThat(first).contains("committed").anyMatch(outcome -> outcome.matches("\\{asia=.*, eu=.*, us=.*"));
        assertThat(outcomes(new Setup(1), seed)).isEqualTo(first);
        assertThat(outcomes(new Setup(2), seed)).isEqualTo(first);
    }

    private static List<String> outcomes(Setup setup, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<String> outcomes = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            GroupTransaction transaction = setup.groups.transaction();
            for (String group : NAMES) {
                String key = "k" + random.nextInt(4);
                if (random.nextInt(3) > 0) {
                    transaction.when(group, random.nextBoolean() ? key(key).exists() : key(key).isAbsent());
                }
                transaction.then(
                        group,
                        switch (random.nextInt(8)) {
                            case 0 -> put(key, "", HOUR);
                            case 1, 2 -> put(key, "");
                            case 3, 4 -> add(counter("stock"), random.nextInt(-2, 3), 0);
                            default -> get(key);
                        });
            }
            outcomes.add(setup.commit(transaction));
        }
        return outcomes;
    }
}
