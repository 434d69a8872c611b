package io.balsa.statemachine.internal.state.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.proto.KeyEvent;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.sessions.KeyChange;
import io.balsa.statemachine.internal.state.sessions.KeyDeletion;
import io.balsa.statemachine.internal.state.sessions.KeyValue;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The history shows each change as it was, although values are overwritten in place and its pages are reused. */
class KeyHistoryTest {
    private static final int CHANGES = 4_000;
    private static final int KEYS = 8;

    /** @param value null for a deletion */
    private record Change(int key, long revision, ByteString value, long createRevision, long version) {
        static Change of(KeyChange change) {
            if (change == null) {
                return null;
            }
            KeyValue after = change.after();
            return after == null
                    ? new Change(change.key()[0], change.revision(), null, 0, 0)
                    : new Change(
                            change.key()[0],
                            change.revision(),
                            after.value(),
                            after.createRevision(),
                            after.writtenVersion());
        }
    }

    private final KeyHistory history = new KeyHistory(StateMachineLimits.DEFAULT.with(StateLimit.KEY_CHANGES, 600), 0);
    private final KeyTable table = new KeyTable(history);
    private final List<Change> model = new ArrayList<>();

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.balsa.statemachine.Seeds#all")
    @Tag("random")
    void agreesWithAListOfAllChanges(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        long revision = 1;
        while (model.size() < CHANGES) {
            // An entry may change a key twice, and a few keys change so rarely that their last change is dropped.
            revision += random.nextInt(3);
            change(random.nextInt(random.nextInt(300) == 0 ? KEYS : KEYS / 2), revision, random);
            if (model.size() % 500 == 0) {
                compare(random);
            }
        }
        assertThat(history.size()).isBetween(590, 600);
    }

    private void change(int key, long revision, SplittableRandom random) {
        byte[] name = {(byte) key};
        KeyValue current = table.find(name);
        if (current != null && random.nextInt(30) == 0) {
            table.add(new KeyDeletion(current, revision, KeyEvent.Kind.DELETED));
            model.add(new Change(key, revision, null, 0, 0));
            return;
        }
        byte[] bytes = new byte[random.nextBoolean() ? 100 : random.nextInt(KeyValue.MAX_SMALL_BYTES + 100)];
        random.nextBytes(bytes);
        ByteString value = ByteString.copyFrom(bytes);
        long created = current == null ? revision : current.createRevision();
        if (current != null && current.canOverwrite(value)) {
            table.overwrite(current, value, revision, model.size());
        } else {
            table.add(new KeyValue(name, value, revision, created, model.size()), table.last(name));
        }
        model.add(new Change(key, revision, value, created, model.size()));
    }

    private void compare(SplittableRandom random) {
        int dropped = model.size() - history.size();
        for (int position = 0; position < history.size(); position++) {
            Change expected = model.get(dropped + position);
            assertThat(Change.of(history.get(position))).isEqualTo(expected);
            assertThat(history.keyAt(position)).containsExactly(expected.key());

            Change before = Change.of(history.previous(history.get(position)));
            assertThat(withValue(before))
                    .isEqualTo(withValue(lastOf(expected.key(), dropped + position, Long.MAX_VALUE)));

            int key = random.nextInt(KEYS);
            KeyChange last = table.last(new byte[] {(byte) key});
            if (history.reaches(expected.revision())) {
                assertThat(last == null ? null : Change.of(history.valueAt(last, expected.revision())))
                        .isEqualTo(withValue(lastOf(key, model.size(), expected.revision())));
            }
        }
    }

    /** The history may forget a deletion that it has dropped. */
    private static Change withValue(Change change) {
        return change == null || change.value() == null ? null : change;
    }

    private Change lastOf(int key, int end, long revision) {
        for (int i = end - 1; i >= 0; i--) {
            if (model.get(i).key() == key && model.get(i).revision() <= revision) {
                return model.get(i);
            }
        }
        return null;
    }
}
