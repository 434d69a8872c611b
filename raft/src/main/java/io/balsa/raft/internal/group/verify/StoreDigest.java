package io.balsa.raft.internal.group.verify;

import io.balsa.raft.port.Verifiable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Keeps a store open while its digest runs.
 *
 * @param isConcurrent whether commands may resume beside a digest that hangs
 * @param whileOpen runs an action on the store; returns false if it is closed
 */
public record StoreDigest<S>(boolean isConcurrent, Predicate<Consumer<S>> whileOpen) implements Verifiable {
    @Override
    public void digest(Digest digest) throws Exception {
        AtomicReference<Exception> failure = new AtomicReference<>();
        boolean wasOpen = whileOpen.test(open -> {
            try {
                ((Verifiable) open).digest(digest);
            } catch (Exception e) {
                failure.set(e);
            }
        });
        if (!wasOpen) {
            throw new IllegalStateException("the store is closed");
        } else if (failure.get() != null) {
            throw failure.get();
        }
    }
}
