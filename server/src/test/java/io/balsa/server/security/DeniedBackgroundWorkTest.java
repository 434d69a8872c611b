package io.balsa.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.lock.Partitions;
import io.balsa.raft.port.Credentials;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.HttpApiClient;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.ServiceHealth;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.testrules.TestTimeouts;
import io.balsa.transaction.groups.Finisher;
import io.balsa.transaction.saga.Saga;
import io.balsa.transaction.saga.Sagas;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Background work has no caller that could see a denial, so each kind of it warns once, with the cause. */
@Tag("slow")
@SuppressWarnings("try") // Some resources are only used by being open.
class DeniedBackgroundWorkTest {
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final List<Grant> GRANTS =
            List.of(new Grant(Right.WRITE, ""), new Grant(Right.LOCK, ""), new Grant(Right.REGISTER, ""));

    private static ServedNode node;
    private static StateClient admin;
    private static int count;

    private final String user = "user" + count++;
    private final Users users = admin.users();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.balsa");
    private final Level formerLevel = logger.getLevel();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private Users.NewToken token;

    @BeforeAll
    static void startANode(@TempDir Path directory) {
        node = ServedNode.alone(directory);
        admin = node.node().withoutSession(SessionOptions.defaults());
        admin.users().add("root", Optional.empty(), Set.of(Users.ADMIN), true);
    }

    @AfterAll
    static void stopTheNode() {
        admin.close();
        node.close();
    }

    @BeforeEach
    void addTheUser() {
        users.addRole(user, GRANTS);
        users.add(user, Optional.empty(), Set.of(user), true);
        token = users.addToken(user, Optional.empty());
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.WARN);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
        logger.setLevel(formerLevel);
    }

    @ParameterizedTest
    @ValueSource(strings = {"password", "token"})
    void invalidCredentialsAreTheCauseOfEachLoss(String kind) {
        users.setPassword(user, "old secret");
        boolean isToken = kind.equals("token");
        // The node denies a password only after it has hashed it again, which takes seconds on a slow machine.
        Duration ttl = isToken ? TTL : TTL.multipliedBy(3);
        try (Session session = connect(isToken ? byToken() : Credentials.password(user, "old secret"), ttl)) {
            NativeLock.on(session, LockOptions.renewing()).acquire(user, ttl, Duration.ZERO);
            if (isToken) {
                users.removeToken(token.id());
            } else {
                users.setPassword(user, "new secret");
            }
            assertWarnsOnce("lock '" + user + "' is lost", kind);
            assertWarnsOnce("no session can follow", kind);
            assertWarnsOnce("' can't be renewed", kind);
            assertWarnsOnce("the session can't be kept alive", kind);
        }
    }

    @Test
    void aMissingPermissionIsTheCauseOfALostLock() {
        try (Session session = connect()) {
            renewing(session);
            users.revokeRights(user, GRANTS);
            assertWarnsOnce("lock '" + user + "' is lost", "may not");
            assertWarnsOnce("' can't be renewed", "may not");
            // Otherwise the close would wait for the release of the lost lock.
            users.grantRights(user, GRANTS);
        }
    }

    @Test
    void aReleaseInTheBackgroundWarns() {
        try (Session session = connect()) {
            LockGrant grant = session.locks()
                    .acquire(user, Duration.ofHours(1), Duration.ZERO)
                    .orElseThrow();
            users.revokeRights(user, GRANTS);
            session.locks().releaseInBackground(grant.id());
            assertWarnsOnce("release lock '" + user + "'", "may not");
            users.grantRights(user, GRANTS);
            await().until(() -> admin.lock(user).holders().isEmpty());
            assertWarnsOnce("release lock '" + user + "'", "may not");
        }
    }

    @Test
    void aReportOfHealthWarns() {
        ServiceInstance instance = ServiceInstance.of(user, "1", "host", 80);
        try (Session session = connect()) {
            session.services().register(instance);
            ServiceHealth health = session.services().health(instance, Duration.ofMillis(1));
            users.revokeRights(user, GRANTS);
            health.report(ServiceStatus.UNHEALTHY);
            assertWarnsOnce("the health of an instance can't be reported", "may not");
        }
    }

    @Test
    void theLockOfSagasWarns() {
        Saga<String> order = Saga.named("order").finalStep("parcel", call -> {}).build();
        try (Session session = connect();
                Sagas sagas = Sagas.on(session, order)) {
            await().until(() -> !admin.locks("saga/", 1).isEmpty());
            users.revokeRights(user, GRANTS);
            assertWarnsOnce("the sagas of this process will stop", "may not");
            users.grantRights(user, GRANTS);
        }
    }

    @Test
    void theUpdatesOfPartitionsWarn() {
        try (Session session = connect();
                Partitions partitions = Partitions.of(session, user, 1).join(partition -> {})) {
            HttpApiClient root = new HttpApiClient(
                    HttpClient.newHttpClient(),
                    "http://" + node.http(),
                    "Authorization",
                    "Bearer " + users.addToken("root", Optional.empty()).text());
            await().until(() -> root.get("/v1/partition?name=" + user).status() == 200);
            users.grantRights(user, List.of(new Grant(Right.READ, "")));
            users.revokeRights(user, List.of(new Grant(Right.WRITE, "")));
            assertThat(root.send("POST", "/v1/partition?name=" + user, "{\"count\":2}")
                            .status())
                    .isEqualTo(200);
            assertWarnsOnce("can't update the partitions", "restore the user's access");
            users.grantRights(user, GRANTS);
        }
    }

    @Test
    void theFinisherOfTransactionsWarns() {
        try (Session session = connect();
                Finisher finisher = Finisher.start(Map.of("shop", session), () -> false)) {
            users.removeToken(token.id());
            finisher.finishNow().join();
            finisher.finishNow().join();
            assertWarnsOnce("abandoned transactions of group 'shop'", "token");
        }
    }

    /** These are the steps of the rotation in the manual. */
    @Test
    void aLockSurvivesANewPasswordAndANewToken() {
        try (Session session = connect();
                LockLease lease = renewing(session)) {
            users.setPassword(user, "new secret");
            Users.NewToken next = users.addToken(user, Optional.empty());
            assertThat(lease.renew(TTL)).isTrue();
            try (Session restarted = connect(Credentials.token(next.text()), TTL)) {
                assertThat(lease.release()).isTrue();
                LockLease later = renewing(restarted);
                session.close();
                users.removeToken(token.id());
                assertThat(later.renew(TTL)).isTrue();
            }
            assertThat(warnings("restore the user's access")).isEmpty();
        }
    }

    private Credentials byToken() {
        return Credentials.token(token.text());
    }

    private Session connect() {
        return connect(byToken(), Duration.ofMinutes(5));
    }

    private static Session connect(Credentials credentials, Duration ttl) {
        SessionOptions options = SessionOptions.builder()
                .credentials(credentials)
                .ttl(ttl)
                .requestTimeout(TestTimeouts.DEFAULT)
                .build();
        return Session.connect(node.node().clientAddress(), options);
    }

    private LockLease renewing(Session session) {
        return NativeLock.on(session, LockOptions.renewing()).acquire(user, TTL, Duration.ZERO);
    }

    private List<String> warnings(String text) {
        return log.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains(text))
                .toList();
    }

    private void assertWarnsOnce(String text, String cause) {
        await(text).until(() -> !warnings(text).isEmpty());
        assertThat(warnings(text)).singleElement().asString().contains(cause);
    }
}
