package io.balsa.statemachine.internal.state.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.CompareAndSet;
import io.balsa.statemachine.internal.proto.Delete;
import io.balsa.statemachine.internal.proto.KeyEvent;
import io.balsa.statemachine.internal.proto.KeyEvents;
import io.balsa.statemachine.internal.proto.KeyList;
import io.balsa.statemachine.internal.proto.KeyState;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.ListedKey;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.UseFormat;
import io.balsa.statemachine.internal.proto.WatchKeys;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Keys, their earlier revisions and their watches are the same as in a very simple model. */
class KeysAgainstModelTest {
    private static final int STEPS = 600;
    private static final int CHANGES = 60;
    private static final long SESSION_TTL = 3_000;
    private static final StateMachineLimits LIMITS = StateMachineLimits.DEFAULT.with(StateLimit.KEY_CHANGES, CHANGES);

    /** Java compares the last two in another order than their bytes. */
    private static final List<String> KEYS = List.of("a", "a/1", "a/2", "a/2/x", "ab", "b", "\uff5e", "\ud83d\ude00");

    private static final List<String> PREFIXES = List.of("", "a", "a/", "a/2", "b", "\ud83d\ude00", "none");

    private final SimpleKeys model = new SimpleKeys();
    private final Map<Long, Long> sessionDeadlines = new HashMap<>();
    private final Map<Long, TestSession> sessions = new HashMap<>();
    private final List<Watcher> watchers = new ArrayList<>();
    private TestReplica replica = new TestReplica(LIMITS);
    private SplittableRandom random;

    /** A client that asks again after each answer, and has all changes in the end, or knows that some are missing. */
    private final class Watcher {
        private final String prefix;
        private final List<SimpleKeys.Change> heard = new ArrayList<>();
        private long seen;
        private long listed;
        private CompletableFuture<byte[]> answer;

        Watcher(String prefix) {
            this.prefix = prefix;
            ask();
        }

        void ask() {
            answer = replica.watchesKeys(watch(prefix, false, seen, random.nextInt(3)));
        }

        void hear() {
            while (answer.isDone()) {
                Answer next = TestReplica.answer(answer);
                if (next.hasCompacted()) {
                    seen = replica.lastIndex();
                    listed = seen;
                    heard.clear();
                } else {
                    heard.addAll(changesIn(next.getKeyEvents()));
                    seen = next.getKeyEvents().getThroughRevision();
                }
                ask();
            }
            assertThat(heard).isEqualTo(model.changes(listed, key -> key.startsWith(prefix)));
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.balsa.statemachine.Seeds#all")
    @Tag("case-119")
    @Tag("slow")
    @Tag("random")
    void bothAgreeAfterEveryEntry(long seed) {
        random = new SplittableRandom(seed);
        // So versions count from the beginning.
        replica.execute(Command.newBuilder()
                .setVersion(FormatVersions.WITH_TRANSACTIONS)
                .setUseFormat(UseFormat.getDefaultInstance())
                .build());
        model.remember(replica.lastIndex());
        PREFIXES.forEach(prefix -> watchers.add(new Watcher(prefix)));
        for (int step = 0; step < STEPS; step++) {
            TestSession session = session();
            replica.later(random.nextInt(10) == 0 ? random.nextInt(4_000) : random.nextInt(100));
            long index = replica.lastIndex() + 1;
            endDue(index);
            if (sessionDeadlines.containsKey(session.id())) {
                sessionDeadlines.put(session.id(), replica.nowMillis() + SESSION_TTL);
                act(session, index);
            } else {
                session.keepsAlive();
            }
            model.remember(index);
            if (random.nextInt(100) == 0) {
                replica = replica.restored(LIMITS);
                watchers.forEach(Watcher::ask);
            }
            comparePresent();
            compareEarlier();
            compareEvents();
            watchers.forEach(Watcher::hear);
        }
    }

    private TestSession session() {
        if (sessions.size() < 3 || random.nextInt(30) == 0) {
            TestSession opened = replica.open("client", SESSION_TTL);
            endDue(replica.lastIndex());
            sessions.keySet().retainAll(sessionDeadlines.keySet());
            sessions.put(opened.id(), opened);
            sessionDeadlines.put(opened.id(), replica.nowMillis() + SESSION_TTL);
            model.remember(replica.lastIndex());
        }
        List<TestSession> all = sessions.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
        return all.get(random.nextInt(all.size())).on(replica);
    }

    private void endDue(long index) {
        sessionDeadlines.entrySet().stream()
                .filter(session -> session.getValue() <= replica.nowMillis())
                .sorted(Map.Entry.<Long, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(session -> end(session, index));
        model.expire(replica.nowMillis(), index);
    }

    private void end(long session, long index) {
        sessionDeadlines.remove(session);
        model.sessionEnded(session, index);
    }

    private void act(TestSession session, long index) {
        String key = pick(KEYS);
        String text = "v" + random.nextInt(1_000);
        switch (random.nextInt(12)) {
            case 0 -> {
                session.closes();
                end(session.id(), index);
            }
            case 1, 2 -> {
                session.deletes(key);
                model.delete(key, KeyEvent.Kind.DELETED, index);
            }
            case 3 -> {
                String prefix = pick(PREFIXES);
                int limit = random.nextInt(3);
                session.deletesAll(prefix, limit);
                model.deleteAll(prefix, limit == 0 ? KEYS.size() : limit, index);
            }
            case 4, 5 -> {
                int ttlMillis = 1 + random.nextInt(500);
                session.putsFor(ttlMillis, key, text);
                model.put(key, text, index, 0, replica.nowMillis() + ttlMillis);
            }
            case 6, 7 -> {
                session.putsWithSession(key, text);
                model.put(key, text, index, session.id(), 0);
            }
            case 8 -> {
                boolean isWritten = session.swaps(CompareAndSet.newBuilder()
                                .setKey(key)
                                .setAbsent(true)
                                .setNewValue(ByteString.copyFromUtf8(text)))
                        .hasWritten();
                assertThat(isWritten).isEqualTo(!model.now().containsKey(key));
                if (isWritten) {
                    model.put(key, text, index, 0, 0);
                }
            }
            case 9 -> {
                String other = KEYS.get((KEYS.indexOf(key) + 1 + random.nextInt(KEYS.size() - 1)) % KEYS.size());
                session.transacts(Transact.newBuilder()
                        .addThen(Action.newBuilder()
                                .setPut(Put.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(text))))
                        .addThen(Action.newBuilder()
                                .setDelete(Delete.newBuilder().setKey(other)))
                        .build());
                model.put(key, text, index, 0, 0);
                model.delete(other, KeyEvent.Kind.DELETED, index);
            }
            default -> {
                session.puts(key, text);
                model.put(key, text, index, 0, 0);
            }
        }
    }

    private void comparePresent() {
        for (String key : KEYS) {
            SimpleKeys.Value value = model.now().get(key);
            KeyState state = replica.key(key).getKeyState();
            assertThat(state.getExists()).isEqualTo(value != null);
            if (value != null) {
                assertThat(List.of(state.getValue().toStringUtf8(), state.getRevision(), state.getCreateRevision()))
                        .isEqualTo(List.of(value.text(), value.revision(), value.createRevision()));
                assertThat(state.getSession()).isEqualTo(value.session());
                assertThat(state.getRemainingMillis())
                        .isEqualTo(value.deadlineMillis() == 0 ? 0 : value.deadlineMillis() - replica.nowMillis());
            }
        }
        assertThat(replica.keys(ListKeys.newBuilder()).getKeyList().getKeysList())
                .extracting(ListedKey::getVersion)
                .isEqualTo(model.now().values().stream()
                        .map(SimpleKeys.Value::version)
                        .toList());
    }

    private long earliest() {
        return replica.tables().keyValues().table().history().beginning();
    }

    private void compareEarlier() {
        long revision = random.nextLong(Math.max(1, earliest()), replica.lastIndex() + 1);
        String prefix = pick(PREFIXES);
        String before = random.nextInt(4) == 0 ? pick(KEYS) : "";
        List<Map.Entry<String, SimpleKeys.Value>> expected = model.at(revision, prefix, before);
        ListKeys.Builder page = ListKeys.newBuilder()
                .setPrefix(prefix)
                .setBeforeKey(before)
                .setAtRevision(revision)
                .setValueBytes(-1);
        assertThat(replica.keys(page.clone().setOnlyCount(true)).getKeyList().getCount())
                .isEqualTo(expected.size());
        List<String> found = new ArrayList<>();
        boolean hasMore = true;
        while (hasMore) {
            KeyList list = replica.keys(page.setLimit(1 + random.nextInt(4))).getKeyList();
            for (ListedKey key : list.getKeysList()) {
                found.add(key.getKey() + "=" + key.getValue().toStringUtf8() + " since " + key.getCreateRevision());
                page.setAfterKey(key.getKey());
            }
            hasMore = list.getMore();
        }
        assertThat(found)
                .as("%s before '%s' at %d", prefix, before, revision)
                .isEqualTo(expected.stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue().text() + " since "
                                + entry.getValue().createRevision())
                        .toList());
        if (earliest() > 1) {
            assertThat(replica.keys(page.setAtRevision(earliest() - 1)).hasCompacted())
                    .isTrue();
        }
    }

    /** Also of only one key. */
    private void compareEvents() {
        long seen = random.nextLong(earliest(), replica.lastIndex() + 1);
        String key = pick(KEYS);
        List<SimpleKeys.Change> expected = model.changes(seen, key::equals);
        CompletableFuture<byte[]> answer = replica.watchesKeys(watch(key, true, seen, 0));
        assertThat(answer.isDone()).isEqualTo(!expected.isEmpty());
        if (answer.isDone()) {
            assertThat(changesIn(TestReplica.answer(answer).getKeyEvents())).isEqualTo(expected);
        } else {
            answer.cancel(false);
        }
    }

    private static WatchKeys.Builder watch(String prefix, boolean isOneKey, long afterRevision, int maxEvents) {
        return WatchKeys.newBuilder()
                .setPrefix(prefix)
                .setOnlyThisKey(isOneKey)
                .setAfterRevision(afterRevision)
                .setMaxEvents(maxEvents)
                .setWithPrevious(true);
    }

    private static List<SimpleKeys.Change> changesIn(KeyEvents events) {
        return events.getEventsList().stream()
                .map(event -> new SimpleKeys.Change(
                        event.getKind(),
                        event.getKey(),
                        event.getRevision(),
                        event.getValue().toStringUtf8(),
                        event.getPrevious().getValue().toStringUtf8()))
                .toList();
    }

    private <T> T pick(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }
}
