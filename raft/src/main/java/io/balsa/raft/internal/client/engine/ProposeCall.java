package io.balsa.raft.internal.client.engine;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.util.Optional;

/** Proposes a command. */
public final class ProposeCall extends Call<ClientResponse.Applied> {
    private final byte[] command;
    private final boolean exactlyOnce;
    private final boolean isUpkeep;

    public ProposeCall(
            Dispatcher dispatcher, byte[] command, long timeoutNanos, boolean exactlyOnce, boolean isUpkeep) {
        super(
                dispatcher,
                isUpkeep ? CallRoom.Kind.UPKEEP : CallRoom.Kind.COMMAND,
                "the command",
                command.length,
                timeoutNanos);
        this.command = command;
        this.exactlyOnce = exactlyOnce;
        this.isUpkeep = isUpkeep;
    }

    @Override
    ClientRequest.Propose request(long remainingNanos) {
        return new ClientRequest.Propose(command, isUpkeep, trace());
    }

    @Override
    Optional<ClientResponse.Applied> success(ClientResponse response) {
        return response instanceof ClientResponse.Applied applied ? Optional.of(applied) : Optional.empty();
    }

    @Override
    boolean isRepeatable() {
        return exactlyOnce;
    }

    @Override
    long attemptTimeoutNanos() {
        return dispatcher.attemptNanos();
    }

    @Override
    boolean provesLeader() {
        return true;
    }
}
