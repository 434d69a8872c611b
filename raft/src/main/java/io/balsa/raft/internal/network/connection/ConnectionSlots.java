package io.balsa.raft.internal.network.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits the connections that a port serves. A connection takes a slot with its first bytes, since only those make a
 * handshake allocate and compute. So connections that send nothing, as those of a scanner or of a proxy's pool, keep no
 * client waiting. One that finds no free slot is not read until it gets one, in the order of arrival. Thread-safe.
 */
final class ConnectionSlots {
    private static final AttributeKey<Entry> ENTRY = AttributeKey.valueOf(ConnectionSlots.class, "entry");

    private final int maxSlots;
    private final long maxOpen;
    private final Consumer<Boolean> setAccepting;

    // Guarded by this. No connection waits while a slot is free.
    private final Set<Entry> holders = new HashSet<>();
    private final Set<Entry> waiting = new LinkedHashSet<>();
    private int open;

    /**
     * @param maxSilent how many connections may be open beyond the slots
     * @param setAccepting learns after each change whether the port may accept a further connection
     */
    ConnectionSlots(int maxSlots, int maxSilent, Consumer<Boolean> setAccepting) {
        this.maxSlots = maxSlots;
        this.maxOpen = (long) maxSlots + maxSilent;
        this.setAccepting = setAccepting;
    }

    /** Counts a new connection until it closes or is exempt. Call it before other handlers are added. */
    // The result of addListener is the future itself.
    @SuppressWarnings("FutureReturnValueIgnored")
    void add(Channel channel) {
        Entry entry = new Entry(channel);
        channel.attr(ENTRY).set(entry);
        channel.pipeline().addLast(entry);
        synchronized (this) {
            open++;
            updateAccepting();
        }
        channel.closeFuture().addListener(closed -> exempt(channel));
    }

    /** Stops counting a connection. Further calls have no effect. */
    static void exempt(Channel channel) {
        Entry entry = channel.attr(ENTRY).getAndSet(null);
        if (entry != null) {
            entry.leave();
        }
    }

    private synchronized boolean takeOrWait(Entry entry) {
        boolean isFree = holders.size() < maxSlots;
        (isFree ? holders : waiting).add(entry);
        updateAccepting();
        return isFree;
    }

    private synchronized void release(Entry entry) {
        open--;
        waiting.remove(entry);
        if (holders.remove(entry) && !waiting.isEmpty()) {
            Entry next = waiting.iterator().next();
            waiting.remove(next);
            holders.add(next);
            next.channel.eventLoop().execute(next::resume);
        }
        updateAccepting();
    }

    private void updateAccepting() {
        setAccepting.accept(holders.size() < maxSlots && open < maxOpen);
    }

    /** The first handler of a connection, until that has a slot. */
    private final class Entry extends ChannelInboundHandlerAdapter {
        private final Channel channel;

        /** What was read before the reads stopped. Used on the event loop. */
        private final List<Object> held = new ArrayList<>();

        Entry(Channel channel) {
            this.channel = channel;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (held.isEmpty() && takeOrWait(this)) {
                context.pipeline().remove(this);
                context.fireChannelRead(message);
            } else {
                held.add(message);
                HandshakeQueues.enter(channel);
                channel.config().setAutoRead(false);
            }
        }

        void resume() {
            if (channel.isOpen()) {
                List<Object> messages = List.copyOf(held);
                held.clear();
                HandshakeQueues.leave(channel);
                channel.pipeline().remove(this);
                // First, since the handshake may stop the reads again.
                channel.config().setAutoRead(true);
                messages.forEach(channel.pipeline()::fireChannelRead);
                channel.pipeline().fireChannelReadComplete();
            }
        }

        void leave() {
            release(this);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            held.forEach(ReferenceCountUtil::release);
            held.clear();
        }
    }
}
