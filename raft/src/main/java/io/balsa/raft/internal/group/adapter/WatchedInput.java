package io.balsa.raft.internal.group.adapter;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Remembers whether the input itself has failed. This distinguishes a failure of the disk from a failure of the
 * application that reads the state.
 */
public final class WatchedInput extends FilterInputStream {
    private IOException failure;
    private long bytesRead;

    public WatchedInput(InputStream input) {
        super(input);
    }

    public boolean hasFailed() {
        return failure != null;
    }

    public long bytesRead() {
        return bytesRead;
    }

    @Override
    public int read() throws IOException {
        try {
            int next = in.read();
            bytesRead += next < 0 ? 0 : 1;
            return next;
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        try {
            int count = in.read(bytes, offset, length);
            bytesRead += Math.max(0, count);
            return count;
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }
}
