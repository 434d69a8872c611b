package io.balsa.statemachine.internal.node;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.balsa.raft.internal.port.CommandEnvelope;
import io.balsa.statemachine.internal.proto.Command;
import java.io.IOException;

/** Tells a leader's queue whose command it has, so that sessions take turns. Public for the simulator. */
public final class CommandEnvelopes {
    private static final int SESSION = Command.SESSION_FIELD_NUMBER << 3;
    private static final int SEQUENCE = Command.SEQUENCE_FIELD_NUMBER << 3;
    private static final int USER = Command.USER_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int AFTER = Command.AFTER_FIELD_NUMBER << 3;
    private static final int SESSION_CHECK = Command.SESSION_CHECK_FIELD_NUMBER << 3;

    /**
     * Commands without a session share a turn with those that have a quarter to four times their size, and all below
     * this size share one.
     */
    private static final int SMALLEST_CLASS_BYTES = 512;

    private CommandEnvelopes() {}

    /**
     * Reads the header of a command. Anything else counts as a command without a session; the state machine rejects it
     * later.
     */
    public static CommandEnvelope of(byte[] command) {
        long session = 0;
        long sequence = 0;
        long after = 0;
        long check = 0;
        String user = "";
        boolean isRenewal = false;
        try {
            CodedInputStream input = CodedInputStream.newInstance(command);
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                switch (tag) {
                    case SESSION -> session = input.readUInt64();
                    case SEQUENCE -> sequence = input.readUInt64();
                    case USER -> user = input.readString();
                    case AFTER -> after = input.readUInt64();
                    case SESSION_CHECK -> check = input.readUInt32();
                    default -> {
                        int field = WireFormat.getTagFieldNumber(tag);
                        isRenewal |=
                                field == Command.KEEP_ALIVE_FIELD_NUMBER || field == Command.RENEW_LOCK_FIELD_NUMBER;
                        input.skipField(tag);
                    }
                }
            }
        } catch (IOException malformed) {
            return withoutSession(command);
        }
        if (check == 0 && after == 0 && !isRenewal) {
            // Clients of earlier versions name no predecessor, but rely on the leader to keep their order.
            after = sequence - 1;
        }
        // An ID is easy to guess. With the check, no client can displace the commands of another.
        return session == 0 || sequence <= 0
                ? withoutSession(command)
                : new CommandEnvelope(false, session ^ (check << Integer.SIZE), sequence, after, user);
    }

    /** Nothing tells their senders apart, and they owe each other no order. So small ones pass large ones. */
    private static CommandEnvelope withoutSession(byte[] command) {
        int sizeClass = Integer.numberOfLeadingZeros(command.length / SMALLEST_CLASS_BYTES) / 2;
        return new CommandEnvelope(false, Long.MIN_VALUE + sizeClass, 0, 0);
    }
}
