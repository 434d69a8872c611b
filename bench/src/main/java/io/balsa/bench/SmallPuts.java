package io.balsa.bench;

import io.balsa.bench.keyvalue.ValueWriter;
import io.balsa.bench.replication.ReplicationGroup;
import java.util.concurrent.Semaphore;

/** Writes values of 128 bytes under a few keys in turn. For one thread. */
final class SmallPuts {
    private static final int KEYS = 64;
    private static final byte[] VALUE = new byte[128];

    private final ValueWriter writer;
    private final String prefix;
    private final Semaphore window = new Semaphore(KEYS);
    private long sent;

    SmallPuts(ValueWriter writer, String prefix) {
        this.writer = writer;
        this.prefix = prefix;
    }

    /** Starts one put, however many are in flight. */
    void send(ReplicationGroup.Completion completion) {
        writer.put(prefix + sent++ % KEYS, VALUE, completion);
    }

    /** Starts a put for each key, as fast as the puts of the previous burst complete. */
    void sendBurst() {
        for (int i = 0; i < KEYS; i++) {
            window.acquireUninterruptibly();
            send(failure -> window.release());
        }
    }

    /** Waits until no put of a burst is in flight. */
    void awaitBursts() {
        window.acquireUninterruptibly(KEYS);
        window.release(KEYS);
    }
}
