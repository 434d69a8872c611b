package io.balsa.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The instances of an application grow, shrink and lose machines under load. The operator only edits the list, and restarts them. */
@Tag("processes")
@Tag("full")
class RolloutIT {
    private final List<Integer> ports = LocalPorts.free(13);
    private final Map<Integer, JarProcess> running = new TreeMap<>();
    private final List<JarProcess> all = new ArrayList<>();

    @TempDir
    private Path directory;

    /** Writes a key under a lock, again and again, and prints each acknowledged one with its token and the voters. */
    static final class Application {
        private Application() {}

        public static void main(String[] args) throws InterruptedException {
            CoordinationNode.Builder builder = CoordinationNode.builder(args[0])
                    .dataDirectory(Path.of(args[0]))
                    .clientPort(Integer.parseInt(args[1]))
                    .followMemberList()
                    .restoreLostMembers();
            for (int i = 2; i < args.length; i += 2) {
                builder.member(args[i], args[i + 1]);
            }
            CoordinationNode node = builder.start();
            Session session = node.openSession();
            while (!node.excluded().isDone()) {
                try {
                    Optional<LockGrant> grant =
                            session.locks().acquire("orders", Duration.ofSeconds(2), Duration.ofSeconds(5));
                    if (grant.isPresent()) {
                        String key = UUID.randomUUID().toString();
                        session.keyValues().put(key, "there");
                        Configuration members = node.members();
                        System.out.println("wrote " + key + " " + grant.get().token() + " " + members.allVoters()
                                + members.learners());
                        session.locks().release(grant.get().id());
                    }
                } catch (RequestException e) {
                    System.out.println("failed: " + e);
                }
                // Paces the load.
                TimeUnit.MILLISECONDS.sleep(200);
            }
        }
    }

    @AfterEach
    void stopAll() {
        all.forEach(JarProcess::close);
    }

    /** n7 takes over the address of n2. */
    private String address(int node) {
        return "127.0.0.1:" + ports.get(node == 7 ? 1 : node - 1);
    }

    private int clientPort(int node) {
        return ports.get(5 + node);
    }

    private void restart(int node, int... list) {
        kill(node);
        List<String> arguments = new ArrayList<>(List.of("n" + node, Integer.toString(clientPort(node))));
        IntStream.of(list).forEach(member -> arguments.addAll(List.of("n" + member, address(member))));
        running.put(node, JarProcess.startClass(directory, Application.class, arguments));
        all.add(running.get(node));
    }

    private void kill(int node) {
        Optional.ofNullable(running.remove(node)).ifPresent(JarProcess::kill);
    }

    private static List<String[]> writesOf(JarProcess process) {
        return process.out()
                .lines()
                .filter(line -> line.startsWith("wrote ") && line.endsWith("]"))
                .map(line -> line.split(" ", 4))
                .toList();
    }

    private static List<Long> tokensOf(JarProcess process) {
        return writesOf(process).stream().map(write -> Long.valueOf(write[2])).toList();
    }

    private List<Long> tokens() {
        return all.stream().flatMap(process -> tokensOf(process).stream()).toList();
    }

    /** Starts the new instances first, and then restarts the others one at a time. */
    private void rollOut(int... list) {
        long highest = tokens().stream().max(Long::compare).orElse(0L);
        int[] old = IntStream.of(list).filter(running::containsKey).toArray();
        IntStream.of(list).filter(node -> !running.containsKey(node)).forEach(node -> restart(node, list));
        for (int node : old) {
            restart(node, list);
            running.get(node).awaitLine(line -> line.startsWith("wrote "));
        }
        awaitVoters(list);
        IntStream.of(list)
                .forEach(node -> assertThat(tokensOf(running.get(node))).allMatch(token -> token > highest));
    }

    private void awaitVoters(int... list) {
        String expected = IntStream.of(list).mapToObj(node -> "n" + node).collect(Collectors.joining(", ", "[", "][]"));
        for (int node : list) {
            running.get(node).awaitLine(line -> line.startsWith("wrote ") && line.endsWith(expected));
        }
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void noWriteIsLostAndTokensOnlyGrow() throws IOException {
        rollOut(1);
        rollOut(1, 2, 3);
        rollOut(1, 2, 3, 4, 5);

        restart(1, 1, 2, 3);
        String first = "127.0.0.1:" + clientPort(1);
        await().atMost(JarProcess.PATIENCE)
                .untilAsserted(() -> assertThat(Cli.runAt(first, "status").out())
                        .contains("remove n5 (it is still in the member list of n2, n3)"));
        rollOut(1, 2, 3);
        kill(4);
        kill(5);

        kill(1);
        Files.move(directory.resolve("n1"), directory.resolve("lost"));
        restart(1, 1, 2, 3);
        awaitVoters(1, 2, 3);

        rollOut(1, 2, 6);
        kill(3);
        kill(2);
        rollOut(1, 6, 7);

        assertThat(tokens()).doesNotHaveDuplicates();
        try (Session session = Session.connect(
                first,
                SessionOptions.builder().requestTimeout(JarProcess.PATIENCE).build())) {
            for (JarProcess process : all) {
                assertThat(tokensOf(process)).isSorted();
                assertThat(writesOf(process))
                        .allMatch(write -> session.keyValues().get(write[1]).isPresent());
            }
        }
    }
}
