package io.balsa.raft.internal.storage.store;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Notices that an open store has lost all its files. Only the application knows whether it needs a single one, and a
 * store that has never had any keeps its data elsewhere. Thread-safe.
 */
public final class StoreLoss {
    private final StoreDirectory directory;
    /** The store's files when it last had any, and was not lost. Guarded by this. */
    private Set<String> known = Set.of();

    private volatile boolean isLost;

    public StoreLoss(StoreDirectory directory) {
        this.directory = directory;
    }

    /** Reads the store's directory. */
    public synchronized void update() {
        Set<String> names = listNames();
        if (names.isEmpty()) {
            // The second listing covers an install that has just finished.
            isLost = isLost
                    || (!known.isEmpty()
                            && !directory.isInstalling()
                            && listNames().isEmpty());
        } else if (!isLost || !Collections.disjoint(names, known)) {
            // A lost store goes on writing new files, which replace none of the former ones.
            known = names;
            isLost = false;
        }
    }

    private Set<String> listNames() {
        String[] names = directory.store().toFile().list();
        if (names != null) {
            return Set.copyOf(List.of(names));
        }
        // Any other failure is no evidence of a change.
        return isLost || Files.notExists(directory.store()) ? Set.of() : known;
    }

    /** The store's directory, if the last update found it lost. */
    public Optional<Path> lost() {
        return isLost ? Optional.of(directory.store()) : Optional.empty();
    }
}
