package io.balsa.server.command.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.CapOptions;
import io.balsa.cap.internal.service.CapStart;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.LostAnswers;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.testrules.TestTimeouts;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The connection ends after a node has made a write to a map, and before the client has the answer. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("case-106")
class LostMapAnswerTest {
    private static final CapStart CAP = new CapStart(Optional.of(CapOptions.read(Map.of("cap.strategy", "ap"))));
    private static CoordinationNode node;

    @BeforeAll
    static void start() {
        node = CoordinationNodeAccess.clientService(OneNode.builder(), CAP::before)
                .start();
        CAP.begin(node);
    }

    @AfterAll
    static void stop() {
        CAP.close();
        node.close();
    }

    private static int port() {
        return Integer.parseInt(
                node.clientAddress().substring(node.clientAddress().lastIndexOf(':') + 1));
    }

    @Test
    void theOutcomeIsUnknownThoughTheValueIsThere() throws Exception {
        try (LostAnswers lost = new LostAnswers(port(), () -> {})) {
            Cli.Result put = Cli.runAt(lost.address(), "map", "put", "flags", "dark", "on");
            assertThat(put.exitCode()).as(put.err()).isEqualTo(ExitCode.OUTCOME_UNKNOWN.code());
        }
        assertThat(Cli.runAt(node.clientAddress(), "map", "get", "flags", "dark")
                        .out())
                .isEqualTo("on\n");
    }

    @Test
    void theWriteIsNotRepeatedOverANewerValue() throws Exception {
        Runnable other = () -> Cli.runAt(node.clientAddress(), "map", "put", "flags", "light", "newer");
        try (LostAnswers lost = new LostAnswers(port(), other)) {
            Cli.Result put =
                    Cli.runAt(lost.address() + "," + node.clientAddress(), "map", "put", "flags", "light", "older");
            assertThat(put.exitCode()).as(put.err()).isEqualTo(ExitCode.OUTCOME_UNKNOWN.code());
        }
        assertThat(Cli.runAt(node.clientAddress(), "map", "get", "flags", "light")
                        .out())
                .isEqualTo("newer\n");
    }

    @Test
    void aReadIsRepeatedAtTheNextNode() throws Exception {
        Cli.runAt(node.clientAddress(), "map", "put", "flags", "blue", "on");
        try (LostAnswers lost = new LostAnswers(port(), () -> {})) {
            assertThat(Cli.runAt(lost.address() + "," + node.clientAddress(), "map", "get", "flags", "blue")
                            .out())
                    .isEqualTo("on\n");
        }
    }
}
