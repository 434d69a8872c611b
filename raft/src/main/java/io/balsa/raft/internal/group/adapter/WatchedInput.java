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

    public WatchedInput(InputStream input) {
        super(input);
    }

    public boolean hasFailed() {
        return failure != null;
    }

    @Override
    public int read() throws IOException {
        try {
            return in.read();
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        try {
            return in.read(bytes, offset, length);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }
}
