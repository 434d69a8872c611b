package io.balsa.raft.internal.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileSnapshotStorageTest extends SnapshotStorageContract {
    @TempDir
    Path temporary;

    private final IdentityHashMap<SnapshotStorage, Path> directories = new IdentityHashMap<>();

    @Override
    protected SnapshotStorage create() {
        return open(temporary.resolve("snapshots-" + directories.size()));
    }

    private SnapshotStorage open(Path directory) {
        SnapshotStorage opened = FileSnapshotStorage.open(directory);
        directories.put(opened, directory);
        return opened;
    }

    @Override
    protected SnapshotStorage reopen(SnapshotStorage opened) {
        opened.close();
        return open(directories.get(opened));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeSnapshotIsSyncedAsItGrowsUnlessCommandsWaitForIt(boolean commandsWait) throws IOException {
        List<Long> syncedSizes = new ArrayList<>();
        try (SnapshotStorage storage = FileSnapshotStorage.open(
                        temporary.resolve("large"), (channel, file) -> syncedSizes.add(channel.size()));
                SnapshotStorage.Writing writing = storage.write(metadata(20))) {
            if (commandsWait) {
                writing.deferSyncs();
            }
            writing.output().write(new byte[9 << 20]);
            assertThat(syncedSizes).hasSize(commandsWait ? 0 : 1);

            long size = writing.publish().sizeBytes();
            assertThat(syncedSizes).endsWith(size);
        }
    }

    /** Earlier versions named snapshots with the digits of the machine's language. */
    @ParameterizedTest
    @ValueSource(strings = {"ar-EG-u-nu-arab", "fa-IR-u-nu-arabext", "bn-BD-u-nu-beng"})
    @Tag("case-102")
    void readsSnapshotsWithTheDigitsOfOtherLanguages(String language) throws IOException {
        assumeTrue(
                "UTF-8".equals(System.getProperty("sun.jnu.encoding")),
                "Java encodes the names of files by the locale, which lacks these digits");
        Path directory = temporary.resolve("named");
        SnapshotDescription description;
        try (SnapshotStorage storage = FileSnapshotStorage.open(directory)) {
            description = write(storage, 20, 1000);
        }
        Path published = SnapshotFiles.published(directory, description.metadata());
        String name = String.format(Locale.forLanguageTag(language), "%020d-%d.snapshot", 20, 3);
        assertThat(published).hasFileName("00000000000000000020-3.snapshot");
        Files.move(published, directory.resolve(name));

        SnapshotReport report = new SnapshotVerifier(
                        directory, temporary.resolve("log"), Optional.empty(), DataEncryption.none(directory))
                .verify();
        assertThat(report.whole()).hasSize(1);
        try (SnapshotStorage storage = FileSnapshotStorage.open(directory)) {
            assertThat(storage.latest()).contains(description);
            assertThat(storage.discarded()).isEmpty();
            assertThat(read(storage, description)).isEqualTo(state(20, 1000));
        }
        assertThat(SnapshotFiles.list(directory, "*")).containsExactly(published);
    }
}
