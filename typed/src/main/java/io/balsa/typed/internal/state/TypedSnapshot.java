package io.balsa.typed.internal.state;

import io.balsa.raft.internal.group.layer.CancellableDigest;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.raft.internal.group.layer.WrittenSnapshot;
import io.balsa.raft.port.Verifiable;
import io.balsa.typed.internal.base.Cbor;
import io.balsa.typed.internal.base.NotInSchemaException;
import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.codec.ContentDigest;
import io.balsa.typed.internal.codec.MessageReader;
import io.balsa.typed.internal.codec.RetiredMembers;
import io.balsa.typed.internal.codec.SchemaLine;
import io.balsa.typed.internal.codec.SnapshotReader;
import io.balsa.typed.internal.codec.SnapshotWriter;
import io.balsa.typed.internal.codec.StateDigest;
import io.balsa.typed.internal.codec.ValueReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.JacksonIOException;

/**
 * The snapshot of a typed state. After a magic text, it is a sequence of CBOR items: the version, the lines of the
 * group's schema, {@link SchemaProgress#droppedIndex}, in version 2 the {@link SchemaProgress#defaults} and {@link
 * SchemaProgress#migrated}, and the state.
 */
final class TypedSnapshot {
    private static final byte[] MAGIC = "balsa-typed".getBytes(StandardCharsets.US_ASCII);
    private static final int LATEST_VERSION = 2;

    private record Trial(BuildSchema<?> build, StateDigest original, Map<String, Long> checksums, long heapBytes)
            implements WrittenSnapshot {
        @Override
        public void readBack(InputStream snapshot) throws IOException {
            Object copy = build.newState();
            StateDigest restored;
            try {
                GroupSchema schema = read(build, copy, snapshot, false).schema();
                restored = ContentDigest.checking(copy, build.state(), schema).summaryOf(copy, build.state());
            } catch (StateLayerException explained) {
                throw explained;
            } catch (RuntimeException unfit) {
                throw new StateLayerException("a restore would fail: " + describe(unfit), unfit);
            }
            if (!restored.equals(original)) {
                throw new StateLayerException(
                        restored.differingField(original).orElse(build.state().name())
                                + " would come back with other content. Look for a constructor that changes values, or"
                                + " for an equals or comparator that reads a field which is not stored",
                        null);
            }
        }
    }

    private TypedSnapshot() {}

    static WrittenSnapshot write(BuildSchema<?> build, SchemaProgress progress, Object state, OutputStream output)
            throws IOException {
        output.write(MAGIC);
        try (JsonGenerator to = Cbor.generator(output)) {
            boolean hasFormat2 = progress.schema().test(SchemaLine.FORMAT_2);
            to.writeNumber(hasFormat2 ? 2 : 1).writeStartArray();
            progress.schema().texts().forEach(to::writeString);
            to.writeEndArray().writeNumber(progress.droppedIndex());
            if (hasFormat2) {
                to.writeStartObject();
                new TreeMap<>(progress.defaults()).forEach(to::writeBinaryProperty);
                to.writeEndObject().writeStartArray();
                progress.migrated().forEach(to::writeString);
                to.writeEndArray();
            }
            SnapshotWriter.Written written = SnapshotWriter.write(to, state, build.state(), progress.schema());
            return new Trial(
                    build, written.digest(), checksums(build, progress, written.digest()), written.heapBytes());
        } catch (JacksonIOException failure) {
            throw failure.getCause();
        } catch (UnfitValueException unfit) {
            throw new StateLayerException(unfit.getMessage(), unfit);
        } catch (NotInSchemaException early) {
            throw new StateLayerException(
                    "it holds " + early.getMessage() + ", which is not in the group's schema; let no command store"
                            + " what is retired, or what the group has not adopted yet",
                    early);
        }
    }

    /** Fills a new object. */
    static SchemaProgress read(BuildSchema<?> build, Object state, InputStream input) throws IOException {
        try {
            return read(build, state, input, true);
        } catch (StateLayerException explained) {
            throw explained;
        } catch (RuntimeException unfit) {
            throw new StateLayerException(
                    "this build of " + build.stateType().getSimpleName() + " can't read the group's snapshot: "
                            + describe(unfit)
                            + ". The data is unchanged. Correct this build, or start the one that ran before",
                    unfit);
        }
    }

    private static String describe(RuntimeException failure) {
        return failure instanceof UnfitValueException ? failure.getMessage() : failure.toString();
    }

    /** @param checksBuild false if this build has written the snapshot */
    private static SchemaProgress read(BuildSchema<?> build, Object state, InputStream input, boolean checksBuild)
            throws IOException {
        if (!Arrays.equals(input.readNBytes(MAGIC.length), MAGIC)) {
            throw new StateLayerException(
                    "the snapshot is not that of a typed state. The data is unchanged: start this member with its"
                            + " former state. To move that to a typed one, begin a new group with Schema.importState",
                    null);
        }
        try (JsonParser from = Cbor.parser(input)) {
            SchemaProgress progress = readHeader(build, from);
            if (checksBuild) {
                build.requireFittingAdditions(progress.schema());
            }
            SnapshotReader.readInto(state, build.state(), from, progress.schema());
            return progress;
        } catch (JacksonIOException failure) {
            throw failure.getCause();
        }
    }

    private static SchemaProgress readHeader(BuildSchema<?> build, JsonParser from) {
        ValueReader header = MessageReader.ofResult(from, null);
        int version = header.next(JsonToken.VALUE_NUMBER_INT).getIntValue();
        if (version < 1 || version > LATEST_VERSION) {
            throw new UnfitValueException("it has the format " + version + ", which needs a later version of Balsa");
        }
        GroupSchema schema = build.resolve(readTexts(header, from));
        long droppedIndex = header.next(JsonToken.VALUE_NUMBER_INT).getLongValue();
        Map<String, byte[]> defaults = new HashMap<>();
        if (version > 1) {
            header.next(JsonToken.START_OBJECT);
            while (header.next() != JsonToken.END_OBJECT) {
                defaults.put(
                        from.currentName(),
                        header.next(JsonToken.VALUE_EMBEDDED_OBJECT).getBinaryValue());
            }
        }
        List<String> migrated = version > 1 ? readTexts(header, from) : List.of();
        return new SchemaProgress(schema, defaults, migrated, 0, droppedIndex);
    }

    private static List<String> readTexts(ValueReader header, JsonParser from) {
        List<String> texts = new ArrayList<>();
        header.next(JsonToken.START_ARRAY);
        while (header.next() != JsonToken.END_ARRAY) {
            texts.add(from.getString());
        }
        return texts;
    }

    /**
     * The parts of a digest on which all builds must agree. Another build may still write to what this one has retired,
     * so what depends on that is left out until the group has dropped it.
     */
    static Map<String, Long> checksums(BuildSchema<?> build, SchemaProgress progress, StateDigest digest) {
        GroupSchema schema = progress.schema();
        Map<String, Long> parts = new HashMap<>(digest.fields());
        parts.putAll(digest.nested());
        if (!parts.keySet().removeAll(RetiredMembers.pathsAffectedIn(build.state(), schema))) {
            parts.put("objects that refer to each other", digest.linked());
        }
        parts.put("the schema", schema.fingerprint());
        parts.put("the migrations that have run", GroupSchema.fingerprintOf(progress.migrated()));
        return parts;
    }

    /** Adds what a snapshot would hold to a digest. Equal states give equal records, in any build. */
    static void digest(BuildSchema<?> build, SchemaProgress progress, Object state, Verifiable.Digest digest) {
        Runnable endIfCancelled = digest instanceof CancellableDigest it ? it::checkNotCancelled : () -> {};
        StateDigest content = ContentDigest.ofState(state, build.state(), progress.schema(), endIfCancelled);
        digest.add(progress.schema().fingerprint(), content.linked());
        new TreeMap<>(content.fields()).forEach(digest::add);
        new TreeMap<>(progress.defaults()).forEach(digest::add);
        progress.migrated().forEach(name -> digest.add("migrated", name));
    }
}
