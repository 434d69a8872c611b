package io.balsa.statemachine.internal.node.permissions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.port.Credentials;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.access.UserRights;
import io.balsa.statemachine.internal.proto.PasswordHash;
import io.balsa.statemachine.internal.proto.User;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Which logins cost a slow hash. */
class LoginsTest {
    private final AtomicInteger hashes = new AtomicInteger();
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
    private AccessRules rules = user("root", "secret");

    @AutoClose
    private final Logins logins = new Logins(NodeId.of("n1"), (hash, password) -> {
        gate.join();
        hashes.incrementAndGet();
        return hash.getHash().toStringUtf8().equals(password);
    });

    private static AccessRules user(String name, String password) {
        User user = User.newBuilder()
                .setName(name)
                .addRoles("admin")
                .setPassword(PasswordHash.newBuilder().setHash(ByteString.copyFromUtf8(password)))
                .build();
        return AccessRules.of(List.of(user), Map.of(), List.of());
    }

    private CompletableFuture<UserRights> logIn(String user, String password) {
        return logins.rightsOf(
                new ClientIdentity(
                        "127.0.0.1", Optional.empty(), false, Optional.of(Credentials.password(user, password))),
                rules);
    }

    private static void assertRejected(CompletableFuture<UserRights> login) {
        assertThatThrownBy(login::join).hasMessageContaining("the user or the password is wrong");
    }

    @Test
    void retriesOfAWrongPasswordShareItsHash() {
        gate = new CompletableFuture<>();
        List<CompletableFuture<UserRights>> attempts = List.of(logIn("root", "typo"), logIn("root", "typo"));
        gate.complete(null);
        attempts.forEach(LoginsTest::assertRejected);
        assertRejected(logIn("root", "typo"));
        assertThat(hashes).hasValue(1);
    }

    @Test
    void eachUnknownUserCostsAsMuchAsAKnownOne() {
        for (String user : List.of("root", "ann", "bob")) {
            assertRejected(logIn(user, "typo"));
            assertRejected(logIn(user, "typo"));
            assertThat(hashes.getAndSet(0)).as(user).isOne();
        }
    }

    @Test
    void aNewPasswordOrUserOutdatesTheResults() {
        logIn("root", "secret").join();
        assertRejected(logIn("root", "next"));
        assertRejected(logIn("ann", "next"));

        rules = user("root", "next");
        logIn("root", "next").join();
        assertRejected(logIn("root", "secret"));

        rules = user("ann", "next");
        logIn("ann", "next").join();
        assertRejected(logIn("root", "next"));
    }

    @Test
    void wrongPasswordsEvictOnlyEachOther() {
        logIn("root", "secret").join();
        for (int i = 0; i <= Logins.MAX_FINGERPRINTS; i++) {
            logIn("root", "typo" + i).exceptionally(rejected -> null).join();
        }
        hashes.set(0);
        logIn("root", "secret").join();
        assertThat(hashes).hasValue(0);
        assertRejected(logIn("root", "typo0"));
        assertThat(hashes).hasValue(1);
    }
}
