package io.balsa.server.command.cap;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.CapOptions;
import io.balsa.cap.internal.service.CapStart;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Commands of operators for a node with a section {@code cap}, and what clients notice. */
@Timeout(TestTimeouts.TEST_SECONDS)
class CapCommandTest {
    private static final Duration LONG = TestTimeouts.DEFAULT;

    private CapStart cap;
    private CoordinationNode node;

    private void start(Optional<CapOptions> options) {
        cap = new CapStart(options);
        node = CoordinationNodeAccess.clientService(OneNode.builder().clusterId("cap"), cap::before)
                .start();
        cap.begin(node);
        node.awaitReady(LONG);
    }

    @AfterEach
    void stop() {
        cap.close();
        node.close();
    }

    private Cli.Result run(String... arguments) {
        return Cli.runAt(node.clientAddress(), arguments);
    }

    @Test
    void aNodeIsNotHealthyBeforeItKeepsItsMaps() {
        cap = new CapStart(Optional.of(CapOptions.read(Map.of("cap.strategy", "ap"))));
        node = CoordinationNodeAccess.clientService(OneNode.builder().clusterId("cap"), cap::before)
                .start();
        node.awaitReady(LONG);
        assertThat(run("health").exitCode()).isEqualTo(ExitCode.NOT_APPLIED.code());

        cap.begin(node);

        run("health", "--wait=" + LONG.toSeconds() + "s").succeeded();
    }

    @Test
    void aNodeThatCannotBeDegradedIsNamedWithTheWayOut() {
        start(Optional.empty());
        assertThat(run("cap", "degrade", "n1")).satisfies(result -> {
            assertThat(result.exitCode()).isEqualTo(ExitCode.NOT_APPLIED.code());
            assertThat(result.err()).contains("node n1 has no section cap in its configuration; add one");
        });
        assertThat(run("cap", "status").out()).contains("node n1 has no section cap");
        assertThat(run("cap", "recover", "n7")).satisfies(result -> {
            assertThat(result.exitCode()).isEqualTo(ExitCode.NOT_FOUND.code());
            assertThat(result.err()).contains("no node n7 answered, only n1; --cluster must have its client address");
        });
        run("kv", "put", "color", "green").succeeded();
        assertThat(run("kv", "get", "color")).isEqualTo(new Cli.Result(0, "green\n", ""));
    }
}
