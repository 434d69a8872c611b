package io.balsa.server.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.RequestException;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Runs each client on a thread of its own, at a fixed pace, and counts its results. */
final class Clients implements AutoCloseable {
    /** One step of a client. An {@link IOException} or a {@link RequestException} is counted; any other failure stops the test. */
    @FunctionalInterface
    interface Step {
        void run(Random random) throws IOException;
    }

    private static final class Client {
        final AtomicLong done = new AtomicLong();
        final AtomicLong failed = new AtomicLong();
        volatile String lastFailure = "";
        long doneAtLastCheck;
        Thread thread;
    }

    private final long seed;
    private final int speed;
    private final List<Client> clients = new ArrayList<>();
    private final List<Runnable> cleanups = new ArrayList<>();
    private final Queue<Throwable> unexpected = new ConcurrentLinkedQueue<>();
    private final CountDownLatch stopping = new CountDownLatch(1);

    /** @param speed divides the pauses between steps */
    Clients(long seed, int speed) {
        this.seed = seed;
        this.speed = speed;
    }

    /** Starts a client that pauses for about this time after each step. */
    void start(String name, Duration pause, Step step) {
        Client client = new Client();
        Random random = new Random(31 * seed + name.hashCode());
        client.thread = new Thread(() -> repeat(client, pause.dividedBy(speed), step, random), name);
        client.thread.setUncaughtExceptionHandler((thread, failure) -> {
            unexpected.add(failure);
            stopping.countDown();
        });
        clients.add(client);
        client.thread.start();
    }

    private void repeat(Client client, Duration pause, Step step, Random random) {
        while (stopping.getCount() > 0) {
            try {
                step.run(random);
                client.done.incrementAndGet();
            } catch (IOException | RequestException e) {
                client.failed.incrementAndGet();
                client.lastFailure = e.toString();
            }
            hold(pause.dividedBy(2).plusNanos(random.nextLong(pause.toNanos())));
        }
    }

    /** Runs an action after all clients have stopped. */
    void afterwards(Runnable cleanup) {
        cleanups.add(cleanup);
    }

    /** Lets time pass, unless the clients stop. */
    void hold(Duration time) {
        try {
            boolean unused = stopping.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until a value of {@link System#nanoTime}, and fails as soon as a client does. */
    void runUntil(long nanos) {
        hold(Duration.ofNanos(nanos - System.nanoTime()));
        if (!unexpected.isEmpty()) {
            throw new AssertionError("a client failed; seed " + seed, unexpected.peek());
        }
    }

    /** Each client has completed a step since the last call. Resources that stay flat without load prove nothing. */
    void assertAllMadeProgress() {
        for (Client client : clients) {
            assertThat(client.done.get())
                    .as("steps of %s, whose last failure was: %s", client.thread.getName(), client.lastFailure)
                    .isGreaterThan(client.doneAtLastCheck);
            client.doneAtLastCheck = client.done.get();
        }
    }

    String table() {
        String format = "%-24s %8s %7s  %.200s%n";
        StringBuilder table =
                new StringBuilder(String.format(Locale.ROOT, format, "CLIENT", "STEPS", "FAILED", "LAST FAILURE"));
        for (Client client : clients) {
            table.append(String.format(
                    Locale.ROOT, format, client.thread.getName(), client.done, client.failed, client.lastFailure));
        }
        return table.toString();
    }

    @Override
    public void close() {
        stopping.countDown();
        try {
            for (Client client : clients) {
                client.thread.join(JarProcess.PATIENCE.toMillis());
                assertThat(client.thread.isAlive())
                        .as("%s still runs", client.thread.getName())
                        .isFalse();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            cleanups.forEach(Runnable::run);
        }
        runUntil(System.nanoTime());
    }
}
