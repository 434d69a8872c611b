package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.internal.platform.files.PortableNames;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import java.nio.file.Path;
import java.util.Optional;

/** Where an application's groups keep their data, for the members and for the tools that restore them. */
public final class GroupLayout {
    /** The name of the group of a {@code RaftGroup}, on connections and in its store's position. */
    public static final String ONLY_GROUP = "only";

    private static final String PREFIX = "group-";

    private GroupLayout() {}

    /** The directory of the log that the groups of a host share. */
    public static Path logsOf(Path host) {
        return host.resolve("logs");
    }

    /** The data directory of one group of a host. */
    public static Path directoryOf(Path host, String group) {
        return PortableNames.resolve(host, PREFIX, group, "");
    }

    /** The group whose data directory would have this name. */
    static Optional<String> groupOf(String fileName) {
        return Optional.of(fileName)
                .filter(name -> name.startsWith(PREFIX))
                .map(name -> PortableNames.nameOf(name.substring(PREFIX.length())))
                .filter(group -> group.matches("[A-Za-z0-9._-]{1,64}"));
    }

    /** The directories of a state on disk, below the data directory of its group. */
    public static StoreDirectory storeOf(Path directory) {
        return new StoreDirectory(directory.resolve("state"), Syncer.DISK);
    }

    /**
     * What a store's position says that it belongs to.
     *
     * @param group empty for that of a {@code RaftGroup}
     */
    public static String storeOwner(String clusterId, String group) {
        return clusterId + "/" + (group.isEmpty() ? ONLY_GROUP : group);
    }
}
