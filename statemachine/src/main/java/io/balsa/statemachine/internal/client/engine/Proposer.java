package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.engine.CommandWindow;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.client.engine.ProposeCall;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.session.SessionRuntime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Encodes commands, and sends those that pass through no {@link CommandWindow}. It has no state. */
public final class Proposer {
    private final Dispatcher dispatcher;
    private final SessionRuntime runtime;

    public Proposer(RaftClient client, SessionRuntime runtime) {
        this.dispatcher = Dispatcher.of(client);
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

    /** Makes one call past the window, which tries one server after the other until its timeout. */
    CompletableFuture<ClientResponse.Applied> propose(byte[] command, boolean isUpkeep, Duration timeout) {
        long timeoutNanos = Durations.toNanos(Durations.atLeastOneMilli(timeout));
        return dispatcher.submit(new ProposeCall(dispatcher, command, timeoutNanos, true, isUpkeep));
    }

    /** Ends a call before its timeout. It then fails with what the client knows about its attempts. */
    void giveUp(CompletableFuture<ClientResponse.Applied> call, String reason) {
        dispatcher.giveUp(call, reason);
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
        return propose(command, operation.isUpkeep(), timeout)
                .thenApply(applied -> new Outcome(
                        applied.index(), Wire.result(applied.result(), operation.what()), sentNanos, session));
    }
}
