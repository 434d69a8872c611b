package io.balsa.bench.balsa;

import io.balsa.bench.replication.ReplicationGroup;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Only the disk and the network of a group that syncs each batch on three members, one batch at a time. Its rate shows what these two allow on this
 * machine. A product may be faster where it overlaps batches or does without the leader's sync.
 *
 * <p>One thread sends all waiting commands to two others, and each of the three writes and syncs them. The first thread completes the commands when
 * one of the others has answered. There are no terms, indexes, checksums, timeouts or states, and the files are never read.
 */
final class BareGroup implements ReplicationGroup {
    private static final int FOLLOWERS = 2;

    private record Command(byte[] bytes, Completion completion) {}

    private final BlockingQueue<Command> waiting = new LinkedBlockingQueue<>();
    private final List<Closeable> parts = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final List<SocketChannel> followers = new ArrayList<>();
    private final Selector answers = keep(Selector.open());
    private volatile boolean isClosed;

    /** How many bytes the leader has begun to send. The followers read it, so that they do not sync a part of a batch. */
    private volatile long sentBytes;

    /** The most bytes that one follower has synced. Used by the leader's thread. */
    private long confirmedBytes;

    /** @param directory empty, for the files */
    BareGroup(Path directory) throws IOException {
        try (ServerSocketChannel server =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            for (int i = 0; i < FOLLOWERS; i++) {
                SocketChannel follower = keep(SocketChannel.open(server.getLocalAddress()));
                follower.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
                follower.register(answers, SelectionKey.OP_READ, ByteBuffer.allocateDirect(Long.BYTES));
                followers.add(follower);
                SocketChannel leader = keep(server.accept()).setOption(StandardSocketOptions.TCP_NODELAY, true);
                BareLog log = keep(new BareLog(directory.resolve("follower" + i)));
                start("bare-follower-" + i, () -> follow(leader, log));
            }
        }
        BareLog log = keep(new BareLog(directory.resolve("leader")));
        start("bare-leader", () -> lead(log));
    }

    private <T extends Closeable> T keep(T part) {
        parts.add(part);
        return part;
    }

    /** After a failure no command is completed, so the trial fails when it waits for them. */
    private void start(String name, Callable<Void> role) {
        Thread thread = new Thread(
                () -> {
                    try {
                        role.call();
                    } catch (Exception failure) {
                        if (!isClosed) {
                            throw new IllegalStateException(name + " has failed", failure);
                        }
                    }
                },
                name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    @Override
    public void submit(byte[] command, Completion completion) {
        waiting.add(new Command(command, completion));
    }

    private Void lead(BareLog log) throws IOException, InterruptedException {
        List<Command> batch = new ArrayList<>();
        long batchedBytes = 0;
        while (true) {
            batch.add(waiting.take());
            waiting.drainTo(batch);
            ByteBuffer bytes = log.emptyBuffer();
            batch.forEach(command -> bytes.put(command.bytes()));
            batchedBytes += bytes.position();
            sentBytes = batchedBytes;
            for (SocketChannel follower : followers) {
                ByteBuffer message = bytes.slice(0, bytes.position());
                while (message.hasRemaining()) {
                    follower.write(message);
                }
            }
            log.syncBuffer();
            while (confirmedBytes < batchedBytes) {
                answers.select(this::readAnswers);
            }
            batch.forEach(command -> command.completion().done(null));
            batch.clear();
        }
    }

    private void readAnswers(SelectionKey follower) {
        ByteBuffer answer = (ByteBuffer) follower.attachment();
        try {
            read((SocketChannel) follower.channel(), answer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!answer.hasRemaining()) {
            confirmedBytes = Math.max(confirmedBytes, answer.getLong(0));
            answer.clear();
        }
    }

    private Void follow(SocketChannel leader, BareLog log) throws IOException {
        ByteBuffer answer = ByteBuffer.allocateDirect(Long.BYTES);
        long syncedBytes = 0;
        while (true) {
            ByteBuffer bytes = log.emptyBuffer();
            do {
                read(leader, bytes);
            } while (bytes.hasRemaining() && syncedBytes + bytes.position() < sentBytes);
            syncedBytes += log.syncBuffer();
            leader.write(answer.clear().putLong(0, syncedBytes));
        }
    }

    private static void read(SocketChannel from, ByteBuffer into) throws IOException {
        if (from.read(into) < 0) {
            throw new EOFException("the other member has closed its connection");
        }
    }

    @Override
    public void close() {
        isClosed = true;
        threads.forEach(Thread::interrupt);
        try {
            for (Closeable part : parts) {
                part.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
