package io.balsa.raft.internal.memory;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.SnapshotDamagedException;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.snapshot.SnapshotEncoder;
import io.balsa.raft.internal.storage.snapshot.SnapshotInput;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Keeps snapshots until the process ends, in the same format as files. */
public final class MemorySnapshotStorage implements SnapshotStorage {
    private static final String NAME = "a snapshot in memory";
    private static final long MIN_COSTLY_LOG_BYTES = 1 << 20;
    /** To write a byte of the state takes longer than to copy a byte of the log. */
    private static final long COSTLY_LOG_PER_STATE = 4;

    // All guarded by this.
    private final NavigableMap<Long, Stored> snapshots = new TreeMap<>();
    private final List<String> discarded = new ArrayList<>();
    private SnapshotDescription incoming;
    private ByteArrayOutputStream received = new ByteArrayOutputStream();

    private volatile long costlyLogBytes = MIN_COSTLY_LOG_BYTES;

    private record Stored(SnapshotDescription description, byte[] bytes) {}

    @Override
    public synchronized Optional<SnapshotDescription> latest() {
        return snapshots.isEmpty()
                ? Optional.empty()
                : Optional.of(snapshots.lastEntry().getValue().description());
    }

    @Override
    public synchronized Optional<SnapshotDescription> before(SnapshotDescription newer) {
        return Optional.ofNullable(snapshots.lowerEntry(newer.metadata().index()))
                .map(entry -> entry.getValue().description());
    }

    private synchronized Optional<Stored> find(SnapshotDescription description) {
        return Optional.ofNullable(snapshots.get(description.metadata().index()))
                .filter(stored -> stored.description().equals(description));
    }

    private synchronized void publish(SnapshotDescription description, byte[] bytes) {
        snapshots.put(description.metadata().index(), new Stored(description, bytes));
        costlyLogBytes = Math.max(MIN_COSTLY_LOG_BYTES, COSTLY_LOG_PER_STATE * bytes.length);
    }

    /** The garbage collector copies each entry several times as long as the log has it. */
    @Override
    public long costlyLogBytes() {
        return costlyLogBytes;
    }

    @Override
    public Writing write(SnapshotMetadata metadata) {
        return new MemoryWriting(metadata);
    }

    @Override
    public synchronized Receiving receive(SnapshotDescription description) {
        if (!description.equals(incoming)) {
            incoming = description;
            received = new ByteArrayOutputStream();
        }
        return new MemoryReceiving(description);
    }

    @Override
    public Optional<Source> open(SnapshotDescription description) {
        return find(description).map(MemorySource::new);
    }

    @Override
    public InputStream read(SnapshotDescription description) throws IOException {
        Stored stored = find(description)
                .orElseThrow(() -> new NoSuchFileException("there is no such snapshot: " + description));
        return new SnapshotInput(NAME, description, new ByteArrayInputStream(stored.bytes()));
    }

    @Override
    public synchronized void deleteOlder() {
        if (!snapshots.isEmpty()) {
            snapshots.headMap(snapshots.lastKey(), false).clear();
        }
    }

    @Override
    public synchronized void discard(SnapshotDescription description) {
        if (find(description).isPresent()) {
            snapshots.remove(description.metadata().index());
            discarded.add("damaged snapshot: " + description);
        }
    }

    @Override
    public synchronized List<String> discarded() {
        return List.copyOf(discarded);
    }

    @Override
    public void close() {
        // The content stays readable, for tests that simulate a restart.
    }

    /** Can be read without a copy of the snapshot. */
    private static final class ReadableBytes extends ByteArrayOutputStream {
        InputStream open() {
            return new ByteArrayInputStream(buf, 0, count);
        }
    }

    private final class MemoryWriting implements Writing {
        private final ReadableBytes bytes = new ReadableBytes();
        private final SnapshotEncoder encoder;

        MemoryWriting(SnapshotMetadata metadata) {
            try {
                encoder = new SnapshotEncoder(metadata, bytes);
            } catch (IOException e) {
                throw new IllegalStateException("memory takes every byte", e);
            }
        }

        @Override
        public OutputStream output() {
            return encoder;
        }

        @Override
        public SnapshotDescription publish() throws IOException {
            SnapshotDescription description = encoder.finish();
            synchronized (MemorySnapshotStorage.this) {
                if (snapshots.isEmpty()
                        || snapshots.lastKey() < description.metadata().index()) {
                    MemorySnapshotStorage.this.publish(description, bytes.toByteArray());
                }
                return latest().orElseThrow();
            }
        }

        @Override
        public InputStream readBack() throws IOException {
            SnapshotDescription description = encoder.finish();
            return new SnapshotInput(NAME, description, bytes.open());
        }

        @Override
        public Source openUnpublished() throws IOException {
            SnapshotDescription description = encoder.finish();
            return new MemorySource(new Stored(description, bytes.toByteArray()));
        }

        @Override
        public void close() {
            // A snapshot that was not published is dropped with this object.
        }
    }

    private final class MemoryReceiving implements Receiving {
        private final SnapshotDescription description;
        private final boolean isThere;

        MemoryReceiving(SnapshotDescription description) {
            this.description = description;
            this.isThere = find(description).isPresent();
        }

        @Override
        public long nextOffset() {
            return isThere ? description.sizeBytes() : received.size();
        }

        @Override
        public void store(byte[] data) throws IOException {
            Invariant.check(
                    data.length <= description.sizeBytes() - nextOffset(),
                    "nothing is stored behind the end of a snapshot: %d bytes at %d",
                    data.length,
                    nextOffset());
            received.write(data);
        }

        @Override
        public boolean publish() throws IOException {
            Invariant.check(nextOffset() == description.sizeBytes(), "a snapshot is published when all of it is there");
            if (isThere) {
                return true;
            }
            byte[] bytes = received.toByteArray();
            received = new ByteArrayOutputStream();
            try (InputStream content = new SnapshotInput(NAME, description, new ByteArrayInputStream(bytes))) {
                content.transferTo(OutputStream.nullOutputStream());
            } catch (SnapshotDamagedException e) {
                return false;
            }
            MemorySnapshotStorage.this.publish(description, bytes);
            return true;
        }

        @Override
        public void close() {
            // The received part stays for the next attempt.
        }
    }

    private static final class MemorySource implements Source {
        private final Stored stored;

        MemorySource(Stored stored) {
            this.stored = stored;
        }

        @Override
        public SnapshotDescription description() {
            return stored.description();
        }

        @Override
        public byte[] read(long offset, int maxBytes) {
            byte[] bytes = stored.bytes();
            return Arrays.copyOfRange(bytes, (int) offset, (int) Math.min(bytes.length, offset + maxBytes));
        }

        @Override
        public void close() {
            // Nothing is open.
        }
    }
}
