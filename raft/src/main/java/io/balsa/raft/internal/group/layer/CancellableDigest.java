package io.balsa.raft.internal.group.layer;

import io.balsa.raft.port.Verifiable;

/** The digest that a {@link LayeredState} gets. That state may work for long between two records. */
public interface CancellableDigest extends Verifiable.Digest {
    /** Throws a {@link java.util.concurrent.CancellationException} if the digest was cancelled. */
    void checkNotCancelled();
}
