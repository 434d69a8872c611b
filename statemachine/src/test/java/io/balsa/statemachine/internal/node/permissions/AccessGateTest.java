package io.balsa.statemachine.internal.node.permissions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.RequestTrace;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.access.AccessEvent;
import io.balsa.statemachine.access.AccessObserver;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.access.Secrets;
import io.balsa.statemachine.internal.access.UserRights;
import io.balsa.statemachine.internal.assembly.CheckedUser;
import io.balsa.statemachine.internal.node.PartsService;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.CloseSession;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.Delete;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.Grant;
import io.balsa.statemachine.internal.proto.KeyCondition;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Right;
import io.balsa.statemachine.internal.proto.Role;
import io.balsa.statemachine.internal.proto.Token;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.Transacted;
import io.balsa.statemachine.internal.proto.User;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which requests of which clients reach the rest of a node. */
class AccessGateTest {
    private static final User ROOT = User.newBuilder()
            .setName("root")
            .addRoles("admin")
            .setPassword(Secrets.hash("secret"))
            .build();
    private static final User SHOP = User.newBuilder()
            .setName("shop")
            .addRoles("seller")
            .setByCertificate(true)
            .build();
    private static final ClientRequest PUT = put("shop/a");
    private static final ClientRequest GET = new ClientRequest.Read(
            ReadConsistency.LOCAL,
            0,
            Query.newBuilder()
                    .setVersion(1)
                    .setGetKey(GetKey.newBuilder().setKey("shop/a"))
                    .build()
                    .toByteArray(),
            1_000);

    private static final Result DENIED = Result.newBuilder()
            .setError(Error.newBuilder().setCode(Error.Code.DENIED))
            .build();

    private final Node node = new Node();
    private final List<AccessEvent> events = new ArrayList<>();
    private final AccessObserver observer = new AccessObserver() {
        @Override
        public boolean wants(Demand demand) {
            return demand.isChange();
        }

        @Override
        public void answered(AccessEvent event) {
            events.add(event);
        }
    };

    @AutoClose
    private final Logins logins = new Logins(NodeId.of("n1"));

    @TempDir
    private Path directory;

    private KnownRules rules;
    private AccessGate gate;

    /** Serves everything. It has a leader as long as the test says so. */
    private static final class Node implements RaftService {
        private final List<ClientRequest> served = new ArrayList<>();
        private boolean hasLeader = true;
        /** Applies what a strong read waits for. */
        private Runnable catchUp = () -> {};
        /** The answer to commands. */
        private CompletableFuture<ClientResponse> written = applied(Result.getDefaultInstance());
        /** The answer to reads that need no leader. */
        private CompletableFuture<ClientResponse> read = answered();

        private static CompletableFuture<ClientResponse> answered() {
            return CompletableFuture.completedFuture(new ClientResponse.Answer(1, new byte[0]));
        }

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            if (request instanceof ClientRequest.Read strong && strong.consistency() == ReadConsistency.LINEARIZABLE) {
                catchUp.run();
                return hasLeader
                        ? answered()
                        : CompletableFuture.completedFuture(new ClientResponse.Unavailable("no leader"));
            }
            served.add(request);
            return request instanceof ClientRequest.Read ? read : written;
        }

        private static CompletableFuture<ClientResponse> applied(Result result) {
            return CompletableFuture.completedFuture(new ClientResponse.Applied(1, result.toByteArray()));
        }
    }

    private static ClientRequest put(String key) {
        return new ClientRequest.Propose(Command.newBuilder()
                .setVersion(1)
                .setPut(Put.newBuilder().setKey(key))
                .build()
                .toByteArray());
    }

    private static AccessRules users(String prefix, User... users) {
        Role seller = Role.newBuilder()
                .setName("seller")
                .addGrants(Grant.newBuilder().setRight(Right.RIGHT_WRITE).setPrefix(prefix))
                .build();
        Token token = Token.newBuilder()
                .setUser(users[0].getName())
                .setHash(Secrets.hashOfToken("token"))
                .build();
        return AccessRules.of(List.of(users), Map.of("seller", seller), List.of(token));
    }

    @BeforeEach
    void start() {
        start(observer);
    }

    private void start(AccessObserver watching) {
        rules = new KnownRules(node, Optional.of(directory));
        gate = new AccessGate(node, rules, logins, watching, Optional.empty());
    }

    private static ClientIdentity client(Credentials credentials) {
        return new ClientIdentity("10.0.0.1", Optional.empty(), false, Optional.of(credentials));
    }

    private static ClientIdentity certified(String name) {
        return new ClientIdentity("10.0.0.1", Optional.of(name), false, Optional.empty());
    }

    private static ClientRefusedException refusal(CompletableFuture<RaftService> login) {
        try {
            login.join();
            throw new AssertionError("the client was accepted");
        } catch (CompletionException failure) {
            return (ClientRefusedException) failure.getCause();
        }
    }

    @Test
    void withoutUsersEachRequestPasses() throws InvalidProtocolBufferException {
        for (AccessObserver each : List.of(AccessObserver.NONE, observer)) {
            start(each);
            for (RaftService client : List.of(
                    gate.forClient("10.0.0.1"),
                    gate.forClient(certified("shop")).join())) {
                assertThat(client.submit(PUT).join()).isInstanceOf(ClientResponse.Applied.class);
                assertThat(client.submit(GET).join()).isInstanceOf(ClientResponse.Answer.class);
            }
        }
        assertThat(node.served).hasSize(8);
        // The cluster may have users that this node does not know yet. Then the state machine refuses the command.
        assertThat(userOf(node.served.get(0))).isEqualTo(UserRights.NO_USER);
        assertThat(userOf(node.served.get(6))).isEqualTo(UserRights.NO_USER);
    }

    private static String userOf(ClientRequest request) throws InvalidProtocolBufferException {
        return Command.parseFrom(((ClientRequest.Propose) request).command()).getUser();
    }

    @Test
    void aCommandKeepsItsTrace() {
        RequestTrace trace = () -> new byte[] {1};
        ClientRequest traced = new ClientRequest.Propose(((ClientRequest.Propose) PUT).command(), true, trace);
        RaftService shop = gate.forClient(certified("shop")).join();
        shop.submit(traced).join();
        rules.changed(users("shop/", ROOT, SHOP));
        shop.submit(traced).join();
        assertThat(node.served).hasSize(2).allSatisfy(request -> {
            assertThat(((ClientRequest.Propose) request).trace()).isSameAs(trace);
            assertThat(((ClientRequest.Propose) request).isUpkeep()).isTrue();
        });
    }

    /** Another node serves the requests of this one unchecked. */
    private static final class OtherNode implements RaftService, AutoCloseable {
        private final List<ClientRequest> served = new ArrayList<>();

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            served.add(request);
            return Node.answered();
        }

        @Override
        public void close() {}
    }

    /** It may be new, have lost its disk, or have been down when the first user was added. */
    @Test
    void aNodeThatNeverKnewOfUsersAsksALeaderBeforeItSendsRequestsToOtherNodes() {
        OtherNode other = new OtherNode();
        UserService client = gate.user(ClientIdentity.anonymous("10.0.0.1")).join();
        node.hasLeader = false;
        assertThat(client.submit(GET).join()).as("its own state").isInstanceOf(ClientResponse.Answer.class);
        assertThat(client.at(other).submit(GET).join())
                .isInstanceOfSatisfying(ClientResponse.Unavailable.class, answer -> assertThat(answer.reason())
                        .contains("whether the cluster has users"));
        assertThat(other.served).isEmpty();

        node.hasLeader = true;
        assertThat(client.at(other).submit(GET).join()).isInstanceOf(ClientResponse.Answer.class);
        node.hasLeader = false;
        assertThat(client.at(other).submit(GET).join()).isInstanceOf(ClientResponse.Answer.class);
    }

    @Test
    void aUserMayDoWhatItsRolesAllowFromTheNextRequestOn() {
        rules.changed(users("shop/", ROOT, SHOP));
        RaftService shop = gate.forClient(certified("shop")).join();
        assertThat(shop.submit(PUT).join()).isInstanceOf(ClientResponse.Applied.class);
        assertThat(shop.submit(put("other")).join())
                .isInstanceOfSatisfying(ClientResponse.Denied.class, denied -> assertThat(denied.reason())
                        .contains("user shop may not write 'other'"));

        rules.changed(users("other", ROOT, SHOP));
        assertThat(shop.submit(PUT).join()).isInstanceOf(ClientResponse.Denied.class);
        assertThat(shop.submit(put("other")).join()).isInstanceOf(ClientResponse.Applied.class);

        rules.changed(users("other", ROOT));
        assertThat(shop.submit(put("other")).join()).isInstanceOf(ClientResponse.Denied.class);
        rules.changed(AccessRules.OPEN);
        assertThat(shop.submit(PUT).join()).isInstanceOf(ClientResponse.Applied.class);
        assertThat(events)
                .extracting(AccessEvent::user, event -> event.demand().name(), AccessEvent::result)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple("shop", "shop/a", "done"),
                        org.assertj.core.groups.Tuple.tuple("shop", "other", "denied"),
                        org.assertj.core.groups.Tuple.tuple("shop", "shop/a", "denied"),
                        org.assertj.core.groups.Tuple.tuple("shop", "other", "done"),
                        org.assertj.core.groups.Tuple.tuple("", "other", "denied"),
                        org.assertj.core.groups.Tuple.tuple("", "shop/a", "done"));
    }

    @Test
    void aGrantThatTheNodeHasYetToApplyCountsAlsoRightAfterAnotherChange() {
        rules.changed(users("shop/", ROOT, SHOP));
        RaftService shop = gate.forClient(certified("shop")).join();
        rules.changed(users("other", ROOT, SHOP));
        node.catchUp = () -> rules.changed(users("shop/", ROOT, SHOP));

        assertThat(shop.submit(PUT).join()).isInstanceOf(ClientResponse.Applied.class);
        assertThat(shop.submit(put("other")).join()).isInstanceOf(ClientResponse.Denied.class);
    }

    /** And the log hears of what it has done as of single commands, but not of its other outcome. */
    @Test
    void aTransactionNeedsTheRightsForAllOfItsNames() {
        rules.changed(users("shop/", ROOT, SHOP));
        RaftService shop = gate.forClient(certified("shop")).join();
        Transact allowed = Transact.newBuilder()
                .addThen(Action.newBuilder().setPut(Put.newBuilder().setKey("shop/a")))
                .addThen(Action.newBuilder().setDelete(Delete.newBuilder().setKey("shop/b")))
                .addOtherwise(Action.newBuilder().setPut(Put.newBuilder().setKey("shop/c")))
                .build();
        Transact tooMuch = allowed.toBuilder()
                .addConditions(Condition.newBuilder()
                        .setKey(KeyCondition.newBuilder().setKey("secret").setExists(true)))
                .build();
        node.written = Node.applied(Result.newBuilder()
                .setTransacted(Transacted.getDefaultInstance())
                .build());

        assertThat(shop.submit(transaction(allowed)).join()).isInstanceOf(ClientResponse.Applied.class);
        assertThat(shop.submit(transaction(tooMuch)).join())
                .isInstanceOfSatisfying(ClientResponse.Denied.class, denied -> assertThat(denied.reason())
                        .contains("user shop may not read 'secret'"));
        assertThat(events)
                .extracting(event ->
                        event.demand().operation() + " " + event.demand().name() + " " + event.result())
                .containsExactly("kv put shop/a done", "kv delete shop/b done", "kv get secret denied");
    }

    private static ClientRequest transaction(Transact transact) {
        return new ClientRequest.Propose(
                Command.newBuilder().setVersion(6).setTransact(transact).build().toByteArray());
    }

    @Test
    void aClientWithoutAUserGetsNothing() {
        rules.changed(users("", ROOT));
        for (RaftService client : List.of(
                gate.forClient("10.0.0.1"),
                gate.forClient(ClientIdentity.anonymous("10.0.0.1")).join(),
                gate.forClient(certified("unknown")).join(),
                gate.forClient(certified("root")).join())) {
            for (ClientRequest request :
                    List.of(PUT, GET, new ClientRequest.Status(), ClientRequest.SnapshotPart.FIRST)) {
                assertThat(client.submit(request).join()).isInstanceOf(ClientResponse.Denied.class);
            }
        }
        assertThat(node.served).isEmpty();
    }

    @Test
    void membersAndThisProcessMayDoEverything() {
        rules.changed(users("", ROOT));
        assertThat(gate.submit(PUT).join()).isInstanceOf(ClientResponse.Applied.class);
        RaftService member = gate.forClient(ClientIdentity.member("10.0.0.2")).join();
        assertThat(member.submit(PUT).join()).isInstanceOf(ClientResponse.Applied.class);
        RaftService withCertificateOfNode = gate.forClient(
                        new ClientIdentity("10.0.0.2", Optional.of("n2"), true, Optional.empty()))
                .join();
        assertThat(withCertificateOfNode.submit(PUT).join()).isInstanceOf(ClientResponse.Applied.class);
        assertThat(node.served).allSatisfy(request -> assertThat(request).isSameAs(PUT));
        assertThat(events).singleElement().satisfies(event -> assertThat(event.user())
                .isEqualTo("n2"));
    }

    @Test
    @Tag("slow")
    void aPasswordIsHashedOnceAndAnOldOneCountsNoMore() {
        ClientIdentity root = client(Credentials.password("root", "secret"));
        rules.changed(users("", ROOT));
        RaftService connected = gate.forClient(root).join();
        assertThat(connected.submit(PUT).join()).isInstanceOf(ClientResponse.Applied.class);
        assertThat(gate.forClient(root)).as("a further connection").isCompleted();

        rules.changed(
                users("", ROOT.toBuilder().setPassword(Secrets.hash("new")).build()));
        assertThat(refusal(gate.forClient(root))).hasMessage("the user or the password is wrong");
        assertThat(connected.submit(PUT).join())
                .isInstanceOfSatisfying(ClientResponse.Denied.class, denied -> assertThat(denied.reason())
                        .contains("must log in again"));
    }

    @Test
    @Tag("slow")
    void anUnknownUserLooksLikeAWrongPassword() {
        rules.changed(users("", ROOT, SHOP));
        for (String name : List.of("root", "shop", "unknown")) {
            ClientRefusedException refusal = refusal(gate.forClient(client(Credentials.password(name, "wrong"))));
            assertThat(refusal).hasMessage("the user or the password is wrong");
            assertThat(refusal.tryAgain()).isFalse();
        }
        assertThat(events).hasSize(3).allSatisfy(event -> {
            assertThat(event.demand().operation()).isEqualTo("login");
            assertThat(event.result()).isEqualTo("denied");
            assertThat(event.toString()).doesNotContain("wrong");
        });
    }

    @Test
    void aTokenCountsUntilItIsRemoved() {
        rules.changed(users("", ROOT));
        RaftService connected =
                gate.forClient(client(Credentials.token("token"))).join();
        assertThat(connected.submit(PUT).join()).isInstanceOf(ClientResponse.Applied.class);
        assertThat(refusal(gate.forClient(client(Credentials.token("other")))))
                .hasMessageContaining("the token is wrong");
        rules.changed(AccessRules.of(List.of(ROOT), Map.of(), List.of()));
        assertThat(connected.submit(PUT).join()).isInstanceOf(ClientResponse.Denied.class);
    }

    @Test
    void tooManyPasswordsAtOnceAreRefused() {
        rules.changed(users("", ROOT));
        List<CompletableFuture<RaftService>> waiting = new ArrayList<>();
        CompletableFuture<RaftService> last;
        do {
            last = gate.forClient(client(Credentials.password("root", "guess " + waiting.size())));
            waiting.add(last);
        } while (!last.isCompletedExceptionally() && waiting.size() < 100 * Logins.MAX_WAITING);
        assertThat(waiting).hasSizeGreaterThan(Logins.MAX_WAITING);
        assertThat(refusal(last).tryAgain()).isTrue();
    }

    /** Its last snapshot may be older than the users, or have former rights. */
    @Test
    void aNodeThatHasRestartedAsksALeaderForTheRightsFirst() {
        rules.changed(users("shop/", ROOT, SHOP));
        assertThat(directory.resolve("has-users")).exists();
        start();
        node.hasLeader = false;
        assertThat(rules.hasUsers()).isTrue();
        RaftService client = gate.forClient("10.0.0.1");
        assertThat(client.submit(GET).join()).isInstanceOf(ClientResponse.Unavailable.class);
        assertThat(node.served).isEmpty();

        rules.changed(users("shop/", ROOT, SHOP));
        ClientIdentity wrong = client(Credentials.token("other"));
        assertThat(refusal(gate.forClient(wrong)).tryAgain()).isTrue();
        node.hasLeader = true;
        assertThat(client.submit(GET).join()).isInstanceOf(ClientResponse.Denied.class);
        assertThat(refusal(gate.forClient(wrong)).tryAgain()).isFalse();

        rules.changed(AccessRules.OPEN);
        assertThat(Files.exists(directory.resolve("has-users"))).isFalse();
        assertThat(client.submit(GET).join()).isInstanceOf(ClientResponse.Answer.class);
    }

    /** A watch may wait for hours. */
    @Test
    void aReadThatWaitsIsNotAnsweredAfterTheRightWasRevoked() {
        rules.changed(users("shop/", ROOT, SHOP));
        RaftService shop = gate.forClient(certified("shop")).join();
        node.read = new CompletableFuture<>();
        CompletableFuture<ClientResponse> answer = shop.submit(GET);
        assertThat(answer).isNotDone();
        rules.changed(users("other/", ROOT, SHOP));
        node.read.complete(new ClientResponse.Answer(2, new byte[] {1}));
        assertThat(answer.join()).isInstanceOf(ClientResponse.Denied.class);
    }

    /** A part of the node beside Raft. */
    private record Part(RaftService node, Demand demand) implements PartsService {
        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            return node.submit(GET);
        }

        @Override
        public Demand demandOf(ClientRequest.ForPart request) {
            return demand;
        }

        @Override
        public String resultOf(ClientRequest.ForPart request, byte[] answer) {
            return "refused";
        }
    }

    /** An older client does not say that it is one. */
    @Test
    @Tag("case-106")
    void aChangeInAnotherPartOfTheNodeRunsOnce() {
        ClientRequest request = new ClientRequest.ForPart("maps", new byte[0], false, 1);
        for (AccessObserver each : List.of(AccessObserver.NONE, observer)) {
            rules = new KnownRules(node, Optional.of(directory));
            Demand change = new Demand("map put", "shop/a", Set.of(io.balsa.statemachine.access.Right.WRITE));
            Part part = new Part(node, change);
            gate = new AccessGate(part, rules, logins, each, Optional.of(part));
            node.served.clear();
            node.read = new CompletableFuture<>();
            CompletableFuture<ClientResponse> answer =
                    gate.forClient(certified("shop")).join().submit(request);
            rules.changed(users("shop/", ROOT, SHOP));
            node.read.complete(new ClientResponse.Answer(2, new byte[] {1}));
            assertThat(answer.join()).isInstanceOf(ClientResponse.Answer.class);
            assertThat(node.served).hasSize(1);
            rules.changed(AccessRules.OPEN);
        }
        assertThat(events).extracting(AccessEvent::result).containsExactly("refused");
    }

    @Test
    void anObserverHearsOfEachRequestThatIsDenied() {
        rules.changed(users("shop/", ROOT, SHOP));
        NodeUser unknown =
                new CheckedUser(gate.user(ClientIdentity.anonymous("10.0.0.1")).join(), null);
        assertThatThrownBy(() -> unknown.require(new Demand("GET /v1/key", "", Set.of())))
                .isInstanceOf(AccessDeniedException.class);

        ClientRequest close = new ClientRequest.Propose(Command.newBuilder()
                .setVersion(1)
                .setSession(7)
                .setCloseSession(CloseSession.getDefaultInstance())
                .build()
                .toByteArray());
        RaftService shop = gate.forClient(certified("shop")).join();
        shop.submit(close).join();
        node.written = Node.applied(DENIED);
        shop.submit(close).join();
        assertThat(events)
                .extracting(AccessEvent::user, event -> event.demand().operation(), AccessEvent::result)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple("", "GET /v1/key", "denied"),
                        org.assertj.core.groups.Tuple.tuple("shop", "session close", "denied"));
    }

    /** A leader that has just been elected may still have to apply the first users. */
    @Test
    void aCommandThatWasDeniedForWantOfACheckIsCheckedAndSentAgain() throws InvalidProtocolBufferException {
        List<RaftService> clients = List.of(gate.forClient(certified("shop")).join(), gate.forClient("10.0.0.1"));
        node.written = new CompletableFuture<>();
        List<CompletableFuture<ClientResponse>> answers =
                clients.stream().map(client -> client.submit(PUT)).toList();
        CompletableFuture<ClientResponse> first = node.written;
        node.written = Node.applied(Result.getDefaultInstance());
        rules.changed(users("shop/", ROOT, SHOP));
        first.complete(Node.applied(DENIED).join());

        assertThat(((ClientResponse.Applied) answers.get(0).join()).result()).isEmpty();
        assertThat(answers.get(1).join()).isInstanceOf(ClientResponse.Denied.class);
        assertThat(node.served).hasSize(3);
        assertThat(userOf(node.served.get(2))).isEqualTo("shop");
    }

    @Test
    void eachCommandOfARunIsCheckedAndCarriesItsUser() throws InvalidProtocolBufferException {
        start(AccessObserver.NONE);
        rules.changed(users("shop/", ROOT, SHOP));
        RaftService shop = gate.forClient(certified("shop")).join();

        assertThat(run(shop, "shop/a", "shop/b")).hasSize(2).hasOnlyElementsOfType(ClientResponse.Applied.class);
        assertThat(run(shop, "shop/a", "secret", "shop/b"))
                .hasExactlyElementsOfTypes(
                        ClientResponse.Applied.class, ClientResponse.Denied.class, ClientResponse.Applied.class);
        assertThat(run(gate.forClient("10.0.0.1"), "shop/a")).hasExactlyElementsOfTypes(ClientResponse.Denied.class);
        rules.changed(users("other/", ROOT, SHOP));
        assertThat(run(shop, "shop/a")).hasExactlyElementsOfTypes(ClientResponse.Denied.class);

        assertThat(node.served).hasSize(4);
        for (ClientRequest served : node.served) {
            assertThat(userOf(served)).isEqualTo("shop");
        }
    }

    @Test
    void anObserverHearsOfEachCommandOfARun() {
        run(gate.forClient("10.0.0.1"), "a", "b");
        assertThat(events).extracting(event -> event.demand().name()).containsExactly("a", "b");
    }

    @Test
    void aRunThatWasDeniedForWantOfACheckIsCheckedAndSentAgain() {
        start(AccessObserver.NONE);
        CompletableFuture<ClientResponse> first = new CompletableFuture<>();
        node.written = first;
        Collection<ClientResponse> responses =
                run(gate.forClient(certified("shop")).join(), "shop/a", "secret");
        node.written = Node.applied(Result.getDefaultInstance());
        rules.changed(users("shop/", ROOT, SHOP));
        first.complete(Node.applied(DENIED).join());

        assertThat(responses).hasExactlyElementsOfTypes(ClientResponse.Applied.class, ClientResponse.Denied.class);
        assertThat(node.served).hasSize(3);
    }

    /** A follower may hear of the first user only after the leader has applied its next command. */
    @Test
    void aCommandCarriesItsPreparedUserAndIsNeverDenied() throws InvalidProtocolBufferException {
        for (AccessObserver each : List.of(AccessObserver.NONE, observer)) {
            start(each);
            node.served.clear();
            rules.changed(AccessRules.preparing(users("other/", SHOP)));
            for (ClientIdentity identity : List.of(
                    certified("shop"),
                    client(Credentials.token("token")),
                    client(Credentials.token("wrong")),
                    certified("stranger"))) {
                RaftService client = gate.forClient(identity).join();
                assertThat(client.submit(PUT).join()).isInstanceOf(ClientResponse.Applied.class);
                assertThat(run(client, "shop/a")).hasExactlyElementsOfTypes(ClientResponse.Applied.class);
            }
            assertThat(node.served).hasSize(8);
            for (int i = 0; i < 8; i++) {
                assertThat(userOf(node.served.get(i))).isEqualTo(i < 4 ? "shop" : UserRights.NO_USER);
            }
            assertThat(rules.hasUsers()).isFalse();
            assertThat(directory.resolve("has-users")).doesNotExist();
        }
    }

    @Test
    void aPreparedUserAdmitsNoClientWithoutACertificate() {
        rules.changed(AccessRules.preparing(users("shop/", SHOP)));
        assertThat(refusal(gate.forClient(client(Credentials.token("token")).onlyAsUser())))
                .hasMessageContaining("only prepared");
    }

    @Test
    void aCertificateWithoutAUserIsToldSoWithItsName() {
        rules.changed(users("shop/", ROOT, SHOP));
        assertThat(gate.forClient(certified("my orders")).join().submit(PUT).join())
                .isEqualTo(new ClientResponse.Denied("the client's certificate has the name 'my orders', but"
                        + " there is no"
                        + " user of that name; an administrator can run: balsa user add 'my orders' --certificate"
                        + " --role ROLE"));
        assertThat(gate.forClient(certified("root")).join().submit(GET).join())
                .isInstanceOfSatisfying(ClientResponse.Denied.class, denied -> assertThat(denied.reason())
                        .contains("the name 'root'", "was added without --certificate"));
        assertThat(node.served).isEmpty();
    }

    /** The responses that a run of puts has got so far, in the order of the puts. */
    private static Collection<ClientResponse> run(RaftService client, String... keys) {
        Map<Integer, ClientResponse> responses = new TreeMap<>();
        client.submitAll(
                Stream.of(keys).map(key -> (ClientRequest.Propose) put(key)).toList(),
                (first, some) -> IntStream.range(0, some.size()).forEach(i -> responses.put(first + i, some.get(i))));
        return responses.values();
    }
}
