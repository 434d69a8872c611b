package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.ReleasedServer;
import io.balsa.testrules.TestTimeouts;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host of the last release follows and leads busy groups beside hosts of this version. */
@Tag("processes")
class GroupsDuringUpgradeIT {
    private static final int GROUPS = 16;
    private static final int COMMANDS = 50;
    private static final String OLD_HOST =
            """
            import io.balsa.raft.*;
            import java.io.*;
            import java.nio.*;
            public class Old implements ReplicatedState {
                long count;
                public byte[] apply(byte[] command) { return ByteBuffer.allocate(8).putLong(++count).array(); }
                public void writeState(DataOutput output) throws IOException { output.writeLong(count); }
                public void readState(DataInput input) throws IOException { count = input.readLong(); }
                public static void main(String[] addresses) {
                    RaftGroups.builder("n3").member("n1", addresses[0]).member("n2", addresses[1]).member("n3", addresses[2])
                            .inMemory().balanceLeaders(false).eachGroup(group -> group.state(Old::new)).open();
                }
            }
            """;

    private final String[] addresses =
            LocalPorts.free(3).stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new);

    @TempDir
    private Path directory;

    private static final class Counter implements ReplicatedState {
        private long count;

        @Override
        public byte[] apply(byte[] command) {
            return ByteBuffer.allocate(Long.BYTES).putLong(++count).array();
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

    @Test
    // The other hosts only have to run.
    @SuppressWarnings("try")
    void commandsApplyOnceAndInOrderWhicheverVersionLeads() throws IOException {
        Path source = Files.writeString(directory.resolve("Old.java"), OLD_HOST);
        try (JarProcess old = ReleasedServer.last().startSource(directory, source, addresses);
                RaftGroups host = open("n1")) {
            List<RaftGroup<Counter>> groups;
            try (RaftGroups second = open("n2")) {
                groups = IntStream.range(0, GROUPS)
                        .mapToObj(number -> create(host, "group-" + number))
                        .toList();
                count(groups, 0);
            }
            // From here on, each commit needs the released host.
            lead(groups, "n1");
            count(groups, COMMANDS);
            lead(groups, "n3");
            count(groups, 2 * COMMANDS);
            proposeAsLeader(groups.get(0));
        }
    }

    /** The released host commits a command that is bound to a leadership, and never gets one from a former leader. */
    private static void proposeAsLeader(RaftGroup<Counter> group) {
        AtomicLong token = new AtomicLong();
        group.onLeadership(new LeadershipListener() {
            @Override
            public void started(long fencingToken) {
                token.set(fencingToken);
            }

            @Override
            public void stopped() {}
        });
        await().until(() -> {
            lead(List.of(group), "n1");
            return group.proposeAsLeader(token.get(), new byte[] {1})
                    .handle((result, failure) -> failure == null)
                    .join();
        });
        long former = token.get();
        lead(List.of(group), "n3");
        assertThat(group.proposeAsLeader(former, new byte[] {1}))
                .failsWithin(TestTimeouts.DEFAULT)
                .withThrowableThat()
                .withCauseInstanceOf(NotAppliedException.class);
    }

    private RaftGroups open(String id) {
        return RaftGroups.builder(id)
                .member("n1", addresses[0])
                .member("n2", addresses[1])
                .member("n3", addresses[2])
                .dataDirectory(directory.resolve(id))
                .requestTimeout(TestTimeouts.DEFAULT)
                .balanceLeaders(false)
                .eachGroup(group -> group.state(Counter::new))
                .open();
    }

    private static RaftGroup<Counter> create(RaftGroups host, String name) {
        host.create(name, List.of("n1", "n2", "n3")).join();
        return await().until(() -> host.group(name, Counter.class), Optional::isPresent)
                .orElseThrow();
    }

    /** On a busy machine a transfer may time out. */
    private static void lead(List<RaftGroup<Counter>> groups, String id) {
        groups.forEach(group -> await().until(() -> group.transferLeadership(NodeId.of(id))
                .handle((done, failure) -> group.leader().equals(Optional.of(NodeId.of(id))))
                .join()));
    }

    /** Sends the commands of all groups without waiting, and checks the count that each one got. */
    private static void count(List<RaftGroup<Counter>> groups, long before) {
        List<CompletableFuture<byte[]>> results = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            groups.forEach(group -> results.add(group.propose(new byte[] {1})));
        }
        for (int i = 0; i < results.size(); i++) {
            assertThat(ByteBuffer.wrap(results.get(i).join()).getLong()).isEqualTo(before + i / GROUPS + 1);
        }
    }
}
