package io.balsa.raft;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

// The state of docs/reference/byte-states.md that has changed. ChangedStateTest upgrades a group to it.
// The example begins here.
final class Payments implements ReplicatedState {
    static final byte PAY = 1;
    static final byte PAY_UP_TO_100 = 2; // new in version 2
    long sum;
    long rejected; // new in version 2
    boolean usesVersion2; // new in version 2

    static byte[] pay(RaftGroup<Payments> group, long amount) {
        boolean hasLimit = group.lowestApplicationVersion() >= 2 || group.readShared(state -> state.usesVersion2);
        byte kind = hasLimit ? PAY_UP_TO_100 : PAY;
        return ByteBuffer.allocate(9).put(kind).putLong(amount).array();
    }

    @Override
    public byte[] apply(byte[] command) {
        long amount = ByteBuffer.wrap(command).getLong(1);
        usesVersion2 |= command[0] == PAY_UP_TO_100;
        if (command[0] == PAY_UP_TO_100 && amount > 100) { // PAY keeps its meaning
            rejected++;
            return new byte[] {0};
        }
        sum += amount;
        return new byte[] {1};
    }

    @Override
    public void writeState(DataOutput output) throws IOException {
        int format = usesVersion2 ? 2 : 1; // 2 only after a new command, so all members can read it
        output.writeInt(format);
        output.writeLong(sum);
        if (format == 2) {
            output.writeLong(rejected);
        }
    }

    @Override
    public void readState(DataInput input) throws IOException {
        int format = input.readInt();
        if (format > 2) {
            throw new IOException("format " + format + " needs a newer build");
        }
        sum = input.readLong();
        usesVersion2 = format == 2;
        rejected = usesVersion2 ? input.readLong() : 0;
    }
}
// The example ends here.
