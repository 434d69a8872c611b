package io.balsa.mistakes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;

/** A proxy to a port of this machine, which delivers all requests and can lose the responses. */
final class LossyLink implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean losesResponses;

    LossyLink(int port) throws IOException {
        threads.execute(() -> accept(port));
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    void loseResponses(boolean lose) {
        losesResponses = lose;
    }

    private void accept(int port) {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(listener.getInetAddress(), port);
                threads.execute(() -> copy(client, server, () -> false));
                threads.execute(() -> copy(server, client, () -> losesResponses));
            }
        } catch (IOException closed) {
            threads.shutdown();
        }
    }

    private static void copy(Socket from, Socket to, BooleanSupplier isLost) {
        byte[] buffer = new byte[8_192];
        try (from;
                to) {
            for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
                if (!isLost.getAsBoolean()) {
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
        } catch (IOException closed) {
            // One side has disconnected, and so the other is closed too.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
