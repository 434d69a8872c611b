package io.balsa.statemachine.client.engine;

import io.balsa.raft.client.Durations;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.FormatVersions;
import io.balsa.statemachine.client.wire.Wire;
import io.balsa.statemachine.proto.Command;
import io.balsa.statemachine.session.SessionRuntime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The one place where commands are encoded and passed to the Raft client. It has no state. */
public final class Proposer {
    private final RaftClient client;
    private final SessionRuntime runtime;

    public Proposer(RaftClient client, SessionRuntime runtime) {
        this.client = client;
        this.runtime = runtime;
    }

    /** The bytes of a command, in the oldest format that has all of it. */
    static byte[] encode(Command.Builder command, long session, long sequence, long acknowledged) {
        return command.setSession(session)
                .setSequence(sequence)
                .setAcknowledged(acknowledged)
                .setVersion(FormatVersions.neededBy(command))
                .build()
                .toByteArray();
    }

    /** The bytes of a command that belongs to no session. */
    static byte[] encodeWithoutSession(Command.Builder command) {
        return command.setVersion(Math.max(FormatVersions.WITHOUT_SESSION, FormatVersions.neededBy(command)))
                .build()
                .toByteArray();
    }

    /** Makes one call, which tries one server after the other until its timeout. */
    CompletableFuture<ClientResponse.Applied> propose(byte[] command, boolean isUpkeep, Retry retry, Duration timeout) {
        Duration bounded = Durations.atLeastOneMilli(timeout);
        // The client sends upkeep again even if a server may have applied it.
        return isUpkeep && retry != Retry.ONCE
                ? client.proposeUpkeep(command, bounded)
                : client.propose(command, bounded, retry != Retry.ONCE);
    }

    /** Ends a call before its timeout. It then fails with what the client knows about its attempts. */
    void giveUp(CompletableFuture<ClientResponse.Applied> call, String reason) {
        client.giveUp(call, reason);
    }

    /**
     * Sends a command whose number does not come from a {@link CommandWindow}, until its timeout.
     *
     * @return its result, which may be an error; or the failure of the Raft client. Completed on any thread
     */
    CompletableFuture<Outcome> send(
            Operation operation, long session, long sequence, long acknowledged, Duration timeout) {
        long sentNanos = runtime.nanoTime();
        byte[] command = encode(operation.build(), session, sequence, acknowledged);
        return propose(command, operation.isUpkeep(), Retry.UNTIL_TIMEOUT, timeout)
                .thenApply(applied -> new Outcome(
                        applied.index(), Wire.result(applied.result(), operation.what()), sentNanos, session));
    }
}
