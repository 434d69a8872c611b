package io.balsa.simulation.internal.machines;

import io.balsa.raft.internal.core.SnapshotDescription;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The snapshots on a {@link SimulatedDisk}, and the faults that damage them. Published snapshots are synced. */
public final class SimulatedSnapshotFiles {
    /** A published snapshot. Damage replaces its bytes by others; they are never modified in place. */
    static final class Stored {
        private final SnapshotDescription description;
        private byte[] bytes;
        private boolean damaged;

        private Stored(SnapshotDescription description, byte[] bytes) {
            this.description = description;
            this.bytes = bytes;
        }

        SnapshotDescription description() {
            return description;
        }

        byte[] bytes() {
            return bytes;
        }

        private long index() {
            return description.metadata().index();
        }
    }

    private final Runnable spaceCheck;
    private final NavigableMap<Long, Stored> published = new TreeMap<>();
    private final List<String> discarded = new ArrayList<>();
    private Optional<SnapshotDescription> receiving = Optional.empty();
    private byte[] received = {};
    private long damagedIndex;

    /** @param spaceCheck throws if the disk is full */
    SimulatedSnapshotFiles(Runnable spaceCheck) {
        this.spaceCheck = spaceCheck;
    }

    /** Copies the published snapshots of another disk, which are intact. */
    void copyFrom(SimulatedSnapshotFiles other) {
        other.published.forEach((index, stored) -> published.put(index, new Stored(stored.description, stored.bytes)));
    }

    void checkSpace() {
        spaceCheck.run();
    }

    // ---- published snapshots ---------------------------------------------------------------------------------------

    /** The last index that a snapshot covers; 0 without one. */
    long lastIndex() {
        return published.isEmpty() ? 0 : published.lastKey();
    }

    Optional<SnapshotDescription> latest() {
        return Optional.ofNullable(published.lastEntry())
                .map(entry -> entry.getValue().description());
    }

    Optional<SnapshotDescription> before(SnapshotDescription newer) {
        return Optional.ofNullable(published.lowerEntry(newer.metadata().index()))
                .map(entry -> entry.getValue().description());
    }

    Optional<Stored> find(SnapshotDescription description) {
        return Optional.ofNullable(published.get(description.metadata().index()))
                .filter(stored -> stored.description().equals(description));
    }

    void publish(SnapshotDescription description, byte[] bytes) {
        published.put(description.metadata().index(), new Stored(description, bytes));
        if (description.metadata().index() >= damagedIndex) {
            damagedIndex = 0;
        }
    }

    void deleteOlderExcept(long kept) {
        if (!published.isEmpty()) {
            published.headMap(published.lastKey(), false).keySet().removeIf(index -> index != kept);
        }
    }

    boolean discard(SnapshotDescription description) {
        if (find(description).isEmpty()) {
            return false;
        }
        published.remove(description.metadata().index());
        discarded.add("the snapshot at index " + description.metadata().index() + " was damaged");
        return true;
    }

    List<String> discarded() {
        return List.copyOf(discarded);
    }

    // ---- snapshots that are being received -------------------------------------------------------------------------

    /**
     * Starts to receive a snapshot, or continues with its stored part. Returns true if the snapshot is already
     * published.
     */
    boolean beginReceiving(SnapshotDescription description) {
        if (find(description).isPresent()) {
            return true;
        }
        if (!isReceiving(description)) {
            receiving = Optional.of(description);
            received = new byte[0];
        }
        return false;
    }

    boolean isReceiving(SnapshotDescription description) {
        return receiving.equals(Optional.of(description));
    }

    byte[] received() {
        return received;
    }

    void store(byte[] data) {
        byte[] longer = Arrays.copyOf(received, received.length + data.length);
        System.arraycopy(data, 0, longer, received.length, data.length);
        received = longer;
    }

    void forgetReceived() {
        received = new byte[0];
    }

    // ---- faults ----------------------------------------------------------------------------------------------------

    /** Cuts the power. At most a beginning of the received data remains. */
    void losePower(SplittableRandom random) {
        received = Arrays.copyOf(received, random.nextInt(received.length + 1));
    }

    /** Flips a bit in the latest snapshot. Returns false if there is none. */
    boolean damage(SplittableRandom random) {
        if (published.isEmpty()) {
            return false;
        }
        Stored latest = published.lastEntry().getValue();
        latest.bytes = flipped(latest.bytes, random);
        latest.damaged = true;
        damagedIndex = latest.index();
        return true;
    }

    /** Flips a bit in the received part of an incomplete snapshot. Returns false if there is none. */
    boolean damageReceived(SplittableRandom random) {
        if (received.length == 0) {
            return false;
        }
        received = flipped(received, random);
        return true;
    }

    static byte[] flipped(byte[] bytes, SplittableRandom random) {
        byte[] flipped = bytes.clone();
        flipped[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
        return flipped;
    }

    /** Whether a snapshot is damaged and no newer one has replaced it. */
    boolean isDamaged() {
        return damagedIndex != 0;
    }

    /** The newest intact snapshot. */
    Optional<SnapshotDescription> latestWhole() {
        return published.descendingMap().values().stream()
                .filter(stored -> !stored.damaged)
                .map(Stored::description)
                .findFirst();
    }

    /** Whether the latest snapshot is damaged. */
    boolean isLatestDamaged() {
        return !published.isEmpty() && published.lastEntry().getValue().damaged;
    }
}
