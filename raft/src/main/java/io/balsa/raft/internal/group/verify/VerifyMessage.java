package io.balsa.raft.internal.group.verify;

import io.balsa.raft.core.NodeId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * A message between the members of a group. Each request is repeated until it has its response, so any message may be lost.
 *
 * @param id of the call or the round
 */
record VerifyMessage(Kind kind, NodeId from, NodeId to, long id, long number, String text, byte[] data) {
    static final byte[] NO_DATA = {};
    private static final int MAX_TEXT_CHARS = 300;

    /** Sent by name. */
    enum Kind {
        /** Asks the leader for a verification; the number is the remaining time in nanoseconds. */
        CALL,
        ACCEPTED,
        /** The data is the result of the call. */
        RESULT,
        /** The text says why the call has failed. */
        REJECTED,

        /** Asks a member to wait for the marker in the data. */
        PREPARE,
        /** The text is the member's version. */
        PREPARED,
        /** Asks a member for its digest. */
        POLL,
        /** The text says what the member waits for. */
        PENDING,
        /** The text is the digest, and the number its index. */
        DIGEST,
        /** The text is the reason. */
        NO_DIGEST,
        /** Asks a member to remember the result in the data. */
        RECORD,
        RECORDED
    }

    VerifyMessage {
        text = text.substring(0, Math.min(text.length(), MAX_TEXT_CHARS));
    }

    VerifyMessage reply(Kind response, String newText) {
        return reply(response, 0, newText);
    }

    VerifyMessage reply(Kind response, long newNumber, String newText) {
        return new VerifyMessage(response, to, from, id, newNumber, newText, NO_DATA);
    }

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream output = new DataOutputStream(bytes)) {
            output.writeUTF(kind.name());
            output.writeUTF(from.value());
            output.writeUTF(to.value());
            output.writeLong(id);
            output.writeLong(number);
            output.writeUTF(text);
            output.write(data);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    /** Empty if it is malformed, or of a kind that this version does not know. */
    static Optional<VerifyMessage> decode(byte[] bytes) {
        try (DataInputStream input = new DataInputStream(new ByteArrayInputStream(bytes))) {
            return Optional.of(new VerifyMessage(
                    Kind.valueOf(input.readUTF()),
                    NodeId.of(input.readUTF()),
                    NodeId.of(input.readUTF()),
                    input.readLong(),
                    input.readLong(),
                    input.readUTF(),
                    input.readAllBytes()));
        } catch (IOException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
