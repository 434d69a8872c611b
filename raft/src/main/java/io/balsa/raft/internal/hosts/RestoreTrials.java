package io.balsa.raft.internal.hosts;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.group.GroupAssembly;
import io.balsa.raft.internal.group.calls.GroupPort;
import io.balsa.raft.internal.group.replica.Replica;
import io.balsa.raft.internal.group.replica.UsedStates;
import io.balsa.raft.internal.hosts.backup.HostRestores;
import io.balsa.raft.internal.hosts.catalog.Restore;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Opens a backup with the application's state before a restore replaces a group. Thread-safe.
 *
 * @param <G> what the application gets for a replica that runs
 */
final class RestoreTrials<G> implements HostRestores.Trial {
    private final HostSettings<G> description;
    private final Optional<Consumer<ReplicaSetup<G>>> eachGroup;
    private final GroupPort port;
    private final ReplicaTable<G> replicas;
    private final GroupsHost<G> host;

    /** From the trial of a restore to the group's next start. */
    private final Map<String, TriedSetup<G>> tried = new ConcurrentHashMap<>();

    RestoreTrials(HostSettings<G> description, GroupPort port, ReplicaTable<G> replicas, GroupsHost<G> host) {
        this.description = description;
        this.eachGroup = description.eachGroup;
        this.port = port;
        this.replicas = replicas;
        this.host = host;
    }

    /** The replica stops, since an application need not support two states of a group at once. */
    @Override
    public Runnable prepareTrial(String group, Restore order, Path directory) {
        if (eachGroup.isEmpty() || host.catalog().isUnused(group)) {
            // The state is unknown until the application starts the group, or there is no group to protect.
            return () -> {};
        }
        if (replicas.has(group)) {
            host.retire(group);
        }
        host.replaced().ifPresent(kept -> kept.checkSpace(group));
        Optional.ofNullable(tried.get(group)).ifPresent(earlier -> discardTrial(group, earlier.order()));
        ReplicaSetup<G> setup = ReplicaSetup.from(eachGroup.get(), group, order.wanted(), description);
        tried.put(group, new TriedSetup<>(order, setup, Optional.empty()));
        description.checkedOptionsOfReplica(setup.options);
        if (setup.machine != null && UsedStates.wasUsed(setup.machine)) {
            // The application has one object per process, so the restored replica starts with the next process.
            return () -> {};
        }
        Replica<?> replica = UsedStates.start(setup.newReplica(Optional.of(directory)), unused -> unused);
        return () -> {
            try {
                load(group, order.wanted().initial().voters().get(0), directory, replica);
            } catch (RuntimeException | Error failure) {
                TriedSetup.discard(group, replica);
                throw failure;
            }
            if (replica.store().isEmpty()) {
                tried.put(group, new TriedSetup<>(order, setup, Optional.of(replica.asLoaded())));
            }
        };
    }

    @Override
    public void discardTrial(String group, Restore order) {
        TriedSetup<G> trial = tried.get(group);
        if (trial != null && trial.order().equals(order) && tried.remove(group, trial)) {
            trial.loaded().ifPresent(loaded -> TriedSetup.discard(group, loaded));
        }
    }

    private void load(String group, NodeId id, Path path, Replica<?> replica) {
        try (OpenParts own = new OpenParts(description.nameOf(group))) {
            DataDirectory directory =
                    own.keep("data directory", DataDirectory.openOfGroup(path, description.node.clusterId, id));
            SnapshotStorage snapshots = own.keep(
                    "snapshots", directory.useKeys(description.node.encryption).openSnapshots());
            if (snapshots.latest().isEmpty()) {
                throw new StorageException(path + " has no intact snapshot");
            }
            LogStorage log = new MemoryLogStorage();
            replica.kindIn(Optional.of(path)).check(path, log, snapshots);
            new GroupAssembly<>(description, id, Optional.empty(), port, group, replica, own).load(log, snapshots);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Passes what a trial has set up to the group's next start. */
    Optional<TriedSetup<G>> take(String group) {
        return Optional.ofNullable(tried.remove(group));
    }

    void discardAll() {
        tried.forEach((group, trial) -> discardTrial(group, trial.order()));
    }
}
