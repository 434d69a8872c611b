package io.balsa.statemachine;

/**
 * Estimates the heap of the parts of the state, so that a server can refuse writes before its memory runs out.
 *
 * <p>The sizes are those of a 64-bit JVM with compressed references. They include the map entries that hold an object. Equal
 * states have equal estimates on every server.
 */
final class HeapSize {
    /** A {@code String} with its array, without the characters. */
    private static final long TEXT = 48;

    private HeapSize() {}

    /** The heap of a string. One character beyond Latin-1 makes all of its characters take two bytes. */
    static long of(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xFF) {
                return TEXT + 2L * text.length();
            }
        }
        return TEXT + text.length();
    }
}
