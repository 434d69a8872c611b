package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.storage.ChildJvm;
import io.balsa.raft.internal.storage.directory.GroupLayout;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case runs in a JVM with a heap of 256 MiB, with default options. */
@Tag("slow")
class HostBoundsTest extends GroupFixture {
    private static final long MIB = 1 << 20;

    /** Counts its commands. The empty one has a large result. */
    private static final class Counter implements ReplicatedState {

        long count;

        @Override
        public byte[] apply(byte[] command) {

            count++;
            return new byte[command.length == 0 ? 100_000 : 8];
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

    @ParameterizedTest
    @CsvSource({"hundredGroups, 8"})
    void staysWithinItsBounds(String scenario, int cpus) throws Exception {
        ChildJvm.Ended ended = ChildJvm.run(
                List.of("-XX:+ExitOnOutOfMemoryError", "-XX:ActiveProcessorCount=" + cpus),
                HostBoundsTest.class,
                scenario,
                data.toString());

        assertThat(ended.exitCode()).as(ended.output()).isZero();
    }

    @ParameterizedTest
    @Tag("full")
    @CsvSource({"thousandGroups, 1", "thousandGroups, 8", "smallCommands, 2", "largeResults, 2", "hostDown, 2"})
    void staysWithinItsBoundsAtScale(String scenario, int cpus) throws Exception {
        staysWithinItsBounds(scenario, cpus);
    }

    public static void main(String[] arguments) throws Exception {
        HostBoundsTest test = new HostBoundsTest();
        test.data = Path.of(arguments[1]);
        try {
            switch (arguments[0]) {
                case "hundredGroups" -> test.bursts(100, 60, 100_000);
                case "thousandGroups" -> test.bursts(1_000, 50, 20_000);
                case "smallCommands" -> test.bursts(1_000, 3_000, 8);
                case "largeResults" -> test.bursts(100, 60, 0);
                default -> test.hostDown();
            }
        } finally {
            test.closeAll();
        }
    }

    private RaftGroups open(Members members, String id) {
        RaftGroups host = members.addTo(RaftGroups.builder(id))
                .dataDirectory(data.resolve(id))
                .requestTimeout(TIMEOUT)
                .open();
        open.add(host);
        return host;
    }

    private static List<RaftGroup<Counter>> start(RaftGroups host, int groups) {
        return IntStream.range(0, groups)
                .mapToObj(i -> host.start("g" + i, Counter::new))
                .toList();
    }

    private static CompletableFuture<Void> burst(RaftGroup<Counter> group, int commands, int bytes) {
        byte[] command = new byte[bytes];
        return CompletableFuture.allOf(
                Stream.generate(() -> group.propose(command)).limit(commands).toArray(CompletableFuture[]::new));
    }

    private void bursts(int groups, int commands, int bytes) throws Exception {
        Members members = new Members("n1");
        for (RaftGroup<Counter> group : start(open(members, "n1"), groups)) {
            get(burst(group, commands, bytes));
        }
        awaitSmallLog("n1");
        open.remove(0).close();

        assertCounts(start(open(members, "n1"), groups), commands);
    }

    private void hostDown() throws Exception {
        Members members = new Members("n1", "n2", "n3");
        List<RaftGroup<Counter>> groups = start(open(members, "n1"), 30);
        start(open(members, "n2"), 30);
        assertCounts(start(open(members, "n3"), 30), 0);
        open.remove(2).close();
        for (int round = 0; round < 10; round++) {
            for (RaftGroup<Counter> group : groups) {
                get(burst(group, 30, 100_000));
            }
        }
        awaitSmallLog("n1");
        awaitSmallLog("n2");

        assertCounts(start(open(members, "n3"), 30), 300);
    }

    private static void assertCounts(List<RaftGroup<Counter>> groups, long count) throws Exception {
        for (RaftGroup<Counter> group : groups) {
            long counted = get(group.read(counter -> counter.count));
            assertThat(counted).isEqualTo(count);
        }
    }

    private void awaitSmallLog(String id) {
        await(() -> sizeOf(GroupLayout.logsOf(data.resolve(id)).toFile()) <= 550 * MIB);
    }

    private static long sizeOf(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(HostBoundsTest::sizeOf).sum();
    }
}
