package io.balsa.raft.internal.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.storage.DiskFullException;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.files.DiskSpace;
import io.balsa.raft.internal.storage.files.SpareCopies;
import io.balsa.raft.internal.storage.log.SharedGroupLogs;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.port.StorageException;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class ReplacedReplicasTest {
    private static final NodeId SELF = NodeId.of("n1");
    private static final long DISK_BYTES = 1L << 30;

    private final AtomicLong claimedBytes = new AtomicLong();
    private long usableBytes = DISK_BYTES;
    private Runnable beforeCopy = () -> {};
    private boolean copiesTakeSpace;
    private long seconds;
    private int replicas;
    private DataDirectory directory;
    private SharedGroupLogs logs;
    private ReplacedReplicas replaced;

    @TempDir
    Path host;

    @BeforeEach
    void open() {
        directory = DataDirectory.open(GroupLayout.logsOf(host), "shop", SELF);
        logs = directory.useKeys(EncryptionKeys.NONE).openSharedLogs();
        DiskSpace space = new DiskSpace(() -> DISK_BYTES, this::measureSpace, claimedBytes, SpareCopies.NONE);
        replaced =
                new ReplacedReplicas(host, logs, EncryptionKeys.NONE, space, () -> TimeUnit.SECONDS.toNanos(seconds));
    }

    private long measureSpace() {
        beforeCopy.run();
        return usableBytes - (copiesTakeSpace ? DiskSpace.sizeOf(host.resolve("replaced")) : 0);
    }

    @AfterEach
    void close() {
        logs.close();
        directory.close();
        assertThat(claimedBytes).hasValue(0);
    }

    /** Replicas are numbered from 1. */
    private void createReplica(String kind) throws IOException {
        logs.remove("a");
        Path path = host.resolve("group-a");
        try (DataDirectory own = DataDirectory.openOfGroup(path, "shop", SELF);
                LogStorage log = own.useKeys(EncryptionKeys.NONE).openLog(logs, "a")) {
            if (kind.equals("lost-snapshot")) {
                log.reset(10);
            } else {
                EntryType type = kind.endsWith("idle") ? EntryType.NO_OP : EntryType.COMMAND;
                log.append(List.of(new LogEntry(1, 1, type, 0, new byte[0])));
            }
            log.sync();
        }
        Files.writeString(path.resolve("number"), Integer.toString(++replicas));
        if (kind.endsWith("served")) {
            replaced.markServed("a");
        }
        if (kind.startsWith("corrupt")) {
            Files.writeString(path.resolve("node.properties"), "corrupt");
        }
    }

    private void replace(String kinds) throws IOException {
        for (String kind : kinds.split(" ", -1)) {
            createReplica(kind);
            replaced.add("a");
        }
    }

    private void assertKeeps(int earlier, int latest) {
        assertThat(host.resolve("replaced/group-a/earlier/group-a/number")).hasContent(Integer.toString(earlier));
        assertThat(host.resolve("replaced/group-a/latest/group-a/number")).hasContent(Integer.toString(latest));
    }

    @ParameterizedTest
    @CsvSource({
        "used used, 1",
        "used used used, 2",
        "used used idle idle, 2",
        "used idle idle used, 1",
        "idle idle idle, 1",
        "used corrupt idle, 2",
        "used corrupt-idle idle, 2",
        "used lost-snapshot idle, 2"
    })
    void keepsTheLastReplicaAndTheLastUsedOneBeforeIt(String kinds, int earlier) throws IOException {
        replace(kinds);
        assertKeeps(earlier, replicas);
    }

    @ParameterizedTest
    @CsvSource({
        "used used used used used, 1",
        "used corrupt lost-snapshot used idle, 1",
        "used served idle idle, 1",
        "used served used used used, 2",
        "served served corrupt-served used used used, 3"
    })
    void onlyAReplicaThatHasServedDisplacesTheOldest(String kinds, String oldest) throws IOException {
        replace(kinds);
        assertThat(host.resolve("replaced/group-a/oldest/group-a/number")).hasContent(oldest);
    }

    @Test
    void aReplicaThatHasServedIsAlsoKeptUnderAnEscapedName() throws IOException {
        replace("used served used");
        Path earlier = host.resolve("replaced/group-a/earlier");
        Files.move(earlier.resolve("group-a"), earlier.resolve("group-a+0"));
        replace("used");
        assertThat(host.resolve("replaced/group-a/oldest/group-a+0/number")).hasContent("2");
    }

    @Test
    void aFullDiskChangesNothingAndIsReportedAndRetriedWithBackoff() throws IOException {
        replace("used used");
        createReplica("used");
        replaced.checkSpace("a");
        usableBytes = 1000;
        assertThatThrownBy(() -> replaced.checkSpace("a")).isInstanceOf(DiskFullException.class);
        for (seconds = 0; seconds < 3; seconds++) {
            usableBytes = seconds < 2 ? 1000 : DISK_BYTES;
            assertThatThrownBy(() -> replaced.add("a")).isInstanceOf(DiskFullException.class);
        }
        assertKeeps(1, 2);
        assertThat(replaced.problems(SELF).toString()).contains("n1", "'a'", "not enough disk space", "free twice");

        replaced.add("a");
        assertKeeps(2, 3);
        assertThat(replaced.problems(SELF)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "used served served, 0, true, '', oldest earlier latest",
        "used served served, 0.5, true, '', earlier latest",
        "used served served, 1.5, true, '', latest",
        "used served served, 2.5, true, '', oldest earlier latest",
        "used served served, 0.5, false, '', oldest earlier latest",
        "used served served, 0.5, true, oldest, oldest latest",
        "used served used, 1.5, true, '', earlier",
        "used used used, 1.5, true, '', oldest"
    })
    void copiesGiveWayOnlyIfThatHelpsAGroupThatServes(
            String kinds, double missingCopies, boolean serves, String source, String left) throws IOException {
        replace(kinds);
        copiesTakeSpace = true;
        Path copies = host.resolve("replaced/group-a");
        replaced.pin(copies.resolve(source));
        long missingBytes = (long) (missingCopies * DiskSpace.sizeOf(copies.resolve("latest")));
        replaced.spareOf("a", () -> serves).free(measureSpace() + missingBytes);
        assertThat(copies.toFile().list()).containsExactlyInAnyOrder(left.split(" ", -1));
    }

    @Test
    void aCopyStaysIfOnlyItsHardLinksMakeItLookLargeEnough() throws IOException {
        replace("used served");
        Path earlier = host.resolve("replaced/group-a/earlier");
        Path table = Files.write(earlier.resolve("table"), new byte[1000]);
        long bytes = DiskSpace.sizeOf(earlier);
        Files.createLink(earlier.resolve("table-of-checkpoint"), table);
        SpareCopies spare = replaced.spareOf("a", () -> true);

        spare.free(usableBytes + bytes + 1);
        assertThat(earlier).exists();
        spare.free(usableBytes + bytes);
        assertThat(earlier).doesNotExist();
    }

    @Test
    void aPartialCopyIsDeletedAndGivingUpTheReplicaClearsTheProblem() throws IOException {
        replace("used");
        createReplica("used");
        beforeCopy = () -> {
            try {
                StoreDirectory.delete(host.resolve("group-a"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        assertThatThrownBy(() -> replaced.add("a")).isInstanceOf(StorageException.class);
        assertThat(host.resolve("replaced/group-a").toFile().list()).containsExactly("earlier");

        seconds++;
        replaced.add("a");
        assertThat(replaced.problems(SELF)).isEmpty();
    }
}
