package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cap.CapManager;
import io.balsa.cap.CapOptions;
import io.balsa.cap.EmbeddedCapNode;
import io.balsa.cap.internal.service.CapService;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.access.AccessEvent;
import io.balsa.statemachine.access.AccessObserver;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/**
 * No command of {@code balsa} gets anything from a cluster with users, unless it says which user it is. A new command must be added here.
 * {@code DemandsTest} has the right that each request needs.
 */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
class RightsOfCommandsTest {
    /** Commands that send no request to a cluster with users. */
    private static final Set<String> LOCAL = Set.of(
            "backup inspect",
            "backup restore",
            "certificates create",
            "completion",
            "data discard",
            "data import",
            "key client",
            "key create",
            "key ids",
            "key public",
            "data restore",
            "demo",
            "demo cap",
            "history check",
            // Hosts of many groups have no users.
            "host abandon",
            "host add",
            "host drain",
            "host list",
            "host remove",
            "host replace",
            "log verify",
            "recover",
            "serve",
            "simulate",
            "snapshot verify");

    /** The rights of which each other command needs one, and its arguments. Each user may run a command without a right. */
    private static final Map<String, String> REMOTE = new TreeMap<>(Map.ofEntries(
            Map.entry("backup save", "administer | FOLDER/backup"),
            Map.entry("cap degrade", "administer | n1"),
            Map.entry("cap recover", "administer | n1"),
            Map.entry("cap status", " | "),
            Map.entry("counter add", "write | a 1"),
            Map.entry("counter get", "read write | a"),
            Map.entry("counter set", "write | a 1"),
            Map.entry("health", " | "),
            Map.entry("kv cas", "write | a 1 --expect-absent"),
            Map.entry("kv count", "read write | a"),
            Map.entry("kv delete", "write | a"),
            Map.entry("kv export", "read write | a"),
            Map.entry("kv get", "read write | a"),
            Map.entry("kv import", "write | FOLDER/keys"),
            Map.entry("kv list", "read write | a"),
            Map.entry("kv put", "write | a 1"),
            Map.entry("kv watch", "read write | a"),
            Map.entry("leader transfer", "administer | "),
            Map.entry("lock acquire", "lock | a --ttl 10s"),
            Map.entry("lock list", "read lock | "),
            Map.entry("lock release", "lock | 1-1-1@a"),
            Map.entry("lock run", "lock | --ttl 10s a -- true"),
            Map.entry("lock show", "read lock | a"),
            Map.entry("map delete", "write | m a"),
            Map.entry("map get", "read write | m a"),
            Map.entry("map list", "read write | m"),
            Map.entry("map put", "write | m a 1"),
            Map.entry("member add", "administer | n2 127.0.0.1:7102"),
            Map.entry("member list", " | "),
            Map.entry("member promote", "administer | n2"),
            Map.entry("member remove", "administer | n1"),
            Map.entry("member replace", "administer | n1 n2"),
            Map.entry("member restore", "administer | n2"),
            Map.entry("member update", "administer | n1 127.0.0.1:7102"),
            Map.entry("partition evict", "read write | a b"),
            Map.entry("partition list", "read write | "),
            Map.entry("partition resize", "read write | a 1"),
            Map.entry("partition show", "read write | a"),
            Map.entry("perf", "register | --clients 1"),
            // Whoever finds a transaction of a dead client finishes it.
            Map.entry("prepared commit", " | g/1/1"),
            Map.entry("prepared forget", " | g/1/1"),
            Map.entry("prepared list", " | "),
            Map.entry("prepared undo", " | g/1/1"),
            Map.entry("role add", "administer | seller --read a"),
            Map.entry("role grant", "administer | seller --read a"),
            Map.entry("role list", "administer | "),
            Map.entry("role remove", "administer | seller"),
            Map.entry("role revoke", "administer | seller --read a"),
            Map.entry("saga compensate", "read write | a/1"),
            Map.entry("saga list", "read write | "),
            Map.entry("saga retry", "read write | a/1"),
            Map.entry("saga show", "read write | a/1"),
            Map.entry("service deregister", "register | a --id 1"),
            Map.entry("service list", "read register | "),
            Map.entry("service register", "register | a --id 1 --address 127.0.0.1 --port 80 --detach"),
            Map.entry("service resolve", "read register | a"),
            Map.entry("service watch", "read register | a"),
            Map.entry("status", " | "),
            Map.entry("txn", "write | then put a 1"),
            Map.entry("user add", "administer | other --no-password"),
            Map.entry("user grant", "administer | other admin"),
            Map.entry("user list", "administer | "),
            Map.entry("user passwd", "administer | root --new-password-file FOLDER/password"),
            Map.entry("user remove", "administer | root"),
            Map.entry("user revoke", "administer | root admin"),
            Map.entry("user revoke-token", "administer | 1"),
            Map.entry("user token", "administer | root"),
            Map.entry("user tokens", "administer | "),
            Map.entry("verify", "administer | ")));

    private static final ConcurrentLinkedQueue<AccessEvent> EVENTS = new ConcurrentLinkedQueue<>();

    @TempDir
    private static Path folder;

    private static CoordinationNode node;
    private static CapManager cap;

    @BeforeAll
    static void startANodeWithUsers() throws IOException {
        Files.writeString(folder.resolve("password"), "secret");
        Files.writeString(folder.resolve("keys"), "{\"key\":\"a\",\"value\":\"1\"}");
        CapOptions options = CapOptions.read(Map.of("cap.strategy", "cp"));
        AtomicReference<CapService> service = new AtomicReference<>();
        CoordinationNode.Builder builder = CoordinationNode.builder("n1")
                .member("n1", "127.0.0.1:" + LocalPorts.free())
                .clusterId("secured")
                // Tests count entries, and a leader records the time after two of these.
                .electionTimeout(Duration.ofMinutes(5));
        node = CoordinationNodeAccess.clientService(builder, rest -> {
                    service.set(new CapService(rest, options, SystemClock.INSTANCE));
                    return service.get();
                })
                .accessObserver(new AccessObserver() {
                    @Override
                    public boolean wants(Demand demand) {
                        return true;
                    }

                    @Override
                    public void answered(AccessEvent event) {
                        EVENTS.add(event);
                    }
                })
                .inMemory()
                .start();
        cap = EmbeddedCapNode.watch(node, options, Optional.empty());
        service.get().begin(cap);
        await().atMost(JarProcess.PATIENCE).until(() -> node.status().leader().isPresent());
        // Only a node that was a member can be restored.
        String cluster = "--cluster=" + node.clientAddress();
        String unused = "127.0.0.1:" + LocalPorts.free();
        Cli.run(List.of("member", "add", "n2", unused, cluster)).succeeded();
        Cli.run(List.of("member", "remove", "n2", cluster)).succeeded();
        try (StateClient application = node.withoutSession(SessionOptions.defaults())) {
            Users users = application.users();
            users.add("root", Optional.of("secret"), Set.of(Users.ADMIN), false);
            String token = users.addToken("root", Optional.empty()).text();
            Files.writeString(folder.resolve("root"), token);
            for (String rights : distinctRights()) {
                String name = "not-" + rights.replace(' ', '-');
                users.addRole(name, allBut(rights));
                users.add(name, Optional.empty(), Set.of(name), false);
                Files.writeString(
                        folder.resolve(name),
                        users.addToken(name, Optional.empty()).text());
            }
        }
    }

    private static Set<String> distinctRights() {
        return REMOTE.keySet().stream()
                .map(RightsOfCommandsTest::rightsOf)
                .filter(rights -> !rights.isEmpty())
                .collect(Collectors.toSet());
    }

    /** All rights for all names, but not these, and not the one that includes all others. */
    private static List<Grant> allBut(String rights) {
        return Stream.of(Right.values())
                .filter(right -> right != Right.ADMINISTER)
                .filter(right ->
                        !List.of(rights.split(" ")).contains(right.name().toLowerCase(Locale.ROOT)))
                .map(right -> new Grant(right, ""))
                .toList();
    }

    private static String rightsOf(String command) {
        return REMOTE.get(command).split("\\|", -1)[0].strip();
    }

    @AfterAll
    static void stopTheNode() {
        cap.close();
        node.close();
    }

    @Test
    void eachCommandIsListed() {
        List<String> names = new ArrayList<>();
        collect(Balsa.commandLine(), names);
        assertThat(names)
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(LOCAL.stream(), REMOTE.keySet().stream()).toList());
    }

    private static void collect(CommandLine command, List<String> names) {
        if (command.getCommand() instanceof Callable || command.getCommand() instanceof Method) {
            names.add(command.getCommandSpec().qualifiedName().replaceFirst("^balsa ", ""));
        }
        command.getSubcommands().values().stream().distinct().forEach(subcommand -> collect(subcommand, names));
    }

    /** @param options come before the arguments, since some of `lock run` belong to its child */
    private static Cli.Result run(String command, String... options) {
        List<String> arguments = new ArrayList<>(Arrays.asList(command.split(" ")));
        arguments.addAll(List.of("--cluster", node.clientAddress(), "--timeout", "5s"));
        arguments.addAll(List.of(options));
        String own = REMOTE.get(command).split("\\|", -1)[1].strip();
        Stream.of(own.replace("FOLDER", folder.toString()).split(" "))
                .filter(argument -> !argument.isEmpty())
                .forEach(arguments::add);
        EVENTS.clear();
        return Cli.run(arguments);
    }

    @Test
    void anAdministratorMayVerify() {
        String token = folder.resolve("root").toString();
        assertThat(run("verify", "--token-file", token).succeeded()).containsPattern("n1 +agrees");
    }

    static Set<String> remoteCommands() {
        return REMOTE.keySet();
    }

    @ParameterizedTest
    @MethodSource("remoteCommands")
    void aCommandWithoutAUserGetsNothing(String command) {
        long entries = node.status().lastIndex();
        Cli.Result result = run(command);
        assertThat(result.exitCode()).as(result.toString()).isEqualTo(ExitCode.DENIED.code());
        assertThat(result.err()).contains("this cluster has users");
        assertThat(EVENTS).as(result.toString()).isNotEmpty().allSatisfy(event -> assertThat(event.result())
                .isEqualTo("denied"));
        Cli.Result wrong =
                run(command, "--token-file", folder.resolve("password").toString());
        assertThat(wrong.exitCode()).as(wrong.toString()).isEqualTo(ExitCode.DENIED.code());
        assertThat(wrong.err()).contains("refuses the token").doesNotContain("secret");
        assertThat(node.status().lastIndex()).isEqualTo(entries);
    }

    @ParameterizedTest
    @MethodSource("remoteCommands")
    void allOtherRightsAreNotEnough(String command) {
        String rights = rightsOf(command);
        Path token = folder.resolve("not-" + rights.replace(' ', '-'));
        if (rights.isEmpty()) {
            token = folder.resolve("not-administer");
        }
        Cli.Result result = run(command, "--token-file", token.toString());
        assertThat(EVENTS.stream().anyMatch(event -> event.result().equals("denied")))
                .as(result.toString())
                .isEqualTo(!rights.isEmpty());
        if (!rights.isEmpty()) {
            assertThat(result.exitCode()).isNotZero();
            assertThat(result.err()).contains("user not-").contains(" may not ");
        }
    }
}
