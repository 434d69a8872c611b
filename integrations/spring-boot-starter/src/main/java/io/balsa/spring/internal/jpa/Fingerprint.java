package io.balsa.spring.internal.jpa;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/** Hashes of 64 bits, which stand in for strings and byte arrays. */
final class Fingerprint {
    private static final int MAX_SHORT_STRING = 64;

    private Fingerprint() {}

    /** FNV-1a for a short string, since that allocates nothing. */
    static long of(String text) {
        if (text.length() > MAX_SHORT_STRING) {
            return of(text.getBytes(StandardCharsets.UTF_8));
        }
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        return hash;
    }

    /** Two checksums with different polynomials, for which CPUs have instructions. */
    static long of(byte[] bytes) {
        CRC32 high = new CRC32();
        CRC32C low = new CRC32C();
        high.update(bytes);
        low.update(bytes);
        return (high.getValue() << 32) | low.getValue();
    }
}
