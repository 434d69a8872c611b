package io.balsa.raft.internal.hosts.backup;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Requests the chunks of a snapshot ahead, so that a backup does not take a round trip for each. A request names an offset, and the node
 * chooses the size. So reading ahead works only while chunks have their maximum size, which is unless the node serves many backups.
 */
final class ChunkWindow {
    static final int MAX_CHUNK_BYTES = 256 << 10;

    /** Less than a node holds for one connection. */
    static final int MAX_IN_FLIGHT = 14;

    private final RaftService node;
    private final long index;
    private final long sizeBytes;
    private final Queue<CompletableFuture<ClientResponse>> inFlight = new ArrayDeque<>();
    private int window = MAX_IN_FLIGHT;
    private long offset;
    private boolean wasFull;

    ChunkWindow(RaftService node, ClientResponse.SnapshotPart first) {
        this.node = node;
        index = first.index();
        sizeBytes = first.sizeBytes();
        advance(first);
    }

    /** Waits for the chunk that follows the last one, or for the node's reason not to send it. */
    ClientResponse next() {
        // The node may delete the snapshot once it has sent the last chunk, or a minute after the last request. So the
        // window tapers.
        long wanted = wasFull ? Math.min(window, (sizeBytes - offset) / MAX_CHUNK_BYTES * 3 / 4) : 1;
        while (inFlight.size() < Math.max(1, wanted)) {
            inFlight.add(node.submit(
                    new ClientRequest.SnapshotPart(index, offset + (long) inFlight.size() * MAX_CHUNK_BYTES)));
        }
        ClientResponse response = inFlight.remove().join();
        if (response instanceof ClientResponse.SnapshotPart part) {
            advance(part);
        } else if (response instanceof ClientResponse.Busy && wasFull) {
            discardWindow();
            return next();
        }
        return response;
    }

    private void advance(ClientResponse.SnapshotPart part) {
        offset += part.data().length;
        wasFull = part.data().length == MAX_CHUNK_BYTES;
        if (!wasFull && !inFlight.isEmpty()) {
            discardWindow();
        }
    }

    /** The requests in flight have the wrong offsets, or the node has no memory for so many. */
    private void discardWindow() {
        inFlight.forEach(CompletableFuture::join);
        inFlight.clear();
        wasFull = false;
        window /= 2;
    }
}
