package io.balsa.raft.internal.network.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

/** A port with one slot, and three further connections. */
// An embedded channel completes each future at once.
@SuppressWarnings("FutureReturnValueIgnored")
class ConnectionSlotsTest {
    private boolean isAccepting;
    private final ConnectionSlots slots = new ConnectionSlots(1, 3, accepts -> isAccepting = accepts);

    private EmbeddedChannel connect() {
        EmbeddedChannel channel = new EmbeddedChannel();
        slots.add(channel);
        return channel;
    }

    private static ByteBuf send(EmbeddedChannel channel) {
        ByteBuf bytes = Unpooled.wrappedBuffer(new byte[1]);
        channel.writeInbound(bytes);
        return bytes;
    }

    private static boolean isServed(EmbeddedChannel channel) {
        channel.runPendingTasks();
        return !channel.inboundMessages().isEmpty() && channel.config().isAutoRead();
    }

    @Test
    void silentConnectionsTakeNoSlotAndHaveTheirOwnLimit() {
        EmbeddedChannel silent = connect();
        connect();
        connect();
        assertThat(isAccepting).isTrue();

        EmbeddedChannel client = connect();
        assertThat(isAccepting).isFalse();
        silent.close();
        assertThat(isAccepting).isTrue();

        send(client);
        assertThat(isServed(client)).isTrue();
        assertThat(isAccepting).isFalse();
        ConnectionSlots.exempt(client);
        assertThat(isAccepting).isTrue();
    }

    @Test
    void connectionsGetTheSlotInTheOrderOfTheirFirstBytes() {
        EmbeddedChannel third = connect();
        EmbeddedChannel second = connect();
        EmbeddedChannel first = connect();
        send(first);
        ByteBuf held = send(second);
        send(third);
        assertThat(second.config().isAutoRead()).isFalse();
        assertThat(second.inboundMessages()).isEmpty();

        ConnectionSlots.exempt(first);
        first.close();

        assertThat(isServed(second)).isTrue();
        assertThat(second.inboundMessages()).containsExactly(held);
        assertThat(isServed(third)).isFalse();
        second.close();
        assertThat(isServed(third)).isTrue();
        assertThat(isAccepting).isFalse();
    }

    @Test
    void aConnectionThatClosesWhileItWaitsKeepsNeitherBytesNorASlot() {
        EmbeddedChannel holder = connect();
        EmbeddedChannel closed = connect();
        EmbeddedChannel next = connect();
        send(holder);
        ByteBuf held = send(closed);
        send(next);

        closed.close();

        assertThat(held.refCnt()).isZero();
        assertThat(isServed(next)).isFalse();
        holder.close();
        assertThat(isServed(next)).isTrue();
    }
}
