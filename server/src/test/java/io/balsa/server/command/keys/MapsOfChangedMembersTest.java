package io.balsa.server.command.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cap.CapOptions;
import io.balsa.cap.internal.service.CapStart;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Maps that need no quorum, while nodes join a cluster, come back without their data, and leave it. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("case-105")
class MapsOfChangedMembersTest {
    private static final Duration LONG = TestTimeouts.DEFAULT;

    private final String first = "127.0.0.1:" + LocalPorts.free();
    private final String second = "127.0.0.1:" + LocalPorts.free();
    private final List<Server> running = new ArrayList<>();

    /** A node as {@code balsa serve} runs it. */
    private final class Server implements AutoCloseable {
        private final CapStart cap = new CapStart(
                Optional.of(CapOptions.read(java.util.Map.of("cap.strategy", "ap", "cap.services.pay", "cp"))));
        private final CoordinationNode node;

        Server(CoordinationNode.Builder builder) {
            node = CoordinationNodeAccess.clientService(builder.clusterId("joined"), cap::before)
                    .start();
            running.add(this);
            cap.begin(node);
        }

        Cli.Result run(String... arguments) {
            return Cli.runAt(node.clientAddress(), arguments);
        }

        boolean hasValue(String key) {
            return run("map", "get", "flags", key).exitCode() == 0;
        }

        @Override
        public void close() {
            running.remove(this);
            cap.close();
            node.close();
        }
    }

    private Server first() {
        return new Server(CoordinationNode.builder("n1").member("n1", first).inMemory());
    }

    private Server joining(Path data) {
        return new Server(CoordinationNode.builder("n2")
                .member("n1", first)
                .member("n2", second)
                .join()
                .dataDirectory(data));
    }

    @AfterEach
    void stop() {
        List.copyOf(running).forEach(Server::close);
    }

    private static void exchange(Server one, Server other, String prefix) {
        one.run("map", "put", "flags", prefix + "a", "1").succeeded();
        other.run("map", "put", "flags", prefix + "b", "1").succeeded();
        await().atMost(LONG).until(() -> other.hasValue(prefix + "a") && one.hasValue(prefix + "b"));
    }

    @Test
    void aNodeThatJoinsTakesPartAtOnceAndOneThatWasRemovedRefusesWrites(@TempDir Path data) {
        Server n1 = first();
        await().atMost(LONG).until(() -> n1.node.status().leader().isPresent());
        Server n2 = joining(data);
        Cli.Result early = n2.run("map", "put", "flags", "early", "1");
        assertThat(early.exitCode()).isEqualTo(ExitCode.NOT_APPLIED.code());
        assertThat(early.err()).contains("n2 belongs to no cluster yet", "balsa member add");

        n1.run("member", "add", "n2", second, "--timeout", "30s").succeeded();
        await().atMost(LONG).until(() -> n2.node.members().isMember(n2.node.id()));
        exchange(n1, n2, "joined-");
        n1.run("member", "promote", "n2", "--timeout", "30s").succeeded();
        exchange(n1, n2, "promoted-");

        n1.run("member", "remove", "n2", "--timeout", "30s").succeeded();
        await().atMost(LONG).until(() -> n2.node.excluded().isDone());
        Cli.Result late = n2.run("map", "put", "flags", "late", "1");
        assertThat(late.exitCode()).isEqualTo(ExitCode.NOT_APPLIED.code());
        assertThat(late.err()).contains("node n2 was removed from cluster 'joined'");
        // The client goes on to a member.
        Cli.run(
                        "map",
                        "put",
                        "flags",
                        "late",
                        "1",
                        "--cluster=" + n2.node.clientAddress() + "," + n1.node.clientAddress())
                .succeeded();
        assertThat(n1.hasValue("late")).isTrue();
    }

    @Test
    void aNodeThatComesBackWithoutItsDataTakesPartUnderItsNewId(@TempDir Path data) {
        Server n1 = first();
        await().atMost(LONG).until(() -> n1.node.status().leader().isPresent());
        try (Server n2 = joining(data.resolve("former"))) {
            n1.run("member", "add", "n2", second, "--timeout", "30s").succeeded();
            await().atMost(LONG).until(() -> n2.node.members().isMember(n2.node.id()));
            exchange(n1, n2, "before-");
        }
        try (Server wiped = joining(data.resolve("new"))) {
            await().atMost(LONG).until(wiped.node::mustStartAgain);
        }
        Server back = joining(data.resolve("new"));
        assertThat(back.run("map", "put", "flags", "early", "1").err()).contains("balsa member restore n2");
        n1.run("member", "restore", "n2", "--timeout", "30s").succeeded();
        await().atMost(LONG).until(() -> back.node.members().isMember(back.node.id()));
        exchange(n1, back, "after-");
        assertThat(back.hasValue("before-a")).isTrue();
    }
}
