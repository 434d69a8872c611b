package io.balsa.bench;

import io.balsa.bench.parts.PlainFileBatches;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.annotations.Warmup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a plain program takes on this machine for what a product needs too, a sync of plain files and a round trip over loopback;
 * and how many bytes both of these take in a second. No strict bounds: it waits for all files, where a product waits for a
 * majority, and writes through the kernel's cache.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(iterations = 2, time = 2)
@Measurement(iterations = 3, time = 2)
public class FloorBenchmark {
    private static final Logger LOG = LoggerFactory.getLogger(FloorBenchmark.class);

    /** {@link #writeBandwidth} writes this number of files at once: one for the log of each of three nodes. */
    public static final int WRITTEN_FILES = 3;

    /** What is synced or sent at once where bandwidth is measured: 256 commands of 1 KB. Smaller writes reach a lower one. */
    public static final int BANDWIDTH_BYTES = 256 << 10;

    /** The largest read, as in Balsa's own connections. */
    private static final int READ_BYTES = 64 << 10;

    private static final int RECEIVERS = 2;

    /** Files with allocated blocks. Each is synced by its own thread. */
    @State(Scope.Benchmark)
    public static class Files {

        private static final int ENTRY_BYTES = 160;

        @Param({"1", "3"})
        public int files;

        @Param({"1", "256"})
        public int entries;

        private final List<Callable<Void>> syncs = new ArrayList<>();
        private final List<PlainFileBatches> opened = new ArrayList<>();
        private ScratchDirectory directory;
        private ExecutorService threads;

        /** Makes the files. */
        @Setup(Level.Trial)
        public void open() throws IOException {
            directory = ScratchDirectory.create();
            threads = Executors.newFixedThreadPool(files);
            for (int i = 0; i < files; i++) {
                PlainFileBatches file =
                        PlainFileBatches.open(directory.path().resolve("file" + i), entries * ENTRY_BYTES);
                opened.add(file);
                syncs.add(() -> {
                    file.writeBatch();
                    return null;
                });
            }
        }

        @TearDown(Level.Trial)
        public void close() throws IOException {
            threads.shutdown();
            for (PlainFileBatches file : opened) {
                file.close();
            }
            directory.delete();
        }
    }

    @Benchmark
    public void sync(Files files) throws Exception {
        long began = System.nanoTime();
        if (files.files == 1) {
            files.syncs.get(0).call();
        } else {
            for (var done : files.threads.invokeAll(files.syncs)) {
                done.get();
            }
        }
        Latencies.current().record(System.nanoTime() - began);
    }

    /** A connection over loopback whose other end sends everything back. */
    @State(Scope.Benchmark)
    public static class Echo {
        private static final int MESSAGE_BYTES = 128;

        private final byte[] message = new byte[MESSAGE_BYTES];
        private ServerSocket server;
        private Socket client;
        private DataInputStream input;

        /** Connects. */
        @Setup(Level.Trial)
        public void connect() throws IOException {
            server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            Thread echo = new Thread(this::echo, "echo");
            echo.setDaemon(true);
            echo.start();
            client = new Socket(server.getInetAddress(), server.getLocalPort());
            client.setTcpNoDelay(true);
            input = new DataInputStream(client.getInputStream());
        }

        private void echo() {
            try (Socket accepted = server.accept()) {
                accepted.setTcpNoDelay(true);
                DataInputStream in = new DataInputStream(accepted.getInputStream());
                byte[] received = new byte[MESSAGE_BYTES];
                while (true) {
                    in.readFully(received);
                    accepted.getOutputStream().write(received);
                }
            } catch (IOException closed) {
                LOG.debug("the client went, and the benchmark with it", closed);
            }
        }

        @TearDown(Level.Trial)
        public void close() throws IOException {
            client.close();
            server.close();
        }
    }

    @Benchmark
    public void roundTrip(Echo echo) throws IOException {
        long began = System.nanoTime();
        echo.client.getOutputStream().write(echo.message);
        echo.input.readFully(echo.message);
        Latencies.current().record(System.nanoTime() - began);
    }

    /** A file for each thread. */
    @State(Scope.Thread)
    public static class OwnFile {
        private ScratchDirectory directory;
        private PlainFileBatches batches;

        /** Makes the file. */
        @Setup(Level.Trial)
        public void open() throws IOException {
            directory = ScratchDirectory.create();
            batches = PlainFileBatches.open(directory.path().resolve("file"), BANDWIDTH_BYTES);
        }

        @TearDown(Level.Trial)
        public void close() throws IOException {
            batches.close();
            directory.delete();
        }
    }

    /** The time of a batch while other threads write to other files, without waiting for each other. */
    @Benchmark
    @Threads(WRITTEN_FILES)
    public void writeBandwidth(OwnFile file) throws IOException {
        long began = System.nanoTime();
        file.batches.writeBatch();
        Latencies.current().record(System.nanoTime() - began);
    }

    /** Connections over loopback. At the other end of each, a thread reads everything. */
    @State(Scope.Benchmark)
    public static class Receivers {
        private final ByteBuffer frame = ByteBuffer.allocateDirect(BANDWIDTH_BYTES);
        private final List<SocketChannel> connections = new ArrayList<>();
        private ServerSocketChannel server;

        /** Connects. */
        @Setup(Level.Trial)
        public void connect() throws IOException {
            server = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            for (int i = 0; i < RECEIVERS; i++) {
                connections.add(SocketChannel.open(server.getLocalAddress()));
                SocketChannel accepted = server.accept();
                Thread receiver = new Thread(() -> receive(accepted), "receiver-" + i);
                receiver.setDaemon(true);
                receiver.start();
            }
        }

        private static void receive(SocketChannel accepted) {
            try (accepted) {
                ByteBuffer received = ByteBuffer.allocateDirect(READ_BYTES);
                while (accepted.read(received.clear()) >= 0) {
                    // The content does not matter.
                }
            } catch (IOException closed) {
                LOG.debug("the sender went, and the benchmark with it", closed);
            }
        }

        @TearDown(Level.Trial)
        public void close() throws IOException {
            for (SocketChannel connection : connections) {
                connection.close();
            }
            server.close();
        }
    }

    /** Sends a frame to each of the receivers. */
    @Benchmark
    public void loopbackBandwidth(Receivers receivers) throws IOException {
        long began = System.nanoTime();
        for (SocketChannel connection : receivers.connections) {
            receivers.frame.clear();
            while (receivers.frame.hasRemaining()) {
                connection.write(receivers.frame);
            }
        }
        Latencies.current().record(System.nanoTime() - began);
    }
}
