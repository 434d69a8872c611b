package shop;

import io.balsa.raft.ReplicatedState;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

public final class Counter implements ReplicatedState {
    int count;

    @Override
    public byte[] apply(byte[] command) {
        return new byte[] {(byte) ++count};
    }

    @Override
    public void writeState(DataOutput output) throws IOException {
        output.writeInt(count);
    }

    @Override
    public void readState(DataInput input) throws IOException {
        count = input.readInt();
    }
}
