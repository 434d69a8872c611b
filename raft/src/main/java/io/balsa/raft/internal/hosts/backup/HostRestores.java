package io.balsa.raft.internal.hosts.backup;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.hosts.catalog.CatalogCalls;
import io.balsa.raft.internal.hosts.catalog.CatalogEntry;
import io.balsa.raft.internal.hosts.catalog.CatalogHost;
import io.balsa.raft.internal.hosts.catalog.GroupCatalog;
import io.balsa.raft.internal.hosts.catalog.GroupDefinition;
import io.balsa.raft.internal.hosts.catalog.Restore;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.raft.internal.storage.backup.GenerationStart;
import io.balsa.raft.internal.storage.backup.GroupBackup;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.directory.DirectoryOfNewCluster;
import io.balsa.raft.internal.storage.directory.FormerGroup;
import io.balsa.raft.internal.storage.directory.GroupFiles;
import io.balsa.raft.internal.storage.directory.ReplacedReplicas;
import io.balsa.raft.internal.storage.directory.StoppedGroup;
import io.balsa.raft.port.NotReadyException;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Stages the data that replaces a group, and carries out each {@link Restore} of a host, including those of the command line. Thread-safe. */
public final class HostRestores {
    private static final Log LOG = Log.of(HostRestores.class);

    /** How long a group gets to show that it serves. It may be electing its leader. */
    private static final Duration SERVING_TIMEOUT = Duration.ofSeconds(10);

    /** Tries restored data with the application's state. */
    public interface Trial {
        /** Stops this host's replica. Returns the action that opens the data; it throws if it can't, and may be interrupted. */
        Runnable prepareTrial(String group, Restore order, Path directory);

        /** Releases the state of a trial, unless a replica has started with it. May block. */
        void discardTrial(String group, Restore order);
    }

    private final NodeSettings settings;
    private final Path data;
    private final GroupFiles files;
    private final GroupCatalog catalog;
    private final CatalogCalls calls;
    private final CatalogHost host;
    private final Trial trial;
    private final Executor workers;
    private final ReplacedReplicas replaced;
    private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();

    /** The groups whose data is being staged. */
    private final Set<String> staging = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosed;

    /** An order in flight. */
    private static final class Attempt {
        final Restore order;

        /** Whether a call has staged the data. The source of an order that was found on disk may be gone. */
        final boolean hasCaller;

        final CompletableFuture<Void> result;

        /** What it waits for, once it has timed out. */
        volatile Optional<String> delay = Optional.empty();

        private Thread opener;
        private boolean isCancelled;

        Attempt(Restore order, boolean hasCaller, CompletableFuture<Void> result) {
            this.order = order;
            this.hasCaller = hasCaller;
            this.result = result;
        }

        void open(Runnable action) {
            synchronized (this) {
                if (isCancelled) {
                    throw new IllegalStateException("the restore was cancelled");
                }
                opener = Thread.currentThread();
            }
            try {
                action.run();
            } finally {
                synchronized (this) {
                    opener = null;
                    Thread.interrupted();
                }
            }
        }

        synchronized boolean isOpening() {
            return opener != null;
        }

        synchronized void cancelTrial() {
            isCancelled = true;
            if (opener != null) {
                opener.interrupt();
            }
        }
    }

    public HostRestores(
            NodeSettings settings,
            GroupFiles files,
            GroupCatalog catalog,
            CatalogCalls calls,
            CatalogHost host,
            Trial trial,
            Executor workers) {
        this.settings = settings;
        this.data = settings.dataDirectory().orElseThrow();
        this.files = files;
        this.catalog = catalog;
        this.calls = calls;
        this.host = host;
        this.trial = trial;
        this.workers = workers;
        this.replaced = new ReplacedReplicas(data, files.logs(), settings.encryption);
        files.restores().forEach((group, bytes) -> {
            Restore order = Restore.decode(bytes);
            if (files.hasRestored(group)
                    || catalog.replica(group).filter(order::isFor).isPresent()) {
                attempts.put(group, new Attempt(order, false, new CompletableFuture<>()));
            } else {
                // The operator has deleted the data.
                files.forgetRestore(group);
            }
        });
    }

    /** The replicas that restores have replaced on this host. */
    public ReplacedReplicas replaced() {
        return replaced;
    }

    public boolean hasOrders() {
        return !attempts.isEmpty();
    }

    /** Carries out the orders on disk. Call it once the replicas have started, so that none starts during a trial. */
    public void resume() {
        Map.copyOf(attempts).forEach(this::carryOut);
    }

    /**
     * Puts the data of a restored group in place, if this replica is its first.
     *
     * @throws StorageException if that data is gone, since the group would start empty
     */
    public void prepare(String group, CatalogEntry entry) {
        Attempt attempt = attempts.get(group);
        if (attempt != null && attempt.order.isFor(entry)) {
            files.useRestored(group);
        }
        if (Restore.isFirstReplica(entry)
                && !Files.exists(files.directoryOf(group))
                && !files.logs().has(group)) {
            throw new StorageException("the restore of group '" + group + "' was cancelled; restore it again");
        }
    }

    /** The restores that are overdue, and those that have failed since their group was last restored or deleted. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        attempts.values().forEach(attempt -> attempt.delay.ifPresent(problems::add));
        files.restoreFailures().forEach((group, lines) -> {
            if (lines.get(0).equals(Long.toString(catalog.revisionOf(group)))) {
                problems.add("host " + settings.id + ": " + lines.get(1)
                        + ". To clear this, restore the group again, or delete " + GroupFiles.restoredIn(data, group));
            }
        });
        return problems;
    }

    /** Replaces a group by a backup, or by a directory of {@link ReplacedReplicas}. */
    public CompletableFuture<Void> restore(String group, Path file) {
        return replace(group, () -> {
            try {
                if (Files.isDirectory(file)) {
                    Runnable unpin = replaced.pin(file);
                    try (StoppedGroup former = ReplacedReplicas.open(file, settings.encryption)) {
                        makeSpace(group, file);
                        return stage(group, former);
                    } finally {
                        unpin.run();
                    }
                }
                BackupFile backup = BackupFile.open(file, settings.encryption);
                if (backup.origin().group().isEmpty()) {
                    throw new IllegalArgumentException(file + " is no backup of a group of RaftGroups");
                }
                makeSpace(group, file);
                return stage(group, new GroupBackup(backup));
            } catch (IOException | DamagedRecordException e) {
                throw new IllegalArgumentException(file + " can't be read: " + e, e);
            }
        });
    }

    /**
     * Replaces a group by this host's replica.
     *
     * @param stop stops that replica, and waits for it
     */
    public CompletableFuture<Void> recover(String group, Runnable stop) {
        return replace(group, () -> {
            NodeId replica = catalog.replicaId(group)
                    .orElseThrow(() -> new IllegalStateException("host " + settings.id + " has no replica of it"));
            DataDirectory.Identity owner = new DataDirectory.Identity(settings.clusterId, replica.value());
            makeSpace(group, files.directoryOf(group));
            stop.run();
            try (StoppedGroup former =
                    new StoppedGroup(files.directoryOf(group), owner, settings.encryption, Optional.of(files.logs()))) {
                return stage(group, former);
            } catch (RuntimeException e) {
                CompletableFuture<?> unused = host.start(group);
                throw e;
            }
        });
    }

    private void makeSpace(String group, Path source) {
        replaced.makeSpace(group, source, () -> host.running(group)
                .filter(HostRestores::serves)
                .isPresent());
    }

    private static boolean serves(CatalogHost.Running replica) {
        try {
            replica.node().awaitReady(SERVING_TIMEOUT);
            return true;
        } catch (NotReadyException notReady) {
            return false;
        }
    }

    private CompletableFuture<Void> replace(String group, Supplier<Restore> stage) {
        synchronized (catalog) {
            Attempt earlier = attempts.get(group);
            if ((earlier != null && !isStuck(group, earlier)) || !staging.add(group)) {
                return CompletableFuture.failedFuture(
                        new NotAppliedException("group '" + group + "' is being restored already"));
            } else if (earlier != null && earlier.isOpening()) {
                calls.cancelRestore(group);
            }
        }
        CompletableFuture<Void> result = new CompletableFuture<>();
        CompletableFuture<?> unused = calls.checkRestore(group)
                .thenRunAsync(() -> carryOut(group, new Attempt(stage.get(), true, result)), workers)
                .exceptionally(wrapped -> {
                    staging.remove(group);
                    Throwable failure = wrapped.getCause();
                    result.completeExceptionally(
                            failure instanceof NotAppliedException
                                    ? failure
                                    : new NotAppliedException("can't restore group '" + group + "': "
                                            + failure.getMessage() + ReplacedReplicas.remedyFor(failure, data)));
                    return null;
                });
        return result;
    }

    private boolean isStuck(String group, Attempt attempt) {
        return attempt.delay.isPresent()
                || (host.startFailure(group).isPresent()
                        && catalog.replica(group).filter(attempt.order::isFor).isPresent());
    }

    private Restore stage(String group, FormerGroup former) {
        Path target = GroupFiles.restoredIn(data, group);
        NodeId member = catalog.roster().idOf(settings.id);
        Configuration alone =
                Configuration.of(Map.of(member, host.addressOf(settings.id).orElseThrow()));
        GroupDefinition definition =
                GroupDefinition.of(former.catalogEntry(), former.last().configuration());
        if (former.catalogEntry().isEmpty() && catalog.isUnused(group)) {
            LOG.warn(
                    "group '{}' gets no properties, since an earlier version has saved its data. If it needs some, delete it,"
                            + " create it with them, and restore it again",
                    group);
        }
        Optional<byte[]> unfinished = GroupFiles.restoreIn(data, group);
        if (!calls.cancelRestore(group)) {
            throw new IllegalStateException("the application still opens the data of a cancelled restore; try again");
        }
        // Made before the copy, so that it can't replace a group that gets this name meanwhile.
        Restore order = Restore.of(GroupFiles.entryIn(data, group), unfinished, definition, alone, UUID.randomUUID());
        SnapshotMetadata first = GenerationStart.after(former.last(), alone);
        GroupFiles.discardRestore(data, group);
        DirectoryOfNewCluster.createOnHost(
                target,
                settings.clusterId,
                member,
                first,
                settings.encryption,
                snapshot -> former.seed(target, first, snapshot));
        GroupFiles.orderRestore(data, group, order.encode());
        return order;
    }

    private void carryOut(String group, Attempt attempt) {
        attempts.put(group, attempt);
        staging.remove(group);
        CompletableFuture<?> unused = calls.restore(
                        group,
                        attempt.order,
                        () -> CompletableFuture.supplyAsync(() -> tryData(group, attempt), workers),
                        delay -> {
                            host.failed(group, delay);
                            attempt.delay = Optional.of(unfinished(delay).getMessage());
                            attempt.result.completeExceptionally(unfinished(delay));
                        })
                .whenComplete((done, failure) ->
                        finish(group, attempt, Optional.ofNullable(failure).map(Throwable::getCause)));
    }

    /** Why the application can't open the staged data; empty if it can. */
    private Optional<String> tryData(String group, Attempt attempt) {
        try {
            attempt.open(trial.prepareTrial(group, attempt.order, GroupFiles.restoredIn(data, group)));
            return Optional.empty();
        } catch (RuntimeException | Error failure) {
            // Data of another format can exhaust the heap or the stack.
            LOG.warn("node {} can't open the restored data of group '{}'", settings.id, group, failure);
            if (attempt.hasCaller && !isClosed && attempt.equals(attempts.get(group))) {
                discard(group);
            }
            return Optional.of(failure.toString());
        }
    }

    private void discard(String group) {
        try {
            GroupFiles.discardRestore(data, group);
        } catch (StorageException e) {
            LOG.warn("{}; the next restore of group '{}' deletes it", e.getMessage(), group);
        }
    }

    private void finish(String group, Attempt attempt, Optional<Throwable> failure) {
        attempt.cancelTrial();
        Optional<Throwable> outcome = failure;
        if (isClosed && failure.isPresent()) {
            outcome = failure.map(this::unfinished);
        } else {
            try {
                retire(group, attempt.order, failure);
            } catch (StorageException unsaved) {
                outcome = Optional.of(unfinished(failure.orElse(unsaved)));
            }
        }
        attempts.remove(group);
        try {
            workers.execute(() -> trial.discardTrial(group, attempt.order));
        } catch (NotAppliedException closed) {
            // The host discards its trials as it closes.
        }
        if (outcome.isEmpty()) {
            LOG.info("node {} has restored group '{}'", settings.id, group);
            attempt.result.complete(null);
        } else {
            LOG.error("node {}: {}", settings.id, outcome.get().getMessage());
            attempt.result.completeExceptionally(outcome.get());
        }
    }

    /** Deletes an order, so that a failed one does not replace the group at some later start. */
    private void retire(String group, Restore order, Optional<Throwable> failure) {
        // Such a replica reports its own failure, and a restart tries it again.
        boolean hasReplica = catalog.replica(group).filter(order::isFor).isPresent();
        if (hasReplica) {
            files.useRestored(group);
        }
        files.forgetRestore(group);
        if (failure.isPresent() && !hasReplica) {
            String why = failure.get().getMessage().replaceAll("\\s+", " ");
            files.saveRestoreFailure(group, List.of(Long.toString(catalog.revisionOf(group)), why));
        }
    }

    private OutcomeUnknownException unfinished(Throwable why) {
        return new OutcomeUnknownException(why.getMessage() + "; the order stays in restores/ of node " + settings.id
                + ", until another restore there cancels it");
    }

    /** Interrupts the trials. The orders stay for the next start. */
    public void close() {
        isClosed = true;
        attempts.values().forEach(Attempt::cancelTrial);
    }
}
