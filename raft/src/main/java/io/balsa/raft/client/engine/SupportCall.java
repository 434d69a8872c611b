package io.balsa.raft.client.engine;

import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.sessions.SessionCommand;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Asks whether a group has sessions. A member of an earlier version would pass their commands to the application as they are. */
final class SupportCall extends Call<Boolean> {
    private final Optional<String> member;

    /** @param member the only server to ask; empty for any */
    SupportCall(Dispatcher dispatcher, Optional<String> member, long timeoutNanos) {
        super(dispatcher, CallRoom.Kind.READ, "the question for sessions", 0, timeoutNanos);
        this.member = member;
    }

    @Override
    List<String> candidates() {
        return member.map(List::of).orElseGet(super::candidates);
    }

    @Override
    ClientRequest request(long remainingNanos) {
        long timeoutMillis = ReadCall.toMillis(Math.min(remainingNanos, dispatcher.attemptNanos()));
        return new ClientRequest.Read(ReadConsistency.LINEARIZABLE, 0, SessionCommand.support(), timeoutMillis);
    }

    @Override
    Optional<Boolean> success(ClientResponse response) {
        if (response instanceof ClientResponse.Answer answer) {
            return Optional.of(Arrays.equals(answer.answer(), SessionCommand.support()));
        }
        // An earlier version rejects a query that its state does not know.
        return response instanceof ClientResponse.Invalid ? Optional.of(false) : Optional.empty();
    }

    @Override
    boolean isRepeatable() {
        return true;
    }

    @Override
    long attemptTimeoutNanos() {
        return dispatcher.attemptNanos();
    }
}
