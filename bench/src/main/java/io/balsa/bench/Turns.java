package io.balsa.bench;

import io.balsa.bench.lock.Backend;
import io.balsa.bench.lock.LockService;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Collection;
import java.util.List;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.util.FileUtils;

/**
 * The JVM of a product that takes turns with others. It runs JMH for each trial that the harness sends, and keeps its servers between
 * them. As JMH's outermost profiler, it waits for its turn before each iteration, where no other profiler counts.
 */
public final class Turns implements InternalProfiler {
    /** Hands the machine to the other end of the connection. */
    public static final String YOUR_TURN = "your turn";

    /** Null until the trial's first iteration has started it. */
    static volatile LoadBenchmark running;

    private static ObjectInputStream input;
    private static ObjectOutputStream output;
    private static LockService servers;

    /** Takes the harness's port, and exits when the harness disconnects or dies. */
    public static void main(String[] arguments) {
        new Thread(Turns::exitWithTheHarness, "exits-with-the-harness").start();
        try (Socket harness = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]))) {
            harness.setTcpNoDelay(true);
            output = new ObjectOutputStream(harness.getOutputStream());
            input = new ObjectInputStream(harness.getInputStream());
            while (input.readObject() instanceof Options trial) {
                running = null;
                try {
                    output.writeObject(new Runner(trial).runSingle());
                } catch (RunnerException e) {
                    output.writeObject(e);
                }
            }
        } catch (IOException | ClassNotFoundException | RuntimeException e) {
            System.err.println("exits after " + e);
        } finally {
            FileUtils.safelyClose(servers);
            // Products leave threads behind.
            System.exit(0);
        }
    }

    /** The harness holds standard input open while it lives. A warm-up does not read the socket, and would go on for minutes. */
    private static void exitWithTheHarness() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            System.err.println("exits after " + e);
        }
        System.err.println("exits because the harness has died");
        // Servers must stop writing before a shutdown hook deletes their directories.
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        System.exit(1);
    }

    static boolean areTaken() {
        return input != null;
    }

    /** All trials of this JVM have the same backend. */
    static LockService sharedServers(Backend backend) throws IOException, InterruptedException {
        if (servers == null) {
            servers = backend.serve(ScratchDirectory.create().path().toAbsolutePath());
        }
        return servers;
    }

    @Override
    public String getDescription() {
        return "waits while the other products of a row are measured";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
        try {
            if (running != null) {
                running.pause();
                output.writeObject(YOUR_TURN);
                input.readObject();
                running.resume(iteration);
            }
        } catch (Exception e) {
            throw new IllegalStateException("between two turns: " + e, e);
        }
    }

    @Override
    public Collection<? extends Result<?>> afterIteration(
            BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
        return List.of();
    }
}
