package io.balsa.raft.internal.hosts.backup;

import static io.balsa.raft.internal.hosts.backup.ChunkWindow.MAX_CHUNK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

/** A distant node: it responds to all requests so far whenever the client has to wait. */
class ChunkWindowTest {
    private static final int CHUNKS = 60;
    private static final int BUSY = 0;

    private final byte[] snapshot = new byte[CHUNKS * MAX_CHUNK_BYTES];
    private final List<Runnable> responses = new ArrayList<>();
    private int requests;
    private int roundTrips;
    private boolean hasSentLast;

    /** @param sizes the size of the chunk for each request, by its number */
    private void download(IntUnaryOperator sizes) {
        new Random(1).nextBytes(snapshot);
        ClientResponse.SnapshotPart first = (ClientResponse.SnapshotPart) respond(0, MAX_CHUNK_BYTES);
        ChunkWindow window = new ChunkWindow(
                request -> later(
                        respond((int) ((ClientRequest.SnapshotPart) request).offset(), sizes.applyAsInt(++requests))),
                first);
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        received.writeBytes(first.data());
        while (received.size() < snapshot.length) {
            received.writeBytes(((ClientResponse.SnapshotPart) window.next()).data());
        }
        assertThat(Arrays.mismatch(received.toByteArray(), snapshot)).isEqualTo(-1);
    }

    private ClientResponse respond(int offset, int size) {
        assertThat(hasSentLast).as("the node has closed the snapshot").isFalse();
        int end = Math.min(snapshot.length, offset + size);
        hasSentLast = end == snapshot.length;
        return size == BUSY
                ? new ClientResponse.Busy("")
                : new ClientResponse.SnapshotPart(7, snapshot.length, Arrays.copyOfRange(snapshot, offset, end));
    }

    private CompletableFuture<ClientResponse> later(ClientResponse response) {
        CompletableFuture<ClientResponse> future = new CompletableFuture<>() {
            @Override
            public ClientResponse join() {
                if (!isDone()) {
                    roundTrips++;
                    responses.forEach(Runnable::run);
                    responses.clear();
                }
                return super.join();
            }
        };
        responses.add(() -> future.complete(response));
        return future;
    }

    @Test
    void manyChunksShareARoundTrip() {
        download(request -> MAX_CHUNK_BYTES);
        assertThat(requests).isEqualTo(CHUNKS - 1);
        assertThat(roundTrips).isLessThan(CHUNKS / 6);
    }

    @Test
    void smallerChunksAndBackpressureLeaveNoGap() {
        download(request -> request == 5 ? BUSY : request == 25 || request > 75 ? 100_000 : MAX_CHUNK_BYTES);
    }
}
