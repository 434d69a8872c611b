package io.balsa.statemachine.internal.node.permissions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.port.Credentials;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.access.UserRights;
import io.balsa.statemachine.internal.proto.Grant;
import io.balsa.statemachine.internal.proto.PasswordHash;
import io.balsa.statemachine.internal.proto.Role;
import io.balsa.statemachine.internal.proto.User;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What a node logs while its cluster has the prepared user shop, who may lock names below jobs/. */
class AccessDryRunTest {
    private static final Demand ALLOWED = new Demand("lock renew", "jobs/a", Set.of(Right.LOCK));
    private static final Demand DENIED = new Demand("kv put", "a", Set.of(Right.WRITE));

    private final AccessRules prepared = prepared();
    private final CompletableFuture<Void> mayHash = new CompletableFuture<>();
    private final AtomicInteger hashes = new AtomicInteger();
    private long nanos;

    private final List<String> log = new CopyOnWriteArrayList<>();

    @AutoClose
    private final Logins logins = new Logins(NodeId.of("n1"), (hash, password) -> {
        mayHash.join();
        hashes.incrementAndGet();
        return password.equals("secret");
    });

    private final AccessDryRun dryRun = new AccessDryRun(logins, () -> nanos, log::add);

    private static AccessRules prepared() {
        User shop = User.newBuilder()
                .setName("shop")
                .addRoles("worker")
                .setByCertificate(true)
                .setPassword(PasswordHash.newBuilder().setHash(ByteString.copyFromUtf8("hash")))
                .build();
        Role worker = Role.newBuilder()
                .setName("worker")
                .addGrants(Grant.newBuilder()
                        .setRight(io.balsa.statemachine.internal.proto.Right.RIGHT_LOCK)
                        .setPrefix("jobs/"))
                .build();
        return AccessRules.of(List.of(shop), Map.of("worker", worker), List.of());
    }

    private static ClientIdentity certified(String name) {
        return new ClientIdentity("10.0.0.1", Optional.of(name), false, Optional.empty());
    }

    private static ClientIdentity with(Credentials credentials) {
        return new ClientIdentity("10.0.0.1", Optional.empty(), false, Optional.of(credentials));
    }

    @Test
    void allowedRequestsAndNodesAreNotLogged() {
        assertThat(dryRun.of(certified("shop")).check(ALLOWED, prepared).user()).isEqualTo("shop");
        assertThat(dryRun.of(ClientIdentity.member("10.0.0.2")).check(DENIED, prepared))
                .isSameAs(UserRights.EVERYTHING);
        assertThat(log).isEmpty();
    }

    @Test
    void eachCauseOfADenialIsLoggedWithItsRemedy() {
        mayHash.complete(null);
        dryRun.of(certified("shop")).check(DENIED, prepared);
        dryRun.of(certified("orders")).check(ALLOWED, prepared);
        dryRun.of(ClientIdentity.anonymous("10.0.0.2")).check(ALLOWED, prepared);
        dryRun.of(with(Credentials.token("wrong"))).check(ALLOWED, prepared);
        dryRun.of(with(Credentials.password("shop", "mistyped"))).check(ALLOWED, prepared);

        await().untilAsserted(() -> assertThat(log)
                .satisfiesExactly(
                        line -> assertThat(line)
                                .isEqualTo("'kv put' of the client at 10.0.0.1 (shop) would be denied once"
                                        + " authentication is on: user shop may not write 'a': it has lock jobs/; an"
                                        + " administrator can run: balsa role grant worker --write a"),
                        line -> assertThat(line).endsWith("balsa user add orders --certificate --role ROLE --prepare"),
                        line -> assertThat(line).contains("10.0.0.2", "sends no password, token or certificate"),
                        line -> assertThat(line).contains("the token is wrong"),
                        line -> assertThat(line)
                                .contains("(shop)", "the password is wrong")
                                .doesNotContain("mistyped")));
    }

    @Test
    void aPasswordIsVerifiedInAdvanceAndDelaysNoRequest() {
        ClientIdentity shop = with(Credentials.password("shop", "secret"));
        AccessDryRun.Client client = dryRun.of(shop);
        try {
            assertThat(client.check(ALLOWED, prepared)).isSameAs(UserRights.UNCHECKED);
            assertThat(client.check(DENIED, prepared)).isSameAs(UserRights.UNCHECKED);
        } finally {
            mayHash.complete(null);
        }
        await().untilAsserted(() -> assertThat(log).singleElement().asString().contains("may not write 'a'"));
        assertThat(client.check(ALLOWED, prepared).user()).isEqualTo("shop");

        assertThat(logins.rightsOf(shop, prepared())).isCompleted();
        assertThat(hashes).hasValue(1);
    }

    @Test
    void aPasswordThatFindsTheQueueFullIsVerifiedLaterAndNotCalledWrong() {
        AccessDryRun.Client client = dryRun.of(with(Credentials.password("shop", "secret")));
        try {
            IntStream.rangeClosed(0, Logins.MAX_WAITING).forEach(i -> {
                var unused = logins.rightsOf(with(Credentials.password("other" + i, "secret")), prepared);
            });
            assertThat(client.check(ALLOWED, prepared)).isSameAs(UserRights.UNCHECKED);
        } finally {
            mayHash.complete(null);
        }
        await().until(() -> client.check(ALLOWED, prepared).user().equals("shop"));
        assertThat(log).isEmpty();
    }

    @Test
    void aWarningIsRepeatedEachMinuteAndAfterAChange() {
        AccessDryRun.Client client = dryRun.of(certified("shop"));
        client.check(DENIED, prepared);
        client.check(new Demand("kv put", "b", Set.of(Right.WRITE)), prepared);
        assertThat(log).hasSize(1);
        nanos += AccessDryRun.INTERVAL_NANOS;
        client.check(DENIED, prepared);
        assertThat(log).hasSize(2);
        client.check(DENIED, prepared());
        assertThat(log).hasSize(3);
    }

    @Test
    void clientsCanNeitherFloodTheLogNorBreakItsLines() {
        IntStream.range(0, 2 * AccessDryRun.MAX_WARNINGS)
                .forEach(i -> dryRun.of(certified("a\nb" + i)).check(ALLOWED, prepared));
        assertThat(log).hasSize(AccessDryRun.MAX_WARNINGS).noneMatch(line -> line.contains("\n"));
    }
}
