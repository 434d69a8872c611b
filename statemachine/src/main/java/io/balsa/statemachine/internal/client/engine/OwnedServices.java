package io.balsa.statemachine.internal.client.engine;

import io.balsa.statemachine.internal.operation.ServiceDigest;
import java.util.function.Consumer;

/** What the results of a session's commands say about its service instances. Owned by the loop. */
public final class OwnedServices {
    /** All results from one log index to another had this {@link ServiceDigest}. */
    public record Span(long digest, long firstIndex, long lastIndex) {}

    private long digest = ServiceDigest.NONE;
    private long firstIndex;
    private long lastIndex;
    private Consumer<Span> listener = ended -> {};

    OwnedServices() {}

    /** The span that the latest result belongs to. */
    public Span current() {
        return new Span(digest, firstIndex, lastIndex);
    }

    /** Sets the listener that gets the former span whenever the digest changes. */
    public void onChange(Consumer<Span> newListener) {
        listener = newListener;
    }

    /** Learns from a result, unless that of a later entry has overtaken it. */
    void reported(long newDigest, long index) {
        if (index <= lastIndex) {
            return;
        }
        if (newDigest == digest) {
            lastIndex = index;
            return;
        }
        Span ended = current();
        digest = newDigest;
        firstIndex = index;
        lastIndex = index;
        listener.accept(ended);
    }
}
