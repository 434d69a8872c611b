package io.balsa.typed.internal.state;

import io.balsa.typed.internal.base.Cbor;
import io.balsa.typed.internal.codec.ChangedFields;
import io.balsa.typed.internal.codec.Codec;
import io.balsa.typed.internal.codec.MessageReader;
import io.balsa.typed.internal.codec.MessageWriter;
import io.balsa.typed.internal.codec.TypeWalk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import tools.jackson.core.JsonParser;

/**
 * The command by which a group takes another schema. Only a leader appends it, and no client can send it. The names of
 * these components are its stored format.
 *
 * @param base the fingerprint of the schema that it replaces. On any other, it has no effect
 * @param initial the values of added fields by their classes, so that no later build's constructor changes a replay.
 *     The first adoption has the whole state, under {@link #WHOLE_STATE}. In format 2, a field of a class that calls
 *     carry also stands under its line; see {@link ChangedFields#initialValues}
 * @param migrations the names of those that it runs, in the leader's order, which no fingerprint covers
 * @param waived the migrations that count as done without running: those that a new group's build has retired
 */
record Adoption(
        long base, List<String> lines, Map<String, byte[]> initial, List<String> migrations, List<String> waived) {
    static final String WHOLE_STATE = "";

    /** In CBOR, the array {@code [version, null]}. The deflated record follows, since an initial state may be large. */
    private static final byte[] HEADER = {(byte) 0x82, CallFormat.VERSION, (byte) 0xF6};

    private static final Codec CODEC = TypeWalk.codecOf(Adoption.class);

    /** An adoption without migrations. Empty components are not written, so versions that lack them can read it. */
    Adoption(long base, List<String> lines, Map<String, byte[]> initial) {
        this(base, lines, initial, List.of(), List.of());
    }

    static boolean isIn(byte[] command) {
        return command.length > HEADER.length && Arrays.equals(command, 0, HEADER.length, HEADER, 0, HEADER.length);
    }

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(HEADER);
        try (OutputStream deflated = new DeflaterOutputStream(bytes)) {
            Cbor.write(deflated, to -> MessageWriter.write(to, this, CODEC, MessageWriter.Kind.PLAIN));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static Adoption decode(byte[] command) {
        try (InputStream inflated = new InflaterInputStream(
                        new ByteArrayInputStream(command, HEADER.length, command.length - HEADER.length));
                JsonParser from = Cbor.parser(inflated)) {
            return (Adoption) CODEC.readNext(MessageReader.ofCall(from, _ -> true, null, null));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
