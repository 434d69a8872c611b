package io.balsa.raft.internal.group.adapter;

import io.balsa.raft.CopyOnWriteState;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * A checksum of what a state writes, to detect an accidental change. Two CRCs with different polynomials give 64 bits,
 * and are still much faster than a cryptographic hash. Its buffer takes no lock, unlike that of a {@code
 * BufferedOutputStream}, since states write numbers byte by byte.
 */
final class StateChecksum extends OutputStream {
    private final CRC32C high = new CRC32C();
    private final CRC32 low = new CRC32();
    private final byte[] buffer = new byte[8192];
    private int count;

    private StateChecksum() {}

    static long of(CopyOnWriteState.View state) throws IOException {
        StateChecksum checksum = new StateChecksum();
        state.writeState(new DataOutputStream(checksum));
        checksum.flush();
        return checksum.high.getValue() << Integer.SIZE | checksum.low.getValue();
    }

    @Override
    public void write(int value) {
        if (count == buffer.length) {
            flush();
        }
        buffer[count++] = (byte) value;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        if (length > buffer.length - count) {
            flush();
            update(bytes, offset, length);
        } else {
            System.arraycopy(bytes, offset, buffer, count, length);
            count += length;
        }
    }

    @Override
    public void flush() {
        update(buffer, 0, count);
        count = 0;
    }

    private void update(byte[] bytes, int offset, int length) {
        high.update(bytes, offset, length);
        low.update(bytes, offset, length);
    }
}
