package io.balsa.raft.internal.hosts.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.hosts.catalog.ReplicaService;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.raft.internal.storage.backup.MemberNotes;
import io.balsa.raft.internal.storage.snapshot.SnapshotEncoder;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.testrules.TestTimeouts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A backup appears under its name only when all of it has come. */
class BackupTransferTest {
    private static final NodeId NODE = NodeId.of("n1");
    private static final int PART = 1_000;

    @TempDir
    Path temporary;

    private final ByteArrayOutputStream snapshot = new ByteArrayOutputStream();

    @BeforeEach
    void writeSnapshot() throws IOException {
        SnapshotEncoder encoder =
                new SnapshotEncoder(new SnapshotMetadata(7, 2, 3, Configuration.of(List.of(NODE))), snapshot);
        encoder.write(new byte[5 * PART]);
        encoder.finish();
    }

    private static ClientResponse status() {
        return new ClientResponse.Status(new NodeStatus(
                "orders",
                NODE,
                Role.LEADER,
                2,
                Optional.empty(),
                Configuration.of(List.of(NODE)),
                7,
                7,
                0,
                1,
                7,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
    }

    /** A node that sends these bytes as its snapshot. */
    private static RaftService sending(byte[] bytes) {
        return request -> {
            ClientResponse response = status();
            if (request instanceof ClientRequest.SnapshotPart part) {
                int from = (int) part.offset();
                response = new ClientResponse.SnapshotPart(
                        7, bytes.length, Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + PART)));
            }
            return CompletableFuture.completedFuture(response);
        };
    }

    @Test
    void theBackupFromANodeWithOneGroupHasNoDefinition() throws IOException {
        for (ClientResponse response : List.of(
                new ClientResponse.Invalid("no such part"), new ClientResponse.Answer(7, new byte[] {1, 2}, false))) {
            ClientResponse notes = new ClientResponse.Answer(0, MemberNotes.NONE.encode());
            RaftService node = request -> request instanceof ClientRequest.ForPart forPart
                    ? CompletableFuture.completedFuture(
                            forPart.part().equals(ReplicaService.DEFINITION) ? response : notes)
                    : sending(snapshot.toByteArray()).submit(request);
            BackupFile saved = BackupTransfer.saveGroup(
                    node, "a", temporary.resolve("backup"), EncryptionKeys.NONE, Optional.empty());
            assertThat(saved.origin().catalogEntry()).isEmpty();
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions")
    void aWholeBackupIsForItsOwnerOnly() throws Exception {
        Path file = temporary.resolve("backup");
        BackupFile saved = BackupTransfer.save(sending(snapshot.toByteArray()), file, EncryptionKeys.NONE);
        assertThat(saved.metadata().index()).isEqualTo(7);
        assertThat(BackupFile.open(file).origin()).isEqualTo(saved.origin());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(temporary.toFile().list()).containsExactly("backup");
    }

    @Test
    void aDamagedSnapshotReplacesNoEarlierBackup() throws Exception {
        Path file = temporary.resolve("backup");
        BackupTransfer.save(sending(snapshot.toByteArray()), file, EncryptionKeys.NONE);
        byte[] earlier = Files.readAllBytes(file);
        byte[] damaged = snapshot.toByteArray();
        damaged[2 * PART] ^= 1;
        assertThatThrownBy(() -> BackupTransfer.save(sending(damaged), file, EncryptionKeys.NONE))
                .hasMessageContaining("is damaged");
        assertThat(file).hasBinaryContent(earlier);
        assertThat(temporary.toFile().list()).containsExactly("backup");
    }

    @Test
    void aBackupWaitsForAnElectionUntilItsTimeout() throws Exception {
        AtomicInteger rejections = new AtomicInteger(3);
        RaftService electing =
                request -> request instanceof ClientRequest.SnapshotPart && rejections.getAndDecrement() > 0
                        ? CompletableFuture.completedFuture(new ClientResponse.NotLeader(Optional.empty()))
                        : sending(snapshot.toByteArray()).submit(request);
        BackupTransfer.Attempt attempt =
                () -> BackupTransfer.save(electing, temporary.resolve("backup"), EncryptionKeys.NONE);

        assertThatThrownBy(() -> BackupTransfer.throughElection(Duration.ZERO, attempt))
                .hasMessageContaining("reaches no leader");
        assertThat(BackupTransfer.throughElection(TestTimeouts.DEFAULT, attempt)
                        .metadata()
                        .index())
                .isEqualTo(7);
    }
}
