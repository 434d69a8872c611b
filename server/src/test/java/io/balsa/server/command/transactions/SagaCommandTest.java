package io.balsa.server.command.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.base.ExitCode;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import io.balsa.transaction.saga.Saga;
import io.balsa.transaction.saga.SagaInfo;
import io.balsa.transaction.saga.SagaState;
import io.balsa.transaction.saga.Sagas;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa saga}, and the same by HTTP. Each test has a definition of its own. */
@Timeout(TestTimeouts.TEST_SECONDS)
class SagaCommandTest {
    @TempDir
    private static Path directory;

    private static ServedNode node;
    private static Session session;

    @BeforeAll
    static void startANode() {
        node = ServedNode.alone(directory);
        session = node.node().openSession();
    }

    @AfterAll
    static void stopIt() {
        session.close();
        node.close();
    }

    private static Cli.Result run(String... arguments) {
        return node.run(arguments);
    }

    /** Its mail can't be sent until the flag is set. */
    private static Saga<String> stuck(String name, AtomicBoolean works) {
        return Saga.named(name)
                .neverRetry(IllegalStateException.class)
                .finalStep("parcel", call -> call.put("tracking", "T1"))
                .finalStep("mail", call -> {
                    if (!works.get()) {
                        throw new IllegalStateException("no such address\u202e");
                    }
                })
                .build();
    }

    private static void awaitWaiting(Sagas sagas, Saga<?> saga, String id) {
        await().atMost(JarProcess.PATIENCE)
                .until(() -> sagas.find(saga, id).map(SagaInfo::state).equals(Optional.of(SagaState.WAITING)));
    }

    @Test
    void anOperatorSeesWhatIsWrongAndRetries() {
        AtomicBoolean works = new AtomicBoolean();
        Saga<String> saga = stuck("mails", works);
        try (Sagas sagas = Sagas.on(session, saga)) {
            sagas.start(saga, "47/11", "tea");
            awaitWaiting(sagas, saga, "47/11");

            Cli.Result listed = run("saga", "list", "mails");
            assertThat(listed.out().lines().skip(1))
                    .singleElement()
                    .asString()
                    .matches("mails/47/11 +waiting +mail +\\d+ m?s +no such address\\\\u202e");
            assertThat(run("saga", "show", "mails/47/11").out())
                    .contains("waiting, started ")
                    .contains("step mail has failed once: no such address\\u202e")
                    .contains("  parcel: done, final")
                    .contains("  mail: to do, final")
                    .contains("  tracking = T1");
            assertThat(run("saga", "show", "mails/47/11", "--output", "json").json())
                    .containsEntry("state", "waiting")
                    .containsEntry("error", "no such address\u202e")
                    .containsEntry("data", Map.of("tracking", "T1"));

            works.set(true);
            assertThat(run("saga", "retry", "mails/47/11").out()).isEqualTo("running\n");
            assertThat(sagas.awaitEnd(saga, "47/11", JarProcess.PATIENCE).state())
                    .isEqualTo(SagaState.DONE);
            Cli.Result tooLate = run("saga", "compensate", "mails/47/11");
            assertThat(tooLate.exitCode()).isEqualTo(ExitCode.COMPARE_FAILED.code());
            assertThat(tooLate.err()).contains("saga 'mails/47/11' has ended");
            assertThat(run("saga", "list", "mails", "--output", "json").json()).containsEntry("sagas", List.of());
            assertThat(run("saga", "list", "mails", "--all").out()).contains("mails/47/11  done");
        }
    }

    @Test
    void aTakeoverIsShown() {
        CompletableFuture<Void> hangs = new CompletableFuture<>();
        Saga<String> saga =
                Saga.named("died").finalStep("a", call -> hangs.get()).build();
        Session dying = node.node().openSession();
        try (Sagas first = Sagas.on(dying, saga)) {
            first.start(saga, "1", "");
            dying.close();
            hangs.complete(null);
        }
        try (Sagas next = Sagas.on(session, saga)) {
            next.awaitEnd(saga, "1", JarProcess.PATIENCE);
        }

        assertThat(run("saga", "show", "died/1").out()).contains("taken over once from a process that died");
        assertThat(run("saga", "show", "died/1", "--output", "json").out()).contains("\"takeovers\":1");
    }

    @Test
    void aWrongNameIsExplained() {
        assertThat(run("saga", "show", "order").exitCode()).isEqualTo(ExitCode.USAGE.code());
        assertThat(run("saga", "show", "order").err()).contains("a saga looks like order/4711");
        assertThat(run("saga", "retry", "order/0").exitCode()).isEqualTo(ExitCode.NOT_FOUND.code());
        assertThat(run("saga", "list", "--limit", "0").exitCode()).isEqualTo(ExitCode.USAGE.code());
    }

    @Test
    void theSameByHttp() {
        AtomicBoolean works = new AtomicBoolean();
        Saga<String> saga = stuck("web", works);
        HttpApiClient http = HttpApiClient.of(node.http());
        try (Sagas sagas = Sagas.on(session, saga)) {
            sagas.start(saga, "1", "tea");
            awaitWaiting(sagas, saga, "1");

            assertThat(http.get("/v1/sagas?name=web").json().toString()).contains("id=1", "state=waiting");
            assertThat(http.get("/v1/saga?name=web&id=1").get("input")).isEqualTo("tea");
            assertThat(http.get("/v1/saga?name=web&id=2").status()).isEqualTo(404);
            assertThat(http.send("POST", "/v1/saga?name=web&id=1", "{\"decision\":\"?\"}")
                            .status())
                    .isEqualTo(400);

            sagas.start(saga, "2", "tea");
            awaitWaiting(sagas, saga, "2");
            assertThat(run("saga", "retry", "web/2", "--done").out())
                    .as("the mail was the last step")
                    .isEqualTo("done\n");
            assertThat(http.send("POST", "/v1/saga?name=web&id=1", "{\"decision\":\"compensate\"}")
                            .get("state"))
                    .as("nothing can be undone, since all steps are final")
                    .isEqualTo("compensated");
            assertThat(http.send("POST", "/v1/saga?name=web&id=1", "{\"decision\":\"retry\"}")
                            .status())
                    .isEqualTo(409);
        }
    }
}
