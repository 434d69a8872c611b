package io.balsa.testrules;

import java.util.Random;
import java.util.stream.LongStream;

/**
 * The seed of random tests. It is fixed, so that an old bug does not fail an unrelated change. The system property {@value #PROPERTY} chooses
 * another: a number, or {@code fresh}. A test that uses it has {@code @Tag("random")}, by which the full run repeats it with a fresh seed.
 */
public final class TestSeeds {
    static final String PROPERTY = "balsa.test.seed";

    private static final String SETTING = System.getProperty(PROPERTY, "");
    private static final long SEED = parse(SETTING);

    private TestSeeds() {}

    /** The same for all tests of a JVM, so that a test can be reproduced alone. */
    public static long seed() {
        return SEED;
    }

    /** The default seed and the seeds from 1 to {@code last}; or only the seed that the property asks for. */
    public static LongStream upTo(int last) {
        return SETTING.isEmpty() ? LongStream.rangeClosed(0, last) : LongStream.of(SEED);
    }

    static long parse(String setting) {
        return switch (setting) {
            case "" -> 0;
            case "fresh" -> new Random().nextInt(Integer.MAX_VALUE);
            default -> Long.parseLong(setting);
        };
    }
}
