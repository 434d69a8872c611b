package io.balsa.server.command.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.ReleasedServer;
import io.balsa.server.support.SourceProgram;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A typed command keeps the outcome that its caller was told, when all members die by {@code kill -9}. */
@Tag("processes")
@Timeout(TestTimeouts.TEST_SECONDS)
class TypedCrashIT {
    /** A member that answers each numbered request on its standard input. The last release can run it too. */
    private static final String BANK =
            """
            import module java.base;
            import io.balsa.raft.RaftGroup;
            import io.balsa.typed.*;

            public class Bank {
                static boolean isStrict;
                static Replicated<Account> bank;

                static class Account {
                    long cents;
                    byte[] ballast = {};
                }

                record Deposit(long cents) implements Command<Account, Long> {
                    public Long apply(Account account) {
                        if (isStrict && cents > 100) throw new RejectedException("too much");
                        return account.cents += cents;
                    }
                }

                record Broken() implements Command<Account, Long> {
                    public Long apply(Account account) {
                        account.cents = -1;
                        throw new IllegalStateException("a bug");
                    }
                }

                record Grow() implements Command<Account, Integer> {
                    public Integer apply(Account account) {
                        account.ballast = new byte[16 << 20];
                        return account.ballast.length;
                    }
                }

                public static void main(String[] arguments) {
                    isStrict = arguments[1].equals("strict");
                    var member = RaftGroup.builder(arguments[0])
                            .dataDirectory(Path.of(arguments[0]))
                            .requestTimeout(Duration.ofMinutes(1));
                    String[] ports = arguments[2].split(",");
                    for (int i = 0; i < ports.length; i++) member.member("n" + (i + 1), "127.0.0.1:" + ports[i]);
                    bank = Schema.of(Account::new, Deposit.class, Broken.class, Grow.class).start(member);
                    bank.group().halted().whenComplete((_, _) -> IO.println("halted"));
                    for (String line; (line = IO.readln()) != null; ) {
                        String[] request = line.split(" ");
                        try {
                            IO.println(request[0] + " " + answer(request[1]));
                        } catch (RuntimeException failure) {
                            IO.println(request[0] + " " + failure);
                        }
                    }
                    System.exit(0);
                }

                static Object answer(String request) {
                    RaftGroup<Account> group = bank.group();
                    return switch (request) {
                        case "deposit" -> bank.call(new Deposit(500));
                        case "try" -> bank.call(new Deposit(0), Duration.ofSeconds(1));
                        case "broken" -> bank.call(new Broken());
                        case "grow" -> bank.call(new Grow());
                        case "snapshot" -> group.snapshotNow().join();
                        case "health" -> group.health().findingsOf(group.id());
                        case "balance" -> {
                            group.awaitReady(Duration.ofMinutes(1));
                            yield bank.read(account -> account.cents);
                        }
                        case "load" -> {
                            while (true) IO.println("told " + bank.call(new Deposit(500)));
                        }
                        default -> throw new IllegalArgumentException(request);
                    };
                }
            }
            """;

    private final List<JarProcess> processes = new ArrayList<>();
    private int requests;
    private Path source;
    private String ports;

    @TempDir
    private Path directory;

    @BeforeEach
    void writeProgram() throws IOException {
        source = Files.writeString(directory.resolve("Bank.java"), BANK);
        ports = LocalPorts.free(3).stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    @AfterEach
    void endProcesses() {
        processes.forEach(JarProcess::close);
    }

    @Test
    void aCrashAndAStricterBuildNeitherLoseADepositNorReviveAnUndoneCommand() throws IOException {
        List<JarProcess> members = startWithRareSeals();
        JarProcess caller = members.getFirst();
        assertThat(ask(members.get(1), "deposit")).isEqualTo("500");
        assertThat(ask(caller, "broken")).contains("CommandUndoneException", "Broken", "a bug");
        assertThat(ask(members.get(2), "deposit")).isEqualTo("1000");
        // Receipts go along with later commands, so the first of a hundred have theirs.
        caller.type("0 load");
        caller.awaitLine("told 50000"::equals);
        members.forEach(JarProcess::kill);
        long told = caller.out()
                .lines()
                .filter(line -> line.startsWith("told "))
                .mapToLong(line -> Long.parseLong(line.substring("told ".length())))
                .max()
                .orElseThrow();

        List<JarProcess> strict = startAll("strict");
        for (JarProcess member : strict) {
            await().untilAsserted(() -> assertThat(ask(member, "health"))
                    .contains("Deposit at index", "succeeded for its caller, but fails here")
                    .contains("start one with the former build", "acceptChangedOutcomes("));
        }
        assertThat(ask(strict.getLast(), "try")).contains("Exception");

        strict.getFirst().kill();
        JarProcess former = start("n1", "former");
        String balance = ask(former, "balance");

        assertThat(former.out() + former.err()).contains("undoes Broken").doesNotContain("differs");
        // The crash may have cut off the answer to one deposit.
        assertThat(balance).isIn(Long.toString(told), Long.toString(told + 500));
        for (JarProcess repaired : strict.subList(1, 3)) {
            await().untilAsserted(() -> assertThat(ask(repaired, "balance")).isEqualTo(balance));
        }
    }

    @Test
    void aLogThatHaltedTheLastReleaseServes() throws IOException {
        ports = Integer.toString(LocalPorts.free());
        JarProcess released = ReleasedServer.last().startSource(directory, source, "n1", "former", ports);
        processes.add(released);
        assertThat(ask(released, "deposit")).isEqualTo("500");
        released.type("0 broken");
        released.awaitLine("halted"::equals);
        released.kill();

        JarProcess upgraded = start("n1", "former");

        assertThat(ask(upgraded, "deposit")).isEqualTo("1000");
        assertThat(upgraded.out() + upgraded.err()).contains("undoes Broken");
    }

    /**
     * Starts a group whose snapshots are so large that over a minute passes between seals. So the commands that follow
     * are in no snapshot, and a restart replays them.
     */
    private List<JarProcess> startWithRareSeals() throws IOException {
        List<JarProcess> members = startAll("former");
        assertThat(ask(members.getFirst(), "grow")).containsOnlyDigits();
        for (JarProcess member : members) {
            // The read waits until the member has grown.
            assertThat(ask(member, "balance")).isEqualTo("0");
            assertThat(ask(member, "snapshot")).containsOnlyDigits();
        }
        return members;
    }

    private List<JarProcess> startAll(String build) {
        return List.of(start("n1", build), start("n2", build), start("n3", build));
    }

    private JarProcess start(String id, String build) {
        JarProcess member =
                SourceProgram.start(directory, "this", JarProcess.jar().toString(), source, id, build, ports);
        processes.add(member);
        return member;
    }

    private String ask(JarProcess member, String request) throws IOException {
        String number = "#" + ++requests + " ";
        member.type(number + request);
        return member.awaitLine(line -> line.startsWith(number)).substring(number.length());
    }
}
