package io.balsa.server.command.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.support.Cli;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Follows "Prepare users for running applications" in docs/operations/security.md on three nodes with a cluster key.
 */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class PreparedUsersTest {
    private static final Duration TTL = Duration.ofMinutes(5);

    private final Logger logger =
            (Logger) LoggerFactory.getLogger("io.balsa.statemachine.internal.node.permissions.AccessDryRun");
    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();
    private final Map<String, Session> applications = new TreeMap<>();
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final AtomicInteger rounds = new AtomicInteger();

    @TempDir
    private Path directory;

    private LocalCluster cluster;

    @BeforeEach
    void start() throws IOException {
        warnings.list = new CopyOnWriteArrayList<>();
        warnings.start();
        logger.addAppender(warnings);
        Cli.run("key", "create", file("cluster.key")).succeeded();
        for (String name : List.of("orders", "shared")) {
            Cli.run("key", "client", file("cluster.key"), name, "--file=" + file(name + ".pem"))
                    .succeeded();
        }
        Files.writeString(directory.resolve("password"), "a secret\n");
        // A change of users is not retried, so a slow machine must not cost the leadership.
        cluster = LocalCluster.start(3, node -> node.electionTimeout(Duration.ofSeconds(2))
                .tls(TlsOptions.clusterKey(directory.resolve("cluster.key"))));
        cluster.awaitLeader(TestTimeouts.DEFAULT);
    }

    @AfterEach
    void stop() {
        applications.values().forEach(Session::detach);
        cluster.close();
        logger.detachAppender(warnings);
    }

    @Test
    void noRequestFailsAndNoLockIsLostWhenAuthenticationIsTurnedOn() {
        balsa("health", "--wait=1m");
        connect("orders", options("orders.pem"));
        connect("billing", options("shared.pem").credentials(Credentials.password("billing", "a secret")));
        applications.put("embedded", cluster.nodes().iterator().next().openSession());

        balsa("role", "add", "worker", "--lock", "jobs/");
        balsa("user", "add", "billing", "--role=worker", "--prepare", "--new-password-file=" + file("password"));
        balsa("user", "add", "reports", "--role=worker", "--prepare", "--no-password");
        String token = balsa("user", "token", "reports").strip();
        connect("reports", options("shared.pem").credentials(Credentials.token(token)));

        Map<String, LockGrant> grants = new TreeMap<>();
        applications.forEach((name, session) -> grants.put(
                name,
                session.locks().acquire("jobs/" + name, TTL, Duration.ZERO).orElseThrow()));
        CompletableFuture<Void> working =
                CompletableFuture.runAsync(() -> work(grants), work -> new Thread(work, "applications").start());
        try {
            awaitWarning("balsa user add orders --certificate --role ROLE --prepare");
            balsa("user", "add", "orders", "--role=worker", "--prepare", "--certificate");
            for (String user : List.of("orders", "billing", "reports")) {
                awaitWarning("user " + user + " may not write 'done/" + user + "'");
            }
            balsa("role", "grant", "worker", "--write", "done/");
            awaitRounds(working);
            warnings.list.clear();
            awaitRounds(working);
            assertThat(warnings.list).isEmpty();

            balsa("user", "add", "alice", "--role=admin", "--new-password-file=" + file("password"));
            awaitRounds(working);
        } finally {
            isOver.set(true);
        }
        working.join();

        assertThatThrownBy(() -> applications.get("orders").keyValues().put("other", "1"))
                .isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> connect("stranger", options("shared.pem")))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining("the client's certificate has the name 'shared', but there is no user");
    }

    /** Each application renews its lock and writes, and no request may fail. */
    private void work(Map<String, LockGrant> grants) {
        while (!isOver.get()) {
            grants.forEach((name, grant) -> {
                Session session = applications.get(name);
                assertThat(session.locks().renew(grant.id(), TTL)).as(name).isPresent();
                session.keyValues().put("done/" + name, "1");
            });
            rounds.incrementAndGet();
        }
    }

    private void awaitRounds(CompletableFuture<Void> working) {
        int before = rounds.get();
        await().until(() -> working.isDone() || rounds.get() > before + 2);
        working.getNow(null);
    }

    private void awaitWarning(String text) {
        await().untilAsserted(() -> assertThat(warnings.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.contains("would be denied") && line.contains(text)));
    }

    private SessionOptions.Builder options(String clientFile) {
        return SessionOptions.builder()
                .requestTimeout(TestTimeouts.DEFAULT)
                .tls(TlsOptions.clusterKey(directory.resolve(clientFile)));
    }

    private void connect(String name, SessionOptions.Builder options) {
        applications.put(name, Session.connect(cluster.clientAddresses(), options.build()));
    }

    private String balsa(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--cluster-key=" + file("cluster.key"));
        return Cli.runAt(cluster.clientAddresses(), all.toArray(String[]::new)).succeeded();
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }
}
