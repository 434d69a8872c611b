package io.balsa.raft.internal.node.durability;

import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Saves term and vote for the driver, one at a time. When a host fails, hundreds of groups vote at once. On the thread that their drivers share, those
 * syncs would add up, and delay the heartbeats of healthy groups. Used by the driver only, unless a method says otherwise.
 */
public final class HardStateWriter {
    private final HardStateStorage storage;
    private final Executor executor;
    private final Signal driver;

    /** Always completes normally: with the failure, or with null. */
    private CompletableFuture<Throwable> saving = CompletableFuture.completedFuture(null);

    private volatile boolean isAbandoned;

    /** @param driver signalled when a save is complete */
    public HardStateWriter(HardStateStorage storage, Executor executor, Signal driver) {
        this.storage = storage;
        this.executor = executor;
        this.driver = driver;
    }

    /** Begins a save. Nothing else may use the storage while {@link #isSaving}. */
    public void save(HardState state) {
        CompletableFuture<Throwable> outcome = new CompletableFuture<>();
        executor.execute(() -> {
            if (isAbandoned) {
                // It stays in flight, so that a driver that still runs sends nothing that depends on it.
                return;
            }
            try {
                storage.save(state);
                outcome.complete(null);
            } catch (RuntimeException | Error failure) {
                outcome.complete(failure);
            }
            driver.signal();
        });
        saving = outcome;
    }

    /** Whether the last save is still in flight. Throws what it has thrown. */
    public boolean isSaving() {
        if (!saving.isDone()) {
            return true;
        }
        Throwable failure = saving.join();
        if (failure instanceof Error error) {
            throw error;
        }
        if (failure != null) {
            throw (RuntimeException) failure;
        }
        return false;
    }

    /** Drops a save that is still queued, since another node may open the directory next. From any thread. */
    public void abandon() {
        isAbandoned = true;
    }

    /** Waits for the save in flight, so that the directory can be unlocked or erased. From any thread, once the driver has ended. */
    public boolean await(long millis) {
        try {
            saving.get(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException notSaved) {
            return false;
        }
        return saving.isDone();
    }
}
