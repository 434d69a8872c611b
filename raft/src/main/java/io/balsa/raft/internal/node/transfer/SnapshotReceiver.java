package io.balsa.raft.internal.node.transfer;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.base.logging.RepeatedFailure;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.Checkpoints;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;

/**
 * Stores the parts of a leader's snapshot, answers which part comes next, and verifies the whole snapshot at the end. A complete snapshot
 * must be installed before the next one is received. Used by {@code SnapshotTransfer} only.
 */
public final class SnapshotReceiver implements AutoCloseable {
    /** In place of an offset: the store can't use the checkpoint. Earlier versions ignore an offset beyond the end. */
    public static final long REJECTED = Long.MAX_VALUE;

    /** The same, if the leader should not hand over; see {@link CheckpointBlame}. */
    public static final long REJECTED_WITHOUT_BLAME = REJECTED - 1;

    /** A transfer may fail only at its end, as on a disk that is nearly full. From any thread. */
    public final RepeatedFailure storing;

    private final Log logger = Log.ofReplica(SnapshotReceiver.class);
    private final SnapshotStorage storage;
    private final Signal wakeup;
    private SnapshotDescription description;
    private SnapshotStorage.Receiving receiving;
    private boolean failed;

    /** Null unless the store is trying the complete checkpoint. */
    private Validation validation;

    private record Validation(Message.InstallSnapshot lastPart, CompletableFuture<Boolean> isValid) {}

    private final CheckpointBlame blame;
    private boolean blamesSender;

    /** The checkpoint that was rejected, until another transfer begins. */
    private SnapshotDescription rejected;

    /** @param wakeup signalled when {@link #poll} has a result */
    public SnapshotReceiver(SnapshotStorage storage, Clock clock, Signal wakeup) {
        this.blame = new CheckpointBlame(clock);
        this.storage = storage;
        this.storing = new RepeatedFailure(clock::nanoTime, Duration.ofMinutes(1));
        this.wakeup = wakeup;
    }

    /** The report to the core, once the store has tried a checkpoint. */
    public Optional<Input> poll() {
        return validation != null && validation.isValid().isDone() ? take(validation.lastPart()) : Optional.empty();
    }

    /**
     * Stores a part.
     *
     * @return the report to the core; empty if the disk failed, so that the leader sends the part again later
     */
    public Optional<Input> take(Message.InstallSnapshot part) {
        if (validation != null && !validation.isValid().isDone()) {
            return part.snapshot().equals(description)
                    ? Optional.of(stored(part, description.sizeBytes()))
                    : Optional.empty();
        }
        try {
            Input report = validation == null ? store(part) : conclude();
            failed = false;
            if (report instanceof Input.SnapshotReceived) {
                storing.succeeded();
            }
            return Optional.of(report);
        } catch (IOException | StorageException failure) {
            if (!failed) {
                logger.warn(
                        "the snapshot at index {} of {} could not be stored; waiting for it to be sent again: {}",
                        part.snapshot().metadata().index(),
                        part.from(),
                        failure.getMessage(),
                        failure);
            }
            failed = true;
            storing.failed("can't store the snapshot of its leader: " + failure + "; check its disk");
            close();
            return Optional.empty();
        }
    }

    private Input store(Message.InstallSnapshot part) throws IOException {
        if (part.snapshot().equals(rejected) && part.offset() > 0) {
            // The sender has missed or ignored the rejection. An offset would make it send the same files again.
            return rejection(part);
        }
        rejected = null;
        if (!part.snapshot().equals(description)) {
            close();
            if (storage.latest().filter(part.snapshot()::equals).isPresent()) {
                // It was complete before, but the core was not told or did not install it.
                return new Input.SnapshotReceived(part.snapshot().metadata());
            }
            receiving = storage.receive(part.snapshot());
            description = part.snapshot();
        }
        boolean fits = part.offset() == receiving.nextOffset() && part.data().length > 0 && isIntact(part);
        if (fits) {
            receiving.store(part.data());
        }
        boolean isComplete = receiving.nextOffset() == description.sizeBytes();
        if (isComplete && receiving instanceof Checkpoints.Incoming checkpoint) {
            validation = new Validation(part, checkpoint.validate());
            CompletableFuture<?> unused = validation.isValid().thenRun(wakeup::signal);
        } else if (isComplete && receiving.publish()) {
            close();
            return new Input.SnapshotReceived(part.snapshot().metadata());
        }
        return stored(part, receiving.nextOffset());
    }

    private Input conclude() throws IOException {
        Message.InstallSnapshot part = validation.lastPart();
        boolean isPublished = validation.isValid().join() && receiving.publish();
        close();
        if (isPublished) {
            blame.accepted();
            return new Input.SnapshotReceived(part.snapshot().metadata());
        }
        blamesSender = blame.rejected(part.from());
        rejected = part.snapshot();
        return rejection(part);
    }

    private Input rejection(Message.InstallSnapshot part) {
        return stored(part, blamesSender ? REJECTED : REJECTED_WITHOUT_BLAME);
    }

    private static Input stored(Message.InstallSnapshot part, long nextOffset) {
        return new Input.SnapshotChunkStored(
                part.from(), part.term(), part.snapshot().metadata().index(), nextOffset);
    }

    private static boolean isIntact(Message.InstallSnapshot part) {
        CRC32C checksum = new CRC32C();
        checksum.update(part.data());
        return (int) checksum.getValue() == part.dataChecksum();
    }

    /** Stops receiving. The stored parts stay, so that a later attempt can continue after them. */
    @Override
    public void close() {
        SnapshotStorage.Receiving open = receiving;
        receiving = null;
        description = null;
        validation = null;
        if (open != null) {
            open.close();
        }
    }
}
