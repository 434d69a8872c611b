package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.port.DiskState;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An import says at which time its group continues. */
class ImportTimeTest extends GroupFixture {
    /** About the time since 1970. */
    private static final Duration TIME = Duration.ofDays(20_000);

    private final Members members = new Members("n1");

    /** Responds to a command with the time. */
    private static final class Watch implements ReplicatedState {
        long nowMillis;

        @Override
        public void advance(long index, long timeMillis) {
            nowMillis = timeMillis;
        }

        @Override
        public byte[] apply(byte[] command) {
            return bytesOf(nowMillis);
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeLong(nowMillis);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            nowMillis = input.readLong();
        }
    }

    /** Does the same as a store, which has only its position. */
    private record WatchStore(Path directory) implements DiskState {
        @Override
        public byte[] position() throws IOException {
            return Files.readAllBytes(directory.resolve("position"));
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] position) throws IOException {
            Files.write(directory.resolve("position"), position);
            return commands.stream().map(it -> bytesOf(it.timeMillis())).toList();
        }

        @Override
        public void sync() {}

        @Override
        public void checkpoint(Path target) throws IOException {
            Files.write(Files.createDirectories(target).resolve("position"), position());
        }

        @Override
        public void close() {}
    }

    private static byte[] bytesOf(long millis) {
        return ByteBuffer.allocate(Long.BYTES).putLong(millis).array();
    }

    private void assertContinuesAlsoAfterARestart(RaftGroup.Builder<?> member) {
        for (int run = 0; run < 2; run++) {
            try (RaftGroup<?> group = start(member)) {
                long nowMillis = ByteBuffer.wrap(group.call(new byte[1])).getLong();
                assertThat(Duration.ofMillis(nowMillis)).isBetween(TIME, TIME.plusDays(1));
            }
        }
    }

    @Test
    void aStateInMemoryContinuesAtThatTime() {
        RaftGroup.Builder<Watch> member = members.builder("n1", data).state(Watch::new);
        Watch loaded = new Watch();
        loaded.nowMillis = TIME.toMillis();

        member.importState(loaded, TIME);

        assertContinuesAlsoAfterARestart(member);
    }

    @Test
    void aStoreContinuesAtThatTime() throws IOException {
        Path database = Files.createDirectory(data.resolve("database"));
        Files.createFile(database.resolve("position"));
        RaftGroup.Builder<WatchStore> member = members.builder("n1", data).diskState(WatchStore::new);

        member.importStore(database, TIME);

        assertContinuesAlsoAfterARestart(member);
    }

    @Test
    void aTimeThatNoGroupCanHaveIsRejected() {
        RaftGroup.Builder<Watch> member = members.builder("n1", data).state(Watch::new);

        for (Duration time : List.of(Duration.ofMillis(-1), TIME.multipliedBy(1_000))) {
            assertThatThrownBy(() -> member.importState(new Watch(), time))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("between 0 and 200 years");
        }

        assertThat(data.resolve("n1")).doesNotExist();
    }
}
