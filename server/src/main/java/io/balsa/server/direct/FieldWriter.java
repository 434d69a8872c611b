package io.balsa.server.direct;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Writes the fields of a Protobuf message. */
final class FieldWriter {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    FieldWriter number(long field, long value) {
        return varint(field << 3 | Fields.VARINT).varint(value);
    }

    FieldWriter fixed32(long field, int value) {
        varint(field << 3 | Fields.FIXED32);
        for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
            output.write(value >>> shift);
        }
        return this;
    }

    FieldWriter text(long field, String text) {
        return bytes(field, text.getBytes(StandardCharsets.UTF_8));
    }

    FieldWriter message(long field, FieldWriter message) {
        return bytes(field, message.toBytes());
    }

    byte[] toBytes() {
        return output.toByteArray();
    }

    private FieldWriter bytes(long field, byte[] content) {
        varint(field << 3 | Fields.BYTES).varint(content.length);
        output.writeBytes(content);
        return this;
    }

    private FieldWriter varint(long value) {
        long rest = value;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            output.write((int) rest | 0x80);
        }
        output.write((int) rest);
        return this;
    }
}
