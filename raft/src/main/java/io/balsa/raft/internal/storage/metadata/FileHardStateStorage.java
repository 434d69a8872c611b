package io.balsa.raft.internal.storage.metadata;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Keeps term and vote in a small file. Each {@link #save} replaces the file, durably. Beside it, a {@link PromiseFile} keeps
 * the longest election timeout on which a leader's lease may still rely, and a {@link MembersFile} the founders of the group.
 *
 * <p>A damaged or missing file is an error and never a new start: a server that forgets its vote can vote twice in a term,
 * and so elect two leaders. That is why each save writes a new file. If two slots in one file were written in turn, a damaged
 * newer slot would look like an interrupted write, and the server would continue with the older term.
 */
public final class FileHardStateStorage implements HardStateStorage {
    private static final String FOUNDERS_HEADER = "balsa-founders 1";

    private final Path file;
    private final Path promiseFile;
    private final Path foundersFile;
    private final Syncer syncer;
    private final boolean hadPromise;
    private Runnable beforeSave = () -> {};
    private StorageException failure;

    private FileHardStateStorage(Path file, Syncer syncer) {
        this.file = Objects.requireNonNull(file, "file");
        this.promiseFile = file.resolveSibling(PromiseFile.NAME);
        this.foundersFile = file.resolveSibling(MembersFile.FOUNDERS);
        this.syncer = syncer;
        this.hadPromise = Files.exists(promiseFile);
    }

    /**
     * Creates the files of a new server.
     *
     * @throws StorageException if there is a term and vote already, or the files can't be written
     */
    public static void create(Path file) {
        create(file, 0);
    }

    public static void create(Path file, long promiseMillis) {
        if (Files.exists(file)) {
            throw new StorageException("there is a term and vote in " + file + " already");
        }
        FileHardStateStorage created = new FileHardStateStorage(file, Syncer.DISK);
        created.savePromiseMillis(promiseMillis);
        created.save(HardState.INITIAL);
    }

    /**
     * Opens the file of a server.
     *
     * @throws StorageException if it is missing or damaged
     */
    public static FileHardStateStorage open(Path file) {
        return open(file, Syncer.DISK);
    }

    /** Like {@link #open(Path)}, with an action that prepares the directory for each save of term and vote. */
    public static FileHardStateStorage openPrepared(Path file, Runnable beforeSave) {
        FileHardStateStorage storage = open(file);
        storage.beforeSave = beforeSave;
        return storage;
    }

    static FileHardStateStorage open(Path file, Syncer syncer) {
        FileHardStateStorage storage = new FileHardStateStorage(file, syncer);
        storage.load();
        return storage;
    }

    @Override
    public HardState load() {
        try {
            return HardStateFormat.decode(Files.readAllBytes(file), file.toString());
        } catch (NoSuchFileException e) {
            throw new StorageException("the term and vote of this server are missing: there is no " + file, e);
        } catch (IOException e) {
            throw new StorageException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void save(HardState state) {
        checkNotFailed();
        beforeSave.run();
        try {
            DurableFiles.replace(file, HardStateFormat.encode(state), syncer);
        } catch (IOException e) {
            failure = DurableFiles.writeFailure("save term and vote to", file, e);
            throw failure;
        }
    }

    private void checkNotFailed() {
        if (failure != null) {
            throw new StorageException(
                    "cannot save term and vote after an earlier failure: " + failure.getMessage(), failure);
        }
    }

    /**
     * Empty also if the file is damaged. The server then waits for the longest possible promise to end, instead of refusing
     * to start.
     */
    @Override
    public OptionalLong loadPromiseMillis() {
        try {
            return PromiseFile.read(promiseFile);
        } catch (IOException e) {
            throw new StorageException("cannot read " + promiseFile + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void savePromiseMillis(long millis) {
        checkNotFailed();
        if (hadPromise && Files.notExists(promiseFile)) {
            // It would make a deleted directory look damaged. Without it, a restart keeps the longest promise.
            return;
        }
        try {
            PromiseFile.write(promiseFile, millis, syncer);
        } catch (IOException e) {
            failure = DurableFiles.writeFailure("save the election timeout to", promiseFile, e);
            throw failure;
        }
    }

    @Override
    public Optional<Configuration> loadFounders() {
        try {
            return MembersFile.read(foundersFile, FOUNDERS_HEADER);
        } catch (IOException e) {
            throw new StorageException("cannot read " + foundersFile + ": " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new StorageException(
                    foundersFile + ", which names the members with which this server began, is damaged: "
                            + e.getMessage()
                            + "; if the list that this server is started with names all members, delete the file",
                    e);
        }
    }

    @Override
    public void saveFounders(Configuration founders) {
        checkNotFailed();
        try {
            MembersFile.write(foundersFile, FOUNDERS_HEADER, founders, syncer);
        } catch (IOException e) {
            failure = DurableFiles.writeFailure("save the members to", foundersFile, e);
            throw failure;
        }
    }

    @Override
    public void close() {
        // No file stays open between saves.
    }
}
