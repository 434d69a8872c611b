package io.balsa.server.http;

import io.balsa.server.json.JsonWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The body of a response, or an event. Large JSON stays in the form of its values, and is encoded chunk by chunk while the client reads.
 * So escapes, which make a value up to six times as large, take no memory. Immutable.
 */
final class Content {
    /** JSON is encoded in chunks of this many characters, and bytes are sent in chunks of this size. */
    static final int CHUNK_SIZE = 24 << 10;

    /** The heap of a field or an item, without its characters. */
    private static final int VALUE_BYTES = 80;

    private final Supplier<Iterator<ByteBuffer>> chunks;
    private final long heapBytes;

    private Content(Supplier<Iterator<ByteBuffer>> chunks, long heapBytes) {
        this.chunks = chunks;
        this.heapBytes = heapBytes;
    }

    /** @param bytes not changed afterwards */
    static Content of(byte[] bytes) {
        if (bytes.length <= CHUNK_SIZE) {
            return new Content(() -> List.of(ByteBuffer.wrap(bytes)).iterator(), bytes.length);
        }
        return new Content(
                () -> IntStream.iterate(0, start -> start < bytes.length, start -> start + CHUNK_SIZE)
                        .mapToObj(start -> ByteBuffer.wrap(bytes, start, Math.min(CHUNK_SIZE, bytes.length - start)))
                        .iterator(),
                bytes.length);
    }

    static Content of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * JSON values with commas between them.
     *
     * @param values not changed afterwards
     */
    static Content json(String before, List<?> values, String after) {
        Iterator<String> text = JsonWriter.chunks(before, values, after, CHUNK_SIZE);
        String first = text.next();
        if (!text.hasNext()) {
            return of(first);
        }
        // A chunk is held as characters, as bytes, and in a direct buffer.
        return new Content(
                () -> encoded(JsonWriter.chunks(before, values, after, CHUNK_SIZE)),
                heapBytesOf(values) + 3L * CHUNK_SIZE);
    }

    private static Iterator<ByteBuffer> encoded(Iterator<String> text) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return text.hasNext();
            }

            @Override
            public ByteBuffer next() {
                return ByteBuffer.wrap(text.next().getBytes(StandardCharsets.UTF_8));
            }
        };
    }

    private static long heapBytesOf(Object value) {
        long bytes = VALUE_BYTES;
        if (value instanceof Map<?, ?> fields) {
            bytes += heapBytesOf(fields.values());
        } else if (value instanceof Iterable<?> items) {
            for (Object item : items) {
                bytes += heapBytesOf(item);
            }
        } else if (value instanceof String text) {
            // The JVM stores Latin-1 in one byte per character.
            bytes += text.chars().anyMatch(c -> c > 0xFF) ? 2L * text.length() : text.length();
        }
        return bytes;
    }

    /** At least one. */
    Iterator<ByteBuffer> chunks() {
        return chunks.get();
    }

    /** The memory that it takes until it is sent. */
    long heapBytes() {
        return heapBytes;
    }

    /** The number of bytes on the wire. Encodes all of large JSON, so it is not for the network thread. */
    int length() {
        int length = 0;
        for (Iterator<ByteBuffer> each = chunks(); each.hasNext(); ) {
            length += each.next().remaining();
        }
        return length;
    }
}
