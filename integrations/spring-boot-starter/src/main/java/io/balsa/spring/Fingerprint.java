package io.balsa.spring;

import java.util.function.IntUnaryOperator;

/**
 * Stands in for a value that is too large to keep.
 *
 * @param hash FNV-1a; for a string, without the spaces with which a database may pad it
 */
record Fingerprint(int length, long hash) {
    static Fingerprint of(String text) {
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == ' ') {
            end--;
        }
        return new Fingerprint(text.length(), hashOf(end, text::charAt));
    }

    static Fingerprint of(byte[] bytes) {
        return new Fingerprint(bytes.length, hashOf(bytes.length, i -> bytes[i] & 0xff));
    }

    private static long hashOf(int count, IntUnaryOperator element) {
        long result = 0xcbf29ce484222325L;
        for (int i = 0; i < count; i++) {
            result = (result ^ element.applyAsInt(i)) * 0x100000001b3L;
        }
        return result;
    }
}
