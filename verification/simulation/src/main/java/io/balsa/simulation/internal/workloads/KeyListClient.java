package io.balsa.simulation.internal.workloads;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.simulation.internal.checkers.KeySelection;
import io.balsa.simulation.internal.checkers.KeyTimelines;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyValues;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Reads lists of keys in small pages while others write, counts keys, and reads earlier values. All of it must be what the log says. */
final class KeyListClient extends ClientActivity {
    private static final int LONGEST_PAUSE_MILLIS = 900;
    private static final int LARGEST_PAGE = 4;

    private final KeyValues keyValues;
    private final KeyTimelines timelines;

    KeyListClient(CoordinationClient client, KeyTimelines timelines, SplittableRandom random) {
        super(client, random, LONGEST_PAUSE_MILLIS);
        this.keyValues = session.keyValues();
        this.timelines = timelines;
    }

    @Override
    void next() {
        KeySelection selection = KeySelection.draw(random);
        long called = timelines.applied();
        int choice = random.nextInt(10);
        if (choice < 6) {
            boolean local = random.nextInt(4) == 0;
            page(selection, selection.range(), "", local ? 0 : called, Long.MAX_VALUE, local);
        } else if (choice < 8) {
            String what = "count " + selection.range();
            settle(what, keyValues.countAsync(selection.range(), ReadConsistency.LINEARIZABLE), count -> {
                require(hadCount(selection, count, called), what, count);
                begin();
            });
        } else {
            readEarlier("k" + random.nextInt(4), 1 + random.nextLong(Math.max(1, called)));
        }
    }

    /**
     * Reads a page, and after a while the next one, which must show the same revision.
     *
     * @param last the last key of the page before, or empty
     */
    private void page(KeySelection selection, KeyRange range, String last, long least, long most, boolean local) {
        int size = 1 + random.nextInt(LARGEST_PAGE);
        KeyRange asked = range.withValues().first(size);
        String what = "list " + asked;
        ReadConsistency consistency = local ? ReadConsistency.LOCAL : ReadConsistency.LINEARIZABLE;
        settle(what, keyValues.pageAsync(asked, consistency), page -> {
            long revision = page.revision();
            require(revision >= least && revision <= Math.min(most, timelines.applied()), what, page);
            List<String> rest = timelines.at(revision, selection.contains()).tailMap(last, false).entrySet().stream()
                    .map(each -> each.getKey() + "@" + each.getValue().revision() + "="
                            + each.getValue().text())
                    .toList();
            List<String> shown = page.keys().stream()
                    .map(key -> key.key() + "@" + key.revision() + "=" + key.text())
                    .toList();
            require(
                    shown.equals(rest.subList(0, Math.min(size, rest.size()))) && page.more() == rest.size() > size,
                    what,
                    page + " instead of the first of " + rest);
            if (page.more()) {
                String next = page.keys().get(size - 1).key();
                later(() -> page(selection, range.after(page), next, revision, revision, local));
            } else {
                begin();
            }
        });
    }

    /** Whether there was this number of keys at some moment since the call. */
    private boolean hadCount(KeySelection selection, long count, long called) {
        return LongStream.rangeClosed(called, timelines.applied())
                .anyMatch(index -> timelines.at(index, selection.contains()).size() == count);
    }

    private void readEarlier(String key, long revision) {
        String what = "get " + key + " at " + revision;
        settle(what, keyValues.getAtAsync(key, revision), found -> {
            KeyTimelines.Value right = timelines.at(revision, key::equals).get(key);
            require(
                    found.map(KeyValue::revision)
                            .equals(Optional.ofNullable(right).map(KeyTimelines.Value::revision)),
                    what,
                    found);
            begin();
        });
    }

    /** The server may have begun its history after the revision. Then the list begins again. */
    private <T> void settle(String what, CompletableFuture<T> answer, Consumer<T> check) {
        settle(what, answer, String::valueOf, check);
    }

    private void require(boolean condition, String what, Object is) {
        client.context()
                .require(
                        condition,
                        "key-list",
                        () -> String.format(
                                Locale.ROOT,
                                "%s of %s is answered with %s, which is not what the log says",
                                what,
                                process.name(),
                                is));
    }
}
