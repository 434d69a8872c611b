package io.balsa.bench;

import io.balsa.bench.cluster.ServerProcess;
import io.balsa.bench.lock.Backend;
import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Runs a {@link QuietClient} in a process and scheduling group of its own. If the client fails, the next call throws an
 * {@link IllegalStateException} with its output. For one thread at a time.
 */
final class QuietProcess implements AutoCloseable {
    private static final int START_MILLIS = (int) TimeUnit.MINUTES.toMillis(1);

    /** Longer than the client waits for its last puts. */
    private static final int RESPONSE_MILLIS = (int) TimeUnit.MINUTES.toMillis(5);

    private final ServerProcess process;
    private Socket socket;

    private QuietProcess(ServerProcess process) {
        this.process = process;
    }

    /**
     * Returns once the client has connected to the servers.
     *
     * @param directory takes its log
     */
    static QuietProcess start(Backend backend, String address, Path directory) throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            QuietProcess quiet = new QuietProcess(ServerProcess.startInOwnSession(
                    ServerProcess.java(
                            JvmFlags.SMALL_MIN_HEAP,
                            JvmFlags.SMALL_MAX_HEAP,
                            QuietClient.class.getName(),
                            String.valueOf(listener.getLocalPort()),
                            backend.name(),
                            address),
                    directory.resolve("quiet-client.log")));
            try {
                quiet.accept(listener);
                return quiet;
            } catch (RuntimeException failure) {
                quiet.close();
                throw failure;
            }
        }
    }

    private void accept(ServerSocket listener) {
        try {
            listener.setSoTimeout(START_MILLIS);
            socket = listener.accept();
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(RESPONSE_MILLIS);
        } catch (IOException e) {
            throw failed(e);
        }
        await(QuietClient.DONE);
    }

    /** Lets it send a {@linkplain SmallPuts#sendBurst burst} to warm up. */
    void sendBurst() {
        request(QuietClient.BURST);
        await(QuietClient.DONE);
    }

    /** Returns once it holds its lock. It then puts at its fixed rate. */
    void begin() {
        request(QuietClient.BEGIN);
        await(QuietClient.DONE);
    }

    void beginMeasurement() {
        request(QuietClient.MEASURE);
    }

    /** Returns once for each put that it has sent. */
    void awaitPut() {
        await(QuietClient.SENT);
    }

    /** Stops its puts. The measurement must have begun. */
    void stop() {
        request(QuietClient.STOP);
    }

    /** Waits for the puts in flight, after {@link #stop}. */
    QuietClient.Outcome awaitOutcome() {
        await(QuietClient.DONE);
        try {
            return (QuietClient.Outcome) new ObjectInputStream(socket.getInputStream()).readObject();
        } catch (IOException | ClassNotFoundException e) {
            throw failed(e);
        }
    }

    private void request(int request) {
        try {
            socket.getOutputStream().write(request);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private void await(int expected) {
        try {
            for (int message = 0; message != expected; ) {
                message = socket.getInputStream().read();
                if (message < 0) {
                    throw new EOFException("it has exited");
                }
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private IllegalStateException failed(Exception cause) {
        try {
            return new IllegalStateException("the quiet client failed, and says:\n" + process.output(), cause);
        } catch (IOException unreadable) {
            cause.addSuppressed(unreadable);
            return new IllegalStateException("the quiet client failed", cause);
        }
    }

    /** Kills the process, and waits until it has exited. */
    @Override
    public void close() throws IOException {
        process.close();
        if (socket != null) {
            socket.close();
        }
    }
}
