package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.health.ApplyCost;
import io.balsa.raft.internal.memory.MovableClock;
import io.balsa.raft.internal.port.transport.ForwardingTransport;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.port.ClientResponse;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An import with its own client beside online commands, while the followers' disks are the limit. */
@Tag("slow")
class GroupImportTest extends GroupFixture {
    private static final int ONLINE = 100;

    enum Way {
        CLIENT,
        LEADER,
        FOLLOWER
    }

    /** Keeps the first byte of each command. */
    static final class FirstBytes implements ReplicatedState {
        final List<Integer> applied = new ArrayList<>();

        @Override
        public byte[] apply(byte[] command) {
            applied.add((int) command[0]);
            return null;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeInt(applied.size());
            for (int each : applied) {
                output.writeByte(each);
            }
        }

        @Override
        public void readState(DataInput input) throws IOException {
            for (int left = input.readInt(); left > 0; left--) {
                applied.add((int) input.readByte());
            }
        }
    }

    private final Members members = new Members("a", "b", "c");
    private final MovableClock clock = new MovableClock();
    private volatile long maxAcknowledged = Long.MAX_VALUE;
    private RaftGroup<FirstBytes> leader;
    private RaftGroup<FirstBytes> follower;

    @BeforeEach
    void startGroup() {
        List<RaftGroup<FirstBytes>> all = new ArrayList<>();
        for (String id : members.addresses.keySet()) {
            RaftGroup.Builder<FirstBytes> builder = members.builder(id, data)
                    .options(raft -> Members.keepLeader(raft)
                            .heartbeatInterval(Duration.ofMillis(50))
                            .handoverTimeout(Duration.ZERO))
                    .state(FirstBytes::new);
            builder.settings.transport = Holding::new;
            builder.settings.clock = clock;
            all.add(start(builder));
        }
        leader = leaderOf(all);
        follower = all.get((all.indexOf(leader) + 1) % all.size());
    }

    @ParameterizedTest
    @EnumSource
    void anOnlineCommandPassesAnImport(Way way) throws Exception {
        BiFunction<byte[], Duration, CompletableFuture<byte[]>> online = clientOf(way);
        BiFunction<byte[], Duration, CompletableFuture<byte[]>> importer = clientOf(Way.CLIENT);
        long before = hold();
        List<CompletableFuture<byte[]>> all = new ArrayList<>();
        IntStream.rangeClosed(1, 24).forEach(i -> all.add(importer.apply(command(i, 100_000), Duration.ofHours(1))));
        await(() -> pending() >= 24);
        int imported = pending();
        all.add(online.apply(command(ONLINE, 1), TIMEOUT));
        await(() -> pending() > imported);
        long inLog = leader.status().lastIndex() - before;
        maxAcknowledged = Long.MAX_VALUE;
        get(CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)));

        assertThat(inLog).isLessThanOrEqualTo(6);
        List<Integer> applied = applied();
        assertThat(applied.indexOf(ONLINE)).isBetween(0, (int) inLog + 1);
        assertThat(applied.stream().filter(first -> first != ONLINE))
                .containsExactlyElementsOf(IntStream.rangeClosed(1, 24).boxed().toList());
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT", "LEADER"})
    void aCommandThatWaitsUntilItsDeadlineIsNotApplied(Way way) throws Exception {
        BiFunction<byte[], Duration, CompletableFuture<byte[]>> online = clientOf(way);
        BiFunction<byte[], Duration, CompletableFuture<byte[]>> importer = clientOf(Way.CLIENT);
        // A leader rejects a command a few commit latencies before its deadline. A busy machine needs a longer margin.
        for (int i = 0; i < 2; i++) {
            CompletableFuture<byte[]> slow = appendHeld(importer, command(0, 1));
            clock.goOn(Duration.ofMillis(200).toNanos());
            maxAcknowledged = Long.MAX_VALUE;
            get(slow);
        }
        CompletableFuture<byte[]> large = appendHeld(importer, command(1, 1 << 20));

        assertThatThrownBy(() -> get(online.apply(command(ONLINE, 1), Duration.ofMillis(1_500))))
                .cause()
                .isInstanceOf(BusyException.class)
                .hasMessageContaining(((ClientResponse.Busy) ApplyCost.CONGESTED).reason());

        maxAcknowledged = Long.MAX_VALUE;
        get(large);
        get(online.apply(command(2, 1), TIMEOUT));
        assertThat(applied()).containsExactly(1, 2);
    }

    private CompletableFuture<byte[]> appendHeld(
            BiFunction<byte[], Duration, CompletableFuture<byte[]>> client, byte[] command) {
        long before = hold();
        CompletableFuture<byte[]> result = client.apply(command, TIMEOUT);
        await(() -> follower.status().lastIndex() > before);
        return result;
    }

    /** Opens a client and its session. */
    private BiFunction<byte[], Duration, CompletableFuture<byte[]>> clientOf(Way way) throws Exception {
        BiFunction<byte[], Duration, CompletableFuture<byte[]>> propose =
                (way == Way.LEADER ? leader : follower)::propose;
        if (way == Way.CLIENT) {
            RaftGroupClient client = RaftGroupClient.builder(
                            members.addresses.values().toArray(String[]::new))
                    .requestTimeout(TIMEOUT)
                    .open();
            open.add(0, client);
            propose = client::propose;
        }
        get(propose.apply(command(0, 1), TIMEOUT));
        return propose;
    }

    private long hold() {
        maxAcknowledged = leader.status().lastIndex();
        return maxAcknowledged;
    }

    private int pending() {
        return leader.node().figures().requests().stream()
                .filter(requests -> requests.kind().equals("command"))
                .findFirst()
                .orElseThrow()
                .pending();
    }

    /** The commands except for those that prepared the test. */
    private List<Integer> applied() throws Exception {
        return get(leader.read(
                state -> state.applied.stream().filter(first -> first != 0).toList()));
    }

    private static byte[] command(int first, int bytes) {
        byte[] command = new byte[bytes];
        command[0] = (byte) first;
        return command;
    }

    /** A follower acknowledges only what the test allows, as if its syncs were slow. */
    private final class Holding extends ForwardingTransport {
        Holding(Transport transport) {
            super(transport);
        }

        @Override
        public void send(Message message) {
            super.send(
                    message instanceof Message.AppendEntriesAccepted ack
                            ? new Message.AppendEntriesAccepted(
                                    ack.from(),
                                    ack.to(),
                                    ack.term(),
                                    Math.min(ack.matchIndex(), maxAcknowledged),
                                    ack.round(),
                                    ack.loyaltyMillis())
                            : message);
        }
    }
}
