package io.balsa.statemachine.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Among the tests of the server, whose JSON parser reads the lines. */
class AuditLogTest {
    private static final Demand PUT = new Demand("kv put", "orders/1", Set.of(Right.WRITE));
    private static final Demand GET = new Demand("kv get", "orders/1", Set.of(Right.READ, Right.WRITE));
    private static final Demand RENEW = new Demand("lock renew", "orders", Set.of(Right.LOCK));

    @TempDir
    private Path directory;

    /** A disk in memory that can be slow or full. */
    private static final class Disk implements AuditStore {
        @SuppressWarnings("JdkObsolete") // Written and read by two threads.
        private final StringBuffer text = new StringBuffer();

        private final CountDownLatch isQuick = new CountDownLatch(1);
        private final CountDownLatch isAsked = new CountDownLatch(1);
        private volatile boolean isFull;

        @Override
        public void append(ByteBuffer lines) throws IOException {
            isAsked.countDown();
            try {
                isQuick.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            if (isFull) {
                throw new IOException("No space left on device");
            }
            text.append(StandardCharsets.UTF_8.decode(lines));
        }

        @Override
        public void close() {}

        private List<Map<String, Object>> lines() {
            return text.toString().lines().map(Cli::parseJson).toList();
        }
    }

    private static AccessEvent event(String user, Demand demand, String result) {
        return new AccessEvent(user, "10.0.0.7", demand, result);
    }

    private Path file() {
        return directory.resolve("logs/audit.log");
    }

    private AuditLog open(boolean reads) {
        return AuditLog.open(file(), reads, 64 << 20, 3);
    }

    @Test
    void aLineSaysWhoAskedForWhatFromWhereAndWithWhichResult() throws IOException {
        Instant before = Instant.now().minusSeconds(1);
        try (AuditLog log = open(false)) {
            log.answered(event("alice", PUT, "done"));
            log.answered(event("", GET, "denied"));
        }
        Path file = file();
        List<Map<String, Object>> lines =
                Files.readAllLines(file).stream().map(Cli::parseJson).toList();
        assertThat(lines).hasSize(2);
        assertThat(lines.get(0))
                .containsEntry("user", "alice")
                .containsEntry("host", "10.0.0.7")
                .containsEntry("operation", "kv put")
                .containsEntry("name", "orders/1")
                .containsEntry("result", "done");
        assertThat(Instant.parse((String) lines.get(0).get("time"))).isAfter(before);
        assertThat(lines.get(1)).containsEntry("user", "").containsEntry("result", "denied");
        assertOnlyForOwner(file);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions")
    void anExistingFileIsContinuedAndClosedToOtherUsers() throws IOException {
        Path file = file();
        Files.createDirectory(file.getParent());
        Files.writeString(file, "{}\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        try (AuditLog log = open(false)) {
            log.answered(event("alice", PUT, "done"));
        }
        assertThat(Files.readAllLines(file)).hasSize(2).startsWith("{}");
        assertOnlyForOwner(file);
    }

    @Test
    void hearsOfChangesAndOfReadsIfAsked() {
        try (AuditLog changes = open(false)) {
            assertThat(changes.wants(PUT)).isTrue();
            assertThat(changes.wants(GET)).isFalse();
            assertThat(changes.wants(RENEW)).isFalse();
        }
        try (AuditLog all = open(true)) {
            assertThat(List.of(PUT, GET, RENEW)).allMatch(all::wants);
        }
        try (AuditLog none = AuditLog.disabled()) {
            assertThat(List.of(PUT, GET, RENEW)).noneMatch(none::wants);
            none.answered(event("alice", PUT, "denied"));
        }
    }

    @Test
    void aNameCannotAddALineOrHideAPartOfOne() {
        Disk disk = new Disk();
        disk.isQuick.countDown();
        String name = "a\"}\n{\"user\":\"root\"}\r\u001b[2K\u0085\u202e\u2028\ud800\\";
        try (AuditLog log = new AuditLog(Optional.of(disk), false, 10)) {
            log.answered(event(name, new Demand("kv put", name, Set.of(Right.WRITE)), "done"));
            log.answered(event("long", new Demand("kv put", "x".repeat(1 << 20), Set.of(Right.WRITE)), "done"));
        }
        assertThat(disk.text.toString()).matches("[\\x20-\\x7e\\n…]*");
        assertThat(disk.lines()).hasSize(2);
        assertThat(disk.lines().get(0)).containsEntry("user", name).containsEntry("name", name);
        assertThat(disk.text).hasSizeLessThan(3_000);
    }

    @Test
    void aSlowDiskDelaysNoRequestAndALineSaysHowManyEventsAreMissing() throws InterruptedException {
        Disk disk = new Disk();
        try (AuditLog log = new AuditLog(Optional.of(disk), false, 10)) {
            log.answered(event("first", PUT, "done"));
            disk.isAsked.await();
            for (int i = 0; i < 25; i++) {
                log.answered(event("u" + i, PUT, "done"));
            }
            disk.isQuick.countDown();
        }
        assertThat(disk.lines()).hasSize(1 + 1 + 10);
        assertThat(disk.lines().get(1)).containsEntry("missingEvents", 15);
        assertThat(disk.lines().get(11)).containsEntry("user", "u9");
    }

    @Test
    void longNamesThatWaitForASlowDiskAreBoundedInSize() throws InterruptedException {
        Disk disk = new Disk();
        try (AuditLog log = new AuditLog(Optional.of(disk), false, 8_192)) {
            log.answered(event("first", PUT, "done"));
            disk.isAsked.await();
            String name = "x".repeat(1_024);
            for (int i = 0; i < AuditLog.MAX_WAITING_CHARS / (2L * name.length()) + 7; i++) {
                log.answered(event(name, new Demand("kv put", name, Set.of(Right.WRITE)), "done"));
            }
            long missing = log.missingEvents();
            disk.isQuick.countDown();
            assertThat(missing).isEqualTo(7);
        }
    }

    @Test
    void afterAFullDiskALineSaysHowManyEventsAreMissing() {
        Disk disk = new Disk();
        disk.isQuick.countDown();
        disk.isFull = true;
        try (AuditLog log = new AuditLog(Optional.of(disk), false, 10)) {
            for (int i = 0; i < 5; i++) {
                log.answered(event("u" + i, PUT, "done"));
            }
            await().atMost(JarProcess.PATIENCE).until(() -> log.missingEvents() == 5);
            disk.isFull = false;
            // Without a further event.
            await().atMost(JarProcess.PATIENCE).until(() -> !disk.lines().isEmpty());
        }
        assertThat(disk.lines()).singleElement().satisfies(line -> assertThat(line)
                .containsEntry("missingEvents", 5));
    }

    @Test
    void fullFilesAreKeptUpToALimit() throws IOException {
        Path file = directory.resolve("a.log");
        try (AuditFile log = AuditFile.open(file, 10, 2)) {
            for (String line : List.of("first\n", "second\n", "third\n", "4\n", "fifth\n")) {
                log.append(ByteBuffer.wrap(line.getBytes(StandardCharsets.UTF_8)));
            }
        }
        assertThat(file).hasContent("fifth\n");
        assertThat(directory.resolve("a.log.1")).hasContent("third\n4\n");
        assertThat(directory.resolve("a.log.2")).hasContent("second\n");
        assertThat(directory.resolve("a.log.3")).doesNotExist();
        assertOnlyForOwner(file);
    }

    @Test
    void twoNodesCannotWriteOneFile() {
        try (AuditLog first = open(false)) {
            assertThat(first.wants(PUT)).isTrue();
            assertThatThrownBy(() -> open(false))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("another node writes this file");
        }
    }

    private static void assertOnlyForOwner(Path file) throws IOException {
        if (!OS.WINDOWS.isCurrentOs()) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        }
    }
}
