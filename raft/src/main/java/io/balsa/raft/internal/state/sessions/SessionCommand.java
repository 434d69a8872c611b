package io.balsa.raft.internal.state.sessions;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The envelope in which a group's log holds the commands of sessions. A payload without it is a plain command of the application, as earlier
 * versions write them.
 *
 * <pre>
 * open     magic 8 | kind 1 | the session that it replaces 8 | nonce 8 | unused 4
 * command  magic 8 | kind 1 | session 8 | sequence 8 | distance to its predecessor 2, or 0 | distance to the acknowledged one 2 | bytes
 * </pre>
 *
 * @param sequence for an open, its nonce
 * @param after the nearest earlier command that the client has not given up; 0 for none
 * @param acknowledged the highest number whose result, and all earlier ones, the client no longer needs
 */
public record SessionCommand(boolean isOpen, long session, long sequence, long after, long acknowledged) {
    /** The command format that members announce if they know this envelope. */
    public static final int FORMAT = 1;

    /** No UTF-8, JSON, Protobuf or Java serialization begins like this. */
    private static final long MAGIC = 0xFF9E_BA15_A5E5_5101L;

    private static final int HEADER_BYTES = 29;
    private static final byte OPEN = 1;
    private static final byte COMMAND = 2;

    /** The first byte of the response to a command. */
    public enum Outcome {
        /** The application's result follows. */
        APPLIED,
        /** An earlier copy was applied, but this member does not have its result. */
        RESULT_LOST,
        /** This copy was not executed, since its predecessor is missing. */
        OUT_OF_ORDER,
        /** This copy was not executed, and no later one of its session will be. */
        NO_SESSION;

        private static final Outcome[] ALL = values();

        // The order of the constants is their format.
        @SuppressWarnings("EnumOrdinal")
        byte[] with(byte[] result) {
            byte[] response = new byte[1 + (result == null ? 0 : result.length)];
            response[0] = (byte) ordinal();
            if (result != null) {
                System.arraycopy(result, 0, response, 1, result.length);
            }
            return response;
        }

        /** The outcome in a response. */
        public static Outcome of(byte[] response) {
            return response.length > 0 && response[0] >= 0 && response[0] < ALL.length ? ALL[response[0]] : RESULT_LOST;
        }

        /** A copy of the application's result in a response. */
        public static byte[] resultOf(byte[] response) {
            return Arrays.copyOfRange(response, 1, response.length);
        }
    }

    /** The command that opens a session, whose id is then {@link #idOf}. It ends the session that it replaces. */
    public static byte[] open(long replaced, long nonce) {
        return header(OPEN, replaced, nonce, 0).array();
    }

    /** The index makes the id unique in its group, also if the open is repeated. The nonce makes it invalid in any other generation. */
    public static long idOf(long index, long nonce) {
        return index + nonce;
    }

    /** A command of a session. Its predecessor and the acknowledged one are less than 65,536 before it. */
    public static byte[] encode(long session, long sequence, long after, long acknowledged, byte[] command) {
        return header(COMMAND, session, sequence, command.length)
                .putChar((char) (after == 0 ? 0 : sequence - after))
                .putChar((char) (sequence - acknowledged))
                .put(command)
                .array();
    }

    private static ByteBuffer header(byte kind, long session, long sequence, int commandBytes) {
        return ByteBuffer.allocate(HEADER_BYTES + commandBytes)
                .putLong(MAGIC)
                .put(kind)
                .putLong(session)
                .putLong(sequence);
    }

    /** Whether a payload has an envelope. */
    public static boolean isIn(byte[] payload) {
        return payload.length >= HEADER_BYTES
                && ByteBuffer.wrap(payload).getLong() == MAGIC
                && (payload[Long.BYTES] == OPEN || payload[Long.BYTES] == COMMAND);
    }

    /** Whether the application has executed the command in a payload, given the response to it, which is null if unknown. */
    public static boolean wasExecuted(byte[] payload, byte[] response) {
        return !isIn(payload)
                || (payload[Long.BYTES] == COMMAND && response != null && Outcome.of(response) == Outcome.APPLIED);
    }

    /** Whether two payloads are attempts of the same command of a session. Only their two distances may differ. */
    public static boolean areCopies(byte[] one, byte[] other) {
        int identityBytes = HEADER_BYTES - 2 * Character.BYTES;
        return isIn(other)
                && isIn(one)
                && Arrays.equals(one, 0, identityBytes, other, 0, identityBytes)
                && Arrays.equals(one, HEADER_BYTES, one.length, other, HEADER_BYTES, other.length);
    }

    /** Reads the envelope of a payload that {@linkplain #isIn has one}. */
    public static SessionCommand of(byte[] payload) {
        ByteBuffer header = ByteBuffer.wrap(payload).position(Long.BYTES);
        boolean isOpen = header.get() == OPEN;
        long session = header.getLong();
        long sequence = header.getLong();
        int toPredecessor = header.getChar();
        return new SessionCommand(
                isOpen,
                session,
                sequence,
                toPredecessor == 0 ? 0 : sequence - toPredecessor,
                sequence - header.getChar());
    }

    /** The size of a payload without its envelope, which does not count for the application's limit. */
    public static int applicationBytes(byte[] payload) {
        return isIn(payload) ? payload.length - HEADER_BYTES : payload.length;
    }

    /** A copy of the application's command in a payload; null if it opens a session. */
    public static byte[] applicationCommand(byte[] payload) {
        if (!isIn(payload)) {
            return payload.clone();
        }
        return payload[Long.BYTES] == OPEN ? null : Arrays.copyOfRange(payload, HEADER_BYTES, payload.length);
    }
}
