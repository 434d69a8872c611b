package io.balsa.server.doors;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.server.terminal.PrintableText;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A name with line breaks, escape sequences and other hidden characters takes one row, and does nothing to a terminal. */
@Tag("case-103")
class NamesForPeopleTest {
    private static final String NASTY = "a\r\nforged  exclusive  1\t\033[2J\u009b2J\u202eb\u2028c";

    private static ServedNode node;
    private static Session session;

    @BeforeAll
    static void useTheNameEverywhere(@TempDir Path directory) {
        node = ServedNode.alone(directory);
        session = Session.connect(
                node.node().clientAddress(),
                SessionOptions.builder().clientName(NASTY).build());
        session.keyValues().put(NASTY, NASTY);
        session.locks()
                .acquire(LockRequest.exclusive(NASTY, Duration.ofMinutes(1)).showing(NASTY));
        session.services()
                .register(ServiceInstance.of(NASTY, NASTY, NASTY, 1)
                        .withVersion(NASTY)
                        .withMetadata(Map.of(NASTY, NASTY)));
        try (StateClient client = StateClient.connect(node.node().clientAddress())) {
            client.users().addRole("reader", List.of(new Grant(Right.READ, NASTY)));
        }
    }

    @AfterAll
    static void stopTheNode() {
        session.close();
        node.close();
    }

    private static Cli.Result run(String... command) {
        return node.run(command);
    }

    @ParameterizedTest
    @CsvSource({
        "lock list, 2",
        "lock show NASTY, 3",
        "service list, 2",
        "kv list, 2",
        "kv list --keys-only, 1",
        "kv export, 1",
        "role list, 3",
        "status, 9",
        "kv delete missing-NASTY, 0",
        "lock release 1-1-1@NASTY, 0",
        "lock acquire NASTY --ttl 1s, 0",
        "service deregister NASTY --id missing, 0",
        "NASTY, 0"
    })
    void takesOneRow(String command, int lines) {
        Cli.Result result = run(Arrays.stream(command.split(" "))
                .map(word -> word.replace("NASTY", NASTY))
                .toArray(String[]::new));
        assertThat(result.out().lines()).as(result.toString()).hasSize(lines);
        for (String line : (result.out() + result.err()).split("\n", -1)) {
            assertThat(PrintableText.of(line)).isEqualTo(line);
        }
        assertThat(result.out() + result.err()).contains(command.equals("status") ? "n1" : "a\\r\\nforged");
    }

    @Test
    void programsGetTheExactName() {
        assertThat(run("lock", "show", NASTY, "--output", "json").json()).containsEntry("name", NASTY);
        assertThat(run("kv", "get", NASTY).out()).isEqualTo(NASTY.replace(System.lineSeparator(), "\n") + "\n");
    }

    /** The escapes are another name, so a command that gets them would find nothing, or go on at another key. */
    @Test
    void textThatIsNotExactIsNamedAsSuch() {
        assertThat(run("lock", "show", NASTY).err()).contains("--output json has the exact text");
        assertThat(run("kv", "list", "--keys-only").err()).contains("--output json has the exact text");
        assertThat(run("lock", "show", "plain").err()).isEmpty();
        session.keyValues().put("z", "last");
        assertThat(run("kv", "list", "--limit", "1").err())
                .contains("--output json has the exact last key")
                .doesNotContain("forged");
        session.keyValues().delete("z");
    }

    @Test
    void lettersStayAsTheyAre() {
        for (String name :
                List.of("größe", "東京", "می\u200cخواهم", "\ud83d\udc68\u200d\ud83d\udcbb", "e\u0301", "a\\nb")) {
            assertThat(PrintableText.of(name)).isSameAs(name);
        }
        assertThat(PrintableText.of("\udb40\udc41\ud83d")).isEqualTo("\\udb40\\udc41\\ud83d");
    }
}
