package io.balsa.simulation.internal.checkers;

import io.balsa.statemachine.session.KeyRange;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * Some keys of the workload, for a list or a watch.
 *
 * @param contains whether a key is one of them
 */
public record KeySelection(KeyRange range, Predicate<String> contains) {
    private static final List<String> PREFIXES = List.of("", "k", KeyTimelines.TRANSACTED, KeyTimelines.ENDING);

    public static KeySelection draw(SplittableRandom random) {
        String prefix = PREFIXES.get(random.nextInt(PREFIXES.size()));
        return switch (random.nextInt(6)) {
            case 0 -> new KeySelection(KeyRange.ofKey("k1"), "k1"::equals);
            case 1 ->
                new KeySelection(
                        KeyRange.between("e/b", "k2"), key -> key.compareTo("e/b") >= 0 && key.compareTo("k2") < 0);
            default -> new KeySelection(KeyRange.of(prefix), key -> key.startsWith(prefix));
        };
    }
}
