package io.balsa.raft.internal.hosts.backup;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.platform.files.PortableNames;
import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.raft.internal.storage.backup.FormerBackups;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Saves all groups of a cluster on one of its hosts. Thread-safe. */
public final class HostBackups implements AutoCloseable {
    private static final Log LOG = Log.of(HostBackups.class);
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

    private final BiFunction<HostAndPort, String, NettyRaftService> connector;
    private final EncryptionKeys keys;
    private final FormerBackups formerBackups;
    private final Set<NettyRaftService> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    public HostBackups(BiFunction<HostAndPort, String, NettyRaftService> connector, EncryptionKeys keys) {
        this.connector = connector;
        this.keys = keys;
        this.formerBackups = new FormerBackups(keys, FormerBackups.Generations.UNKNOWN, kept -> LOG.warn("{}", kept));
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
                                view.addressesOf(group).stream()
                                        .map(HostAndPort::parse)
                                        .toList(),
                                directory.resolve(group.name() + ".backup")));
                onSaved.accept(group.name());
            } catch (PlaintextBackupException e) {
                failures.add("group '" + group.name() + "' was not saved: " + e.getMessage()
                        + "; save it on a host with an encryption key, or run balsa backup save --plaintext");
            } catch (IOException e) {
                failures.add("group '" + group.name() + "' was not saved: " + e.getMessage());
            }
        }
        if (!failures.isEmpty()) {
            throw new UncheckedIOException(new IOException(String.join("; ", failures)));
        }
    }

    private BackupFile save(String group, List<HostAndPort> addresses, Path file) throws IOException {
        PortableNames.requireUsable(file);
        if (Files.exists(file) && !BackupFile.isBackup(file)) {
            throw new IOException(file + " exists and is not a backup");
        }
        String reason = "none of its voters runs";
        boolean lacksLeader = false;
        BackupSources sources = new BackupSources(addresses, keys.current().isEmpty());
        while (sources.hasNext()) {
            NettyRaftService node = connector.apply(sources.next(), group);
            open.add(node);
            try (node) {
                if (isClosed) {
                    throw new IOException("this host is closed");
                } else if (sources.accepts(BackupTransfer.status(node), true)) {
                    BackupFile saved = BackupTransfer.saveGroup(node, group, file, keys, Optional.of(formerBackups));
                    BackupTransfer.warningOf(saved).ifPresent(warning -> LOG.warn("{}: {}", file, warning));
                    return saved;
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
