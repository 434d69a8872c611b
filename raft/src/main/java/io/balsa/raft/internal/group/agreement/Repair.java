package io.balsa.raft.internal.group.agreement;

import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.network.client.RaftConnection;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.storage.snapshot.SnapshotCopy;
import io.balsa.raft.port.ClientResponse;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * One attempt to replace a member's state by the leader's. It downloads the snapshot as a backup does, since the core
 * installs none whose entries it has committed. No step waits for another thread. Thread-safe.
 */
final class Repair {
    private static final long APPLIED_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private interface Step {
        void run() throws IOException;
    }

    private final Agreement.Parts parts;
    private final AtomicState state;
    private final RaftNode node;
    private final RaftConnection leader;
    private final SnapshotCopy copy;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Held during each step, so that nothing writes to the directory of a member that has closed. */
    private final ReentrantLock turn = new ReentrantLock();

    Repair(Agreement.Parts parts, AtomicState state, RaftConnection leader) {
        this.parts = parts;
        this.state = state;
        this.node = parts.node();
        this.leader = leader;
        this.copy = new SnapshotCopy(state.snapshots());
    }

    /** Returns the future of its end, which fails with the reason if the state was not replaced. */
    CompletableFuture<Void> start() {
        onDisk(() -> request(0, 0));
        return ended;
    }

    private void request(long index, long offset) {
        CompletableFuture<?> unused = leader.submit(new ClientRequest.SnapshotPart(index, offset))
                .thenAccept(response -> onDisk(() -> store(response, offset)));
    }

    private void store(ClientResponse response, long offset) throws IOException {
        if (!(response instanceof ClientResponse.SnapshotPart part)) {
            throw new IOException("the leader has sent no snapshot: " + response);
        }
        long ownIndex =
                state.snapshots().latest().map(own -> own.metadata().index()).orElse(0L);
        if (part.index() <= ownIndex || part.index() < state.ledger.contradictedIndex()) {
            throw new IOException("the leader's snapshot is too old");
        }
        long end = offset + part.data().length;
        copy.add(part.data(), end >= part.sizeBytes());
        if (end < part.sizeBytes()) {
            request(part.index(), end);
        } else {
            awaitApplied();
        }
    }

    /** The node's latest snapshot has only entries that it has applied. */
    private void awaitApplied() {
        if (node.status().lastApplied() < copy.metadata().index()) {
            parts.timer().schedule(APPLIED_POLL_NANOS, () -> onDisk(this::awaitApplied));
        } else {
            node.runOnState(() -> run(this::save));
        }
    }

    private void save() throws IOException {
        if (state.ledger.contradictedIndex() == 0) {
            // The node has installed a snapshot meanwhile.
            end(null);
        } else {
            state.saveBeforeRepair(copy.metadata().configuration());
            onDisk(this::publish);
        }
    }

    private void publish() throws IOException {
        SnapshotMetadata metadata = copy.metadata();
        copy.publish();
        // A failure of the rebuild leaves no state, so it halts the node.
        node.runOnState(() -> {
            state.repair();
            parts.disk()
                    .execute(() -> run(() -> {
                        node.snapshotWriter().notePublished(metadata);
                        end(null);
                    }));
        });
    }

    private void onDisk(Step step) {
        parts.disk().execute(() -> run(step));
    }

    private void run(Step step) {
        turn.lock();
        try {
            if (!ended.isDone()) {
                step.run();
            }
        } catch (IOException | RuntimeException | OutOfMemoryError failure) {
            end(failure);
        } finally {
            turn.unlock();
        }
    }

    /** Waits for the current step, and begins no other. */
    void cancel() {
        run(() -> end(null));
    }

    private void end(Throwable failure) {
        try (leader) {
            copy.close();
        } finally {
            Futures.complete(ended, null, failure);
        }
    }
}
