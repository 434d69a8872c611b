package io.balsa.statemachine;

import io.balsa.testrules.TestSeeds;
import java.util.stream.LongStream;

/** The seeds of random tests. They are part of the test names. */
final class Seeds {
    private static final int FIXED = 12;

    private Seeds() {}

    static LongStream all() {
        return TestSeeds.upTo(FIXED);
    }
}
