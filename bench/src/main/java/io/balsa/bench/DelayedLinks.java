package io.balsa.bench;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.util.FileUtils;

/**
 * TCP relays on loopback that delay each direction by half a round trip, and do not limit the bandwidth. A server advertises the
 * relay's address, and listens on {@link #listenHost}. Without a delay there are no relays.
 */
public final class DelayedLinks implements AutoCloseable {
    private final Queue<Closeable> listeners = new ConcurrentLinkedQueue<>();
    private final long delayNanos;

    public DelayedLinks(int roundTripMillis) {
        delayNanos = TimeUnit.MILLISECONDS.toNanos(roundTripMillis) / 2;
    }

    public boolean hasDelay() {
        return delayNanos > 0;
    }

    /** Balsa listens on the port that it advertises, so behind a relay it needs another loopback address. */
    public String listenHost() {
        return hasDelay() ? "127.0.0.2" : "127.0.0.1";
    }

    /** Forwards the connections of an advertised port to a server's port. */
    public void relay(int advertisedPort, int serverPort) throws IOException {
        if (hasDelay()) {
            ServerSocket listener = new ServerSocket(advertisedPort, 0, InetAddress.getLoopbackAddress());
            listeners.add(listener);
            startThread(() -> accept(listener, serverPort));
        }
    }

    private void accept(ServerSocket listener, int serverPort) {
        while (!listener.isClosed()) {
            Socket client = null;
            try {
                client = listener.accept();
                connect(client, new Socket(listenHost(), serverPort));
            } catch (IOException e) {
                // The server has not started yet, so the client will retry; or the relay is closed.
                FileUtils.safelyClose(client);
            }
        }
    }

    private void connect(Socket client, Socket server) {
        startThread(() -> forward(client, server));
        startThread(() -> forward(server, client));
    }

    private void forward(Socket from, Socket to) {
        ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        byte[] buffer = new byte[1 << 16];
        try {
            to.setTcpNoDelay(true);
            int length;
            while ((length = from.getInputStream().read(buffer)) >= 0) {
                byte[] chunk = Arrays.copyOf(buffer, length);
                var unused = writer.schedule(() -> write(chunk, to), delayNanos, TimeUnit.NANOSECONDS);
            }
        } catch (IOException e) {
            FileUtils.safelyClose(from);
        }
        var unused = writer.schedule(() -> FileUtils.safelyClose(to), delayNanos, TimeUnit.NANOSECONDS);
        writer.shutdown();
    }

    private static void write(byte[] chunk, Socket to) {
        try {
            to.getOutputStream().write(chunk);
        } catch (IOException e) {
            FileUtils.safelyClose(to);
        }
    }

    private static void startThread(Runnable task) {
        Thread thread = new Thread(task, "delayed-link");
        thread.setDaemon(true);
        thread.start();
    }

    /** Closes the ports. A connection closes with its client or server. */
    @Override
    public void close() {
        listeners.forEach(FileUtils::safelyClose);
    }
}
