package io.balsa.typed.internal.codec;

import java.util.Arrays;

/**
 * For each field or component, the sum of the hashes of its values in all objects. An object counts at each place that
 * holds it, so the sums do not depend on what is shared. Not thread-safe.
 */
final class LineSums {
    private long[] byId = new long[0];

    void add(SchemaLine line, long hash) {
        if (line.id() >= byId.length) {
            byId = Arrays.copyOf(byId, line.id() + 1);
        }
        byId[line.id()] += ContentDigest.mix(hash, 0);
    }

    void add(LineSums other) {
        if (other.byId.length > byId.length) {
            byId = Arrays.copyOf(byId, other.byId.length);
        }
        for (int id = 0; id < other.byId.length; id++) {
            byId[id] += other.byId[id];
        }
    }

    long of(SchemaLine line) {
        return line.id() < byId.length ? byId[line.id()] : 0;
    }
}
