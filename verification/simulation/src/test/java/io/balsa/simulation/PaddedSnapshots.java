package io.balsa.simulation;

import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Snapshots of a {@link CounterMachine}, padded with zeros to any size. The zeros are sent, but take no memory. */
final class PaddedSnapshots implements SnapshotStorage {
    private static final int CONTENT_BYTES = 2 * Long.BYTES;

    /** How many snapshots have arrived whole. */
    int received;

    private final long sizeBytes;
    private final Map<SnapshotDescription, byte[]> contents = new HashMap<>();
    private Optional<SnapshotDescription> latest = Optional.empty();

    PaddedSnapshots(long sizeBytes) {
        this.sizeBytes = sizeBytes;
    }

    private SnapshotDescription add(SnapshotMetadata metadata, byte[] content) {
        SnapshotDescription description = new SnapshotDescription(metadata, sizeBytes, 0);
        contents.put(description, content);
        latest = latest.filter(other -> other.metadata().index() > metadata.index())
                .or(() -> Optional.of(description));
        return latest.orElseThrow();
    }

    @Override
    public Optional<SnapshotDescription> latest() {
        return latest;
    }

    @Override
    public Writing write(SnapshotMetadata metadata) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        return new Writing() {
            @Override
            public OutputStream output() {
                return content;
            }

            @Override
            public SnapshotDescription publish() {
                return add(metadata, content.toByteArray());
            }

            @Override
            public void close() {
                // Nothing is open.
            }
        };
    }

    @Override
    public Receiving receive(SnapshotDescription description) {
        return new Receiving() {
            private byte[] content;
            private long offset;

            @Override
            public long nextOffset() {
                return offset;
            }

            @Override
            public void store(byte[] data) {
                if (offset == 0) {
                    content = Arrays.copyOf(data, CONTENT_BYTES);
                }
                offset += data.length;
            }

            @Override
            public boolean publish() {
                add(description.metadata(), content);
                received++;
                return true;
            }

            @Override
            public void close() {
                // Nothing is open.
            }
        };
    }

    @Override
    public Optional<Source> open(SnapshotDescription description) {
        return Optional.of(new Source() {
            @Override
            public SnapshotDescription description() {
                return description;
            }

            @Override
            public byte[] read(long offset, int maxBytes) {
                int length = (int) Math.min(maxBytes, sizeBytes - offset);
                return offset == 0 ? Arrays.copyOf(contents.get(description), length) : new byte[length];
            }

            @Override
            public void close() {
                // Nothing is open.
            }
        });
    }

    @Override
    public InputStream read(SnapshotDescription description) {
        return new ByteArrayInputStream(contents.get(description));
    }

    @Override
    public void deleteOlder() {
        // They take only a few bytes.
    }

    @Override
    public void discard(SnapshotDescription description) {
        throw new UnsupportedOperationException("no snapshot is corrupt here");
    }

    @Override
    public List<String> discarded() {
        return List.of();
    }

    @Override
    public void close() {
        // Nothing is open.
    }
}
