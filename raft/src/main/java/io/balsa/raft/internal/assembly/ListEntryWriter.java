package io.balsa.raft.internal.assembly;

import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.storage.metadata.OwnListEntry;
import io.balsa.raft.port.Exclusion;
import java.nio.file.Path;
import java.util.Optional;

/** Keeps the {@link OwnListEntry} of a running node up to date. Thread-safe. */
final class ListEntryWriter implements AutoCloseable {
    private final Path directory;
    private final RaftNode node;
    private final HostAndPort address;
    private final boolean isListedAsVoter;
    private Optional<OwnListEntry> stored;
    private boolean isClosed;

    ListEntryWriter(Path directory, RaftNode node, HostAndPort address, boolean isListedAsVoter) {
        this.directory = directory;
        this.node = node;
        this.address = address;
        this.isListedAsVoter = isListedAsVoter;
        this.stored = OwnListEntry.read(directory, node.id().name());
    }

    synchronized void update() {
        boolean isExcluded = node.exclusion()
                .filter(why -> why.reason() != Exclusion.Reason.WAITING)
                .isPresent();
        OwnListEntry current = new OwnListEntry(
                node.id().name(),
                address,
                !isExcluded && (isListedAsVoter || node.members().isVoter(node.id())));
        if (!isClosed && !stored.equals(Optional.of(current))) {
            stored = Optional.of(current);
            current.write(directory);
        }
    }

    @Override
    public synchronized void close() {
        update();
        isClosed = true;
    }
}
