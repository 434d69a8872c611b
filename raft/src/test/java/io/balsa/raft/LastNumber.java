package io.balsa.raft;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The state of {@link OrderNumbers}. */
final class LastNumber implements ReplicatedState {
    long value;

    @Override
    public byte[] apply(byte[] command) {
        value = Math.max(value, ByteBuffer.wrap(command).getLong());
        return null;
    }

    @Override
    public void writeState(DataOutput output) throws IOException {
        output.writeLong(value);
    }

    @Override
    public void readState(DataInput input) throws IOException {
        value = input.readLong();
    }
}
