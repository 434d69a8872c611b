package io.balsa.server.http;

import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryBudget.Use;
import io.balsa.raft.internal.port.MemoryShare;

/**
 * What the HTTP port may use of a node's memory budget. Responses and events have separate allowances, so that neither starves the other.
 *
 * @param requests request bodies with their parsed forms
 * @param responses responses that are being made or sent
 * @param events lists and events of watches that are being made or sent
 * @param watches open watches, and requests that wait for a lock
 * @param connections open connections
 */
record PortMemory(Allowance requests, Allowance responses, Allowance events, Allowance watches, Allowance connections) {
    /** What an open connection is charged, with the headers of its request. */
    static final long CONNECTION_BYTES = 16 << 10;

    /** What an open watch or a waiting request is charged. */
    static final long WATCH_BYTES = 16 << 10;

    static PortMemory of(MemoryBudget budget) {
        return new PortMemory(
                eighths(4, budget.share(Use.REQUESTS), "requests"),
                eighths(3, budget.share(Use.RESPONSES), "responses"),
                eighths(3, budget.share(Use.RESPONSES), "responses to watches"),
                eighths(4, budget.share(Use.WATCHES), "watches"),
                eighths(4, budget.share(Use.CONNECTIONS), "connections"));
    }

    private static Allowance eighths(int count, MemoryShare share, String purpose) {
        return new Allowance(share, share.limitBytes() / 8 * count, purpose);
    }
}
