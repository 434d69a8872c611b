package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.connection.RefusalLog;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.wire.ClientCodec;
import io.balsa.raft.internal.network.wire.FrameDecoder;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.RaftService;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** While the heap is full, each step that handles a failure can fail too. */
class ClientConnectionTest {
    private static final Log LOG = Log.of(ClientConnectionTest.class);

    private final EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder());
    private final List<ClientRequest> served = new ArrayList<>();

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void aFailedConnectionClosesEvenIfTheWarningFails() {
        connect(new RefusalLog(LOG, () -> {
            if (served.isEmpty()) {
                return 0;
            }
            throw fullHeap();
        }));
        send(1);

        channel.pipeline().fireExceptionCaught(fullHeap());

        assertThat(channel.isOpen()).isFalse();
    }

    /** Further requests could fill a table that has failed to grow, and a lookup would then never return. */
    @Test
    void aFailedConnectionAdmitsNoRequestEvenIfClosingFails() {
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void close(ChannelHandlerContext context, ChannelPromise promise) {
                context.pipeline().remove(this);
                throw fullHeap();
            }
        });
        connect(new RefusalLog(LOG));
        send(1);

        channel.pipeline().fireExceptionCaught(fullHeap());
        send(2);

        assertThat(channel.isOpen()).isTrue();
        assertThat(served).hasSize(1);
    }

    private void connect(RefusalLog refusals) {
        RaftService service = request -> {
            served.add(request);
            return new CompletableFuture<>();
        };
        ClientCapacity capacity = new ClientCapacity(MemoryBudget.ofHeap(MemoryBudget.MIN_HEAP_BYTES), Tls.NONE);
        channel.pipeline().addLast(new ClientConnection(service, ServiceLimits.DEFAULT, capacity, refusals, "client"));
    }

    private void send(long id) {
        channel.writeInbound(
                Frames.encode(channel.alloc(), ClientCodec.toFrame(id, new ClientRequest.Propose(new byte[1]))));
    }

    private static OutOfMemoryError fullHeap() {
        return new OutOfMemoryError("Java heap space");
    }
}
