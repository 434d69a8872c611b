package io.balsa.server.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Fails the handshake of its first connection, and forwards the later ones to a local port. */
public final class SecondAttemptProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();

    public SecondAttemptProxy(int port) throws IOException {
        threads.execute(() -> {
            try {
                listener.accept().close();
                while (true) {
                    Socket client = listener.accept();
                    Socket server = new Socket(listener.getInetAddress(), port);
                    threads.execute(() -> forward(client, server));
                    threads.execute(() -> forward(server, client));
                }
            } catch (IOException closed) {
                threads.shutdown();
            }
        });
    }

    private static void forward(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            // The other direction has closed both sockets.
        }
    }

    public String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
