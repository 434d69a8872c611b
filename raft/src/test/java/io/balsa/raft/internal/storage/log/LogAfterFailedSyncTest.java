package io.balsa.raft.internal.storage.log;

import static io.balsa.raft.internal.storage.Entries.entries;
import static io.balsa.raft.internal.storage.Entries.large;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.storage.ChildJvm;
import io.balsa.raft.internal.storage.KernelCache;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import io.balsa.testrules.TestSeeds;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A log that is opened after a sync failed. All its entries then count as durable, so they must survive the next power cut,
 * although the kernel counts pages as written that never reached the disk.
 */
@Tag("slow")
@Tag("random")
class LogAfterFailedSyncTest {
    private static final LogOptions SMALL = new LogOptions(16 << 10, 4096);

    @TempDir
    Path temporary;

    private final long seed = TestSeeds.seed();
    private final Random random = new Random(seed);

    @ParameterizedTest
    @EnumSource
    @Tag("case-28")
    void allEntriesSurviveAPowerCut(LogStorageKind kind) throws IOException {
        Path directory = temporary.resolve("log");
        KernelCache kernel = new KernelCache(directory, 64 << 10, random);
        SegmentedLogStorage.create(directory, kernel);
        long acknowledged = 0;
        int failures = 0;
        // Chronicle takes long to open.
        int lives = kind == LogStorageKind.CHRONICLE ? 10 : 40;
        for (int life = 0; life < lives; life++) {
            String context = "seed %d, life %d".formatted(seed, life);
            kernel.failSyncsOf(file -> false);
            if (random.nextInt(4) == 0) {
                failSyncsOfSomeFiles(kernel);
            }
            try (SegmentedLogStorage log = LogKinds.open(kind, directory, SMALL, kernel)) {
                List<LogEntry> found = all(log);
                assertThat(log.lastIndex()).as(context).isGreaterThanOrEqualTo(acknowledged);
                Path image = temporary.resolve("image-" + life);
                kernel.powerCut(image);
                assertThat(LogImages.recover(image)).as(context).isEqualTo(found);

                acknowledged = log.lastIndex();
                int failsAt = random.nextInt(20);
                for (int step = 0; step < 30; step++) {
                    if (step == failsAt) {
                        failSyncsOfSomeFiles(kernel);
                    }
                    acknowledged = doAnything(log, acknowledged);
                }
            } catch (StorageException e) {
                assertThat(e).as(context).hasMessageContaining("Input/output error");
                failures++;
            }
        }
        assertThat(failures).isPositive();
    }

    private void failSyncsOfSomeFiles(KernelCache kernel) {
        boolean ofMark = random.nextBoolean();
        kernel.failSyncsOf(file -> file.getFileName().toString().startsWith(SegmentFiles.MARK) == ofMark);
    }

    /** Returns the index of the last acknowledged entry. */
    private long doAnything(SegmentedLogStorage log, long acknowledged) {
        switch (random.nextInt(8)) {
            case 0 -> log.idle();
            case 1, 2 -> {
                log.sync();
                return log.lastIndex();
            }
            case 3 -> {
                if (log.lastIndex() >= log.firstIndex()) {
                    log.truncatePrefix(
                            log.firstIndex() + random.nextInt((int) (log.lastIndex() - log.firstIndex() + 1)));
                    return log.lastIndex();
                }
            }
            default -> log.append(entries(log.lastIndex() + 1, 1 + random.nextInt(60), 1));
        }
        return acknowledged;
    }

    private static List<LogEntry> all(SegmentedLogStorage log) {
        return log.lastIndex() < log.firstIndex()
                ? List.of()
                : log.read(log.firstIndex(), log.lastIndex(), Long.MAX_VALUE);
    }

    /** The same with a real kernel: an ext4 file system on a disk that becomes full when it is written to. */
    @ParameterizedTest
    @EnumSource(names = {"SEGMENT_CACHED", "CHRONICLE"})
    @Tag("case-28")
    void allEntriesSurviveAPowerCutOfARealFileSystem(LogStorageKind kind) throws Exception {
        assumeTrue(
                isPossible(
                        "test -e /dev/loop-control && command -v perl mkfs.ext4 && unshare --mount mount -t tmpfs none /mnt"),
                "a disk that fails needs root, loop devices, mkfs.ext4 and perl");
        try (ChildJvm child = ChildJvm.start(
                List.of("unshare", "--mount"),
                kind == LogStorageKind.CHRONICLE ? RuntimeFlags.needed() : List.of(),
                RealDisk.class,
                temporary.toString(),
                kind.name())) {
            ChildJvm.Ended ended = child.await();
            assertThat(ended.exitCode()).as(ended.output()).isZero();
            assertThat(ended.output()).contains("failed: cannot sync").contains("the log survives");
        }
    }

    private static boolean isPossible(String script) throws IOException, InterruptedException {
        Process process = shell(script);
        process.getInputStream().readAllBytes();
        return process.waitFor() == 0;
    }

    private static Process shell(String script) throws IOException {
        return new ProcessBuilder("sh", "-c", "PATH=$PATH:/usr/sbin:/sbin; set -e; " + script)
                .redirectErrorStream(true)
                .start();
    }

    /** Runs in a mount namespace of its own, so its mounts disappear with it. */
    static final class RealDisk {
        /** FS_IOC_SHUTDOWN, which writes nothing more. */
        private static final String POWER_OFF =
                "perl -e 'open(my $f, q{<}, q{disk}) or die; my $how = pack(q{L}, 2); ioctl($f, 0x8004587d, $how) or die'";

        private final Path directory;
        private final LogStorageKind kind;

        private RealDisk(Path directory, LogStorageKind kind) {
            this.directory = directory;
            this.kind = kind;
        }

        public static void main(String[] arguments) throws Exception {
            new RealDisk(Path.of(arguments[0]), LogStorageKind.valueOf(arguments[1])).run();
        }

        private void run() throws Exception {
            run("mkdir space disk; mount -t tmpfs -o size=32m none space; truncate -s 256M space/image;"
                    + " mkfs.ext4 -q -F -O ^has_journal space/image; mount -o loop space/image disk");
            SegmentedLogStorage.create(directory.resolve("disk/log"));
            try (SegmentedLogStorage log = open()) {
                append(log, 5);
            }
            run("sync -f disk");
            try (SegmentedLogStorage log = open()) {
                fillSpace();
                append(log, 100);
            } catch (StorageException e) {
                System.out.println("failed: " + e.getMessage());
            }
            Files.delete(directory.resolve("space/filler"));
            List<LogEntry> found;
            try (SegmentedLogStorage log = open()) {
                found = all(log);
            }
            run(POWER_OFF + "; umount disk; mount -o loop space/image disk");
            try (SegmentedLogStorage log = open()) {
                System.out.println(
                        all(log).equals(found)
                                ? "the log survives"
                                : "of " + found.size() + " entries only " + all(log).size() + " survive");
            }
        }

        private SegmentedLogStorage open() {
            return LogKinds.open(kind, directory.resolve("disk/log"), LogOptions.DEFAULT, Syncer.DISK);
        }

        private static void append(SegmentedLogStorage log, int count) {
            for (int i = 0; i < count; i++) {
                log.append(List.of(large(log.lastIndex() + 1, 1, 20_000)));
            }
            log.sync();
        }

        private void fillSpace() throws IOException {
            byte[] page = new byte[4096];
            try (OutputStream filler = Files.newOutputStream(directory.resolve("space/filler"))) {
                while (true) {
                    filler.write(page);
                }
            } catch (IOException full) {
                System.out.println("the disk behind the file system: " + full.getMessage());
            }
        }

        private void run(String script) throws IOException, InterruptedException {
            Process process = shell("cd '" + directory + "'; " + script);
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IOException(script + ": " + output);
            }
        }
    }
}
