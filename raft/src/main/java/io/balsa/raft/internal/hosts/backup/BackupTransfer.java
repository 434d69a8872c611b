package io.balsa.raft.internal.hosts.backup;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.internal.group.BackupNotesService;
import io.balsa.raft.internal.hosts.catalog.GroupDefinition;
import io.balsa.raft.internal.hosts.catalog.ReplicaService;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.raft.internal.storage.backup.BackupWriter;
import io.balsa.raft.internal.storage.backup.FormerBackups;
import io.balsa.raft.internal.storage.backup.MemberNotes;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Reads a snapshot of a running node, chunk by chunk, and writes it to a backup. */
public final class BackupTransfer {
    /** The node may have to write a large snapshot before it answers. If it dies meanwhile, the connection ends much earlier. */
    public static final long ANSWER_MILLIS = 600_000;

    private static final Duration BACKOFF = Duration.ofMillis(100);

    private BackupTransfer() {}

    /** A node sent no whole snapshot. */
    public static final class NotSentException extends IOException {
        private static final long serialVersionUID = 1L;

        private final boolean lacksLeader;

        public NotSentException(String reason) {
            this(reason, false);
        }

        public NotSentException(String reason, boolean lacksLeader) {
            super(reason);
            this.lacksLeader = lacksLeader;
        }

        /** Whether an election may remove the cause. */
        public boolean lacksLeader() {
            return lacksLeader;
        }
    }

    /** Asks the members of a group for a backup, one after the other. */
    public interface Attempt {
        BackupFile run() throws IOException;
    }

    /** Repeats an attempt while the group has no leader, as after a start or a failover. */
    public static BackupFile throughElection(Duration timeout, Attempt attempt) throws IOException {
        long beganNanos = SystemClock.INSTANCE.nanoTime();
        while (true) {
            try {
                return attempt.run();
            } catch (NotSentException e) {
                if (!e.lacksLeader()
                        || SystemClock.INSTANCE.nanosSince(beganNanos) >= timeout.toNanos()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(BACKOFF.toNanos());
            }
        }
    }

    /** Saves the state of a coordination node, and blocks until the file is complete. */
    public static BackupFile save(RaftService node, Path file, EncryptionKeys keys) throws IOException {
        return save(node, Optional.empty(), file, keys, Optional.empty());
    }

    /**
     * The same for an application's group.
     *
     * @param group empty unless the node is a host of many groups
     * @param formerBackups see {@link BackupWriter#publish(Optional)}
     */
    public static BackupFile saveGroup(
            RaftService node, String group, Path file, EncryptionKeys keys, Optional<FormerBackups> formerBackups)
            throws IOException {
        return save(node, Optional.of(group), file, keys, formerBackups);
    }

    /** The warning for the operator who has saved a backup that its state may be unable to read. */
    public static Optional<String> warningOf(BackupFile backup) {
        return Optional.of(backup.origin().notes().warning())
                .filter(warning -> !warning.isEmpty())
                .map(warning -> "the backup has all that writeState wrote, but a restore may lose data: " + warning);
    }

    private static BackupFile save(
            RaftService node,
            Optional<String> ofApplication,
            Path file,
            EncryptionKeys keys,
            Optional<FormerBackups> formerBackups)
            throws IOException {
        String group = ofApplication.orElse("");
        NodeStatus status = status(node).status();
        ClientResponse.SnapshotPart first =
                partOf(node.submit(ClientRequest.SnapshotPart.FIRST).join());
        BackupFile.Origin origin = new BackupFile.Origin(
                status.clusterId(),
                status.id().name(),
                SystemClock.INSTANCE.timeOfDay().truncatedTo(ChronoUnit.SECONDS).toString(),
                group,
                group.isEmpty() ? "" : catalogEntry(node),
                ofApplication.isPresent() ? notes(node, first.index()) : MemberNotes.NONE);
        try (BackupWriter writer = new BackupWriter(file, origin, keys)) {
            writer.copy(new Chunks(node, first));
            return writer.publish(formerBackups);
        } catch (DamagedRecordException damage) {
            throw new NotSentException("what it sent is damaged: " + damage.getMessage());
        }
    }

    /**
     * Empty from a node with only one group. That rejects the request, or passes it to the application as a query,
     * which may respond with anything.
     */
    private static String catalogEntry(RaftService node) throws NotSentException {
        ClientResponse response = node.submit(
                        new ClientRequest.ForPart(ReplicaService.DEFINITION, new byte[0], false, ANSWER_MILLIS))
                .join();
        if (response instanceof ClientResponse.Answer answer) {
            return GroupDefinition.isIn(answer.answer()) ? Base64.getEncoder().encodeToString(answer.answer()) : "";
        } else if (response instanceof ClientResponse.Invalid) {
            return "";
        }
        throw new NotSentException(reasonOf(response));
    }

    private static MemberNotes notes(RaftService node, long index) throws NotSentException {
        return switch (node.submit(BackupNotesService.request(index, ANSWER_MILLIS))
                .join()) {
            case ClientResponse.Answer answer -> MemberNotes.decode(answer.answer());
            case ClientResponse other -> throw new NotSentException(reasonOf(other));
        };
    }

    /** The bytes that a node sends. */
    private static final class Chunks extends InputStream {
        private final ChunkWindow window;
        private final long sizeBytes;
        private ByteArrayInputStream chunk;
        private long offset;

        Chunks(RaftService node, ClientResponse.SnapshotPart first) {
            window = new ChunkWindow(node, first);
            sizeBytes = first.sizeBytes();
            take(first);
        }

        private void take(ClientResponse.SnapshotPart part) {
            chunk = new ByteArrayInputStream(part.data());
            offset += part.data().length;
        }

        private InputStream current() throws NotSentException {
            if (chunk.available() == 0 && offset < sizeBytes) {
                ClientResponse.SnapshotPart part = partOf(window.next());
                if (part.data().length == 0 || part.sizeBytes() != sizeBytes) {
                    throw new NotSentException("the snapshot changed while it was sent");
                }
                take(part);
            }
            return chunk;
        }

        @Override
        public int read() throws IOException {
            return current().read();
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            return current().read(target, from, length);
        }
    }

    /** Fails if the node does not serve. */
    public static ClientResponse.Status status(RaftService node) throws NotSentException {
        ClientResponse response = node.submit(new ClientRequest.Status()).join();
        if (response instanceof ClientResponse.Status answered) {
            Optional<Exclusion> exclusion = answered.status().exclusion();
            if (exclusion.isPresent()) {
                throw new NotSentException(exclusion.get().detail());
            }
            return answered;
        }
        throw new NotSentException(reasonOf(response));
    }

    private static ClientResponse.SnapshotPart partOf(ClientResponse response) throws NotSentException {
        if (response instanceof ClientResponse.SnapshotPart part) {
            return part;
        }
        throw new NotSentException(reasonOf(response), response instanceof ClientResponse.NotLeader);
    }

    private static String reasonOf(ClientResponse response) {
        if (response instanceof ClientResponse.Denied denied) {
            // The other nodes know the same users.
            throw new AccessDeniedException("the backup was refused: " + denied.reason());
        }
        if (response instanceof ClientResponse.Unavailable unavailable) {
            return unavailable.reason();
        } else if (response instanceof ClientResponse.Invalid invalid) {
            return invalid.reason();
        } else if (response instanceof ClientResponse.Busy) {
            return "this node has too many requests";
        } else if (response instanceof ClientResponse.NotLeader || response instanceof ClientResponse.ReadTimedOut) {
            return "this node reaches no leader, so it can't know what was acknowledged; if most nodes are lost for good, see"
                    + " balsa recover";
        }
        return "answered " + response.getClass().getSimpleName();
    }
}
