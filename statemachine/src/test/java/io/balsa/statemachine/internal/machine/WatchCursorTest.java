package io.balsa.statemachine.internal.machine;

import static io.balsa.statemachine.internal.machine.TestReplica.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.KeyEvent;
import io.balsa.statemachine.internal.proto.KeyEvents;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.ServiceEvent;
import io.balsa.statemachine.internal.proto.ServiceEvents;
import io.balsa.statemachine.internal.proto.ServiceInstance;
import io.balsa.statemachine.internal.proto.WatchKeys;
import io.balsa.statemachine.internal.proto.WatchServices;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.keys.KeyInternals;
import io.balsa.statemachine.internal.state.tables.ForgottenChanges;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a server does so that watches need no second list. */
class WatchCursorTest {
    private static final int HISTORY = 20;

    private final TestReplica replica = new TestReplica(StateMachineLimits.DEFAULT
            .with(StateLimit.KEY_CHANGES, HISTORY)
            .with(StateLimit.EVENTS, HISTORY)
            .with(StateLimit.ANSWER_BYTES, 1_500));
    private final TestSession session = replica.open("alice");

    private List<Answer> follow(Query.Builder query) {
        List<Answer> answers = new ArrayList<>();
        replica.machine()
                .watch(
                        query.build().toByteArray(),
                        bytes -> answers.add(answer(CompletableFuture.completedFuture(bytes))),
                        new CompletableFuture<>());
        return answers;
    }

    private Query.Builder keys(String prefix) {
        return TestReplica.query()
                .setWatchKeys(WatchKeys.newBuilder().setPrefix(prefix).setAfterRevision(replica.lastIndex()));
    }

    private static long cursor(List<Answer> answers) {
        return answers.get(answers.size() - 1).getProgress().getThroughIndex();
    }

    @Test
    void aHealthCheckerGetsEveryChangeOfACheckAndOtherwiseOnlyProgress() {
        List<Answer> answers = follow(TestReplica.query()
                .setWithProgress(true)
                .setWatchServices(
                        WatchServices.newBuilder().setOnlyChecked(true).setAfterIndex(replica.lastIndex())));
        ServiceInstance plain =
                ServiceInstance.newBuilder().setName("shop").setId("a").build();
        ServiceInstance checked = plain.toBuilder().putMetadata("check", "tcp").build();
        TestSession owner = replica.open("bob");
        List<Long> indexes = new ArrayList<>();
        List<Runnable> changes = List.of(
                () -> owner.registers(checked),
                () -> owner.registers(plain),
                () -> session.reports("shop", "a", indexes.get(1), true),
                () -> session.reports("shop", "a", indexes.get(1), false),
                () -> owner.registers(checked),
                () -> owner.deregisters("shop", "a"),
                () -> owner.registers(checked),
                owner::closes);

        for (Runnable change : changes) {
            for (int i = 0; i < 2 * HISTORY; i++) {
                session.registers("shop", "busy", "10.0.0.1");
            }
            assertThat(replica.lastIndex() - cursor(answers)).isLessThan(HISTORY / 2);
            change.run();
            indexes.add(replica.lastIndex());
        }

        assertThat(answers)
                .flatExtracting(answer -> answer.getServiceEvents().getEventsList())
                .extracting(ServiceEvent::getIndex)
                .isEqualTo(indexes);
    }

    @Test
    void theCursorOfAQuietWatchStaysWithinTheHistory() {
        List<Answer> ofKeys = follow(keys("quiet/").setWithProgress(true));
        List<Answer> ofOlderClient = follow(keys("quiet/"));
        List<Answer> ofService = follow(TestReplica.query()
                .setWithProgress(true)
                .setWatchServices(WatchServices.newBuilder().setName("quiet").setAfterIndex(replica.lastIndex())));

        for (int i = 0; i < 10 * HISTORY; i++) {
            session.puts("busy", "1");
            assertThat(replica.lastIndex() - cursor(ofKeys)).isLessThan(HISTORY / 2);
        }
        for (int i = 0; i < 10 * HISTORY; i++) {
            session.registers("busy", "a", "10.0.0.1");
            assertThat(replica.lastIndex() - cursor(ofService)).isLessThan(HISTORY / 2);
        }
        replica.passes(1_000);

        assertThat(cursor(ofKeys)).isEqualTo(replica.lastIndex());
        assertThat(ofKeys).hasSizeLessThan(6 * HISTORY);
        assertThat(ofOlderClient).isEmpty();
    }

    @Test
    void progressNeverComesWithTheEventsOfTheSameEntry() {
        List<Answer> answers = follow(keys("k").setWithProgress(true));

        replica.later(1_000);
        session.puts("k", "1");

        assertThat(answers)
                .extracting(Answer::getAnswerCase)
                .containsExactly(Answer.AnswerCase.PROGRESS, Answer.AnswerCase.KEY_EVENTS);
    }

    @Test
    void theRateOfProgressDoesNotGrowWithTheWatches() {
        List<List<Answer>> watches = IntStream.range(0, 1_000)
                .mapToObj(i -> follow(keys("quiet/" + i).setWithProgress(true)))
                .toList();
        replica.passes(1);
        watches.forEach(List::clear);

        for (int second = 0; second < 100; second++) {
            replica.passes(1_000);
        }

        assertThat(watches.stream().mapToInt(List::size).sum()).isEqualTo(20 * 100);
    }

    /** The summary is exact while it has capacity and no key is a prefix of another. */
    @Test
    void anOldCursorIsRejectedExactlyIfAChangeOfItsKeysWasDropped() {
        Random random = new Random(42);
        Map<Long, String> changed = new HashMap<>();
        int resumed = 0;
        for (int step = 0; step < 1_000; step++) {
            String key = (char) ('a' + random.nextInt(20)) + "/" + random.nextInt(2);
            if (random.nextBoolean() && replica.key(key, 0).getKeyState().getExists()) {
                session.deletes(key);
            } else {
                session.puts(key, "1");
            }
            changed.put(replica.lastIndex(), key);

            String prefix = (char) ('a' + random.nextInt(20)) + "/";
            long cursor = Math.max(1, replica.lastIndex() - random.nextInt(3 * HISTORY));
            long beginning = KeyInternals.beginning(
                    replica.machine().state().keyValues().table().history());
            List<Long> missed = changed.keySet().stream()
                    .filter(index -> index > cursor && changed.get(index).startsWith(prefix))
                    .sorted()
                    .toList();
            CompletableFuture<byte[]> reply = replica.watchesKeys(prefix, cursor);
            if (missed.isEmpty()) {
                assertThat(reply.cancel(false)).as("parked").isTrue();
            } else if (missed.get(0) <= beginning) {
                assertThat(answer(reply).hasCompacted()).isTrue();
            } else {
                assertThat(answer(reply).getKeyEvents().getEventsList())
                        .extracting(KeyEvent::getRevision)
                        .isEqualTo(missed);
                resumed += cursor < beginning ? 1 : 0;
            }
        }
        assertThat(resumed).isPositive();
    }

    @Test
    void aFullSummaryOmitsNothingAndStillSeparatesPrefixes() {
        ForgottenChanges forgotten = new ForgottenChanges();
        Random random = new Random(42);
        List<byte[]> names = new ArrayList<>();
        for (int index = 1; index <= 20_000; index++) {
            String name = (index % 2 == 0 ? "app/jobs/" : "app/logins/") + random.nextInt(1_000_000);
            names.add(name.getBytes(StandardCharsets.UTF_8));
            forgotten.add(names.get(index - 1), index);
        }

        for (int before = 0; before < names.size(); before++) {
            assertThat(forgotten.mayHave(names.get(before), before)).isTrue();
        }
        assertThat(forgotten.mayHave("app/".getBytes(StandardCharsets.UTF_8), 19_999))
                .isTrue();
        assertThat(forgotten.mayHave("app/".getBytes(StandardCharsets.UTF_8), 20_000))
                .isFalse();
        assertThat(forgotten.mayHave("app/keys/".getBytes(StandardCharsets.UTF_8), 0))
                .isFalse();
    }

    @Test
    void anOldCursorOfAQuietServiceResumes() {
        long cursor = replica.lastIndex();
        for (int i = 0; i < 3 * HISTORY; i++) {
            session.registers("shop-eu", "a", "10.0.0.1");
        }
        session.registers("shop", "a", "10.0.0.1");

        assertThat(answer(replica.watches("shop", cursor)).getServiceEvents().getEventsCount())
                .isEqualTo(1);
        assertThat(answer(replica.watches("shop-eu", cursor)).hasCompacted()).isTrue();
        assertThat(answer(replica.watches("", cursor)).hasCompacted()).isTrue();
        assertThat(answer(replica.restored().watches("shop", cursor)).hasCompacted())
                .isTrue();
    }

    @Test
    void anEntryThatIsLargerThanTheHistoryOfKeysComesInChunksWhileOthersWrite() {
        List<String> keys = IntStream.range(100, 200).mapToObj(i -> "k/" + i).toList();
        keys.forEach(key -> session.puts(key, "x".repeat(100)));
        WatchKeys.Builder watch = keys("k/").getWatchKeysBuilder().setWithPrevious(true);
        CompletableFuture<byte[]> reply = replica.watchesKeys(watch);

        session.deletesAll("k/", 1_000);
        long entry = replica.lastIndex();
        List<String> deleted = new ArrayList<>();
        KeyEvents chunk;
        do {
            chunk = answer(reply).getKeyEvents();
            assertThat(chunk.getChunk().getOffset()).isEqualTo(deleted.size());
            assertThat(chunk.getThroughRevision()).isEqualTo(chunk.getChunk().getIsLast() ? entry : entry - 1);
            chunk.getEventsList().forEach(event -> deleted.add(event.getKey()));
            replica.later(1_000);
            session.puts("other", "1");
            reply = replica.watchesKeys(watch.setSkipEvents(deleted.size()));
        } while (!chunk.getChunk().getIsLast());

        assertThat(deleted).isEqualTo(keys);
        replica.later(10_000);
        session.puts("other", "1");
        assertThat(replica.machine().state().keyValues().table().history().size())
                .isEqualTo(HISTORY);
    }

    @Test
    void anEntryThatIsLargerThanTheHistoryOfServicesComesInChunks() {
        TestSession mortal = replica.open("mortal");
        List<String> ids = IntStream.range(100, 200).mapToObj(i -> "i" + i).toList();
        ids.forEach(id -> mortal.registers("shop", id, "10.0.0.1"));
        WatchServices.Builder watch = WatchServices.newBuilder().setName("shop").setAfterIndex(replica.lastIndex());
        CompletableFuture<byte[]> reply =
                replica.read(TestReplica.query().setWatchServices(watch).build());

        mortal.closes();
        List<String> expired = new ArrayList<>();
        ServiceEvents chunk;
        do {
            chunk = answer(reply).getServiceEvents();
            assertThat(chunk.hasChunk()).isTrue();
            chunk.getEventsList()
                    .forEach(event ->
                            expired.add(event.getService().getInstance().getId()));
            session.registers("other", "a", "10.0.0.1");
            reply = replica.read(TestReplica.query()
                    .setWatchServices(watch.setSkipEvents(expired.size()))
                    .build());
        } while (!chunk.getChunk().getIsLast());

        assertThat(expired).isEqualTo(ids);
        replica.passes(10_000);
        assertThat(answer(replica.read(
                                TestReplica.query().setWatchServices(watch).build()))
                        .hasCompacted())
                .isTrue();
    }
}
