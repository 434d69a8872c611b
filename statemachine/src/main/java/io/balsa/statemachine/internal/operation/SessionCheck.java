package io.balsa.statemachine.internal.operation;

import com.google.protobuf.ByteString;
import java.util.zip.CRC32C;

/** Tells sessions with the same id apart: ids are log indexes, which repeat in a cluster that has lost its data. */
public final class SessionCheck {
    private static final int NONCE_BYTES = 16;

    private SessionCheck() {}

    /** The value of {@code Command.session_check}, from a nonce that may be followed by its owner. */
    public static int of(ByteString nonce) {
        CRC32C checksum = new CRC32C();
        checksum.update(nonce.substring(0, Math.min(NONCE_BYTES, nonce.size())).asReadOnlyByteBuffer());
        return (int) checksum.getValue();
    }
}
