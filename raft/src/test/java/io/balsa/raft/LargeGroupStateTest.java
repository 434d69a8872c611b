package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.storage.ChildJvm;
import io.balsa.raft.node.CompactionPolicy;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A state of 60% of the heap, in a JVM of its own. */
@Tag("slow")
class LargeGroupStateTest extends GroupFixture {
    private static final int BLOCK_BYTES = 16 << 10;
    private static final String KEY = "5a".repeat(32);
    private static final byte[] GROW = {1};
    private static final byte[] NOTHING = {0};

    private static final class Blocks implements ReplicatedState {
        private final List<byte[]> blocks = new ArrayList<>();

        /** The other members of this JVM keep one block many times. */
        private final boolean fillsHeap;

        /** Makes each restore read its snapshot twice. */
        private long advances;

        Blocks(boolean fillsHeap) {
            this.fillsHeap = fillsHeap;
        }

        private byte[] addBlock() {
            byte[] block = fillsHeap || blocks.isEmpty() ? new byte[BLOCK_BYTES] : blocks.get(0);
            blocks.add(block);
            return block;
        }

        @Override
        public void advance(long index, long timeMillis) {
            advances++;
        }

        @Override
        public byte[] apply(byte[] command) {
            for (int i = 0; i < command[0] * blockCount(); i++) {
                Arrays.fill(addBlock(), (byte) 'x');
            }
            return null;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeLong(advances);
            output.writeInt(blocks.size());
            for (byte[] block : blocks) {
                output.write(block);
            }
        }

        @Override
        public void readState(DataInput input) throws IOException {
            advances = input.readLong();
            for (int left = input.readInt(); left > 0; left--) {
                input.readFully(addBlock());
            }
        }
    }

    private static int blockCount() {
        return (int) (Runtime.getRuntime().maxMemory() * 0.6 / BLOCK_BYTES);
    }

    @Test
    void aMemberJoinsRestartsAndCatchesUp() throws Exception {
        run("group");
    }

    @Test
    @Tag("full")
    void anEncryptedHostIsBackedUpAndRestarts() throws Exception {
        run("host");
    }

    @Test
    void anImportedStateStartsAndReachesAJoiningMember() throws Exception {
        run("import");
    }

    private void run(String scenario) throws Exception {
        // Only the optimizing compiler uses the CPU's AES instructions.
        ChildJvm.Ended ended = ChildJvm.run(
                List.of("-Xmx80m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=4"),
                LargeGroupStateTest.class,
                scenario,
                data.toString());
        assertThat(ended.exitCode()).as(ended.output()).isZero();
    }

    public static void main(String[] arguments) throws Exception {
        LargeGroupStateTest test = new LargeGroupStateTest();
        test.data = Path.of(arguments[1]);
        try {
            if (arguments[0].equals("group")) {
                test.joinRestartAndCatchUp();
            } else if (arguments[0].equals("import")) {
                test.importStartAndJoin();
            } else {
                test.encryptBackUpAndRestart();
            }
        } finally {
            test.closeAll();
        }
    }

    private void joinRestartAndCatchUp() throws Exception {
        Members members = new Members("n1");
        RaftGroup<Blocks> leader = start(members.builder("n1", data)
                .options(raft -> raft.compaction(new CompactionPolicy(1L << 30, 1_000_000, 0)))
                .state(() -> new Blocks(false)));
        get(leader.propose(GROW));
        compact(leader);
        members.addresses.putAll(new Members("n2").addresses);
        Supplier<RaftGroup<Blocks>> second =
                () -> start(members.builder("n2", data).join().state(() -> new Blocks(true)));

        RaftGroup<Blocks> joined = second.get();
        get(leader.changeMembers(new MembershipChange.AddLearner(NodeId.of("n2"), members.addresses.get("n2"))));
        joined.awaitReady(TIMEOUT);
        get(joined.snapshotNow());
        checkAndClose(joined, joined);

        get(leader.propose(NOTHING));
        // A leader keeps the entries of a member that it has just heard.
        await(() -> leader.status().progress().stream().anyMatch(member -> member.silentMillis() > 2_000));
        compact(leader);
        RaftGroup<Blocks> lagging = second.get();
        await(() -> lagging.status().snapshotIndex() == leader.status().snapshotIndex());
        assertThat(get(lagging.<Long>read(state -> state.advances)))
                .isEqualTo(get(leader.<Long>read(state -> state.advances)));
        checkAndClose(lagging, lagging);
    }

    private void importStartAndJoin() throws Exception {
        Members members = new Members("n1");
        RaftGroup.Builder<Blocks> first = encrypted(members, "n1").state(() -> new Blocks(true));
        first.importState(grown());
        RaftGroup<Blocks> importer = start(first);
        checkAndClose(importer, importer);

        RaftGroup<Blocks> leader = start(first.state(() -> new Blocks(false)));
        members.addresses.putAll(new Members("n2").addresses);
        RaftGroup<Blocks> joined = start(encrypted(members, "n2").join().state(() -> new Blocks(true)));
        get(leader.changeMembers(new MembershipChange.AddLearner(NodeId.of("n2"), members.addresses.get("n2"))));
        joined.awaitReady(TIMEOUT);
        checkAndClose(joined, joined);
    }

    /** With the default election timeout, since a single voter waits that long at each start. */
    private RaftGroup.Builder<Void> encrypted(Members members, String id) {
        return members.addTo(RaftGroup.builder(id))
                .dataDirectory(data.resolve(id))
                .encryption(KEY);
    }

    private static Blocks grown() {
        Blocks loaded = new Blocks(true);
        loaded.apply(GROW);
        return loaded;
    }

    private static void compact(RaftGroup<Blocks> leader) throws Exception {
        long index = get(leader.snapshotNow());
        await(() -> leader.status().firstIndex() > index);
    }

    private void encryptBackUpAndRestart() throws Exception {
        Members members = new Members("n1");
        for (boolean isFirst : List.of(true, false)) {
            RaftGroups host = members.addTo(RaftGroups.builder("n1"))
                    .dataDirectory(data.resolve("n1"))
                    .encryption(KEY)
                    .requestTimeout(TIMEOUT)
                    .open();
            open.add(host);
            RaftGroup<Blocks> group = host.start("blocks", () -> new Blocks(true));
            if (isFirst) {
                get(group.propose(GROW));
                get(group.snapshotNow());
                get(host.backup(Files.createDirectory(data.resolve("backup"))));
            }
            checkAndClose(group, host);
        }
        try (Stream<Path> files = Files.walk(data)) {
            assertThat(files.filter(file -> file.toFile().length() > (long) blockCount() * BLOCK_BYTES))
                    .hasSizeGreaterThanOrEqualTo(2)
                    .allSatisfy(file -> {
                        try (InputStream input = Files.newInputStream(file)) {
                            assertThat(new String(input.readNBytes(BLOCK_BYTES), StandardCharsets.ISO_8859_1))
                                    .doesNotContain("x".repeat(16));
                        }
                    });
        }
    }

    /** Also frees the heap, as the exit of a process would. */
    private static void checkAndClose(RaftGroup<Blocks> group, AutoCloseable owner) throws Exception {
        List<byte[]> blocks = get(group.read(state -> state.blocks));
        owner.close();
        assertThat(blocks.stream()
                        .filter(block -> block[0] == 'x' && block[BLOCK_BYTES - 1] == 'x')
                        .count())
                .isEqualTo(blockCount());
        blocks.clear();
    }
}
