package io.balsa.cap.internal.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.balsa.cap.CapOptions;
import io.balsa.cap.ConsistencyLevel;
import io.balsa.cap.availability.DegradationStrategy;
import io.balsa.cap.internal.proto.CapAnswer;
import io.balsa.cap.internal.proto.CapRequest;
import io.balsa.cap.internal.protocol.CapRequests;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Serves the reads of clients that leave the level to the node: at the level of its options, and by the degradation strategy while it is
 * degraded. Thread-safe.
 */
final class DefaultLevelReads {
    /** The cache takes no more heap than this. */
    static final int MAX_CACHE_BYTES =
            (int) Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 64);

    /** The heap of an entry besides the bytes of its query and its answer. */
    static final int ENTRY_BYTES = 160;

    private record Cached(long index, ByteString answer) {}

    private final CapOptions options;
    /** For {@link DegradationStrategy#CACHE_ONLY}. Guarded by itself. The answer that was not asked for longest goes first. */
    private final Map<ByteString, Cached> cache = new LinkedHashMap<>(16, 0.75f, true);

    private final AtomicLong cacheBytes = new AtomicLong();

    DefaultLevelReads(CapOptions options) {
        this.options = options;
    }

    /** The heap that the cache takes. */
    long cacheBytes() {
        return cacheBytes.get();
    }

    /**
     * Serves a read.
     *
     * @param isDegraded whether the node is degraded now
     * @param node serves reads that name a level, or refuses them
     */
    CompletableFuture<ClientResponse> serve(
            CapRequest request, long timeoutMillis, boolean isDegraded, RaftService node) {
        ByteString query = request.getValue();
        DegradationStrategy strategy = options.availability().degradation().strategy();
        if (isDegraded && strategy == DegradationStrategy.CACHE_ONLY) {
            return HealthReport.askReport(node)
                    .thenApply(report -> report.filter(HealthReport::isOutvoted).isPresent()
                            ? new ClientResponse.Unavailable(
                                    "the node's cache comes from a state that differs from the majority; ask another node")
                            : fromCache(query));
        } else if (isDegraded && strategy != DegradationStrategy.READ_REPLICA) {
            return CompletableFuture.completedFuture(new ClientResponse.Unavailable(
                    "the node is degraded, and its other backend serves no other processes"));
        }
        ConsistencyLevel level =
                isDegraded ? ConsistencyLevel.EVENTUAL : options.consistency().level();
        ClientRequest read = new ClientRequest.Read(level.readConsistency(), 0, query.toByteArray(), timeoutMillis);
        return node.submit(read).thenApply(response -> {
            if (!(response instanceof ClientResponse.Answer answer)) {
                return response;
            }
            Cached fresh = new Cached(answer.appliedIndex(), UnsafeByteOperations.unsafeWrap(answer.answer()));
            if (strategy == DegradationStrategy.CACHE_ONLY) {
                remember(query, fresh);
            }
            return answer(fresh, isDegraded);
        });
    }

    private static ClientResponse answer(Cached read, boolean isDegraded) {
        CapAnswer answer = CapAnswer.newBuilder()
                .setOutcome(CapAnswer.Outcome.DONE)
                .setIndex(read.index)
                .setRead(read.answer)
                .setIsDegraded(isDegraded)
                .build();
        return new ClientResponse.Answer(read.index, CapRequests.encode(answer));
    }

    private ClientResponse fromCache(ByteString query) {
        synchronized (cache) {
            Cached known = cache.get(query);
            return known != null
                    ? answer(known, true)
                    : new ClientResponse.Unavailable(
                            "the node is degraded and reads only from its cache, which does not have this; try"
                                    + " again later, or ask for the newest value");
        }
    }

    private void remember(ByteString query, Cached answer) {
        synchronized (cache) {
            Cached before = cache.put(query, answer);
            cacheBytes.addAndGet(
                    answer.answer.size() + (before == null ? query.size() + ENTRY_BYTES : -before.answer.size()));
            Iterator<Map.Entry<ByteString, Cached>> oldest = cache.entrySet().iterator();
            while (cacheBytes.get() > MAX_CACHE_BYTES) {
                Map.Entry<ByteString, Cached> removed = oldest.next();
                cacheBytes.addAndGet(
                        -(removed.getKey().size() + removed.getValue().answer.size() + ENTRY_BYTES));
                oldest.remove();
            }
        }
    }
}
