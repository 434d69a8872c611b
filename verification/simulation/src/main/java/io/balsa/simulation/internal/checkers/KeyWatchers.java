package io.balsa.simulation.internal.checkers;

import io.balsa.raft.client.RequestException;
import io.balsa.simulation.ClientProcess;
import io.balsa.simulation.WorkloadContext;
import io.balsa.statemachine.session.KeyChange;
import io.balsa.statemachine.session.KeyChangeListener;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Session;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Checks every watch on keys against the log. Each call must have exactly the changes since the one before, or all keys of that moment with a
 * reason, no matter how often the watch moved from server to server.
 */
public final class KeyWatchers {
    private final WorkloadContext context;
    private final KeyTimelines timelines;
    private long told;
    private long listedAgain;

    public KeyWatchers(WorkloadContext context, KeyTimelines timelines) {
        this.context = context;
        this.timelines = timelines;
    }

    /** The number of changes that watches have told. */
    public long told() {
        return told;
    }

    /** How often a watch has told all keys again. */
    public long listedAgain() {
        return listedAgain;
    }

    public void watch(ClientProcess process, Session session, SplittableRandom random) {
        KeySelection selection = KeySelection.draw(random);
        boolean withPrevious = random.nextBoolean();
        KeyRange range = withPrevious ? selection.range().withPrevious() : selection.range();
        session.keyValues().watch(range, new Listener(process, selection, withPrevious));
    }

    /** One watch, and the entry up to which it has told everything. */
    private final class Listener implements KeyChangeListener {
        private final ClientProcess process;
        private final KeySelection selection;
        private final boolean withPrevious;
        private boolean begun;
        private long revision;

        Listener(ClientProcess process, KeySelection selection, boolean withPrevious) {
            this.process = process;
            this.selection = selection;
            this.withPrevious = withPrevious;
        }

        @Override
        public void onChanges(KeyChanges changes) {
            process.witness(changes.revision());
            process.note(() -> "watch of " + selection.range() + " tells " + changes.kind() + " up to "
                    + changes.revision() + ": " + changes.changes());
            require(
                    changes.revision() >= revision && changes.revision() <= timelines.applied(),
                    changes,
                    "a revision from " + revision + " to " + timelines.applied());
            List<String> right;
            if (changes.areAllKeys()) {
                KeyChanges.Kind reason = begun ? KeyChanges.Kind.HISTORY_TOO_SHORT : KeyChanges.Kind.FIRST_STATE;
                require(changes.kind() == reason, changes, "the reason " + reason);
                listedAgain += begun ? 1 : 0;
                right = timelines.at(changes.revision(), selection.contains()).entrySet().stream()
                        .map(each -> each.getKey() + "@" + each.getValue().revision() + "="
                                + each.getValue().text())
                        .toList();
            } else {
                require(begun, changes, "to begin with all keys");
                told += changes.changes().size();
                right = timelines.changes(revision, changes.revision(), selection.contains()).stream()
                        .sorted(Comparator.comparingLong(KeyTimelines.Change::revision)
                                .thenComparing(KeyTimelines.Change::key))
                        .map(change -> change.kind() + " " + change.key() + "@" + change.revision() + "="
                                + change.text() + (withPrevious ? " after " + change.before() : ""))
                        .toList();
            }
            // The changes of different keys by one entry have no order.
            Stream<KeyChange> inOrder = changes.changes().stream();
            List<String> is = (changes.areAllKeys()
                            ? inOrder
                            : inOrder.sorted(Comparator.comparingLong(KeyChange::revision)
                                    .thenComparing(KeyChange::key)))
                    .map(change -> describe(change, changes.areAllKeys()))
                    .toList();
            require(is.equals(right), changes, right.toString());
            begun = true;
            revision = changes.revision();
        }

        private String describe(KeyChange change, boolean isListed) {
            String text = change.key() + "@" + change.revision() + "="
                    + change.value().map(KeyValue::text).orElse("");
            return isListed
                    ? text
                    : change.kind() + " " + text
                            + (withPrevious
                                    ? " after "
                                            + change.previous()
                                                    .map(KeyValue::revision)
                                                    .orElse(KeyTimelines.ABSENT)
                                    : "");
        }

        private void require(boolean condition, KeyChanges changes, String right) {
            context.require(
                    condition,
                    "watch-stream",
                    () -> String.format(
                            Locale.ROOT,
                            "%s watches %s and is told %s after entry %d, but right is %s",
                            process.name(),
                            selection.range(),
                            changes,
                            revision,
                            right));
        }

        @Override
        public void onEnd(RequestException cause) {
            process.note(() -> "watch of " + selection.range() + " ends: " + cause.getMessage());
        }
    }
}
