package io.balsa.bench;

import io.balsa.bench.keyvalue.ValueWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;

/** Clients that write in the background, each on a thread of its own. One thread adds, starts and closes them. */
final class Neighbors implements AutoCloseable {
    private final List<Thread> threads = new ArrayList<>();
    private final int inFlight;
    private final byte[] value;

    private volatile boolean isClosed;

    // The monitor guards these four fields.
    private long puts;
    private int failures;
    private long beganNanos;
    private long lastPutNanos;

    Neighbors(int inFlight, int valueBytes) {
        this.inFlight = inFlight;
        this.value = new byte[valueBytes];
        ThreadLocalRandom.current().nextBytes(value);
    }

    void add(ValueWriter client) {
        String prefix = "key-" + threads.size() + "-";
        Thread thread = new Thread(() -> write(client, prefix), "neighbor");
        thread.setDaemon(true);
        threads.add(thread);
    }

    synchronized void start() {
        lastPutNanos = System.nanoTime();
        threads.forEach(Thread::start);
    }

    private void write(ValueWriter client, String prefix) {
        Semaphore window = new Semaphore(inFlight);
        for (long i = 0; ; i++) {
            window.acquireUninterruptibly();
            if (isClosed) {
                return;
            }
            client.put(prefix + i % inFlight, value, failure -> {
                count(failure);
                window.release();
            });
        }
    }

    private synchronized void count(Throwable failure) {
        if (failure == null) {
            puts++;
            lastPutNanos = System.nanoTime();
        } else {
            failures++;
        }
    }

    /** Responses come in batches that may be seconds apart, so the measured time begins and ends with a response. */
    synchronized void beginMeasurement() {
        puts = 0;
        failures = 0;
        beganNanos = lastPutNanos;
    }

    synchronized double putsPerSecond() {
        return puts == 0 ? 0 : puts * 1e9 / (lastPutNanos - beganNanos);
    }

    synchronized int failures() {
        return failures;
    }

    /** Sends no further put. A thread whose window is full exits at its next response or failure. */
    @Override
    public void close() {
        isClosed = true;
    }
}
