package io.balsa.raft.internal.group.layer;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/** What a {@link LayeredState} knows about a snapshot that it has written. It holds no reference to that state. */
public interface WrittenSnapshot {
    /** The estimated heap of a restored copy, in bytes. */
    long heapBytes();

    /** The {@link LayeredState#checksums} as of the write. */
    Map<String, Long> checksums();

    /**
     * Reads the written bytes into a new object, and compares its digest with the original's as of the write. It may
     * run on any thread, beside commands.
     *
     * @throws StateLayerException if the snapshot does not come back exactly. It names the field
     * @throws IOException if the stream throws it
     */
    void readBack(InputStream snapshot) throws IOException;
}
