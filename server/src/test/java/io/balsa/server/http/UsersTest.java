package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.raft.port.Credentials;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.internal.node.permissions.NodeUser;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Clients with wrong passwords, whose checks do not end, beside users with right ones. Each request needs a new check. */
class UsersTest {
    private final CompletableFuture<NodeUser> slowCheck = new CompletableFuture<>();
    private final Users users = new Users(
            client -> client.credentials().orElseThrow().secret().equals("right")
                    ? CompletableFuture.completedFuture(
                            new Named(client.credentials().get().user()))
                    : slowCheck,
            Duration.ZERO);

    private record Named(String name) implements NodeUser {
        @Override
        public void require(Demand demand) {}

        @Override
        public StateClient withoutSession(SessionOptions options) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Session openSession(SessionOptions options) {
            throw new UnsupportedOperationException();
        }
    }

    private CompletableFuture<Users.User> request(String host, String user, String password) {
        return users.of(
                new ClientIdentity(host, Optional.empty(), false, Optional.of(Credentials.password(user, password))),
                CompletableFuture.completedFuture(null));
    }

    private void guess(String host) {
        for (int i = 0; i < Users.MOST_CHECKS_OF_HOST; i++) {
            assertThat(request(host, "alice", "guess " + i)).isNotDone();
        }
    }

    @Test
    void aHostWithWrongPasswordsKeepsNoOtherHostOut() {
        guess("10.0.0.1");
        assertThatThrownBy(() -> request("10.0.0.1", "alice", "one more")).isInstanceOf(ApiException.class);
        assertThat(request("10.0.0.2", "alice", "right")).isCompleted();
    }

    /** All clients behind a proxy have its address. */
    @Test
    void aKnownUserIsServedBesideWrongPasswordsOfItsHost() {
        assertThat(request("10.0.0.1", "alice", "right")).isCompleted();
        guess("10.0.0.1");
        assertThat(request("10.0.0.1", "alice", "right")).isCompleted();
    }

    @Test
    void endedChecksMakeRoom() {
        guess("10.0.0.1");
        slowCheck.completeExceptionally(new ClientRefusedException("the password is wrong"));
        assertThat(request("10.0.0.1", "bob", "right")).isCompleted();
    }
}
