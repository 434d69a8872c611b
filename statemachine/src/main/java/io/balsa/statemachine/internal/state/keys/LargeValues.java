package io.balsa.statemachine.internal.state.keys;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * The sizes of the large values by key, present and prepared ones. A leader bounds the result of a command by them before it proposes it.
 * The size of the longest key bounds a list in the same way.
 *
 * <p>Changed by the thread of the state machine, and read by any thread.
 */
public final class LargeValues {
    /** Values up to this size are not tracked. */
    static final int SMALL_BYTES = 4 << 10;

    private final Map<String, Integer> bytesByKey = Collections.synchronizedMap(new HashMap<>());

    /** It never falls, since the history may still have a deleted key. */
    private volatile int maxKeyBytes;

    /**
     * Counts a value if it is large.
     *
     * @param sign 1 for a value that is added, -1 for one that is removed
     */
    public void count(byte[] key, int valueBytes, int sign) {
        if (key.length > maxKeyBytes) {
            maxKeyBytes = key.length;
        }
        if (valueBytes > SMALL_BYTES) {
            bytesByKey.merge(
                    new String(key, StandardCharsets.UTF_8),
                    sign * valueBytes,
                    (before, change) -> before + change == 0 ? null : before + change);
        }
    }

    /** An upper bound of the size of each key. */
    public int maxKeyBytes() {
        return maxKeyBytes;
    }

    /** An upper bound of the size of the key's value. */
    public int maxBytesOf(String key) {
        return bytesByKey.getOrDefault(key, SMALL_BYTES);
    }
}
