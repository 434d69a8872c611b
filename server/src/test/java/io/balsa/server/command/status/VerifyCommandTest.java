package io.balsa.server.command.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.state.hosted.Divergence;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.Verifiable;
import io.balsa.raft.port.Verification;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.support.Cli;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * A replica of each product differs, is named, and is rebuilt as docs/operations/operations.md says. All use TLS, and
 * each member its own encryption key.
 */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class VerifyCommandTest {
    private static final Duration WAIT = TestTimeouts.DEFAULT;
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    enum Product {
        COORDINATION,
        IN_MEMORY,
        ON_DISK,
        HOST
    }

    @TempDir
    Path temporary;

    private final Map<String, String> addresses = new TreeMap<>();
    private final Map<String, AutoCloseable> running = new ConcurrentHashMap<>();
    private Product product;

    /** Serves as a state in memory and on disk. */
    private static final class Words implements ReplicatedState, DiskState, Verifiable {
        final List<String> words = new ArrayList<>();
        private Path directory;
        private byte[] position;

        static Words open(Path directory) throws IOException {
            Words store = new Words();
            store.directory = directory;
            if (Files.exists(directory.resolve("words"))) {
                store.words.addAll(Files.readAllLines(directory.resolve("words")));
                store.position = Files.readAllBytes(directory.resolve("position"));
            }
            return store;
        }

        @Override
        public void digest(Digest digest) {
            List<String> view = new ArrayList<>(words);
            digest.resumeCommands();
            Collections.rotate(view, System.identityHashCode(this));
            view.forEach(digest::add);
        }

        @Override
        public byte[] apply(byte[] command) {
            assertThat(new String(command, UTF_8)).startsWith("word");
            words.add(new String(command, UTF_8));
            return command;
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] newPosition) {
            position = newPosition;
            return commands.stream().map(command -> apply(command.bytes())).toList();
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeInt(words.size());
            for (String word : words) {
                output.writeUTF(word);
            }
        }

        @Override
        public void readState(DataInput input) throws IOException {
            for (int left = input.readInt(); left > 0; left--) {
                words.add(input.readUTF());
            }
        }

        @Override
        public byte[] position() {
            return position;
        }

        @Override
        public void sync() throws IOException {
            checkpoint(directory);
        }

        @Override
        public void checkpoint(Path target) throws IOException {
            Files.write(Files.createDirectories(target).resolve("words"), words);
            Files.write(target.resolve("position"), position);
        }

        @Override
        public void close() {}
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable member : running.values()) {
            member.close();
        }
    }

    private void start(String id) {
        TlsOptions tls = TlsOptions.of(pem(id), pem(id + "-key"), pem("authority"));
        String key = id.substring(1).repeat(64);
        Path data = temporary.resolve(id);
        if (product == Product.COORDINATION) {
            CoordinationNode.Builder builder =
                    CoordinationNode.builder(id).tls(tls).encryption(key).dataDirectory(data);
            addresses.forEach(builder::member);
            running.put(id, builder.handoverTimeout(Duration.ZERO).start());
        } else if (product == Product.HOST) {
            RaftGroups.Builder builder = RaftGroups.builder(id)
                    .tls(tls)
                    .encryption(key)
                    .dataDirectory(data)
                    .requestTimeout(WAIT);
            addresses.forEach((member, address) -> builder.member(member, address));
            builder.acceptClientCertificates().options(raft -> raft.handoverTimeout(Duration.ZERO));
            running.put(
                    id, builder.eachGroup(group -> group.diskState(Words::open)).open());
        } else {
            RaftGroup.Builder<Void> builder = RaftGroup.builder(id)
                    .tls(tls)
                    .encryption(key)
                    .dataDirectory(data)
                    .requestTimeout(WAIT);
            addresses.forEach((member, address) -> builder.member(member, address));
            builder.acceptClientCertificates().options(raft -> raft.handoverTimeout(Duration.ZERO));
            running.put(
                    id,
                    (product == Product.ON_DISK ? builder.diskState(Words::open) : builder.state(Words::new)).start());
        }
    }

    private Path pem(String name) {
        return temporary.resolve("tls/" + name + ".pem");
    }

    @SuppressWarnings("unchecked")
    private RaftGroup<Words> group(String id) {
        return running.get(id) instanceof RaftGroups host
                ? await().until(() -> host.group("teas", Words.class), Optional::isPresent)
                        .orElseThrow()
                : (RaftGroup<Words>) running.get(id);
    }

    private static Object field(Object owner, String... path) throws Exception {
        Object value = owner;
        for (String name : path) {
            value = ReflectionSupport.tryToReadFieldValue(value.getClass().getDeclaredField(name), value)
                    .get();
        }
        return value;
    }

    private RaftNode node(String id) throws Exception {
        return (RaftNode) field(product == Product.COORDINATION ? running.get(id) : group(id), "node");
    }

    private Optional<Divergence> divergenceOf(String id) throws Exception {
        return ((Divergence.Source) field(node(id), "description", "stateMachine")).divergence();
    }

    /** Changes one idle replica behind the log's back. */
    private void corrupt(String id) throws Exception {
        node(id).awaitReady(WAIT);
        if (product == Product.COORDINATION) {
            Object store = field(running.get(id), "parts", "stateMachine", "state", "keyValues");
            ReflectionSupport.invokeMethod(
                    store.getClass().getDeclaredMethod("put", byte[].class, ByteString.class),
                    store,
                    id.getBytes(UTF_8),
                    ByteString.EMPTY);
        } else {
            group(id).read(state -> state.words.add(id)).join();
        }
    }

    private Cli.Result balsa(String line) {
        return balsaAs("n1", line + (product == Product.HOST ? " --group teas" : ""));
    }

    private Cli.Result balsaAs(String certificate, String line) {
        List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
        words.add("--cluster="
                + (running.get("n1") instanceof CoordinationNode node ? node.clientAddress() : addresses.get("n1")));
        words.addAll(List.of(
                "--timeout=1m",
                "--tls-ca=" + pem("authority"),
                "--tls-cert=" + pem(certificate),
                "--tls-key=" + pem(certificate + "-key")));
        return Cli.run(words);
    }

    private void assertConsistentDuringWrites() {
        if (running.get("n2") instanceof CoordinationNode node) {
            try (Session session = node.openSession(
                    SessionOptions.builder().ttl(WAIT).requestTimeout(WAIT).build())) {
                assertConsistent(node.verify(WAIT), word -> session.keyValues().put(word, word.getBytes(UTF_8)));
            }
        } else {
            RaftGroup<Words> group = group("n2");
            assertConsistent(group.verify(WAIT), word -> group.propose(word.getBytes(UTF_8))
                    .join());
        }
    }

    private static void assertConsistent(CompletableFuture<Verification> call, Consumer<String> write) {
        for (int i = 0; !call.isDone(); i++) {
            write.accept("word" + i);
        }
        assertThat(call.join()).matches(Verification::isConsistent);
        assertThat(call.join().members()).hasSize(3);
    }

    @ParameterizedTest
    @EnumSource
    void aReplicaThatDiffersIsNamedUntilItIsRebuilt(Product tested) throws Exception {
        product = tested;
        startAll();
        assertConsistentDuringWrites();
        assertThat(balsa("verify").succeeded())
                .containsPattern("n3 +agrees +\\p{XDigit}{32}")
                .contains("all members have the same state");

        corrupt("n3");
        Cli.Result found = balsa("verify --output json");
        assertThat(found.exitCode()).as("%s", found).isEqualTo(103);
        assertThat(Cli.parseJson(found.out()))
                .containsEntry("consistent", false)
                .containsEntry("differing", List.of("n3"));
        assertThat(divergenceOf("n1")).isEmpty();
        Cli.Result health = balsa("health");
        assertThat(health.exitCode()).as("%s", health).isNotZero();
        assertThat(health.out()).contains("node n3 has failed a verification");

        node("n3").takeSnapshot().join();
        running.remove("n3").close();
        Cli.Result down = balsa("verify");
        assertThat(down.exitCode()).as("%s", down).isEqualTo(97);
        assertThat(down.out()).containsPattern("n3 +unreachable");
        start("n3");
        assertThat(divergenceOf("n3")
                        .filter(Divergence::isOutvoted)
                        .orElseThrow()
                        .problem())
                .contains("the majority (n1, n2)", "to rebuild it");

        rebuild();
        assertThat(divergenceOf("n3")).isEmpty();
        node("n2").takeSnapshot().join();
        running.remove("n2").close();
        start("n2");
        awaitReady();
        assertConsistentDuringWrites();

        corrupt("n1");
        corrupt("n2");
        assertThat(balsa("verify").out()).containsPattern("(?s)n1 +no majority.*n2 +no majority.*n3 +no majority");
        assertThat(divergenceOf("n3").map(Divergence::isOutvoted)).contains(false);
    }

    private void startAll() throws Exception {
        Cli.run(
                        "certificates",
                        "create",
                        "--directory=" + temporary.resolve("tls"),
                        "n1=127.0.0.1",
                        "n2=127.0.0.1",
                        "n3=127.0.0.1")
                .succeeded();
        IDS.forEach(id -> addresses.put(id, "127.0.0.1:" + LocalPorts.free()));
        IDS.forEach(this::start);
        if (running.get("n1") instanceof RaftGroups host) {
            host.create("teas", IDS).join();
            host.create("elsewhere", List.of("n2")).join();
            assertThat(balsaAs("n1", "verify").err()).contains("select one with --group");
            balsaAs("n1", "verify --group elsewhere").succeeded();
        }
        awaitReady();
        if (product != Product.COORDINATION) {
            assertThat(balsaAs("client", product == Product.HOST ? "verify --group teas" : "verify")
                            .exitCode())
                    .isEqualTo(99);
        }
    }

    private void awaitReady() throws Exception {
        for (String id : IDS) {
            node(id).awaitReady(WAIT);
        }
    }

    private void rebuild() throws Exception {
        if (running.get("n3") instanceof RaftGroups host) {
            balsa("member remove n3").succeeded();
            await().until(() -> host.group("teas", Words.class).isEmpty());
            balsa("member add n3 " + addresses.get("n3")).succeeded();
            balsa("member promote n3").succeeded();
            return;
        }
        running.remove("n3").close();
        Cli.run("data", "discard", "--data", temporary.resolve("n3").toString(), "--yes")
                .succeeded();
        start("n3");
        await().until(() -> node("n3").mustStartAgain() || node("n3").id().isOnNewDisk());
        running.remove("n3").close();
        start("n3");
        balsa("member restore n3").succeeded();
        if (product == Product.IN_MEMORY) {
            assertRunsLeaderWork(group("n3"));
        }
    }

    private void assertRunsLeaderWork(RaftGroup<?> rebuilt) {
        AtomicBoolean hasStarted = new AtomicBoolean();
        rebuilt.onLeadership(new LeadershipListener() {
            @Override
            public void started(long fencingToken) {
                hasStarted.set(true);
            }

            @Override
            public void stopped() {}
        });
        // On a busy machine a transfer may time out.
        await().until(() -> balsa("leader transfer --to n3").exitCode() == 0 && hasStarted.get());
    }
}
