package io.balsa.simulation.internal.workloads;

import io.balsa.simulation.internal.checkers.KeyTimelines;
import io.balsa.statemachine.session.CompareAndSetResult;
import io.balsa.statemachine.session.Expected;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Lifetime;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** Writes values that end after a time or with the session, replaces them, and deletes them one by one or by their prefix. */
final class EndingValueClient extends ClientActivity {
    private static final int LONGEST_PAUSE_MILLIS = 1_200;
    private static final int SHORTEST_TTL_MILLIS = 100;
    private static final int LONGEST_TTL_MILLIS = 5_000;

    /** The last two sort differently as UTF-16. */
    private static final List<String> KEYS = List.of("a", "b", "c", "\uE000", "\uD83D\uDE00");

    private final KeyValues keyValues;
    private final boolean keepsLifetimes;
    private int written;

    /** @param keepsLifetimes whether the servers know writes that keep a lifetime */
    EndingValueClient(CoordinationClient client, boolean keepsLifetimes, SplittableRandom random) {
        super(client, random, LONGEST_PAUSE_MILLIS);
        this.keyValues = session.keyValues();
        this.keepsLifetimes = keepsLifetimes;
    }

    @Override
    void next() {
        String key = KeyTimelines.ENDING + KEYS.get(random.nextInt(KEYS.size()));
        byte[] value = (process.name() + "-" + ++written).getBytes(StandardCharsets.UTF_8);
        int choice = random.nextInt(20);
        if (choice < 3 && keepsLifetimes) {
            settle("put " + key + " for its lifetime", keyValues.putAsync(key, value, Lifetime.keep()));
        } else if (choice < 9) {
            settle("put " + key + " for a time", keyValues.putAsync(key, value, drawTtl()));
        } else if (choice < 14) {
            settle("put " + key + " for the session", keyValues.putAsync(key, value, Lifetime.session()));
        } else if (choice < 16) {
            settle(
                    "create " + key,
                    keyValues
                            .compareAndSetAsync(key, Expected.absent(), value, drawTtl())
                            .thenApply(CompareAndSetResult::isSet));
        } else if (choice < 17) {
            settle("put " + key, keyValues.putAsync(key, value));
        } else if (choice < 19) {
            settle("delete " + key, keyValues.deleteAsync(key));
        } else {
            settle("delete all", keyValues.deletePrefixAsync(KeyTimelines.ENDING));
        }
    }

    private Lifetime drawTtl() {
        return Lifetime.of(Duration.ofMillis(random.nextInt(SHORTEST_TTL_MILLIS, LONGEST_TTL_MILLIS)));
    }
}
