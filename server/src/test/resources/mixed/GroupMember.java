import io.balsa.raft.Queryable;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.ReplicatedState;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;

/** One of three members that replicate four counters. It prints "ready", and runs until it gets input. */
public final class GroupMember implements ReplicatedState, Queryable {
    private final byte[] counters = new byte[4 * Long.BYTES];

    /** Arguments: the addresses of {@code n1} to {@code n3}, and the member's ID, which also names its directory. */
    public static void main(String[] args) throws IOException {
        String[] addresses = args[0].split(",");
        try (RaftGroup<GroupMember> member = RaftGroup.builder(args[1])
                .member("n1", addresses[0])
                .member("n2", addresses[1])
                .member("n3", addresses[2])
                .dataDirectory(Path.of(args[1]))
                .state(GroupMember::new)
                .start()) {
            member.awaitReady(Duration.ofMinutes(3));
            System.out.println("ready");
            System.in.read();
        }
    }

    @Override
    public byte[] apply(byte[] counter) {
        ByteBuffer.wrap(counters).putLong(counter[0] * Long.BYTES, value(counter) + 1);
        return query(counter);
    }

    @Override
    public byte[] query(byte[] counter) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value(counter)).array();
    }

    private long value(byte[] counter) {
        return ByteBuffer.wrap(counters).getLong(counter[0] * Long.BYTES);
    }

    @Override
    public void writeState(DataOutput output) throws IOException {
        output.write(counters);
    }

    @Override
    public void readState(DataInput input) throws IOException {
        input.readFully(counters);
    }
}
