package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.encryption.EncryptedFile;
import io.balsa.raft.internal.storage.encryption.KeyUses;
import io.balsa.raft.internal.storage.files.Damage;
import io.balsa.raft.internal.storage.log.SegmentedLogStorage;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads all snapshots of a directory completely, and reports the intact and the damaged ones. Changes nothing. */
public final class SnapshotVerifier {
    private final Path directory;
    private final Path log;
    private final Optional<String> elsewhere;
    private final DataEncryption encryption;
    /** The latest snapshot that can't be read without its key, but is not damaged. */
    private long lastEncrypted;

    private final List<SnapshotReport.Whole> whole = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<Damage> damages = new ArrayList<>();
    private final List<Path> setAside = new ArrayList<>();

    /**
     * @param log of the same node, which must not begin behind the last snapshot
     * @param elsewhere describes the shared log that has the node's log; empty if the node has its own
     * @param encryption may lack keys
     */
    public SnapshotVerifier(Path directory, Path log, Optional<String> elsewhere, DataEncryption encryption) {
        this.directory = directory;
        this.log = log;
        this.elsewhere = elsewhere;
        this.encryption = encryption;
    }

    public SnapshotReport verify() {
        if (Files.isDirectory(directory)) {
            try {
                for (Path file : SnapshotFiles.list(directory, "*" + SnapshotFiles.SUFFIX)) {
                    verify(file);
                }
                noteTheRest();
            } catch (IOException e) {
                damages.add(new Damage(directory, 0, "it can't be read: " + e.getMessage()));
            }
        }
        checkThatTheLogGoesOn();
        return new SnapshotReport(directory, List.copyOf(whole), List.copyOf(notes), List.copyOf(damages));
    }

    private void verify(Path file) {
        Optional<String> missingKey;
        try {
            missingKey = missingKeyOf(file);
        } catch (IOException e) {
            damages.add(new Damage(file, 0, "it can't be read: " + e));
            return;
        }
        missingKey.ifPresentOrElse(key -> verifyWithoutKey(file, key), () -> verifyContent(file));
    }

    /** The id of the key that a snapshot needs, if it was not given. */
    private Optional<String> missingKeyOf(Path file) throws IOException {
        String key = SnapshotFiles.keyOf(file);
        return Optional.of(key)
                .filter(id -> !id.equals(KeyUses.NONE) && !id.equals(SnapshotFiles.UNKNOWN_KEY))
                .filter(id -> !encryption.hasKey(id));
    }

    private void verifyWithoutKey(Path file, String key) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            EncryptedFile.check(channel);
            lastEncrypted = Math.max(lastEncrypted, SnapshotFiles.indexOf(file));
            notes.add(file + " is encrypted with the key with the id " + key
                    + ", which was not given; its checksums match, and its content was not read");
        } catch (IOException e) {
            damages.add(new Damage(file, 0, e.getMessage()));
        }
    }

    private void verifyContent(Path file) {
        SnapshotScanner scanner = null;
        try (InputStream bytes = SnapshotBytes.stream(file, encryption)) {
            scanner = new SnapshotScanner(bytes);
            scanner.header();
            scanner.skipBlocks();
            if (!SnapshotFiles.describe(file, encryption).equals(scanner.description())) {
                throw new DamagedRecordException("its trailer does not match its content");
            }
            whole.add(new SnapshotReport.Whole(file, scanner.description()));
        } catch (DamagedRecordException e) {
            damages.add(new Damage(file, scanner.position(), e.getMessage()));
        } catch (IOException e) {
            damages.add(new Damage(file, scanner == null ? 0 : scanner.position(), "it can't be read: " + e));
        }
    }

    private void noteTheRest() throws IOException {
        for (Path aside : SnapshotFiles.list(directory, "*" + SnapshotFiles.DAMAGED_INFIX + "*")) {
            setAside.add(aside);
            notes.add(aside + " was renamed because it is damaged" + placeOfDamage(aside));
        }
        for (Path unfinished : SnapshotFiles.list(directory, "*" + SnapshotFiles.WRITING_SUFFIX)) {
            notes.add(unfinished + " is incomplete, and will be deleted when the node starts");
        }
        for (Path part : SnapshotFiles.list(directory, SnapshotFiles.INCOMING_PART)) {
            notes.add(part + " holds the first " + Files.size(part) + " bytes of a snapshot from another node");
        }
    }

    private String placeOfDamage(Path aside) {
        try (InputStream bytes = SnapshotBytes.stream(aside, encryption)) {
            SnapshotScanner scanner = new SnapshotScanner(bytes);
            try {
                scanner.header();
                scanner.skipBlocks();
                return "";
            } catch (DamagedRecordException e) {
                return " at position " + scanner.position() + ": " + e.getMessage();
            }
        } catch (IOException | StorageException e) {
            return ": it can't be read: " + e.getMessage();
        }
    }

    /** Entries that were deleted from the log must be in a snapshot. */
    private void checkThatTheLogGoesOn() {
        if (elsewhere.isPresent()) {
            notes.add("cannot check whether the log continues the latest snapshot: " + elsewhere.get());
            return;
        }
        try {
            long firstIndex = SegmentedLogStorage.firstIndexIn(log);
            boolean reached = firstIndex == 1
                    || lastEncrypted >= firstIndex - 1
                    || whole.stream()
                            .anyMatch(each -> each.description().metadata().index() >= firstIndex - 1);
            if (!reached) {
                damages.add(new Damage(
                        directory,
                        0,
                        "the log begins with entry " + firstIndex + ", and no intact snapshot has the entries before it"
                                + (setAside.isEmpty()
                                        ? ""
                                        : "; the latest damaged snapshot is " + setAside.get(setAside.size() - 1))));
            }
        } catch (StorageException e) {
            notes.add("cannot check whether the log continues the latest snapshot: " + e.getMessage());
        }
    }
}
