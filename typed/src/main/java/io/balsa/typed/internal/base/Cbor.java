package io.balsa.typed.internal.base;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.dataformat.cbor.CBORFactory;
import tools.jackson.dataformat.cbor.CBORWriteFeature;

/** Jackson's streaming API, with settings that no default of the application or of a later Jackson changes. */
public final class Cbor {
    /** How deep values may be nested. Codecs recurse, and this many levels fit a thread's stack many times. */
    public static final int MAX_DEPTH = 500;

    /** A snapshot counts its levels from the nearest object of a class, and defers an object that lies deep. */
    public static final int MAX_TOTAL_DEPTH = 3 * MAX_DEPTH;

    /** A level takes two arrays if its type is sealed. Codecs count for themselves, except in what they skip. */
    private static final int MAX_NESTING = 3 * MAX_TOTAL_DEPTH + 10;

    private static final int MAX_NAME_CHARS = 65_535;

    /** Strings have no limit, since whatever was written must be readable. A message bounds its own by its size. */
    private static final CBORFactory FACTORY = CBORFactory.builder()
            // A pool would keep the buffer of the longest string. MessageStreams reuses the small ones.
            .recyclerPool(JsonRecyclerPools.nonRecyclingPool())
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_NESTING)
                    .maxNameLength(MAX_NAME_CHARS)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxDocumentLength(-1)
                    .maxTokenCount(-1)
                    .build())
            .streamWriteConstraints(StreamWriteConstraints.builder()
                    .maxNestingDepth(MAX_NESTING)
                    .build())
            .disable(CBORWriteFeature.WRITE_MINIMAL_DOUBLES)
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
            .build();

    private Cbor() {}

    /** Writes and reads a value, which throws a {@link LinkageError} if Jackson's jars are missing or don't match. */
    public static void requireWorking() {
        try (JsonParser from = parser(bytes(to -> to.writeString("")))) {
            from.nextToken();
        }
    }

    public static JsonGenerator generator(OutputStream output) {
        return FACTORY.createGenerator(ObjectWriteContext.empty(), output);
    }

    public static void write(OutputStream output, Consumer<JsonGenerator> content) {
        try (JsonGenerator to = generator(output)) {
            content.accept(to);
        }
    }

    public static byte[] bytes(Consumer<JsonGenerator> content) {
        ByteArrayOutputStream output = new ByteArrayOutputStream(0);
        write(output, content);
        return output.toByteArray();
    }

    public static JsonParser parser(byte[] bytes) {
        return FACTORY.createParser(ObjectReadContext.empty(), bytes);
    }

    public static JsonParser parser(byte[] bytes, int offset) {
        return FACTORY.createParser(ObjectReadContext.empty(), bytes, offset, bytes.length - offset);
    }

    /** Where each map begins, in their order. */
    public static List<Integer> offsetsOfMaps(byte[] bytes) {
        List<Integer> offsets = new ArrayList<>();
        try (JsonParser from = parser(bytes)) {
            for (JsonToken token = from.nextToken(); token != null; token = from.nextToken()) {
                if (token == JsonToken.START_OBJECT) {
                    offsets.add((int) from.currentTokenLocation().getByteOffset());
                }
            }
        }
        return offsets;
    }

    public static JsonParser parser(InputStream input) {
        return FACTORY.createParser(ObjectReadContext.empty(), input);
    }
}
