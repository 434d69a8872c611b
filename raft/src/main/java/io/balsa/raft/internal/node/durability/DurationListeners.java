package io.balsa.raft.internal.node.durability;

import io.balsa.raft.internal.base.logging.Log;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;

/** Tells listeners how long something took. Listeners may be added by any thread. */
public final class DurationListeners {
    private final Log logger = Log.ofReplica(DurationListeners.class);
    private final String what;
    private final List<LongConsumer> listeners = new CopyOnWriteArrayList<>();

    /** @param what took the time, in the plural, for messages */
    public DurationListeners(String what) {
        this.what = what;
    }

    /**
     * Adds a listener.
     *
     * @param nanos called with each duration from now on
     */
    public void add(LongConsumer nanos) {
        listeners.add(nanos);
    }

    boolean isEmpty() {
        return listeners.isEmpty();
    }

    public void tell(long nanos) {
        listeners.forEach(listener -> tell(listener, nanos));
    }

    /** A listener that fails must not halt the node. */
    private void tell(LongConsumer listener, long nanos) {
        try {
            listener.accept(nanos);
        } catch (RuntimeException | LinkageError failure) {
            listeners.remove(listener);
            logger.warn("a listener for {} failed, and is not called any more", what, failure);
        }
    }
}
