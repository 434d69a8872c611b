package io.balsa.typed.internal.state;

import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.raft.internal.group.layer.WrittenSnapshot;
import io.balsa.raft.port.Verifiable;
import io.balsa.typed.internal.codec.Cbor;
import io.balsa.typed.internal.codec.NotInSchemaException;
import io.balsa.typed.internal.codec.UnfitValueException;
import io.balsa.typed.internal.codec.ValueReader;
import io.balsa.typed.internal.codec.ValueWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.JacksonIOException;

/**
 * The snapshot of a typed state. After a magic text, it is a sequence of CBOR items: the version, the lines of the
 * group's schema, {@link SchemaProgress#droppedIndex}, and the state.
 */
final class TypedSnapshot {
    private static final byte[] MAGIC = "balsa-typed".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 1;
    private static final int HEAP_PER_BYTE = 8;

    private TypedSnapshot() {}

    static void write(BuildSchema<?> build, SchemaProgress progress, Object state, OutputStream output)
            throws IOException {
        output.write(MAGIC);
        try {
            Cbor.write(output, to -> {
                to.writeNumber(VERSION).writeStartArray();
                progress.schema().texts().forEach(to::writeString);
                to.writeEndArray().writeNumber(progress.droppedIndex());
                build.state().write(state, ValueWriter.ofSnapshot(to, progress.schema()));
            });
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

    static WrittenSnapshot writeForTrial(
            BuildSchema<?> build, SchemaProgress progress, Object state, OutputStream output) throws IOException {
        Tally tally = new Tally(output);
        write(build, progress, state, tally);
        long size = tally.size;
        byte[] hash = tally.getMessageDigest().digest();
        return new WrittenSnapshot() {
            @Override
            public long heapBytes() {
                return HEAP_PER_BYTE * size;
            }

            @Override
            public void readBack(InputStream snapshot) throws IOException {
                Object copy = build.newState();
                Tally again = new Tally(OutputStream.nullOutputStream());
                write(build, read(build, copy, snapshot), copy, again);
                if (!Arrays.equals(hash, again.getMessageDigest().digest())) {
                    throw new StateLayerException(
                            "a restored " + build.stateType().getSimpleName() + " differs from the original", null);
                }
            }
        };
    }

    /** Counts and hashes the bytes that pass. */
    private static final class Tally extends DigestOutputStream {
        long size;

        Tally(OutputStream output) {
            super(output, GroupSchema.sha256());
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            super.write(bytes, offset, length);
            size += length;
        }
    }

    /** Fills a new object. */
    static SchemaProgress read(BuildSchema<?> build, Object state, InputStream input) throws IOException {
        if (!Arrays.equals(input.readNBytes(MAGIC.length), MAGIC)) {
            throw new StateLayerException(
                    "the snapshot is not that of a typed state. The data is unchanged: start this"
                            + " member with its former"
                            + " state. To move that to a typed one, begin a new group with Schema.importState",
                    null);
        }
        try (JsonParser from = Cbor.parser(input)) {
            ValueReader header = ValueReader.ofResult(from);
            int version = header.next(JsonToken.VALUE_NUMBER_INT).getIntValue();
            if (version != VERSION) {
                throw new UnfitValueException(
                        "it has the format " + version + ", which needs a later version of Balsa");
            }
            List<String> lines = new ArrayList<>();
            header.next(JsonToken.START_ARRAY);
            while (header.next() != JsonToken.END_ARRAY) {
                lines.add(from.getString());
            }
            GroupSchema schema = build.resolve(lines);
            long droppedIndex = header.next(JsonToken.VALUE_NUMBER_INT).getLongValue();
            build.requireOptionalAdditions(schema);
            ValueReader in = ValueReader.ofSnapshot(from, schema);
            build.state().readInto(state, in);
            in.finish();
            return new SchemaProgress(schema, 0, droppedIndex);
        } catch (JacksonIOException failure) {
            throw failure.getCause();
        } catch (StateLayerException explained) {
            throw explained;
        } catch (RuntimeException unfit) {
            throw new StateLayerException(
                    "this build of " + build.stateType().getSimpleName() + " can't read the group's snapshot: "
                            + (unfit instanceof UnfitValueException ? unfit.getMessage() : unfit.toString())
                            + ". The data is unchanged. Correct this build, or start the one that ran before",
                    unfit);
        }
    }

    /** Adds the bytes of a snapshot to a digest. Equal states have equal snapshots, in any build. */
    static void digest(BuildSchema<?> build, SchemaProgress progress, Object state, Verifiable.Digest digest)
            throws IOException {
        MessageDigest hash = GroupSchema.sha256();
        write(build, progress, state, new OutputStream() {
            private long bytes;

            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] buffer, int offset, int length) {
                hash.update(buffer, offset, length);
                // A record per MiB lets a verification that was cancelled end soon.
                for (long mebibyte = bytes >> 20; mebibyte < (bytes + length) >> 20; mebibyte++) {
                    digest.add(mebibyte);
                }
                bytes += length;
            }
        });
        digest.add((Object) hash.digest());
    }
}
