package io.balsa.raft.internal.network.peer;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.pools.SchedulingPool;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Saves what is known about the data directories and command formats of the peers, every 20 seconds. It has its own thread, since a busy
 * disk may take seconds, and the network threads also run Raft. Thread-safe.
 */
// Each task handles its own errors.
@SuppressWarnings("FutureReturnValueIgnored")
final class KnownPeersSaver implements FallibleTask {
    private static final Log LOG = Log.of(KnownPeersSaver.class);
    private static final long PERIOD_MILLIS = 20_000;
    private static final long LONGEST_WRITE_SECONDS = 5;

    private final KnownPeers knownPeers;
    private final ScheduledThreadPoolExecutor thread;

    private volatile Optional<String> lastFailure = Optional.empty();

    KnownPeersSaver(NodeId self, KnownPeers knownPeers) {
        this.knownPeers = knownPeers;
        this.thread = new SchedulingPool("balsa-peers-" + self);
        if (knownPeers.isOnDisk()) {
            // A random start, so that servers that started together on one disk do not write at the same time.
            long firstMillis = ThreadLocalRandom.current().nextLong(PERIOD_MILLIS);
            thread.scheduleWithFixedDelay(this::save, firstMillis, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void save() {
        try {
            knownPeers.save();
            lastFailure = Optional.empty();
        } catch (StorageException e) {
            // The next save tries again. Until then a restart forgets only facts that the peers will send again.
            LOG.warn("could not save which data directories the other nodes have: {}", e.getMessage());
            failed(e);
        }
        saveFormats();
    }

    private void saveFormats() {
        try {
            knownPeers.formats().save();
        } catch (IOException e) {
            LOG.warn("could not save which command formats the other nodes can read: {}", e.toString());
            failed(e);
        }
    }

    private void failed(Exception e) {
        lastFailure = Optional.of("can't save what it knows of its peers: " + e + "; check its disk");
    }

    /** Saves the command formats soon, without waiting for it. A peer that stops now can't send its format again. */
    synchronized void formatsChanged() {
        if (knownPeers.isOnDisk() && !thread.isShutdown()) {
            thread.execute(this::saveFormats);
        }
    }

    /** Saves everything soon, without waiting for it. */
    synchronized void saveSoon() {
        if (knownPeers.isOnDisk() && !thread.isShutdown()) {
            thread.execute(this::save);
        }
    }

    /** Saves for the last time. */
    synchronized void end() {
        saveSoon();
        thread.shutdown();
    }

    /** Waits for the last save. The caller unlocks the data directory afterwards. */
    void awaitEnd() {
        try {
            if (!thread.awaitTermination(LONGEST_WRITE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the disk is slow: still saving which data directories the other nodes have");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public Optional<String> failure() {
        return lastFailure;
    }
}
