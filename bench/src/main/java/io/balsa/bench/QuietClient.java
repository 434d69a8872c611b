package io.balsa.bench;

import io.balsa.bench.keyvalue.ValueWriter;
import io.balsa.bench.lock.Backend;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The program of {@link NeighborsBenchmark}'s quiet client. {@link QuietProcess} controls it over a socket, with the
 * messages below in their order. It exits when that socket closes.
 */
final class QuietClient {
    /** Asks for a burst of the warm-up, any number of times. The response is {@link #DONE}. */
    static final int BURST = 1;

    /**
     * Asks it to acquire its lock, which {@link #DONE} confirms, and to put at its fixed rate. Each put is reported as
     * {@link #SENT}.
     */
    static final int BEGIN = 2;

    /** The puts from now on are measured. */
    static final int MEASURE = 3;

    /** Stops the puts. Once none is in flight, the response is {@link #DONE} and the {@link Outcome}. */
    static final int STOP = 4;

    static final int SENT = 5;
    static final int DONE = 6;

    /** This gives a 99th percentile after 8 s. The names of the preset's rows state it too. */
    private static final int PER_SECOND = 125;

    private static final Duration TTL = Duration.ofSeconds(3);

    /** The measured puts, and whether the lock has lasted. A put that fails counts with the time until its failure. */
    record Outcome(List<Long> latencyNanos, int failures, boolean isLockHeld) implements Serializable {}

    private final BlockingQueue<Integer> requests = new LinkedBlockingQueue<>();
    private final Queue<Long> latencyNanos = new ConcurrentLinkedQueue<>();
    private final AtomicInteger failures = new AtomicInteger();
    private final Semaphore responses = new Semaphore(0);
    private final OutputStream benchmark;

    private QuietClient(OutputStream benchmark) {
        this.benchmark = benchmark;
    }

    /** Takes the benchmark's port, the {@link Backend} and its address. */
    public static void main(String[] arguments) throws Exception {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]));
        // The other threads would keep a failed client alive, and the benchmark waiting.
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            thread.getThreadGroup().uncaughtException(thread, failure);
            Runtime.getRuntime().halt(1);
        });
        socket.setTcpNoDelay(true);
        QuietClient client = new QuietClient(socket.getOutputStream());
        InputStream input = socket.getInputStream();
        new Thread(() -> client.readRequests(input), "requests").start();
        client.run(Backend.valueOf(arguments[1]), arguments[2]);
    }

    /** Has a thread of its own, so that the process exits with the benchmark even while a put hangs. */
    private void readRequests(InputStream input) {
        try {
            for (int request = input.read(); request >= 0; request = input.read()) {
                requests.add(request);
            }
            Runtime.getRuntime().halt(0);
        } catch (IOException reset) {
            Runtime.getRuntime().halt(1);
        }
    }

    private void run(Backend backend, String address) throws Exception {
        SmallPuts puts = new SmallPuts(ValueWriter.connect(backend, address, ValueWriter.LONG_TTL), "key-");
        benchmark.write(DONE);
        while (requests.take() == BURST) {
            puts.sendBurst();
            benchmark.write(DONE);
        }
        puts.awaitBursts();
        // ZooKeeper's pings wait behind their session's writes, so the lock has a session of its own everywhere.
        Callable<Boolean> isLockHeld =
                ValueWriter.connect(backend, address, TTL).hold("held", TTL);
        benchmark.write(DONE);

        Pace pace = new Pace(PER_SECOND);
        int sent = putUntilRequest(puts, pace, false) + putUntilRequest(puts, pace, true);
        if (!responses.tryAcquire(sent, 3, TimeUnit.MINUTES)) {
            throw new TimeoutException("the quiet client's puts got no response within 3 minutes");
        }
        Outcome outcome = new Outcome(List.copyOf(latencyNanos), failures.get(), isLockHeld.call());
        benchmark.write(DONE);
        ObjectOutputStream objects = new ObjectOutputStream(benchmark);
        objects.writeObject(outcome);
        objects.flush();
    }

    /** Returns the number of puts, which is at least 1. Each one's latency counts from the moment when it was due. */
    private int putUntilRequest(SmallPuts puts, Pace pace, boolean isMeasured) throws IOException {
        int sent = 0;
        do {
            long due = pace.awaitNext();
            puts.send(failure -> {
                if (isMeasured) {
                    latencyNanos.add(System.nanoTime() - due);
                    failures.addAndGet(failure == null ? 0 : 1);
                }
                responses.release();
            });
            sent++;
            benchmark.write(SENT);
        } while (requests.poll() == null);
        return sent;
    }
}
