package io.balsa.raft.backup;

import io.balsa.raft.assembly.NodeSettings;
import io.balsa.raft.catalog.CatalogCalls;
import io.balsa.raft.catalog.CatalogEntry;
import io.balsa.raft.catalog.CatalogHost;
import io.balsa.raft.catalog.GroupCatalog;
import io.balsa.raft.catalog.Restore;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.SnapshotMetadata;
import io.balsa.raft.logging.Log;
import io.balsa.raft.port.DamagedRecordException;
import io.balsa.raft.storage.BackupFile;
import io.balsa.raft.storage.DataDirectory;
import io.balsa.raft.storage.DirectoryOfNewCluster;
import io.balsa.raft.storage.FormerGroup;
import io.balsa.raft.storage.GenerationStart;
import io.balsa.raft.storage.GroupBackup;
import io.balsa.raft.storage.GroupFiles;
import io.balsa.raft.storage.StoppedGroup;
import java.io.IOException;
import java.nio.file.Path;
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

    private final NodeSettings settings;
    private final GroupFiles files;
    private final GroupCatalog catalog;
    private final CatalogCalls calls;
    private final CatalogHost host;
    private final Executor workers;
    private final Map<String, Restore> orders = new ConcurrentHashMap<>();

    /** The groups that have an order, or whose data is being staged. */
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();

    public HostRestores(
            NodeSettings settings,
            GroupFiles files,
            GroupCatalog catalog,
            CatalogCalls calls,
            CatalogHost host,
            Executor workers) {
        this.settings = settings;
        this.files = files;
        this.catalog = catalog;
        this.calls = calls;
        this.host = host;
        this.workers = workers;
        files.restores().forEach((group, bytes) -> {
            Restore order = Restore.decode(bytes);
            if (files.hasRestored(group)
                    || catalog.replica(group).filter(order::isFor).isPresent()) {
                inFlight.add(group);
                carryOut(group, order, new CompletableFuture<>());
            } else {
                // The operator has deleted the data.
                files.forgetRestore(group);
            }
        });
    }

    public boolean hasOrders() {
        return !orders.isEmpty();
    }

    /** Puts the data of a restored group in place, if this replica is its first. */
    public void prepare(String group, CatalogEntry entry) {
        Restore order = orders.get(group);
        if (order != null && order.isFor(entry)) {
            files.useRestored(group);
        }
    }

    public CompletableFuture<Void> restore(String group, Path file) {
        return replace(group, () -> {
            try {
                BackupFile backup = BackupFile.open(file, settings.encryption);
                if (backup.origin().group().isEmpty()) {
                    throw new IllegalArgumentException(file + " is no backup of a group of RaftGroups");
                }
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

    private CompletableFuture<Void> replace(String group, Supplier<Restore> staging) {
        if (!inFlight.add(group)) {
            return CompletableFuture.failedFuture(
                    new NotAppliedException("group '" + group + "' is being restored already"));
        }
        CompletableFuture<Void> result = new CompletableFuture<>();
        CompletableFuture<?> unused = calls.checkRestore(group)
                .thenRunAsync(() -> carryOut(group, staging.get(), result), workers)
                .exceptionally(wrapped -> {
                    inFlight.remove(group);
                    Throwable failure = wrapped.getCause();
                    result.completeExceptionally(
                            failure instanceof NotAppliedException
                                    ? failure
                                    : new NotAppliedException(
                                            "can't restore group '" + group + "': " + failure.getMessage()));
                    return null;
                });
        return result;
    }

    private Restore stage(String group, FormerGroup former) {
        Path data = settings.dataDirectory().orElseThrow();
        Path target = GroupFiles.restoredIn(data, group);
        NodeId member = catalog.roster().idOf(settings.id);
        Configuration alone =
                Configuration.of(Map.of(member, host.addressOf(settings.id).orElseThrow()));
        // Made before the copy, so that it can't replace a group that gets this name meanwhile.
        Restore order = Restore.of(GroupFiles.entryIn(data, group), alone, UUID.randomUUID());
        SnapshotMetadata first = GenerationStart.after(former.last(), alone);
        // A rejected order must not find half of this data.
        files.forgetRestore(group);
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

    private void carryOut(String group, Restore order, CompletableFuture<Void> result) {
        orders.put(group, order);
        CompletableFuture<?> unused = calls.restore(group, order, delay -> {
                    host.failed(group, delay);
                    result.completeExceptionally(unfinished(delay));
                })
                .thenRun(() -> files.forgetRestore(group))
                .whenComplete((done, failure) -> {
                    orders.remove(group);
                    inFlight.remove(group);
                    if (failure == null) {
                        LOG.info("node {} has restored group '{}'", settings.id, group);
                        result.complete(null);
                    } else {
                        LOG.error("{}", unfinished(failure.getCause()).getMessage());
                        result.completeExceptionally(unfinished(failure.getCause()));
                    }
                });
    }

    private OutcomeUnknownException unfinished(Throwable why) {
        return new OutcomeUnknownException(why.getMessage() + "; the order stays in restores/ of node " + settings.id);
    }
}
