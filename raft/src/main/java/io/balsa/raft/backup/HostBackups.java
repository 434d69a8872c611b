package io.balsa.raft.backup;

import io.balsa.raft.catalog.HostsView;
import io.balsa.raft.core.Role;
import io.balsa.raft.files.PortableNames;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.network.client.NettyRaftService;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.raft.storage.backup.BackupFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Saves all groups of a cluster on one of its hosts. Thread-safe. */
public final class HostBackups implements AutoCloseable {
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

    private final BiFunction<HostAndPort, String, NettyRaftService> connector;
    private final EncryptionKeys keys;
    private final Set<NettyRaftService> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    public HostBackups(BiFunction<HostAndPort, String, NettyRaftService> connector, EncryptionKeys keys) {
        this.connector = connector;
        this.keys = keys;
    }

    /** Blocks. A group that fails does not keep the others from being saved. */
    public void saveAll(HostsView view, Path directory, Consumer<String> onSaved) {
        List<String> failures = new ArrayList<>();
        for (HostsView.Group group : view.groups()) {
            try {
                BackupTransfer.throughElection(
                        // Many groups may have lost their majority, and must not delay the others.
                        failures.isEmpty() ? LEADER_TIMEOUT : Duration.ZERO,
                        () -> save(
                                group.name(),
                                new ArrayList<>(view.addressesOf(group)),
                                directory.resolve(group.name() + ".backup")));
                onSaved.accept(group.name());
            } catch (IOException e) {
                failures.add("group '" + group.name() + "' was not saved: " + e.getMessage());
            }
        }
        if (!failures.isEmpty()) {
            throw new UncheckedIOException(new IOException(String.join("; ", failures)));
        }
    }

    /** The leader is asked last, since a snapshot may pause its state. */
    private BackupFile save(String group, List<String> addresses, Path file) throws IOException {
        PortableNames.requireUsable(file);
        if (Files.exists(file) && !BackupFile.isBackup(file)) {
            throw new IOException(file + " exists and is not a backup");
        }
        String reason = "none of its voters runs";
        boolean lacksLeader = false;
        int voters = addresses.size();
        for (int i = 0; i < addresses.size(); i++) {
            NettyRaftService node = connector.apply(HostAndPort.parse(addresses.get(i)), group);
            open.add(node);
            try (node) {
                if (isClosed) {
                    throw new IOException("this host is closed");
                } else if (i < voters && BackupTransfer.status(node).role() == Role.LEADER) {
                    addresses.add(addresses.get(i));
                } else {
                    return BackupTransfer.save(node, group, file, keys);
                }
            } catch (BackupTransfer.NotSentException e) {
                reason = e.getMessage();
                lacksLeader |= e.lacksLeader();
            } finally {
                open.remove(node);
            }
        }
        throw new BackupTransfer.NotSentException(reason, lacksLeader);
    }

    /** Fails the backups in flight, and later ones. */
    @Override
    public void close() {
        isClosed = true;
        open.forEach(NettyRaftService::close);
    }
}
