package io.balsa.bench.balsa;

import io.balsa.raft.ReplicatedState;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** Counts commands, and does nothing else with them. */
final class Counter implements ReplicatedState {
    private static final byte[] NOTHING = {};

    private long count;

    @Override
    public byte[] apply(byte[] command) {
        count++;
        return NOTHING;
    }

    @Override
    public void writeState(DataOutput output) throws IOException {
        output.writeLong(count);
    }

    @Override
    public void readState(DataInput input) throws IOException {
        count = input.readLong();
    }
}
