package shop;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.adapter.LogStorageKind;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;

/** Counts its runs in a group and on a host of many, both on Chronicle Queue, and then crashes. */
public final class Counter implements ReplicatedState {
    private byte runs;

    public static void main(String[] arguments) {
        count("group", () -> RaftGroup.builder("n1")
                .member("n1", "127.0.0.1:" + arguments[1])
                .dataDirectory(Path.of(arguments[0], "group"))
                .logStorage(LogStorageKind.CHRONICLE)
                .state(Counter::new)
                .start());
        count("host", () -> RaftGroups.builder("n1")
                .member("n1", "127.0.0.1:" + arguments[2])
                .dataDirectory(Path.of(arguments[0], "host"))
                .logStorage(LogStorageKind.CHRONICLE)
                .open()
                .start("runs", Counter::new));
        Runtime.getRuntime().halt(0);
    }

    private static void count(String name, Supplier<RaftGroup<Counter>> start) {
        try {
            byte[] result =
                    start.get().propose(new byte[1], Duration.ofMinutes(1)).join();
            System.out.println(name + ": run " + result[0]);
        } catch (IllegalStateException rejected) {
            System.out.println(name + ": " + rejected.getMessage().replace('\n', ' '));
        }
    }

    @Override
    public byte[] apply(byte[] command) {
        return new byte[] {++runs};
    }

    @Override
    public void writeState(DataOutput output) throws IOException {
        output.writeByte(runs);
    }

    @Override
    public void readState(DataInput input) throws IOException {
        runs = input.readByte();
    }
}
