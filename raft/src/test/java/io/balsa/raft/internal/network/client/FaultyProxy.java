package io.balsa.raft.internal.network.client;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.DaemonThreads;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** A TCP proxy on the loopback interface that drops connections silently, like a NAT, or limits their common rate in each direction. */
public final class FaultyProxy implements AutoCloseable {
    private static final int CHUNK_BYTES = 8 << 10;

    private final ServerSocket listener;
    private volatile int serverPort;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final List<Socket> dropped = new CopyOnWriteArrayList<>();
    private final AtomicInteger accepted = new AtomicInteger();
    private final Direction up = new Direction();
    private final Direction down = new Direction();
    private volatile long bytesPerSecond = Long.MAX_VALUE;

    FaultyProxy(int serverPort) throws IOException {
        this(new HostAndPort(InetAddress.getLoopbackAddress().getHostAddress(), 0), serverPort);
    }

    public FaultyProxy(HostAndPort own, int serverPort) throws IOException {
        this.listener = new ServerSocket(own.port(), 50, InetAddress.getByName(own.host()));
        this.serverPort = serverPort;
        DaemonThreads.create("proxy", this::accept).start();
    }

    public HostAndPort address() {
        return new HostAndPort(listener.getInetAddress().getHostAddress(), listener.getLocalPort());
    }

    /** Discards all further bytes of the open connections, and tells neither end. New connections work. */
    void dropConnections() {
        dropped.addAll(sockets);
    }

    /** Sends new connections to another server, like a load balancer. */
    void leadTo(int otherPort) {
        serverPort = otherPort;
    }

    public void limitTo(long rate) {
        bytesPerSecond = rate;
    }

    public long uploadedBytes() {
        return up.bytes.get();
    }

    /** The number of connections so far. */
    int accepted() {
        return accepted.get();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                accepted.incrementAndGet();
                sockets.add(client);
                connect(client);
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private void connect(Socket client) throws IOException {
        try {
            Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
            sockets.add(server);
            DaemonThreads.create("proxy-up", () -> up.carry(client, server)).start();
            DaemonThreads.create("proxy-down", () -> down.carry(server, client)).start();
        } catch (ConnectException notListening) {
            client.close();
        }
    }

    private final class Direction {
        private final AtomicLong bytes = new AtomicLong();
        private long freeNanos = System.nanoTime();

        void carry(Socket from, Socket to) {
            byte[] chunk = new byte[CHUNK_BYTES];
            try {
                to.setTcpNoDelay(true);
                for (int count = read(from, chunk); count > 0; count = read(from, chunk)) {
                    LockSupport.parkNanos(delayNanos(count));
                    if (!dropped.contains(from)) {
                        bytes.addAndGet(count);
                        to.getOutputStream().write(chunk, 0, count);
                    }
                }
                if (!dropped.contains(from)) {
                    to.close();
                }
            } catch (IOException closed) {
                // One end has gone.
            }
        }

        /** A slow link carries small packets, not rare large ones. */
        private int read(Socket from, byte[] chunk) throws IOException {
            return from.getInputStream().read(chunk, 0, (int) Math.min(chunk.length, bytesPerSecond / 20));
        }

        private synchronized long delayNanos(int count) {
            long now = System.nanoTime();
            freeNanos = now + Math.max(0, freeNanos - now) + TimeUnit.SECONDS.toNanos(count) / bytesPerSecond;
            return freeNanos - now;
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
