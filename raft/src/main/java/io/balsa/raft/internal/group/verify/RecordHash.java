package io.balsa.raft.internal.group.verify;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Set;
import java.util.UUID;

/** The sum of the SHA-256 hashes of records. A sum ignores their order, and unlike XOR it does not cancel out duplicates. */
final class RecordHash {
    private static final Set<Class<?>> HASHED_AS_STRINGS =
            Set.of(String.class, Character.class, Boolean.class, BigInteger.class, BigDecimal.class, UUID.class);

    private final ByteBuffer header = ByteBuffer.allocate(1 + Long.BYTES);
    private final MessageDigest sha256;
    private long high;
    private long low;

    RecordHash() {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    void add(Object... fields) {
        for (Object field : fields) {
            addField(field);
        }
        ByteBuffer hash = ByteBuffer.wrap(sha256.digest());
        high += hash.getLong();
        low += hash.getLong();
    }

    /** The width of a number does not count, since a restored state may box it differently. */
    private void addField(Object field) {
        if (field == null) {
            update('0', 0);
        } else if (field instanceof byte[] bytes) {
            update('b', bytes.length);
            sha256.update(bytes);
        } else if (field instanceof Long
                || field instanceof Integer
                || field instanceof Short
                || field instanceof Byte) {
            update('i', ((Number) field).longValue());
        } else if (field instanceof Double || field instanceof Float) {
            update('f', Double.doubleToLongBits(((Number) field).doubleValue()));
        } else if (field instanceof Enum<?> constant) {
            addField(constant.name());
        } else if (HASHED_AS_STRINGS.contains(field.getClass())) {
            byte[] bytes = field.toString().getBytes(StandardCharsets.UTF_8);
            update('s', bytes.length);
            sha256.update(bytes);
        } else {
            throw new IllegalArgumentException("a " + field.getClass().getName()
                    + " can't be a field of a digest; pass its content as bytes, strings or numbers");
        }
    }

    private void update(char type, long value) {
        sha256.update(header.clear().put((byte) type).putLong(value).array());
    }

    String toHex() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }
}
