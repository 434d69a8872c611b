package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.DataDirectoryException.Reason;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.encryption.KeyUses;
import io.balsa.raft.internal.storage.snapshot.SnapshotFiles;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Knows which keys the files of an open data directory need, and logs it when a key is no longer needed. {@code node.properties} has them,
 * so that a start without one of them is refused before anything is read. Thread-safe.
 */
final class KeyRegister {
    private static final Log LOG = Log.of(KeyRegister.class);

    private final Path directory;
    private final DirectoryIdentity identity;
    /** The log of the directory, once it is open. */
    private LogStorage log;

    private boolean isLogElsewhere;

    private KeyRegister(Path directory, DirectoryIdentity identity) {
        this.directory = directory;
        this.identity = identity;
    }

    /**
     * Checks that all needed keys are there, and records durably which one new data needs.
     *
     * @throws DataDirectoryException if a key is missing
     */
    static KeyRegister open(Path directory, DirectoryIdentity identity, EncryptionKeys keys) {
        KeyUses uses = identity.keyUses();
        requireAll(directory, uses, keys);
        KeyUses now = uses.with(KeyUses.of(keys).current());
        if (!now.equals(uses)) {
            identity.setKeyUses(now);
        }
        return new KeyRegister(directory, identity);
    }

    /** @throws DataDirectoryException if a key is missing that the files of a directory may need */
    static void requireAll(Path directory, KeyUses uses, EncryptionKeys keys) {
        uses.firstMissingIn(keys).ifPresent(id -> {
            throw new DataDirectoryException(Reason.KEY_MISSING, DataEncryption.keyIsMissing(directory, id));
        });
    }

    /** Whether all data is unencrypted, and will be. */
    boolean isPlain() {
        return identity.keyUses().equals(KeyUses.PLAIN);
    }

    /** Whether files may need another key than new data does. */
    boolean hasEarlier() {
        return !identity.keyUses().earlier().isEmpty();
    }

    /** Call this when the log is open, before anything is appended. */
    synchronized void logOpened(LogStorage opened) {
        log = opened;
        logEndedAt(opened.lastIndex());
    }

    /** Call this when the log is in another directory. */
    synchronized void logIsElsewhere() {
        isLogElsewhere = true;
        logEndedAt(0);
    }

    private void logEndedAt(long lastIndex) {
        KeyUses uses = identity.keyUses();
        KeyUses ended = uses.endedAt(lastIndex);
        if (!ended.equals(uses)) {
            identity.setKeyUses(ended);
        }
        review();
        identity.keyUses().earlier().forEach(this::logNeeded);
    }

    private void logNeeded(KeyUses.Use use) {
        String what = isInLog(use)
                ? "log entries up to " + use.lastIndex()
                : keysOfSnapshots()
                        .map(keys -> String.valueOf(keys.get(use.key())))
                        .orElse("snapshots");
        if (use.key().equals(KeyUses.NONE)) {
            LOG.info("Older data in {} is not encrypted: {}", directory, what);
        } else {
            LOG.info("Older data in {} needs the key with the id {}: {}", directory, use.key(), what);
        }
    }

    private boolean isInLog(KeyUses.Use use) {
        return !isLogElsewhere && use.lastIndex() >= log.firstIndex();
    }

    /** Empty if a file can't be read, perhaps because it is just deleted. */
    private Optional<Map<String, Path>> keysOfSnapshots() {
        try {
            return Optional.of(SnapshotFiles.keysOf(directory.resolve(DataDirectory.SNAPSHOTS)));
        } catch (IOException e) {
            LOG.debug("cannot find out which keys the snapshots in {} need", directory, e);
            return Optional.empty();
        }
    }

    /** Call this when files were deleted. Forgets the keys that no file needs any more. */
    synchronized void review() {
        if (hasEarlier() && (log != null || isLogElsewhere)) {
            keysOfSnapshots().ifPresent(this::forgetUnneeded);
        }
    }

    private void forgetUnneeded(Map<String, Path> snapshots) {
        KeyUses uses = identity.keyUses();
        KeyUses needed = uses.without(use -> !isInLog(use) && !snapshots.containsKey(use.key()));
        if (needed.equals(uses)) {
            return;
        }
        try {
            identity.setKeyUses(needed);
        } catch (DataDirectoryException e) {
            // The file names more keys than are needed, which does no harm. The next call tries again.
            LOG.warn("{}", e.getMessage());
            return;
        }
        uses.earlier().stream()
                .map(KeyUses.Use::key)
                .distinct()
                .filter(key -> needed.uses().stream().noneMatch(use -> use.key().equals(key)))
                .forEach(key -> logUnneeded(key, needed.current()));
    }

    private void logUnneeded(String key, String current) {
        if (key.equals(KeyUses.NONE)) {
            LOG.info("All data in {} is encrypted with the key with the id {}", directory, current);
        } else {
            LOG.info("No file in {} needs the key with the id {} any more; you may remove it", directory, key);
        }
    }
}
