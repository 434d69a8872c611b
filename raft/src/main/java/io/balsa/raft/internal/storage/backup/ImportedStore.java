package io.balsa.raft.internal.storage.backup;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.storage.directory.DirectoryOfNewCluster;
import io.balsa.raft.internal.storage.directory.FormerGroup;
import io.balsa.raft.internal.storage.directory.GroupLayout;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.internal.storage.files.DiskSpace;
import io.balsa.raft.internal.storage.snapshot.FormerLog;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** An application's closed database, with which a new group begins. It counts as a former group whose log is empty. */
public final class ImportedStore implements FormerGroup {
    private final Path source;
    private final Map<Path, List<Long>> files;

    /**
     * @param target the data directory that gets it
     * @throws IllegalArgumentException if the source can't be a store
     */
    public ImportedStore(Path source, Path target) {
        this.source = source;
        this.files = sizesAndTimes();
        if (files.isEmpty()) {
            throw new IllegalArgumentException(
                    source + " is not a readable directory with files; name the one that the DiskState opens");
        }
        if (StoppedNode.ownerOf(source).isPresent()
                || StoppedNode.ownerOf(GroupLayout.logsOf(source)).isPresent()) {
            throw new IllegalArgumentException(source + " is a data directory of Balsa; use 'balsa recover' for it");
        }
        if (canonical(target).startsWith(canonical(source))) {
            throw new IllegalArgumentException(
                    source + " contains the new data directory " + target + "; choose one outside it");
        }
    }

    /** There was no entry, so this is the lowest possible one. */
    static SnapshotMetadata noEntryAt(long timeMillis) {
        return new SnapshotMetadata(1, 1, timeMillis, Configuration.of(List.of(NodeId.of(FormerLog.IMPORTED))));
    }

    /**
     * Creates the data directory of the only member of a new group, which is not on a host of many.
     *
     * @param timeMillis the group's time at its first entry
     */
    public static void createMember(
            Path source,
            long timeMillis,
            Path target,
            String clusterId,
            NodeId id,
            String address,
            EncryptionKeys keys) {
        ImportedStore store = new ImportedStore(source, target);
        SnapshotMetadata first = GenerationStart.after(noEntryAt(timeMillis), Configuration.of(Map.of(id, address)));
        DirectoryOfNewCluster.requireEmptyForImport(target);
        DirectoryOfNewCluster.create(target, clusterId, id, first, keys, output -> store.seed(target, first, output));
    }

    private static Path canonical(Path path) {
        try {
            return path.toFile().getCanonicalFile().toPath();
        } catch (IOException e) {
            throw new IllegalArgumentException("can't resolve " + path + ": " + e.getMessage(), e);
        }
    }

    private Map<Path, List<Long>> sizesAndTimes() {
        Map<Path, List<Long>> found = new TreeMap<>();
        DiskSpace.fileSizes(source)
                .forEach((file, size) ->
                        found.put(file, List.of(size, file.toFile().lastModified())));
        return found;
    }

    @Override
    public SnapshotMetadata last() {
        return noEntryAt(0);
    }

    @Override
    public void seed(Path directory, SnapshotMetadata first, OutputStream snapshot) throws IOException {
        GroupLayout.storeOf(directory).copyFrom(source);
        if (!files.equals(sizesAndTimes())) {
            throw new IOException(source + " has changed during the copy; close the database, and import it again");
        }
        new FormerLog.Writer(snapshot, FormerLog.IMPORTED, 0, 0, InputStream.nullInputStream()).finish(first);
    }
}
