package io.balsa.server.command.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.ThreeNodes;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionExpiredException;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole cluster is restored under its own id from a copy of one data directory, while its clients stay connected. */
@Tag("slow")
class RestoredClusterTest {
    private static final SessionOptions OPTIONS =
            SessionOptions.builder().ttl(Duration.ofMinutes(10)).build();

    @TempDir
    Path temporary;

    @AutoClose
    private ThreeNodes nodes;

    @BeforeEach
    void describeTheNodes() {
        nodes = new ThreeNodes("orders", temporary);
    }

    private Path data(String name) {
        return temporary.resolve(name);
    }

    private String clients() {
        return String.join(",", nodes.clientAddresses());
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    private Path config(String name) throws IOException {
        StringBuilder members = new StringBuilder();
        for (String member : ThreeNodes.NAMES) {
            members.append("  - {id: %s, address: 127.0.0.1, port: %d}\n".formatted(member, nodes.port(member)));
        }
        return Files.writeString(
                temporary.resolve(name + ".yaml"),
                "cluster: {id: orders}\nnode: {id: %s, data_directory: %s}\nnodes:\n%s"
                        .formatted(name, data(name), members));
    }

    private Cli.Result restore(String name, Path from, String... more) throws IOException {
        List<String> command = new ArrayList<>(
                List.of("data", "restore", "--config", config(name).toString(), "--from", from.toString()));
        command.addAll(List.of(more));
        Cli.Result result = Cli.run(command);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result;
    }

    private void restoreAll(Path from, String aside) throws IOException {
        for (String name : ThreeNodes.NAMES) {
            Files.move(data(name), temporary.resolve(name + aside));
            restore(name, from);
        }
    }

    private static LockGrant acquire(Session session, String name) {
        return session.locks()
                .acquire(name, Duration.ofMinutes(5), Duration.ofSeconds(20))
                .orElseThrow();
    }

    private static List<String> write(Session session, String prefix) {
        List<String> acknowledged = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            String key = prefix + i;
            try {
                session.keyValues().put(key, key.getBytes(StandardCharsets.UTF_8));
                acknowledged.add(key);
            } catch (SessionExpiredException told) {
                // The client knows that it was not written.
            }
        }
        return acknowledged;
    }

    /** The copy is restored twice. The second time, another one of the restored cluster could give out the same numbers as the first. */
    @Test
    @Tag("case-97")
    void clientsOfTheFormerClusterAreToldAndNumbersGrow() throws Exception {
        Path copy = temporary.resolve("copy");
        fillAndCopy(copy);
        List<LockGrant> grants = new ArrayList<>();
        List<Session> sessions = new ArrayList<>();
        long lastRevision = 0;
        for (int generation = 0; generation < 3; generation++) {
            if (generation > 0) {
                restoreAll(copy, ".of-" + generation);
            }
            nodes.startAll();
            Session young = Session.connect(clients(), OPTIONS);
            List<String> acknowledged = write(young, "young" + generation);
            assertThat(acknowledged).hasSize(20);
            LockGrant grant = acquire(young, "job");
            assertThat(grants).allMatch(earlier -> earlier.token() < grant.token());
            for (int former = 0; former < generation; former++) {
                acknowledged.addAll(write(sessions.get(former), "former" + former));
                assertThat(sessions.get(former)
                                .locks()
                                .release(grants.get(former).id()))
                        .isFalse();
            }
            assertThat(young.locks().renew(grant.id(), Duration.ofMinutes(5))).isPresent();
            try (Session reader = Session.connect(clients(), OPTIONS)) {
                assertThat(acknowledged).allSatisfy(key -> assertThat(
                                reader.keyValues().get(key).orElseThrow().value())
                        .asString(StandardCharsets.UTF_8)
                        .isEqualTo(key));
                assertThat(reader.keyValues().get("city")).isPresent();
                long revision = reader.keyValues().put("city", new byte[1]);
                assertThat(revision).isGreaterThan(lastRevision);
                lastRevision = revision;
            }
            sessions.add(young);
            grants.add(grant);
            nodes.close();
        }
        sessions.forEach(Session::close);
    }

    private void fillAndCopy(Path copy) throws Exception {
        nodes.startAll();
        try (Session session = Session.connect(clients(), OPTIONS)) {
            session.keyValues().put("city", "Lisbon".getBytes(StandardCharsets.UTF_8));
        }
        nodes.close();
        copy(data("n2"), copy);
    }

    private static void awaitRefusal(CoordinationNode node) {
        await().atMost(JarProcess.PATIENCE)
                .untilAsserted(() -> assertThat(node.status().exclusion())
                        .hasValueSatisfying(why -> assertThat(why.detail()).contains("balsa data restore")));
    }

    /** It knows other directories by the names of the restored nodes, and they are told of its own by the copy. */
    @Test
    @Tag("case-97")
    void aFormerNodeThatStartsByMistakeHarmsNothing() throws Exception {
        Path copy = temporary.resolve("copy");
        fillAndCopy(copy);
        restoreAll(copy, ".former");
        Files.move(data("n3"), temporary.resolve("n3.restored"));
        Files.move(temporary.resolve("n3.former"), data("n3"));
        CoordinationNode mistaken = nodes.start("n3");
        CoordinationNode waiting = nodes.start("n2");
        awaitRefusal(mistaken);
        CoordinationNode first = nodes.start("n1");
        ThreeNodes.awaitLeader(waiting);
        assertThat(first.status().leader()).isPresent();
        assertThat(mistaken.status().leader()).isEmpty();
        mistaken.close();
        Files.move(data("n3"), temporary.resolve("n3.former"));
        Files.move(temporary.resolve("n3.restored"), data("n3"));
        ThreeNodes.awaitLeader(nodes.start("n3"));
    }

    @Test
    @Tag("case-97")
    void anotherNodeGetsTheStateIfTheFirstOneIsGone() throws Exception {
        Path copy = temporary.resolve("copy");
        fillAndCopy(copy);
        for (String name : List.of("n2", "n3")) {
            Files.move(data(name), temporary.resolve(name + ".former"));
            assertThat(restore(name, copy, "--first", "n3", "--output", "json").json())
                    .containsEntry("first", "n3");
        }
        nodes.start("n2");
        ThreeNodes.awaitLeader(nodes.start("n3"));
        assertThat(Cli.run("kv", "get", "city", "--cluster", clients()).out()).isEqualTo("Lisbon\n");
    }

    /** Each of the two would have a state of its own. */
    @Test
    @Tag("case-97")
    void nodesWithDifferentFirstOnesRefuseEachOther() throws Exception {
        Path copy = temporary.resolve("copy");
        fillAndCopy(copy);
        for (String name : List.of("n1", "n2")) {
            Files.move(data(name), temporary.resolve(name + ".former"));
            restore(name, copy, "--first", name);
        }
        CoordinationNode one = nodes.start("n1");
        awaitRefusal(nodes.start("n2"));
        assertThat(one.status().leader()).isEmpty();
    }

    /** Users and rights are part of the state. Only one node has it at first, and the others must let in no other client meanwhile. */
    @Test
    @Tag("case-97")
    void onlyTheUsersOfTheCopyLogIn() throws Exception {
        nodes.startAll();
        Path password = Files.writeString(temporary.resolve("password"), "secret of root\n");
        List<String> asRoot = List.of("--user", "root", "--password-file", password.toString());
        assertThat(cli(List.of(), "user", "add", "root", "--role", "admin", "--new-password-file", password.toString()))
                .contains("added root");
        cli(asRoot, "kv", "put", "city", "Lisbon");
        nodes.close();
        Path copy = temporary.resolve("copy");
        copy(data("n2"), copy);
        restoreAll(copy, ".former");
        nodes.startAll();
        assertThat(cli(asRoot, "kv", "get", "city")).isEqualTo("Lisbon\n");
        for (String address : nodes.clientAddresses()) {
            for (String command : List.of("kv get city", "kv put city Porto", "member list")) {
                List<String> typed = new ArrayList<>(List.of(command.split(" ")));
                typed.addAll(List.of("--timeout", "1m", "--cluster", address));
                assertThat(Cli.run(typed).exitCode())
                        .as("%s at %s", command, address)
                        .isEqualTo(ExitCode.DENIED.code());
            }
        }
        assertThat(cli(asRoot, "kv", "get", "city")).isEqualTo("Lisbon\n");
    }

    private String cli(List<String> login, String... command) {
        List<String> typed = new ArrayList<>(List.of(command));
        typed.addAll(List.of("--timeout", "1m", "--cluster", clients()));
        typed.addAll(login);
        Cli.Result result = Cli.run(typed);
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return result.out();
    }
}
