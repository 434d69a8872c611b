package io.balsa.raft;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.DataDirectoryException.Reason;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.CatalogEntry;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.port.storage.DiskFullException;
import io.balsa.raft.internal.storage.directory.GroupFiles;
import io.balsa.raft.internal.storage.directory.GroupLayout;
import io.balsa.raft.internal.storage.directory.StoppedHost;
import io.balsa.raft.port.StorageException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** Reports corrupt or missing data of a host together with its remedy. */
final class HostDamage {
    private HostDamage() {}

    /**
     * Rejects a directory that has replicas, but no shared log. With a new log the host would pass for a new disk, whose replicas have
     * forgotten what they acknowledged.
     */
    static void requireSharedLog(Path host) {
        if (GroupFiles.entriesWithoutLog(host).stream()
                .anyMatch(entry -> CatalogEntry.decode(entry).replica().isPresent())) {
            throw new DataDirectoryException(
                    Reason.DAMAGED,
                    "data directory " + host + " has replicas, but their log in " + GroupLayout.logsOf(host)
                            + " is missing; mount it or move it back");
        }
    }

    /** For data that all replicas of the host need. */
    static String remedy(NodeId host, Path directory) {
        return "set the whole directory aside with " + StoppedHost.discardCommand(directory) + ", "
                + HostsView.wayBack(host) + ". Groups without a majority on other hosts need a backup";
    }

    /** Adds the remedy to a failure that is about the data. A full disk, a missing key or a denied permission is no reason to give that up. */
    static RuntimeException withRemedy(RuntimeException failure, String remedy) {
        if (Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof DiskFullException || cause instanceof AccessDeniedException)) {
            return failure;
        }
        String message = failure.getMessage() + ". If the data is corrupt or lost, " + remedy;
        if (failure instanceof DataDirectoryException directory
                && (directory.reason() == Reason.DAMAGED || directory.reason() == Reason.OTHER_LOG)) {
            return new DataDirectoryException(directory.reason(), message, failure);
        }
        return failure instanceof StorageException ? new StorageException(message, failure) : failure;
    }
}
