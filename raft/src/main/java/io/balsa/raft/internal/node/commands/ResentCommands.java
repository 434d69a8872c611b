package io.balsa.raft.internal.node.commands;

import io.balsa.raft.internal.port.CommandEnvelope;
import io.balsa.raft.port.ClientResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Lets the resend of a large command share the outcome of its entry that is still unapplied. On a slow link, that entry
 * takes longer than a client's attempt, and each further copy would cross the link too.
 *
 * <p>The state would apply only one copy, and return its result for the others, so the client sees no difference.
 * Smaller commands wait in the {@link ProposalQueue} rather than in the log, and there a resend replaces its original.
 * Used by the driver only.
 */
public final class ResentCommands {
    /** A copy of a smaller command costs less than noting each one would. */
    static final int MIN_BYTES = 4 << 10;

    /**
     * The bytes of a resend may differ in what it acknowledges. The user is part of the key, so no other gets its
     * result.
     */
    private record Key(String user, long session, long sequence) {}

    private final Function<byte[], CommandEnvelope> envelopes;

    /** The outcomes of the large commands that have left for the log. The thread that answers one removes it. */
    private final Map<Key, CompletableFuture<ClientResponse>> unapplied = new ConcurrentHashMap<>();

    public ResentCommands(Function<byte[], CommandEnvelope> envelopes) {
        this.envelopes = envelopes;
    }

    /** Notes a proposal that leaves for the log. */
    public void proposed(Proposal proposal) {
        Key key = keyOf(proposal);
        if (key != null && !proposal.isAnswered()) {
            CompletableFuture<ClientResponse> outcome = new CompletableFuture<>();
            unapplied.put(key, outcome);
            proposal.onResponse(response -> {
                unapplied.remove(key, outcome);
                outcome.complete(response);
            });
        }
    }

    /** Returns whether the proposal repeats an unapplied entry, and then gets its response. */
    public boolean tryJoin(Proposal proposal) {
        Key key = unapplied.isEmpty() ? null : keyOf(proposal);
        CompletableFuture<ClientResponse> outcome = key == null ? null : unapplied.get(key);
        if (outcome == null) {
            return false;
        }
        // From now on, a node that stops can't report it as not applied.
        if (proposal.handOver()) {
            CompletableFuture<?> unused = outcome.thenAccept(proposal::answer);
        }
        return true;
    }

    /** Null unless it is one large command of a session. One that is bound to a leadership is never resent. */
    private Key keyOf(Proposal proposal) {
        if (proposal.bytes() < MIN_BYTES || proposal.count() > 1 || proposal.isBound()) {
            return null;
        }
        CommandEnvelope envelope = envelopes.apply(proposal.command(0));
        return envelope.isOpen() || envelope.sequence() <= 0
                ? null
                : new Key(envelope.user(), envelope.session(), envelope.sequence());
    }
}
