package io.balsa.server.http;

import io.balsa.raft.port.NotReadyException;
import io.balsa.server.base.Cursor;
import io.balsa.statemachine.node.CoordinationNode;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Keeps indexes that another generation of the cluster has issued from being taken for this one's. */
final class GenerationCheck {
    private static final String HEADER = "Balsa-Generation";

    private GenerationCheck() {}

    /** @throws ApiException if the request names another generation than the node's */
    static void require(Call call, CoordinationNode node) {
        String wanted = call.headers().get(HEADER);
        if (wanted == null) {
            return;
        }
        long own = node.generation();
        if (!wanted.matches("[0-9]{1,20}")) {
            throw ApiException.invalid(HEADER + " must be the field generation of /v1/status, not '" + wanted + "'");
        } else if (own == 0 && !hasCaughtUp(node)) {
            throw new ApiException(
                    503, "unavailable", "this node does not know its generation yet; a retry can succeed");
        } else if (!wanted.equals(Long.toUnsignedString(node.generation()))) {
            throw new ApiException(
                    412,
                    "other_generation",
                    "the cluster was bootstrapped again or restored, so revisions, indexes and tokens from before are invalid;"
                            + " read its generation from /v1/status, and then the current state");
        }
    }

    /** A node without a generation may still be replaying its log. */
    private static boolean hasCaughtUp(CoordinationNode node) {
        try {
            node.awaitReady(Probes.READY_TIMEOUT);
            return true;
        } catch (NotReadyException notYet) {
            return false;
        }
    }

    /**
     * The stream that resumes from a {@link Cursor}. One of another generation counts as none, so the watch starts over.
     */
    static EventStream withCursors(EventStream stream, CoordinationNode node) {
        return new WithCursors(stream, node);
    }

    private record WithCursors(EventStream stream, CoordinationNode node) implements EventStream {
        private String cursorAt(String position) {
            return Cursor.of(position, node.generation()).toString();
        }

        @Override
        public Optional<String> lastEventId() {
            return stream.lastEventId()
                    .map(Cursor::parse)
                    .filter(cursor -> cursor.isValidIn(node.generation()))
                    .map(Cursor::position);
        }

        @Override
        public void send(String id, String kind, Map<String, ?> data) {
            stream.send(cursorAt(id), kind, data);
        }

        @Override
        public void advance(String id) {
            stream.advance(cursorAt(id));
        }

        @Override
        public PagedEvent sendInPages(String id, String kind, Map<String, ?> fields, String arrayName) {
            return stream.sendInPages(cursorAt(id), kind, fields, arrayName);
        }

        @Override
        public Optional<Runnable> admit(long bytes) {
            return stream.admit(bytes);
        }

        @Override
        public CompletableFuture<Void> whenReady(long bytes) {
            return stream.whenReady(bytes);
        }

        @Override
        public <T> T withCapacity(long bytes, Supplier<T> work) {
            return stream.withCapacity(bytes, work);
        }

        @Override
        public void fail(Throwable cause) {
            stream.fail(cause);
        }
    }
}
