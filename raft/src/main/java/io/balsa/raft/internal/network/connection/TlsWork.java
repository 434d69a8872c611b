package io.balsa.raft.internal.network.connection;

import io.netty.channel.Channel;
import java.util.Comparator;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Computes the TLS handshakes of a port on another thread, since a burst of them would delay the renewals of all its
 * clients. The oldest connection goes first. A handshake has several steps, so in the order of their arrival, none of a
 * large burst would end before its timeout. Thread-safe.
 */
public final class TlsWork {
    private record Step(long connection, Channel channel, Runnable work) {}

    private final Executor thread;
    private final AtomicLong connections = new AtomicLong();
    private final Queue<Step> waiting = new PriorityBlockingQueue<>(1, Comparator.comparingLong(Step::connection));

    public TlsWork(Executor thread) {
        this.thread = thread;
    }

    /** The executor for the handshake of a new connection. It drops the work once that is closed. */
    public Executor of(Channel channel) {
        long connection = connections.incrementAndGet();
        return work -> {
            HandshakeQueues.enter(channel);
            waiting.add(new Step(connection, channel, work));
            thread.execute(this::runNext);
        };
    }

    private void runNext() {
        Step next = waiting.remove();
        HandshakeQueues.leave(next.channel());
        if (next.channel().isActive()) {
            next.work().run();
        }
    }
}
