package io.balsa.bench.parts;

import io.balsa.raft.adapter.LogStorageKind;
import java.io.IOException;
import java.nio.file.Path;

/** What batches of entries are written to. */
public enum WrittenLog {
    SEGMENT,
    SEGMENT_CACHED,
    CHRONICLE,
    /** As many bytes, written at once into a plain file whose blocks are there, through the kernel's cache. */
    FLOOR;

    /** @param directory empty */
    BatchWriter open(Path directory, int entries, int payloadBytes) throws IOException {
        return this == FLOOR
                ? new PlainFileBatches(directory.resolve("file"), entries, payloadBytes)
                : LogBatches.open(directory, LogStorageKind.valueOf(name()), entries, payloadBytes);
    }
}
