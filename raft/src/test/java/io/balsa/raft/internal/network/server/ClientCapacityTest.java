package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.network.connection.ProcessLimits;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.server.TieredShare.Tier;
import io.balsa.raft.internal.network.wire.ClientCodec;
import io.balsa.raft.internal.network.wire.FrameBatch;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.port.ClientResponse;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ClientCapacityTest {
    private static final int MIB = 1 << 20;

    private final MemoryBudget memory = MemoryBudget.ofHeap(256 * MIB);
    private final ClientCapacity capacity = new ClientCapacity(memory, Tls.NONE);

    @Test
    void tenThousandClientsFitAHeapOf512MiB() {
        assertThat(new ClientCapacity(MemoryBudget.ofHeap(512 * MIB), Tls.NONE).connectionsByMemory())
                .isGreaterThanOrEqualTo(10_000);
    }

    @Test
    void clientsLeaveDescriptorsForTheStorage() {
        assertThat(ProcessLimits.connectionsByDescriptors(256)).isEqualTo(48);
        assertThat(ProcessLimits.handshakesByDescriptors(256)).isEqualTo(64);
        assertThat(ProcessLimits.connectionsByDescriptors(1_024)).isEqualTo(192);
        assertThat(ProcessLimits.connectionsByDescriptors(65_536)).isEqualTo(61_120);
    }

    @Test
    void silentConnectionsGetOnlySpareDescriptorsAndAShareOfTheHeap() {
        assertThat(capacity.maxSilent(65_536, 1_223)).isEqualTo(4_096);
        assertThat(capacity.maxSilent(1_024, 150)).isEqualTo(42);
        assertThat(capacity.maxSilent(1_024, 1_223)).isZero();
        assertThat(new ClientCapacity(MemoryBudget.ofHeap(64 * MIB), Tls.NONE).maxSilent(65_536, 300))
                .isEqualTo(4 * MIB / ClientCapacity.CONNECTION_BYTES);
    }

    @Test
    void largeArraysCostWholeRegions() {
        assertThat(capacity.arrayBytes(500_000)).isEqualTo(500_016);
        assertThat(capacity.arrayBytes(MIB / 2)).isEqualTo(MIB);
        assertThat(capacity.arrayBytes(MIB)).isEqualTo(2 * MIB);
        assertThat(new ClientCapacity(MemoryBudget.ofHeap(8L << 30), Tls.NONE).arrayBytes(MIB))
                .isEqualTo(MIB + 16);
    }

    @Test
    void anotherPortThatFillsTheShareDoesNotBlockSmallRequests() {
        memory.share(MemoryBudget.Use.REQUESTS).charge(16 * MIB);
        assertThat(capacity.requests().tryCharge(Tier.LARGE, 4 * MIB)).isTrue();
        assertThat(capacity.requests().tryCharge(Tier.LARGE, MIB)).isFalse();
        assertThat(capacity.requests().tryCharge(Tier.SMALL, 1_000)).isTrue();
    }

    @Test
    void aBurstOfAGroupsResultsIsBoundedAndLeavesCapacityForSmallResponses() {
        TieredShare responses = ClientCapacity.ofGroups(memory, Tls.NONE).responses();
        responses.charge(77 * MIB);
        assertThat(responses.tryCharge(Tier.LARGE, MIB)).isFalse();
        assertThat(responses.tryCharge(Tier.RESULT, MIB)).isTrue();
        assertThat(responses.tryCharge(Tier.RESULT, MIB)).isFalse();
        assertThat(responses.tryCharge(Tier.SMALL, 1_000)).isTrue();
        assertThat(responses.isOverdrawn()).isFalse();
    }

    @Test
    void aClientThatReadsATrickleLosesScarceMemoryBeyondItsLimit() {
        Queue<ChannelPromise> unsent = new ArrayDeque<>();
        EmbeddedChannel channel = new EmbeddedChannel(
                new ChannelOutboundHandlerAdapter() {
                    @Override
                    public void write(ChannelHandlerContext context, Object chunk, ChannelPromise sent) {
                        ReferenceCountUtil.release(chunk);
                        unsent.add(sent);
                    }
                },
                new ChannelOutboundHandlerAdapter());
        ResponseWriter writer = new ResponseWriter(
                channel.pipeline().lastContext(), capacity.responses(), new AnswerWindow(capacity), MIB, () -> {});
        FrameBatch batch = FrameBatch.ofThread();
        batch.add(ClientCodec.toFrame(1, new ClientResponse.Applied(1, new byte[4 * MIB])));
        assertThat(writer.write(batch, batch.size())).isEmpty();

        for (boolean isScarce : new boolean[] {false, true}) {
            capacity.responses().charge(isScarce ? 8 * MIB : 0);
            for (int check = 1; check <= ClientConnection.STALLED_CHECKS; check++) {
                unsent.remove().trySuccess();
                assertThat(writer.check().isPresent()).isEqualTo(isScarce && check == ClientConnection.STALLED_CHECKS);
            }
        }
    }

    @Test
    void aSlowFrameKeepsItsCapacityAndAStalledOneLosesItOnlyToOthers() {
        IncomingFrame slow = new IncomingFrame(capacity, MIB);
        IncomingFrame stalled = new IncomingFrame(capacity, MIB);
        for (boolean isScarce : new boolean[] {false, true}) {
            capacity.requests().charge(isScarce ? 8 * MIB : 0);
            for (int i = 0; i < 20; i++) {
                slow.add(UnpooledByteBufAllocator.DEFAULT, Unpooled.wrappedBuffer(new byte[2_000]));
                slow.check();
                stalled.check();
            }
            assertThat(slow.isRejected()).isFalse();
            assertThat(stalled.isRejected()).isEqualTo(isScarce);
        }
    }

    @Test
    void connectionsGetMemoryInTurnAndSlowOnesLast() {
        List<String> served = new ArrayList<>();
        AnswerTurns turns = capacity.turns();
        capacity.responses().charge(12 * MIB);
        turns.await(bytes -> served.add("slow"), MIB, true);
        turns.await(bytes -> served.add("first"), 2 * MIB, false);
        turns.await(bytes -> served.add("second"), MIB, false);

        capacity.responses().release(MIB);
        turns.grant();
        assertThat(served).isEmpty();
        assertThat(turns.tryCharge(MIB, false)).as("a new answer overtakes").isFalse();

        capacity.responses().release(11 * MIB);
        turns.grant();
        assertThat(served).containsExactly("first", "second", "slow");
    }
}
