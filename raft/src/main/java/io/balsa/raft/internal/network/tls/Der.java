package io.balsa.raft.internal.network.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Locale;

/** Encodes the few types of ASN.1 that a certificate needs, by the Distinguished Encoding Rules (ITU-T X.690). */
public final class Der {
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;
    /** UTCTime has two digits for the year, and ends with 2049 (RFC 5280, 4.1.2.5). */
    private static final Instant YEAR_2050 = Instant.parse("2050-01-01T00:00:00Z");

    private static final DateTimeFormatter UTC_TIME = formatter("yyMMddHHmmss'Z'");
    private static final DateTimeFormatter GENERALIZED_TIME = formatter("yyyyMMddHHmmss'Z'");

    private Der() {}

    private static DateTimeFormatter formatter(String pattern) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(ZoneOffset.UTC);
    }

    public static byte[] sequence(byte[]... parts) {
        return value(SEQUENCE, parts);
    }

    static byte[] set(byte[]... parts) {
        return value(SET, parts);
    }

    /** A value with a tag of its context, such as {@code [0]}, around or instead of its usual one. */
    static byte[] tagged(int number, boolean isConstructed, byte[]... parts) {
        return value((isConstructed ? 0xA0 : 0x80) | number, parts);
    }

    public static byte[] integer(BigInteger number) {
        return value(0x02, number.toByteArray());
    }

    static byte[] yes() {
        return value(0x01, new byte[] {(byte) 0xFF});
    }

    static byte[] bits(int unusedBits, byte[] bytes) {
        return value(0x03, new byte[] {(byte) unusedBits}, bytes);
    }

    public static byte[] octets(byte[] bytes) {
        return value(0x04, bytes);
    }

    static byte[] text(String text) {
        return value(0x0C, text.getBytes(StandardCharsets.UTF_8));
    }

    static byte[] time(Instant time) {
        boolean isShort = time.isBefore(YEAR_2050);
        String text = (isShort ? UTC_TIME : GENERALIZED_TIME).format(time);
        return value(isShort ? 0x17 : 0x18, text.getBytes(StandardCharsets.US_ASCII));
    }

    /** An object identifier such as {@code 2.5.4.3}. */
    static byte[] identifier(String dotted) {
        String[] parts = dotted.split("\\.", -1);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(Integer.parseInt(parts[0]) * 40 + Integer.parseInt(parts[1]));
        for (int i = 2; i < parts.length; i++) {
            int number = Integer.parseInt(parts[i]);
            // Groups of seven bits, the highest first. All but the last have the eighth bit.
            for (int shift = 28; shift > 0; shift -= 7) {
                if (number >>> shift != 0) {
                    bytes.write(((number >>> shift) & 0x7F) | 0x80);
                }
            }
            bytes.write(number & 0x7F);
        }
        return value(0x06, bytes.toByteArray());
    }

    /** The first part of an encoded sequence. */
    public static byte[] first(byte[] sequence) {
        ByteBuffer rest = ByteBuffer.wrap(sequence);
        readLength(rest);
        int start = rest.position();
        int length = readLength(rest);
        return Arrays.copyOfRange(sequence, start, rest.position() + length);
    }

    /** An encoded value without its tag and length. */
    static byte[] content(byte[] value) {
        ByteBuffer rest = ByteBuffer.wrap(value);
        int length = readLength(rest);
        return Arrays.copyOfRange(value, rest.position(), rest.position() + length);
    }

    /** Reads what precedes the content of a value. */
    private static int readLength(ByteBuffer rest) {
        rest.get(); // The tag.
        int length = rest.get() & 0xFF;
        if (length < 0x80) {
            return length;
        }
        byte[] digits = new byte[length & 0x7F];
        rest.get(digits);
        return new BigInteger(1, digits).intValueExact();
    }

    private static byte[] value(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        whole.write(tag);
        int length = content.size();
        if (length < 0x80) {
            whole.write(length);
        } else {
            byte[] digits = BigInteger.valueOf(length).toByteArray();
            int zeros = digits[0] == 0 ? 1 : 0;
            whole.write(0x80 | digits.length - zeros);
            whole.write(digits, zeros, digits.length - zeros);
        }
        whole.writeBytes(content.toByteArray());
        return whole.toByteArray();
    }
}
