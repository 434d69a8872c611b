package io.balsa.raft.internal.state.spill;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;

/**
 * Keeps written bytes in memory until they are passed on. It grows by adding arrays, so that a large state is not
 * copied repeatedly. Closing it does nothing, because an application may close a stream that wraps this one.
 */
public final class HeldBytes extends OutputStream {
    private static final int FIRST_PIECE = 8 << 10;
    /** Small enough for the garbage collector to treat it like any other array. */
    private static final int LARGEST_PIECE = 256 << 10;

    private final Deque<byte[]> full = new ArrayDeque<>();
    private byte[] piece = new byte[FIRST_PIECE];
    private int length;

    @Override
    public void write(int each) {
        makeRoom();
        piece[length++] = (byte) each;
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
        int written = 0;
        while (written < count) {
            makeRoom();
            int now = Math.min(count - written, piece.length - length);
            System.arraycopy(bytes, offset + written, piece, length, now);
            length += now;
            written += now;
        }
    }

    private void makeRoom() {
        if (length == piece.length) {
            full.add(piece);
            piece = new byte[Math.min(LARGEST_PIECE, 2 * piece.length)];
            length = 0;
        }
    }

    public long size() {
        return full.stream().mapToLong(each -> each.length).sum() + length;
    }

    /** Reads all bytes from the beginning, and keeps them. Nothing may be written in the meantime. */
    public InputStream open() {
        List<InputStream> pieces = new ArrayList<>();
        full.forEach(each -> pieces.add(new ByteArrayInputStream(each)));
        pieces.add(new ByteArrayInputStream(piece, 0, length));
        return new SequenceInputStream(Collections.enumeration(pieces));
    }

    /** Writes all bytes to an output, once, and releases each array after it was written. */
    void moveTo(OutputStream output) throws IOException {
        full.add(Arrays.copyOf(piece, length));
        piece = new byte[FIRST_PIECE];
        length = 0;
        while (!full.isEmpty()) {
            output.write(full.poll());
        }
    }
}
