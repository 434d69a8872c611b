package io.balsa.simulation.internal.cluster;

import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.network.client.LinkConnection;
import io.balsa.raft.internal.network.client.LinkLoop;
import io.balsa.raft.internal.network.client.PendingRequest;
import io.balsa.raft.internal.network.client.ServerLink;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Watcher;
import io.balsa.raft.port.ClientResponse;
import io.balsa.simulation.internal.machines.ClientFrames;
import io.balsa.simulation.internal.world.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/**
 * The path from one client to all servers, with the client's real {@link ServerLink}s on it. Its connections keep their bytes in order, like
 * TCP, and share one rate in each direction.
 */
public final class SimulatedPath implements LinkLoop {
    private static final int PACKET_BYTES = 16 << 10;
    private static final int CONTROL_BYTES = 8;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final World world;
    private final Timer timer;
    private final long delayNanos;
    private final long bytesPerSecond;
    private final List<Connection> connections = new ArrayList<>();
    private final Direction up = new Direction();
    private final Direction down = new Direction();

    /** @param timer the client's */
    public SimulatedPath(World world, Timer timer, long delayNanos, long bytesPerSecond) {
        this.world = world;
        this.timer = timer;
        this.delayNanos = delayNanos;
        this.bytesPerSecond = bytesPerSecond;
    }

    public RaftService linkTo(SimulatedNode node, ServiceConnectionLimits limits) {
        return new ServerLink(node.clientAddress(), limits, false, this, (events, isSpare) -> {
            Connection connection = new Connection(node, events);
            connections.add(connection);
            // One round trip for TCP, and one for the handshake.
            connection.roundTrip(() -> connection.roundTrip(events::opened));
            return connection;
        });
    }

    /** Loses all further bytes of the open connections, and notifies neither end. New connections work. */
    public void dropConnections() {
        connections.stream().filter(connection -> connection.isOpen).forEach(connection -> connection.isDead = true);
    }

    /** The bytes that were carried in both directions. */
    public long carriedBytes() {
        return up.bytes + down.bytes;
    }

    @Override
    public long nanoTime() {
        return timer.nanoTime();
    }

    @Override
    public boolean execute(Runnable task) {
        timer.schedule(0, task);
        return true;
    }

    @Override
    public Runnable schedule(long nanos, Runnable task) {
        return timer.schedule(nanos, task);
    }

    private final class Direction {
        private long freeNanos;
        private long bytes;

        /** Returns when the packet has left the sender. */
        long reserve(int packetBytes) {
            bytes += packetBytes;
            freeNanos = Math.max(freeNanos, world.nowNanos()) + packetBytes * NANOS_PER_SECOND / bytesPerSecond;
            return freeNanos;
        }
    }

    private record Packet(int bytes, Runnable arrival) {}

    private final class Connection implements LinkConnection {
        private final SimulatedNode node;
        private final Events events;
        private final Stream requests = new Stream(up, bytes -> {});
        private final Stream responses = new Stream(down, this::received);
        private final Map<Long, Watcher> watches = new HashMap<>();
        private int handshakes;
        private boolean isOpen;
        private boolean isDead;

        Connection(SimulatedNode node, Events events) {
            this.node = node;
            this.events = events;
        }

        void roundTrip(Runnable then) {
            requests.write(
                    CONTROL_BYTES,
                    () -> responses.write(CONTROL_BYTES, () -> {
                        isOpen = ++handshakes >= 2;
                        then.run();
                    }));
        }

        private void received(int bytes) {
            if (isOpen) {
                events.received(bytes);
            }
        }

        @Override
        public void send(PendingRequest request) {
            byte[] frame = ClientFrames.encode(request.request());
            boolean isWatched = request.request() instanceof ClientRequest.Read read && read.isWatched();
            requests.write(frame.length, () -> serve(request.id(), ClientFrames.request(frame), isWatched));
        }

        private void serve(long id, ClientRequest request, boolean isWatched) {
            Watcher watcher = new Watcher() {
                @Override
                public boolean take(ClientResponse.Answer answer) {
                    respond(id, answer);
                    return !isDead;
                }
            };
            if (isWatched) {
                watches.put(id, watcher);
            }
            CompletableFuture<?> unused = node.submit(
                            isWatched ? ((ClientRequest.Read) request).watchedBy(watcher) : request)
                    .thenAccept(response -> respond(id, response));
        }

        private void respond(long id, ClientResponse response) {
            byte[] frame = ClientFrames.encode(response);
            responses.write(frame.length, () -> events.responded(id, ClientFrames.response(frame)));
        }

        @Override
        public void ping(long endedWatch) {
            requests.write(CONTROL_BYTES, () -> {
                if (watches.containsKey(endedWatch)) {
                    watches.remove(endedWatch).end();
                }
                responses.write(CONTROL_BYTES, events::pong);
            });
        }

        /** Each write leaves at once. */
        @Override
        public void flush() {}

        @Override
        public void close() {
            isDead = true;
        }

        @Override
        public boolean hasServerOf(LinkConnection other) {
            return true;
        }

        /** One direction of the connection. It sends one packet at a time, so that connections take turns. */
        private final class Stream {
            private final Direction direction;
            private final IntConsumer onPacket;
            private final Deque<Packet> packets = new ArrayDeque<>();

            Stream(Direction direction, IntConsumer onPacket) {
                this.direction = direction;
                this.onPacket = onPacket;
            }

            void write(int bytes, Runnable arrival) {
                boolean wasIdle = packets.isEmpty();
                int rest = bytes;
                for (; rest > PACKET_BYTES; rest -= PACKET_BYTES) {
                    packets.add(new Packet(PACKET_BYTES, () -> {}));
                }
                packets.add(new Packet(rest, arrival));
                if (wasIdle) {
                    sendNext();
                }
            }

            private void sendNext() {
                if (isDead || packets.isEmpty()) {
                    return;
                }
                world.at(direction.reserve(packets.element().bytes()), () -> {
                    Packet packet = packets.remove();
                    world.after(delayNanos, () -> {
                        if (!isDead) {
                            onPacket.accept(packet.bytes());
                            packet.arrival().run();
                        }
                    });
                    sendNext();
                });
            }
        }
    }
}
