package io.balsa.statemachine.internal.state.twophase;

import static io.balsa.statemachine.internal.machine.TestReplica.answer;
import static io.balsa.statemachine.internal.machine.TestReplica.query;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.machine.TestGroup;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.ListedTransaction;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.TransactionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three groups take the steps of transactions in a random order, with steps left out, repeated or late. They agree with a very simple model, and in the
 * end each transaction has happened in all of its groups or in none.
 */
class GroupTransactionsAgainstModelTest {
    private static final int STEPS = 2_000;
    private static final int KEYS = 6;

    /** What a group should have. */
    private static final class Model {
        private final Map<String, String> values = new HashMap<>();
        private final Map<TransactionId, Part> prepared = new HashMap<>();
        private final Set<TransactionId> committed = new HashSet<>();
        private long undoneThrough;

        boolean isFree(Set<String> read, Set<String> written) {
            return prepared.values().stream()
                    .noneMatch(part ->
                            part.written.keySet().stream().anyMatch(key -> read.contains(key) || written.contains(key))
                                    || part.read.stream().anyMatch(written::contains));
        }
    }

    private record Part(Set<String> read, Map<String, String> written) {
        Transact command() {
            return TestGroup.part(read, written);
        }
    }

    /** A transaction whose client may be at any step, or dead. */
    private static final class Planned {
        private final int primary;
        private final TransactionId id;
        private final Map<Integer, Part> parts = new LinkedHashMap<>();
        private final Set<Integer> prepared = new HashSet<>();

        Planned(int primary, TransactionId id) {
            this.primary = primary;
            this.id = id;
        }
    }

    private final List<TestGroup> groups = List.of(new TestGroup('a'), new TestGroup('b'), new TestGroup('c'));
    private final List<Model> models = List.of(new Model(), new Model(), new Model());
    private final List<Planned> planned = new ArrayList<>();
    /** The values of each transaction that was committed, by group. */
    private final Set<String> committedValues = new HashSet<>();

    private long lastNumber;
    private Random random;

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.balsa.statemachine.Seeds#all")
    @Tag("random")
    void groupsAgreeWithTheModelAfterEachStep(long seed) {
        random = new Random(seed);
        for (int step = 0; step < STEPS; step++) {
            step();
        }
        for (int group = 0; group < groups.size(); group++) {
            finishWhatIsLeft(group);
        }
        for (int group = 0; group < groups.size(); group++) {
            assertThat(groups.get(group).unfinished().getPreparedList()).isEmpty();
            for (Map.Entry<String, String> entry : models.get(group).values.entrySet()) {
                boolean isSingle = entry.getValue().startsWith("single");
                assertThat(isSingle || committedValues.contains(entry.getValue()))
                        .as("%s is from a committed transaction", entry)
                        .isTrue();
                assertThat(read(group, entry.getKey())).isEqualTo(entry.getValue());
            }
        }
    }

    private void step() {
        switch (random.nextInt(8)) {
            case 0 -> put(random.nextInt(groups.size()));
            case 1 -> plan();
            case 2, 3 -> prepare();
            case 4 -> commit();
            case 5 -> settleAndFinish();
            case 6 -> get(random.nextInt(groups.size()));
            default -> {
                if (random.nextInt(20) == 0) {
                    groups.get(random.nextInt(groups.size())).restore();
                }
            }
        }
    }

    private String key() {
        return "k" + random.nextInt(KEYS);
    }

    private Planned anyPlanned() {
        if (planned.isEmpty()) {
            plan();
        }
        // Mostly a recent one.
        int back = Math.min(planned.size(), 1 + random.nextInt(random.nextInt(10) == 0 ? planned.size() : 4));
        return planned.get(planned.size() - back);
    }

    private void plan() {
        int primary = random.nextInt(groups.size());
        lastNumber++;
        Planned plan = new Planned(primary, groups.get(primary).transaction(lastNumber));
        for (int group = 0; group < groups.size(); group++) {
            if (group == primary || group == (primary + 1) % groups.size() || random.nextBoolean()) {
                Set<String> read = new LinkedHashSet<>();
                Map<String, String> written = new LinkedHashMap<>();
                written.put(key(), "t" + lastNumber);
                String other = key();
                if (!written.containsKey(other)) {
                    read.add(other);
                }
                plan.parts.put(group, new Part(read, written));
            }
        }
        planned.add(plan);
    }

    private void put(int group) {
        String key = key();
        String value = "single" + random.nextInt();
        Result result = groups.get(group).session().puts(key, value);
        if (models.get(group).isFree(Set.of(), Set.of(key))) {
            assertThat(result.hasWritten()).as(result.toString()).isTrue();
            models.get(group).values.put(key, value);
        } else {
            assertThat(result.getError().getCode()).isEqualTo(Error.Code.LOCKED);
        }
    }

    private void prepare() {
        Planned plan = anyPlanned();
        for (Map.Entry<Integer, Part> entry : plan.parts.entrySet()) {
            int group = entry.getKey();
            Part part = entry.getValue();
            // A client prepares each part once.
            if (group == plan.primary || plan.prepared.contains(group) || random.nextInt(5) == 0) {
                continue;
            }
            Result result = groups.get(group).prepares(plan.id, part.command());
            if (models.get(group).isFree(part.read, part.written.keySet())) {
                assertThat(result.hasTransacted()).as(result.toString()).isTrue();
                models.get(group).prepared.put(plan.id, part);
                plan.prepared.add(group);
            } else {
                assertThat(result.getError().getCode()).isEqualTo(Error.Code.LOCKED);
            }
        }
    }

    private void commit() {
        Planned plan = anyPlanned();
        Model model = models.get(plan.primary);
        if (plan.prepared.size() < plan.parts.size() - 1 || model.committed.contains(plan.id)) {
            return;
        }
        Part part = plan.parts.get(plan.primary);
        String[] participants =
                plan.prepared.stream().map(group -> groups.get(group).id()).toArray(String[]::new);
        Result result = groups.get(plan.primary).commits(plan.id, part.command(), participants);
        if (!model.isFree(part.read, part.written.keySet())) {
            assertThat(result.getError().getCode()).isEqualTo(Error.Code.LOCKED);
        } else if (plan.id.getNumber() <= model.undoneThrough) {
            assertThat(result.getTransactionSettled().getCommitted()).isFalse();
            assertThat(result.hasTransactionSettled()).isTrue();
        } else {
            assertThat(result.hasTransacted()).as(result.toString()).isTrue();
            model.values.putAll(part.written);
            // So that a late copy of the client's command is not sent: its session would recognize it.
            model.committed.add(plan.id);
            committedValues.add("t" + plan.id.getNumber());
        }
    }

    private void settleAndFinish() {
        Planned plan = anyPlanned();
        boolean isCommitted = settle(plan.primary, plan.id);
        for (int group : plan.parts.keySet()) {
            if (group != plan.primary && random.nextInt(4) != 0) {
                finish(group, plan.id, isCommitted);
            }
        }
    }

    private boolean settle(int primary, TransactionId id) {
        Model model = models.get(primary);
        boolean isCommitted = groups.get(primary).settles(id);
        assertThat(isCommitted).isEqualTo(model.committed.contains(id));
        if (!isCommitted) {
            model.undoneThrough = Math.max(model.undoneThrough, id.getNumber());
        }
        return isCommitted;
    }

    private void finish(int group, TransactionId id, boolean isCommitted) {
        Part part = models.get(group).prepared.remove(id);
        assertThat(groups.get(group).finishes(id, isCommitted)).isEqualTo(part != null);
        if (part != null && isCommitted) {
            models.get(group).values.putAll(part.written);
        }
    }

    private void get(int group) {
        String key = key();
        CompletableFuture<byte[]> answer = groups.get(group)
                .replica()
                .read(query().setGetKey(GetKey.newBuilder().setKey(key)).build());
        assertThat(answer.isDone()).isEqualTo(models.get(group).isFree(Set.of(key), Set.of()));
        if (answer.isDone()) {
            assertThat(answer(answer).getKeyState().getValue().toStringUtf8())
                    .isEqualTo(models.get(group).values.getOrDefault(key, ""));
        }
        answer.cancel(false);
    }

    private String read(int group, String key) {
        return groups.get(group).replica().key(key).getKeyState().getValue().toStringUtf8();
    }

    /** What a finisher does. */
    private void finishWhatIsLeft(int group) {
        for (ListedTransaction left : groups.get(group).unfinished().getPreparedList()) {
            int primary = 0;
            while (!groups.get(primary).id().equals(left.getId().getGroup())) {
                primary++;
            }
            finish(group, left.getId(), settle(primary, left.getId()));
        }
    }
}
