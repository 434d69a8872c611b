package io.balsa.statemachine.internal.state.users;

import static io.balsa.statemachine.internal.machine.TestReplica.query;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.EntryType;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.access.Secrets;
import io.balsa.statemachine.internal.access.UserRights;
import io.balsa.statemachine.internal.machine.Allocations;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.machine.FormerState;
import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.machine.TestTables;
import io.balsa.statemachine.internal.proto.AccessChanged;
import io.balsa.statemachine.internal.proto.AccessList;
import io.balsa.statemachine.internal.proto.AddToken;
import io.balsa.statemachine.internal.proto.ChangeAccess;
import io.balsa.statemachine.internal.proto.CloseSession;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Grant;
import io.balsa.statemachine.internal.proto.ListAccess;
import io.balsa.statemachine.internal.proto.PasswordHash;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Right;
import io.balsa.statemachine.internal.proto.Role;
import io.balsa.statemachine.internal.proto.User;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Users, roles and tokens in the replicated state, and the commands of users. */
class AccessTableTest {
    private static final PasswordHash PASSWORD = PasswordHash.newBuilder()
            .setIterations(1)
            .setSalt(ByteString.copyFrom(new byte[16]))
            .setHash(ByteString.copyFrom(new byte[64]))
            .build();

    private final TestReplica replica = new TestReplica();

    private Result change(UnaryOperator<ChangeAccess.Builder> change) {
        return replica.execute(Command.newBuilder()
                .setVersion(FormatVersions.WITH_USERS)
                .setChangeAccess(change.apply(ChangeAccess.newBuilder()))
                .build());
    }

    private AccessChanged changed(UnaryOperator<ChangeAccess.Builder> change) {
        Result result = change(change);
        assertThat(result.hasAccessChanged()).as(result.toString()).isTrue();
        return result.getAccessChanged();
    }

    private void refused(String reason, UnaryOperator<ChangeAccess.Builder> change) {
        Error error = change(change).getError();
        assertThat(error.getCode()).isEqualTo(Error.Code.INVALID);
        assertThat(error.getMessage()).contains(reason);
    }

    private static User.Builder user(String name, String... roles) {
        return User.newBuilder().setName(name).setPassword(PASSWORD).addAllRoles(List.of(roles));
    }

    private static Role.Builder role(String name, Right right, String prefix) {
        return Role.newBuilder()
                .setName(name)
                .addGrants(Grant.newBuilder().setRight(right).setPrefix(prefix));
    }

    private void addUsers() {
        changed(it -> it.setAddUser(user("root", "admin")));
        changed(it -> it.setAddRole(role("seller", Right.RIGHT_WRITE, "shop/")));
        changed(it -> it.setAddUser(user("shop", "seller")));
    }

    /** Adds a token that ends after 5 seconds. */
    private long addToken() {
        ByteString hash = Secrets.hashOfToken("secret");
        return changed(it -> it.setAddToken(
                        AddToken.newBuilder().setUser("shop").setHash(hash).setValidMillis(5_000)))
                .getToken();
    }

    private AccessList list() {
        return replica.ask(
                        query().setListAccess(ListAccess.getDefaultInstance()).build())
                .getAccessList();
    }

    @Test
    void oneUserCanAlwaysAdminister() {
        String reason =
                "no user could administer the cluster then; one user needs the role 'admin', and a password or a certificate";
        refused(reason, it -> it.setAddUser(user("shop")));
        refused(reason, it -> it.setAddUser(user("root", "admin").clearPassword()));
        assertThat(replica.machine().accessRules().isOpen()).isTrue();

        addUsers();
        refused(reason, it -> it.setRemoveUser("root"));
        refused(reason, it -> it.setRevokeRoles(user("root", "admin")));
        assertThat(list().getUsersCount()).isEqualTo(2);

        // Another role with this right is enough, until it is removed.
        changed(it -> it.setAddRole(role("operator", Right.RIGHT_ADMINISTER, "")));
        changed(it -> it.setGrantRoles(user("shop", "operator")));
        changed(it -> it.setRemoveUser("root"));
        refused(reason, it -> it.setRemoveRole("operator"));
        refused(reason, it -> it.setRevokeRights(role("operator", Right.RIGHT_ADMINISTER, "")));
    }

    @Test
    void afterTheLastUserEachClientMayDoEverythingAgain() {
        addUsers();
        changed(it -> it.setRemoveUser("shop"));
        changed(it -> it.setRemoveUser("root"));
        assertThat(replica.machine().accessRules()).isSameAs(AccessRules.OPEN);
    }

    @Test
    void invalidChangesAreRefusedAndChangeNothing() {
        addUsers();
        byte[] before = TestReplica.bytesOf(replica.machine().cutSnapshot());
        refused("already", it -> it.setAddUser(user("shop")));
        refused("colon", it -> it.setAddUser(user("a:b")));
        refused("control character", it -> it.setAddUser(user("a\n")));
        refused("there is no role 'none'", it -> it.setAddUser(user("new", "none")));
        refused("there is no user 'new'", it -> it.setGrantRoles(user("new", "seller")));
        refused("does not have the role", it -> it.setRevokeRoles(user("root", "seller")));
        refused("hash", it -> it.setSetPassword(User.newBuilder().setName("shop")));
        refused("already", it -> it.setAddRole(role("admin", Right.RIGHT_READ, "")));
        refused("always exists", it -> it.setRemoveRole("admin"));
        refused("no beginning", it -> it.setGrantRights(role("seller", Right.RIGHT_ADMINISTER, "a")));
        refused("does not have this right for 'sh'", it -> it.setRevokeRights(role("seller", Right.RIGHT_WRITE, "sh")));
        refused("without a change", it -> it);
        assertThat(changed(it -> it.setRemoveUser("none")).getExisted()).isFalse();
        byte[] after = TestReplica.bytesOf(replica.machine().cutSnapshot());
        assertThat(after).hasSameSizeAs(before);
        assertThat(list().getUsersList()).extracting(User::getName).containsExactly("root", "shop");
    }

    @Test
    void usersRolesAndTokensSurviveASnapshot() throws IOException {
        addUsers();
        addToken();
        TestReplica restored = replica.restored();
        assertThat(restored.snapshot()).isEqualTo(replica.snapshot());
        assertThat(replica.snapshot()[11]).isEqualTo((byte) TestTables.SNAPSHOT_WITH_USERS);
        assertThat(restored.machine().accessRules().ofToken("secret"))
                .hasValueSatisfying(rights -> assertThat(rights.user()).isEqualTo("shop"));
        assertThat(restored.machine().heapBytes()).isEqualTo(replica.machine().heapBytes());

        // A new cluster keeps them too.
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        FormerState.writeForNewCluster(new ByteArrayInputStream(replica.snapshot()), 1_000_000, state);
        CoordinationMachine machine = new CoordinationMachine();
        machine.restore(new ByteArrayInputStream(state.toByteArray()));
        assertThat(machine.accessRules().ofUser("root")).isPresent();
        assertThat(machine.accessRules().ofToken("secret")).isPresent();
    }

    /** So an older version can read it. */
    @Test
    void aSnapshotWithoutUsersIsThatOfEarlierVersions() {
        addUsers();
        changed(it -> it.setRemoveUser("shop"));
        changed(it -> it.setRemoveUser("root"));
        changed(it -> it.setRemoveRole("seller"));
        TestReplica without = new TestReplica();
        // The head remembers that the format was used, in a field that earlier versions ignore.
        without.execute(
                Command.newBuilder().setVersion(FormatVersions.WITH_USERS).build());
        while (without.lastIndex() < replica.lastIndex()) {
            without.append(EntryType.CLOCK, new byte[0]);
        }
        assertThat(replica.snapshot()).isEqualTo(without.snapshot());
        assertThat(without.snapshot()[11]).isEqualTo((byte) 1);
        assertThat(replica.machine().heapBytes()).isEqualTo(without.machine().heapBytes());
    }

    @Test
    void aTokenEndsByTheReplicatedClock() {
        addUsers();
        long id = addToken();
        assertThat(list().getTokensList()).singleElement().satisfies(token -> {
            assertThat(token.getId()).isEqualTo(id).isEqualTo(replica.lastIndex());
            assertThat(token.getHash()).isEqualTo(ByteString.EMPTY);
        });
        assertThat(replica.machine().nextDeadlineMillis()).isEqualTo(replica.nowMillis() + 5_000);
        replica.passes(4_999);
        assertThat(replica.machine().accessRules().ofToken("secret")).isPresent();
        replica.passes(1);
        assertThat(replica.machine().accessRules().ofToken("secret")).isEmpty();
        assertThat(changed(it -> it.setRemoveToken(id)).getExisted()).isFalse();
    }

    @Test
    void tokensThatExpireTogetherAreCompiledOnce() {
        addUsers();
        for (int count = 0; count < 300; count++) {
            addToken();
        }
        long ofOneCompilation = Allocations.of(this::addToken);

        assertThat(Allocations.of(() -> replica.passes(5_000))).isLessThan(5 * ofOneCompilation);
        assertThat(list().getTokensList()).isEmpty();
    }

    @Test
    void aListHasNoHashes() {
        addUsers();
        assertThat(list().getUsersList()).extracting(User::getPassword).containsOnly(PasswordHash.getDefaultInstance());
        assertThat(list().getUsersList()).allMatch(User::hasPassword);
        assertThat(list().getRolesList()).extracting(Role::getName).containsExactly("admin", "seller");
    }

    private static Command.Builder as(String user, Command.Builder command) {
        return command.setUser(user);
    }

    private static Command.Builder put(Command.Builder command, String key) {
        return command.setPut(Put.newBuilder().setKey(key));
    }

    /** The server that took the command may not have known yet that the right was revoked. */
    @Test
    void aCommandIsRefusedIfItsUserHasLostTheRight() {
        addUsers();
        TestSession session = openAs("shop");
        assertThat(puts("shop", session, "shop/a").hasWritten()).isTrue();
        changed(it -> it.setRevokeRights(role("seller", Right.RIGHT_WRITE, "shop/")));
        assertThat(session.retries().hasWritten()).as("a result of before").isTrue();
        assertThat(error(puts("shop", session, "shop/a"))).isEqualTo(Error.Code.DENIED);
        assertThat(error(replica.execute(
                        as("shop", put(Command.newBuilder().setVersion(FormatVersions.WITHOUT_SESSION), "shop/a"))
                                .build())))
                .isEqualTo(Error.Code.DENIED);
        assertThat(session.send(put(session.next(), "shop/a")).hasWritten())
                .as("of a server")
                .isTrue();
    }

    /** A leader that has just been elected may not know the first user yet. */
    @Test
    void aCommandOfAnUncheckedClientIsRefusedOnceThereAreUsers() {
        TestSession session = openAs(UserRights.NO_USER);
        Command.Builder without = put(Command.newBuilder().setVersion(FormatVersions.WITHOUT_SESSION), "shop/a");
        assertThat(replica.execute(as(UserRights.NO_USER, without).build()).hasWritten())
                .isTrue();
        addUsers();
        for (Result result : List.of(
                puts(UserRights.NO_USER, session, "shop/a"),
                replica.execute(as(UserRights.NO_USER, without).build()),
                opens(UserRights.NO_USER, replica.nonce()))) {
            assertThat(error(result)).isEqualTo(Error.Code.DENIED);
        }
    }

    private Result opens(String user, ByteString nonce) {
        Command.Builder open = TestReplica.openCommand("client", 10_000, nonce).toBuilder();
        return replica.execute(as(user, open).build());
    }

    private long open(String user, ByteString nonce) {
        return opens(user, nonce).getSessionOpened().getSession();
    }

    private TestSession openAs(String user) {
        return new TestSession(replica, open(user, replica.nonce()));
    }

    @Test
    void aSessionBelongsToTheUserWhoOpenedIt() {
        addUsers();
        TestSession own = openAs("shop");
        TestSession ofServer = replica.open("server");
        for (TestSession session : List.of(own.on(replica.restored()), own, ofServer)) {
            assertThat(error(closes("root", session))).isEqualTo(Error.Code.DENIED);
        }
        assertThat(ofServer.keepsAlive().hasDone()).isTrue();
        assertThat(closes("shop", own).hasDone()).isTrue();
    }

    /** Its id can be guessed, and its locks would go to the next client while their holder still works. */
    @Test
    void aSessionFromBeforeTheFirstUserBelongsToTheFirstSenderAfterIt() throws IOException {
        TestSession ofUser = replica.open("user");
        TestSession ofServer = replica.open("server");
        addUsers();
        assertThat(error(closes("removed", ofUser))).isEqualTo(Error.Code.DENIED);
        assertThat(puts("shop", ofUser, "shop/a").hasWritten()).isTrue();
        assertThat(ofServer.keepsAlive().hasDone()).isTrue();
        TestReplica restored = replica.restored();
        assertThat(restored.machine().heapBytes()).isEqualTo(replica.machine().heapBytes());
        for (TestSession session : List.of(ofUser, ofServer, ofUser.on(restored), ofServer.on(restored))) {
            assertThat(error(closes("root", session))).isEqualTo(Error.Code.DENIED);
        }
        assertThat(closes("shop", ofUser).hasDone()).isTrue();
    }

    /** HTTP clients have no random nonce, but one that is made of the name of a service. */
    @Test
    void theNonceOfAnotherUserGivesAnotherSession() throws IOException {
        ByteString nonce = replica.nonce();
        ByteString formerNonce = replica.nonce();
        long former = open("", formerNonce);
        addUsers();
        long ofRoot = open("root", nonce);
        replica.later(6_000);
        long ofShop = open("shop", nonce);
        assertThat(ofShop).isGreaterThan(ofRoot);
        assertThat(open("shop", nonce)).isEqualTo(ofShop);
        assertThat(open("shop", formerNonce)).isEqualTo(former);
        assertThat(open("shop", formerNonce)).isEqualTo(former);
        assertThat(open("root", formerNonce)).isGreaterThan(former);
        assertThat(replica.restored().snapshot()).isEqualTo(replica.snapshot());
        assertThat(replica.restored().machine().heapBytes())
                .isEqualTo(replica.machine().heapBytes());

        replica.passes(4_000);
        assertThat(replica.isOpen(ofRoot)).as("renewed by another user").isFalse();
        assertThat(replica.isOpen(ofShop)).isTrue();
    }

    private static Result puts(String user, TestSession session, String key) {
        return session.send(as(user, put(session.next(), key)));
    }

    private static Result closes(String user, TestSession session) {
        return session.send(as(user, session.next().setCloseSession(CloseSession.getDefaultInstance())));
    }

    private Result prepares(User.Builder user) {
        return replica.execute(Command.newBuilder()
                .setVersion(FormatVersions.WITH_PREPARED_USERS)
                .setChangeAccess(ChangeAccess.newBuilder().setPrepareUser(user))
                .build());
    }

    private void prepareShop() {
        changed(it -> it.setAddRole(role("seller", Right.RIGHT_WRITE, "shop/")));
        assertThat(prepares(user("shop", "seller")).hasAccessChanged()).isTrue();
    }

    @Test
    void noChangeOfPreparedUsersClosesTheCluster() {
        prepareShop();
        assertThat(prepares(user("backup", "admin")).hasAccessChanged()).isTrue();
        changed(it -> it.setGrantRoles(user("shop", "admin")));
        changed(it -> it.setGrantRights(role("seller", Right.RIGHT_ADMINISTER, "")));
        changed(it -> it.setSetPassword(user("shop")));
        addToken();

        assertThat(replica.machine().accessRules().isOpen()).isTrue();
        assertThat(puts(UserRights.NO_USER, openAs(UserRights.NO_USER), "any").hasWritten())
                .isTrue();
        assertThat(list().getUsersList()).as("what an older client sees").isEmpty();
        assertThat(list().getPreparedUsersList()).extracting(User::getName).containsExactly("backup", "shop");
        assertThat(list().getPreparedUsersList())
                .extracting(User::getPassword)
                .containsOnly(PasswordHash.getDefaultInstance());

        changed(it -> it.setRemoveUser("backup"));
        changed(it -> it.setRemoveUser("shop"));
        assertThat(replica.machine().accessRules()).isSameAs(AccessRules.OPEN);
    }

    @Test
    void theFirstAddedUserTurnsAuthenticationOnForThePreparedOnes() {
        TestSession session = openAs(UserRights.NO_USER);
        prepareShop();
        addToken();
        changed(it -> it.setAddUser(user("root", "admin")));

        assertThat(list().getUsersList()).extracting(User::getName).containsExactly("root", "shop");
        assertThat(list().getPreparedUsersList()).isEmpty();
        assertThat(replica.machine().accessRules().prepared()).isEmpty();
        assertThat(replica.machine().accessRules().ofToken("secret")).isPresent();
        assertThat(error(puts(UserRights.NO_USER, session, "shop/a"))).isEqualTo(Error.Code.DENIED);
        assertThat(puts("shop", session, "shop/a").hasWritten()).isTrue();
        assertThat(error(puts("shop", session, "other"))).isEqualTo(Error.Code.DENIED);
    }

    @Test
    void aUserThatWasMeantToBePreparedLocksOutNoClient() {
        prepareShop();
        prepares(user("backup", "admin"));
        refused("balsa user add NAME --prepare", it -> it.setAddUser(user("billing", "seller")));
        refused(
                "a password or a certificate",
                it -> it.setAddUser(user("root", "admin").clearPassword()));
        refused("there is a prepared user 'backup' already", it -> it.setAddUser(user("backup", "admin")));
        for (User.Builder invalid : List.of(user("shop"), user("a:b"), user("billing", "unknown"))) {
            assertThat(error(prepares(invalid))).isEqualTo(Error.Code.INVALID);
        }
        assertThat(replica.machine().accessRules().isOpen()).isTrue();
        assertThat(list().getPreparedUsersCount()).isEqualTo(2);
    }

    /** Older members store the same result, and can't prepare users. */
    @Test
    void preparingIsOfferedOnlyOnceAllMembersKnowIt() {
        replica.uses(FormatVersions.WITH_PREPARED_USERS - 1);
        assertThat(change(it -> it.setAddUser(user("shop"))).getError().getMessage())
                .isEqualTo("no user could administer the cluster then; one user needs the role 'admin', and a"
                        + " password or a certificate");
        refused("without a change", it -> it.setPrepareUser(user("shop")));
    }

    @Test
    void preparingAUserNeverOpensACluster() {
        addUsers();
        assertThat(prepares(user("billing", "seller")).hasAccessChanged()).isTrue();
        assertThat(replica.machine().accessRules().ofUser("billing")).isPresent();
        assertThat(list().getPreparedUsersList()).isEmpty();
    }

    @Test
    void preparedUsersStayPreparedInSnapshotsAndRestoredClusters() throws IOException {
        prepareShop();
        addToken();
        byte[] snapshot = replica.snapshot();
        assertThat(snapshot[11]).isEqualTo((byte) FormatVersions.SNAPSHOT_WITH_PREPARED_USERS);
        assertThat(replica.restored().snapshot()).isEqualTo(snapshot);

        ByteArrayOutputStream forNewCluster = new ByteArrayOutputStream();
        FormerState.writeForNewCluster(new ByteArrayInputStream(snapshot), 1_000_000, forNewCluster);
        for (byte[] bytes : List.of(snapshot, forNewCluster.toByteArray())) {
            CoordinationMachine restored = new CoordinationMachine();
            restored.restore(new ByteArrayInputStream(bytes));
            assertThat(restored.accessRules().isOpen()).isTrue();
            assertThat(restored.accessRules().prepared().orElseThrow().ofToken("secret"))
                    .isPresent();
        }
    }

    /** Older servers ignore the user of a command, and must have the same state. */
    @Test
    void withoutUsersTheUserOfACommandDoesNotCount() {
        TestSession session = openAs("shop");
        assertThat(session.keepsAlive().hasDone()).isTrue();
        assertThat(replica.snapshot()[11]).isEqualTo((byte) 1);
        assertThat(puts("other", session, "a").hasWritten()).isTrue();
    }
}
