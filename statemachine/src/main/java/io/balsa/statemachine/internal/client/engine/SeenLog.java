package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.internal.base.logging.Log;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * What a client has seen of the cluster's log: its highest index, and the generation to which that belongs. A cluster that loses its data, or is
 * restored, starts another generation, in which all indexes from before are invalid. Owned by the loop; index and history can be read by any
 * thread.
 */
final class SeenLog {
    private static final Log LOG = Log.of(SeenLog.class);

    private final Runnable onNewGeneration;

    /** 0 while it is unknown, or the cluster has none. */
    private volatile long generation;

    /** The highest index of the responses to reads. */
    private volatile long readIndex;

    private volatile LongAccumulator sharedIndex = new LongAccumulator(Math::max, 0);

    private volatile long index;
    private volatile int history;

    /** What the client had seen when it sent a request. */
    record Before(int history, long index, long generation) {}

    SeenLog(Runnable onNewGeneration) {
        this.onNewGeneration = onNewGeneration;
    }

    /** The highest index of all responses. */
    long index() {
        return Math.max(index, sharedIndex.get());
    }

    long readIndex() {
        return Math.max(readIndex, sharedIndex.get());
    }

    /** Takes the indexes of reads that bypass the loop, from any thread. Each history has its own. */
    LongAccumulator sharedIndex() {
        return sharedIndex;
    }

    long generation() {
        return generation;
    }

    /** Changes when earlier indexes become invalid. */
    int history() {
        return history;
    }

    /** Called before a request is sent. */
    Before before() {
        return new Before(history, index(), generation);
    }

    /** Reports the index of a response. */
    void seen(long newIndex) {
        if (newIndex > index) {
            index = newIndex;
        }
    }

    /** Reports the index of a response to a read. */
    void read(long newIndex) {
        seen(newIndex);
        if (newIndex > readIndex) {
            readIndex = newIndex;
        }
    }

    /** Reports the index of a command that was applied for the first time, which is higher than all that were seen before it was sent. */
    void applied(long newIndex, Before before) {
        notBelow(before.index() + 1, newIndex, before);
    }

    /** Reports an index that can be below the lowest one only in another log. Older servers give no other sign of that. */
    void notBelow(long lowest, long newIndex, Before before) {
        // If another response has shown it already, the indexes seen since then are valid.
        if (newIndex < lowest && history == before.history()) {
            forget(before);
        }
        seen(newIndex);
    }

    /** Reports the generation in a response that has passed through a leader, and is therefore current. */
    void confirm(long current, Before before) {
        if (history != before.history() || current == generation) {
            return;
        }
        if (generation == 0) {
            generation = current;
        } else if (before.generation() != 0) {
            LOG.warn(
                    "the cluster has lost its data and was set up again, or was restored from a backup; sessions, locks and"
                            + " revisions from before are invalid, and watches restart with the current state");
            generation = current;
            forget(before);
            onNewGeneration.run();
        }
    }

    /** Reports the generation in the response of any server. Returns false if it differs from the known one, so that a leader must decide. */
    boolean learn(long ofServer) {
        generation = generation == 0 ? ofServer : generation;
        return ofServer == 0 || ofServer == generation;
    }

    private void forget(Before before) {
        sharedIndex = new LongAccumulator(Math::max, 0);
        readIndex = 0;
        index = 0;
        history = before.history() + 1;
    }
}
