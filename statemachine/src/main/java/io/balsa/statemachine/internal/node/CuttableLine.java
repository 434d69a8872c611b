package io.balsa.statemachine.internal.node;

import io.balsa.raft.internal.platform.pools.ThreadShortage;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * A proxy for the connections of one client to its servers, for tests. It has a port for each server on the loopback interface, and forwards all
 * bytes until it is cut or paused. It keeps working when a server restarts. Thread-safe.
 */
public final class CuttableLine implements AutoCloseable {
    private static final int BUFFER_BYTES = 16 * 1024;
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

    private final List<ServerSocket> listeners = new ArrayList<>();
    private final Set<Closeable> open = ConcurrentHashMap.newKeySet();
    private volatile boolean cut;
    private volatile boolean losesAnswers;
    // Guarded by this.
    private boolean paused;

    /**
     * Opens the ports.
     *
     * @param ports where the servers listen, on the loopback interface
     * @throws UncheckedIOException if the machine has no free port
     */
    public CuttableLine(List<Integer> ports) {
        try {
            for (int port : ports) {
                ServerSocket listener = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
                listeners.add(listener);
                begin("accept", () -> accept(listener, port));
            }
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(e);
        }
    }

    /** The ports for the client, in the order of the servers. */
    public List<Integer> ports() {
        return listeners.stream().map(ServerSocket::getLocalPort).toList();
    }

    /** The addresses for the client, with commas between them. */
    public String address() {
        return ports().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** Ends all connections, and each new one at once. */
    public void cut() {
        cut = true;
        resume();
        List.copyOf(open).forEach(CuttableLine::closeQuietly);
    }

    /** Holds back all bytes in both directions. Connections stay open, as when the client's process or machine stands still. */
    public synchronized void pause() {
        paused = true;
    }

    /** Ends all faults: what was held back arrives, and new connections pass. */
    public void restore() {
        losesAnswers = false;
        cut = false;
        resume();
    }

    private synchronized void resume() {
        paused = false;
        notifyAll();
    }

    private synchronized void awaitResumption() throws InterruptedException {
        while (paused) {
            wait();
        }
    }

    /** Forwards requests from now on, but drops the answers. */
    public void loseAnswers() {
        losesAnswers = true;
    }

    private static void begin(String what, Runnable work) {
        ThreadShortage.startThread("line-" + what, work);
    }

    private void accept(ServerSocket listener, int port) {
        while (!listener.isClosed()) {
            try {
                Socket near = listener.accept();
                begin("link", () -> link(near, port));
            } catch (IOException e) {
                // The proxy is closed, or the client has disconnected at once.
            }
        }
    }

    private void link(Socket near, int port) {
        try (near;
                Socket far = new Socket()) {
            open.add(near);
            open.add(far);
            if (cut) {
                return;
            }
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), CONNECT_TIMEOUT_MILLIS);
            begin("back", () -> pump(far, near, true));
            pump(near, far, false);
        } catch (IOException e) {
            // The server is down: the client sees its connection end.
        } finally {
            open.remove(near);
            open.removeIf(socket -> socket instanceof Socket other && other.isClosed());
        }
    }

    private void pump(Socket source, Socket sink, boolean answers) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            InputStream in = source.getInputStream();
            OutputStream out = sink.getOutputStream();
            for (int count = in.read(buffer); count >= 0 && !cut; count = in.read(buffer)) {
                awaitResumption();
                if (!answers || !losesAnswers) {
                    out.write(buffer, 0, count);
                }
            }
        } catch (IOException | InterruptedException e) {
            // The same as a normal end of the connection.
        } finally {
            closeQuietly(source);
            closeQuietly(sink);
        }
    }

    private static void closeQuietly(Closeable closeable) {
        try {
            closeable.close();
        } catch (IOException e) {
            // It is closed all the same.
        }
    }

    @Override
    public void close() {
        listeners.forEach(CuttableLine::closeQuietly);
        cut();
    }
}
