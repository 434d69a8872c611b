package io.balsa.server.direct;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** The fields of a Protobuf message, by their numbers. A field that is missing has its default. Of a repeated one, the last counts. */
final class Fields {
    static final int VARINT = 0;
    static final int FIXED64 = 1;
    static final int BYTES = 2;
    static final int FIXED32 = 5;

    private final Map<Long, Long> numbers = new HashMap<>();
    private final Map<Long, byte[]> contents = new HashMap<>();

    /** @throws IOException if the bytes are no message */
    Fields(byte[] message) throws IOException {
        ByteBuffer input = ByteBuffer.wrap(message);
        try {
            while (input.hasRemaining()) {
                long tag = varint(input);
                switch ((int) tag & 7) {
                    case VARINT -> numbers.put(tag >>> 3, varint(input));
                    case BYTES -> contents.put(tag >>> 3, take(input, varint(input)));
                    case FIXED64 -> take(input, Long.BYTES);
                    case FIXED32 -> take(input, Integer.BYTES);
                    default -> throw new IOException("a field of an unknown type");
                }
            }
        } catch (BufferUnderflowException cut) {
            throw new IOException("a message that ends within a number", cut);
        }
    }

    private static long varint(ByteBuffer input) throws IOException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte part = input.get();
            value |= (part & 0x7fL) << shift;
            if (part >= 0) {
                return value;
            }
        }
        throw new IOException("a number of more than 64 bits");
    }

    private static byte[] take(ByteBuffer input, long length) throws IOException {
        if (length < 0 || length > input.remaining()) {
            throw new IOException("a message that ends within a field");
        }
        byte[] content = new byte[(int) length];
        input.get(content);
        return content;
    }

    /** Whether it has this message, text or bytes. */
    boolean has(long field) {
        return contents.containsKey(field);
    }

    long number(long field) {
        return numbers.getOrDefault(field, 0L);
    }

    byte[] bytes(long field) {
        return contents.getOrDefault(field, new byte[0]);
    }

    String text(long field) {
        return new String(bytes(field), StandardCharsets.UTF_8);
    }

    /** @throws IOException if it is missing */
    Fields message(long field) throws IOException {
        if (!has(field)) {
            throw new IOException("a message without field " + field);
        }
        return new Fields(bytes(field));
    }
}
