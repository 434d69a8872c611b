package io.balsa.lock.fencing;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The lock of a fence, for one thread of one process at a time.
 *
 * <p>Processes exclude each other by a lock on a file. On POSIX systems, that lock ends as soon as the process closes
 * <em>any</em> channel on the file. So threads exclude each other before they open a channel, or a second thread would end the
 * first one's lock when it closes its own channel.
 */
final class FenceLock implements AutoCloseable {
    private static final long POLL_MILLIS = 5;
    private static final Map<Path, Gate> GATES = new HashMap<>();

    /** The state that all threads of this process share for one file. */
    private static final class Gate {
        private final ReentrantLock threads = new ReentrantLock(true);
        private int users;

        /** Used by the thread that holds {@code threads}. Stays open only if closing it would end another lock. */
        private FileChannel channel;
    }

    private final Path file;
    private final Gate gate;

    private FenceLock(Path file, Gate gate) {
        this.file = file;
        this.gate = gate;
    }

    /**
     * Waits for the lock.
     *
     * @param file the real path; created if it does not exist
     * @throws FenceBusyException if other threads or processes held the lock for too long
     * @throws IllegalStateException if this thread holds the lock
     */
    static FenceLock acquire(Path file, Duration wait) throws IOException {
        long deadlineNanos = System.nanoTime() + wait.toNanos();
        FenceLock lock = new FenceLock(file, enter(file));
        boolean acquired = false;
        try {
            lock.excludeThreads(deadlineNanos, wait);
            try {
                lock.excludeProcesses(deadlineNanos, wait);
                acquired = true;
            } finally {
                if (!acquired) {
                    lock.gate.threads.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            InterruptedIOException interrupted =
                    new InterruptedIOException("interrupted while waiting for " + file + "; nothing was written");
            interrupted.initCause(e);
            throw interrupted;
        } finally {
            if (!acquired) {
                lock.leave();
            }
        }
        return lock;
    }

    private static Gate enter(Path file) {
        synchronized (GATES) {
            Gate gate = GATES.computeIfAbsent(file, path -> new Gate());
            gate.users++;
            return gate;
        }
    }

    private void leave() {
        synchronized (GATES) {
            gate.users--;
            if (gate.users == 0 && gate.channel == null) {
                GATES.remove(file);
            }
        }
    }

    private void excludeThreads(long deadlineNanos, Duration wait) throws IOException, InterruptedException {
        if (gate.threads.isHeldByCurrentThread()) {
            throw new IllegalStateException(
                    "this thread already uses the fence of " + file + ": use the file that its action got");
        }
        if (!gate.threads.tryLock(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            throw new FenceBusyException(file, wait, "another thread of this process");
        }
    }

    private void excludeProcesses(long deadlineNanos, Duration wait) throws IOException, InterruptedException {
        if (gate.channel == null || !gate.channel.isOpen()) {
            gate.channel = FileChannel.open(
                    file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        }
        boolean mayClose = true;
        boolean acquired = false;
        try {
            while (true) {
                try {
                    acquired = PlatformFiles.tryLock(gate.channel, false);
                    mayClose = true;
                    if (acquired) {
                        return;
                    }
                } catch (OverlappingFileLockException e) {
                    // The lock belongs to other code in this process, or to this class from another class loader.
                    // Closing the channel would end it.
                    mayClose = false;
                }
                if (deadlineNanos - System.nanoTime() <= 0) {
                    throw new FenceBusyException(
                            file, wait, mayClose ? "another process" : "something else in this process");
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } finally {
            if (!acquired && mayClose) {
                closeChannel();
            }
        }
    }

    private void closeChannel() throws IOException {
        FileChannel channel = gate.channel;
        gate.channel = null;
        channel.close();
    }

    /** The channel of the locked file. Use only this channel, because closing another one ends the lock. */
    FileChannel channel() {
        return gate.channel;
    }

    /** Releases the lock. */
    @Override
    public void close() throws IOException {
        try {
            closeChannel();
        } finally {
            gate.threads.unlock();
            leave();
        }
    }
}
