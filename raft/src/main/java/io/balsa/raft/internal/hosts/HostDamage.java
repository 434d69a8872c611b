package io.balsa.raft.internal.hosts;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.DataDirectoryException.Reason;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.CatalogEntry;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.storage.directory.GroupFiles;
import io.balsa.raft.internal.storage.directory.GroupLayout;
import io.balsa.raft.internal.storage.directory.StoppedHost;
import java.nio.file.Path;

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
}
