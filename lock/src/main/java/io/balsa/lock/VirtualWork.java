package io.balsa.lock;

import io.balsa.raft.internal.client.WorkInterrupter;
import io.balsa.statemachine.session.Registration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The work on virtual threads under one scope or leadership, for whose grace period a close waits. Thread-safe. */
final class VirtualWork {
    // Guarded by this.
    private final Set<WorkInterrupter> running = new HashSet<>();
    private boolean mustStop;

    /** Work that arrives after a close gets no grace period, since that close may no longer wait for one. */
    synchronized Registration add(WorkInterrupter work) {
        if (mustStop) {
            work.interrupt();
        }
        running.add(work);
        return () -> remove(work);
    }

    private synchronized void remove(WorkInterrupter work) {
        running.remove(work);
    }

    /** See {@link WorkInterrupter#interruptForClose}. */
    synchronized CompletableFuture<Void> interruptForClose() {
        mustStop = true;
        return CompletableFuture.allOf(
                running.stream().map(WorkInterrupter::interruptForClose).toArray(CompletableFuture[]::new));
    }

    /** Interrupts the work at once, also during its grace period. */
    synchronized void interrupt() {
        mustStop = true;
        running.forEach(WorkInterrupter::interrupt);
    }
}
