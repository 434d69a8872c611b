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
 * TCP relays on loopback that delay each direction by half a round trip, and may limit its bandwidth. A server
 * advertises the relay's address, and listens on {@link #listenHost}. Without a delay or a limit there are no relays.
 */
public final class DelayedLinks implements AutoCloseable {
    /** A narrow link must push back on its sender, and not take megabytes into the buffer of its socket. */
    private static final int RECEIVE_BUFFER_BYTES = 1 << 17;

    /** A relay that got no CPU time may catch up by this much, and so an idle one lets a short burst through. */
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Queue<Closeable> listeners = new ConcurrentLinkedQueue<>();
    private final long delayNanos;
    private final double nanosPerByte;

    public DelayedLinks(int roundTripMillis) {
        this(roundTripMillis, 0);
    }

    /** @param megabits per second, for each direction of each connection; 0 for no limit */
    public DelayedLinks(int roundTripMillis, int megabits) {
        nanosPerByte = megabits > 0 ? 8e3 / megabits : 0;
        delayNanos = TimeUnit.MILLISECONDS.toNanos(roundTripMillis) / 2;
    }

    public boolean hasDelay() {
        return delayNanos > 0 || nanosPerByte > 0;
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
        long sentNanos = System.nanoTime();
        try {
            to.setTcpNoDelay(true);
            if (nanosPerByte > 0) {
                from.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
            }
            int length;
            while ((length = from.getInputStream().read(buffer)) >= 0) {
                sentNanos = Math.max(sentNanos, System.nanoTime() - BURST_NANOS) + (long) (length * nanosPerByte);
                Pace.await(sentNanos);
                byte[] chunk = Arrays.copyOf(buffer, length);
                if (delayNanos == 0) {
                    write(chunk, to);
                } else {
                    var unused = writer.schedule(() -> write(chunk, to), delayNanos, TimeUnit.NANOSECONDS);
                }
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
