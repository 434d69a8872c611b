package io.balsa.spring;

import io.balsa.lock.LockLease;
import java.util.concurrent.CompletionStage;

/** A lock or a leadership under which methods run. Thread-safe. */
interface Held {
    LockLease lease();

    /** Keeps the lock or leadership until the future is completed too. Call it only while something else still keeps it. */
    void keepFor(CompletionStage<?> work);
}
