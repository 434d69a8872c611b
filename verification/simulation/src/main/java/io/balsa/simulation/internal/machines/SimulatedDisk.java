package io.balsa.simulation.internal.machines;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.port.storage.DiskFullException;
import io.balsa.raft.internal.storage.metadata.HardStateFormat;
import io.balsa.raft.port.StorageException;
import io.balsa.simulation.internal.world.Describe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The disk of one simulated machine. It outlives the processes on that machine. Written data is volatile until it is
 * synced. When the power fails, each volatile sector is either on the disk, lost, or torn. When only a process ends,
 * all its data remains.
 */
public final class SimulatedDisk {
    private static final int SECTOR_BYTES = 512;

    /** The faults that the owner of the disk injects. */
    public interface Faults {
        /** Called before each operation. May end the process. */
        void beforeOperation(String operation);

        /** Called after the work of an operation. May block, or end the process. */
        void afterOperation(String operation);
    }

    private sealed interface LogWrite {}

    private record Append(List<LogEntry> entries) implements LogWrite {}

    private record TruncatePrefix(long firstIndex) implements LogWrite {}

    /** The state of a log in the directory of the disk. */
    private static final class LogImage {
        private long firstIndex = 1;
        private final List<LogEntry> entries = new ArrayList<>();

        long lastIndex() {
            return firstIndex + entries.size() - 1;
        }

        LogEntry at(long index) {
            return entries.get((int) (index - firstIndex));
        }

        void append(List<LogEntry> appended) {
            int keep = (int) (appended.get(0).index() - firstIndex);
            entries.subList(keep, entries.size()).clear();
            entries.addAll(appended);
        }

        /** Deletes entries at the beginning. This may become permanent although later entries never reach the disk. */
        void truncatePrefix(long newFirstIndex) {
            entries.subList(0, (int) Math.min(entries.size(), newFirstIndex - firstIndex))
                    .clear();
            firstIndex = newFirstIndex;
        }

        void copyFrom(LogImage other) {
            firstIndex = other.firstIndex;
            entries.clear();
            entries.addAll(other.entries);
        }

        void carryOut(LogWrite write) {
            if (write instanceof Append append) {
                append(append.entries());
            } else if (write instanceof TruncatePrefix truncate) {
                truncatePrefix(truncate.firstIndex());
            }
        }
    }

    private final String name;
    private final SplittableRandom random;
    private final LogImage visible = new LogImage();
    private final LogImage durable = new LogImage();
    private final List<LogWrite> unsynced = new ArrayList<>();
    private HardState hardState = HardState.INITIAL;
    private Optional<HardState> savingHardState = Optional.empty();
    private byte[] hardStateFile = HardStateFormat.encode(HardState.INITIAL);
    private final SimulatedSnapshotFiles snapshots = new SimulatedSnapshotFiles(() -> checkWritable("snapshots"));
    private long damagedIndex;
    private boolean hardStateDamaged;
    private long promiseMillis;
    private Optional<Configuration> founders = Optional.empty();
    private boolean full;
    private boolean failing;

    public SimulatedDisk(String name, SplittableRandom random) {
        this.name = name;
        this.random = random;
    }

    /** Another disk with the present content of this one. Both must be intact. */
    public SimulatedDisk copy() {
        SimulatedDisk copy = new SimulatedDisk(name, random.split());
        copy.visible.copyFrom(visible);
        copy.durable.copyFrom(visible);
        copy.replaceHardState(hardState);
        copy.founders = founders;
        copy.snapshots.copyFrom(snapshots);
        return copy;
    }

    // ---- log -------------------------------------------------------------------------------------------------------

    public long firstIndex() {
        return visible.firstIndex;
    }

    public long lastIndex() {
        return visible.lastIndex();
    }

    /** The last entry that a loss of power can't remove, either in the log or in a snapshot. */
    public long durableLastIndex() {
        return Math.max(durable.lastIndex(), snapshots.lastIndex());
    }

    /** Whether an entry is durable. Entries that a snapshot covers count. */
    public boolean holdsDurably(long index, long term) {
        if (index < durable.firstIndex || index <= snapshots.lastIndex()) {
            return true;
        }
        return index <= durable.lastIndex() && durable.at(index).term() == term;
    }

    /**
     * The term of a written entry. For the {@code Ledger}, which needs it even if the record has been damaged since.
     */
    public long termWritten(long index) {
        return visible.at(index).term();
    }

    public LogEntry entryAt(long index) {
        if (index == damagedIndex) {
            throw damaged();
        }
        return visible.at(index);
    }

    /** The latest configuration in the log; empty if there is none. */
    public Optional<Configuration> latestConfiguration() {
        for (long index = visible.lastIndex(); index >= visible.firstIndex; index--) {
            if (visible.at(index).type() == EntryType.CONFIGURATION) {
                return Optional.of(Configuration.decode(visible.at(index).payload()));
            }
        }
        return Optional.empty();
    }

    /** Writes entries to memory only, as operating systems do. An error of the disk appears at the next sync. */
    void append(List<LogEntry> entries) {
        checkSpace("log");
        visible.append(entries);
        unsynced.add(new Append(List.copyOf(entries)));
    }

    private void checkWritable(String file) {
        if (failing) {
            throw new StorageException(name + "/" + file + ": input/output error");
        }
        checkSpace(file);
    }

    private void checkSpace(String file) {
        if (full) {
            throw new DiskFullException(name + "/" + file + ": no space left on device");
        }
    }

    void truncatePrefix(long firstIndexToKeep) {
        visible.truncatePrefix(firstIndexToKeep);
        unsynced.add(new TruncatePrefix(firstIndexToKeep));
    }

    public void reset(long firstIndex) {
        unsynced.clear();
        for (LogImage image : List.of(visible, durable)) {
            image.entries.clear();
            image.firstIndex = firstIndex;
        }
    }

    void sync() {
        if (failing) {
            throw new StorageException(name + "/log: input/output error while syncing");
        }
        unsynced.forEach(durable::carryOut);
        unsynced.clear();
    }

    /** The index up to which a snapshot stands for the log. */
    public long compactedIndex() {
        return Math.max(durable.firstIndex - 1, snapshots.lastIndex());
    }

    public Optional<LogEntry> lastSynced() {
        return durable.entries.isEmpty() ? Optional.empty() : Optional.of(durable.at(durable.lastIndex()));
    }

    /** After a power cut, the log may end with any of these. */
    public List<LogEntry> unsyncedEntries() {
        List<LogEntry> entries = new ArrayList<>();
        for (LogWrite write : unsynced) {
            if (write instanceof Append append) {
                entries.addAll(append.entries());
            }
        }
        return entries;
    }

    public boolean hasUnsynced() {
        return !unsynced.isEmpty();
    }

    // ---- term and vote ---------------------------------------------------------------------------------------------

    /** The last saved state. For the {@code Ledger}, which needs it even if the file has been damaged since. */
    public HardState hardState() {
        return hardState;
    }

    HardState loadHardState() {
        return HardStateFormat.decode(hardStateFile, name + "/hard-state");
    }

    void beginSaving(HardState state) {
        savingHardState = Optional.of(state);
    }

    void finishSaving() {
        checkWritable("hard-state");
        savingHardState.ifPresent(this::replaceHardState);
        savingHardState = Optional.empty();
    }

    long promiseMillis() {
        return promiseMillis;
    }

    void savePromiseMillis(long millis) {
        checkWritable("promise");
        promiseMillis = millis;
    }

    Optional<Configuration> founders() {
        return founders;
    }

    void saveFounders(Configuration saved) {
        checkWritable("founders");
        founders = Optional.of(saved);
    }

    /** Replaces the file by a new one, which also removes its damage. */
    private void replaceHardState(HardState saved) {
        hardState = saved;
        hardStateFile = HardStateFormat.encode(saved);
        hardStateDamaged = false;
    }

    public SimulatedSnapshotFiles snapshots() {
        return snapshots;
    }

    // ---- faults ----------------------------------------------------------------------------------------------------

    /**
     * Cuts the power. Of the data that was not synced, at most a beginning remains, up to the first sector that is not
     * intact.
     */
    public void losePower() {
        boolean torn = false;
        for (LogWrite write : unsynced) {
            if (write instanceof Append append && !torn) {
                List<LogEntry> survivors = survivors(append.entries());
                if (!survivors.isEmpty()) {
                    durable.append(survivors);
                }
                // When the log is opened, everything after a torn record is deleted, whether intact or not.
                torn = survivors.size() < append.entries().size();
            } else if (write instanceof TruncatePrefix && random.nextBoolean()) {
                durable.carryOut(write);
            }
        }
        unsynced.clear();
        visible.copyFrom(durable);
        snapshots.losePower(random);
        if (random.nextBoolean()) {
            savingHardState.ifPresent(this::replaceHardState);
        }
        endProcess();
    }

    /**
     * The entries of a write that survive: their sectors are on the disk and intact, and so are all sectors before
     * them.
     */
    private List<LogEntry> survivors(List<LogEntry> written) {
        int lostPercent = random.nextInt(0, 60);
        List<LogEntry> survivors = new ArrayList<>();
        for (LogEntry entry : written) {
            int sectors = 1 + entry.sizeInBytes() / SECTOR_BYTES;
            for (int sector = 0; sector < sectors; sector++) {
                if (random.nextInt(100) < lostPercent) {
                    return survivors;
                }
            }
            survivors.add(entry);
        }
        return survivors;
    }

    /** Ends the process. The operating system writes the remaining data sooner or later. */
    public void endProcess() {
        if (savingHardState.isPresent()) {
            // The new file has replaced the old one, or not.
            if (random.nextBoolean()) {
                replaceHardState(savingHardState.get());
            }
            savingHardState = Optional.empty();
        }
        failing = false;
        full = false;
    }

    /** Called when a process opens the log. It syncs the data that it finds, because it will acknowledge it. */
    void open() {
        if (damagedIndex != 0) {
            throw damaged();
        }
        unsynced.forEach(durable::carryOut);
        unsynced.clear();
    }

    private StorageException damaged() {
        return new StorageException(name + "/log: the record of entry " + damagedIndex + " is damaged");
    }

    /** Whether the process on this disk can't continue. */
    public boolean isFailing() {
        return failing || full;
    }

    public void fill() {
        full = true;
    }

    public void fail() {
        failing = true;
    }

    /** Flips a bit in a synced entry. Returns false if there is none. */
    public boolean damage() {
        if (durable.entries.isEmpty()) {
            return false;
        }
        damagedIndex = random.nextLong(durable.firstIndex, durable.lastIndex() + 1);
        return true;
    }

    /** Flips a bit in the latest snapshot. Returns false if there is none. */
    public boolean damageSnapshot() {
        return snapshots.damage(random);
    }

    /** Flips a bit in the received part of a snapshot that its leader still has. Returns false if there is none. */
    public boolean damageReceivedSnapshot() {
        return snapshots.damageReceived(random);
    }

    /** Flips a bit in the file with term and vote, which always exists. */
    public boolean damageHardState() {
        hardStateFile = SimulatedSnapshotFiles.flipped(hardStateFile, random);
        hardStateDamaged = true;
        return true;
    }

    /** Whether some data is damaged and has not been replaced since, even if no process has noticed it. */
    public boolean isDamaged() {
        return damagedIndex != 0
                || hardStateDamaged
                || (snapshots.isDamaged() && (snapshots.isLatestDamaged() || !logGoesOnFromWhatIsWhole()));
    }

    /**
     * Whether a server can start from this disk. Term, vote and all log records must be intact. The latest snapshot
     * must be intact too, or the log must still have all its entries since an older snapshot or since the beginning.
     */
    public boolean canStart() {
        if (damagedIndex != 0 || hardStateDamaged) {
            return false;
        }
        return logGoesOnFromWhatIsWhole()
                && (!snapshots.isLatestDamaged()
                        || snapshots.latest().filter(this::logReaches).isPresent());
    }

    private boolean logGoesOnFromWhatIsWhole() {
        long whole = snapshots
                .latestWhole()
                .map(description -> description.metadata().index())
                .orElse(0L);
        return visible.firstIndex <= whole + 1;
    }

    private boolean logReaches(SnapshotDescription description) {
        long index = description.metadata().index();
        return index >= visible.firstIndex
                && index <= visible.lastIndex()
                && visible.at(index).term() == description.metadata().term();
    }

    @Override
    public String toString() {
        return "log " + durable.firstIndex + ".." + durable.lastIndex() + " durable, .." + visible.lastIndex()
                + " written, " + Describe.hardState(hardState);
    }
}
