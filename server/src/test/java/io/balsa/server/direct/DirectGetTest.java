package io.balsa.server.direct;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.adapter.HostAndPort;
import io.balsa.raft.assembly.LocalPorts;
import io.balsa.server.command.CommonCommands;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.ThreeNodes;
import io.balsa.statemachine.StateLimit;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.Session;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The small client gives the answer of the usual one, or none. */
@Timeout(300)
class DirectGetTest {
    private static final int PATIENCE_MILLIS = 60_000;
    private static final String LARGE_LIBRARIES =
            "(com\\.google|io\\.netty|org\\.slf4j\\.Logger|io\\.balsa\\.\\w+\\.proto).*";

    @TempDir
    private Path directory;

    private static Optional<DirectGet.Found> read(String key, HostAndPort... addresses) {
        return DirectGet.read(List.of(addresses), key, PATIENCE_MILLIS);
    }

    private static HostAndPort address(ServedNode node) {
        return HostAndPort.parse(node.node().clientAddress());
    }

    @Test
    void readsWhatTheUsualClientReads() {
        try (ServedNode node = ServedNode.alone(directory);
                Session session = Session.connect(node.node().clientAddress())) {
            KeyValues values = session.keyValues();
            String longest = "ä".repeat((int) StateLimit.NAME_BYTES.value() / 2);
            values.put("twice", "first");
            values.put("twice", "second");
            values.put("empty", new byte[0]);
            values.put("of a session", new byte[] {-1, 0}, Lifetime.session());
            values.put(longest, new byte[(int) StateLimit.VALUE_BYTES.value()]);
            for (String key : List.of("twice", "empty", "of a session", longest, "absent")) {
                assertThat(read(key, address(node)).orElseThrow().value())
                        .usingRecursiveComparison()
                        .withEqualsForType(Arrays::equals, byte[].class)
                        .isEqualTo(values.get(key));
            }
            values.put("for a day", new byte[1], Lifetime.of(Duration.ofDays(1)));
            assertThat(read("for a day", address(node)).orElseThrow().value().flatMap(KeyValue::remaining))
                    .hasValueSatisfying(rest -> assertThat(rest).isBetween(Duration.ofHours(1), Duration.ofDays(1)));
            assertThat(read(longest + "a", address(node)))
                    .as("a key that the usual client refuses")
                    .isEmpty();
        }
    }

    /** These nodes have no section {@code cap}. */
    @Test
    void findsTheLeaderFromEachNodeBesideAnAddressThatIsDown() {
        try (ThreeNodes nodes = new ThreeNodes("shop", directory)) {
            nodes.startAll();
            try (Session session = Session.connect(String.join(",", nodes.clientAddresses()))) {
                session.keyValues().put("key", "value");
            }
            HostAndPort down = new HostAndPort("127.0.0.1", LocalPorts.free());
            for (String address : nodes.clientAddresses()) {
                // On a busy machine the nodes may be electing.
                assertThat(await().atMost(JarProcess.PATIENCE)
                                .until(() -> read("key", down, HostAndPort.parse(address)), Optional::isPresent)
                                .flatMap(DirectGet.Found::value)
                                .map(KeyValue::text))
                        .contains("value");
            }
        }
    }

    @Test
    void leavesTheChoiceBetweenTwoClustersToTheUsualClient() {
        try (ServedNode shop = ServedNode.alone(directory);
                ThreeNodes others = new ThreeNodes("other", directory)) {
            HostAndPort other = HostAndPort.parse(others.start("n2").clientAddress());
            assertThat(read("key", address(shop))).isPresent();
            assertThat(read("key", address(shop), other)).isEmpty();
        }
    }

    @Test
    void leavesADegradedNodeToTheUsualClientWhichWarns() {
        try (ServedNode node = ServedNode.alone(directory)) {
            node.run("kv", "put", "key", "value").succeeded();
            // This fills the cache, from which a degraded node answers.
            assertThat(read("key", address(node))).isPresent();
            node.run("cap", "degrade", "n1").succeeded();
            assertThat(read("key", address(node))).isEmpty();
            assertThat(node.run("kv", "get", "key").err()).contains("a degraded node answered");
        }
    }

    @Test
    void getsNothingFromAClusterWithUsers() throws IOException {
        try (ServedNode node = ServedNode.alone(directory)) {
            Path password = Files.writeString(directory.resolve("password"), "correct horse battery staple");
            node.run("user", "add", "root", "--role=admin", "--new-password-file=" + password)
                    .succeeded();
            assertThat(read("key", address(node))).isEmpty();
        }
    }

    @Test
    void givesUpAtAServerThatIsSilentOrSpeaksAnotherProtocol() throws IOException {
        try (ServedNode node = ServedNode.alone(directory);
                ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(DirectGet.read(
                            List.of(new HostAndPort("127.0.0.1", silent.getLocalPort())),
                            "key",
                            DirectGet.PATIENCE_MILLIS))
                    .isEmpty();
            assertThat(DirectGet.read(List.of(node.http()), "key", DirectGet.PATIENCE_MILLIS))
                    .isEmpty();
        }
    }

    @Test
    void theCommandLoadsNoLargeLibrary() throws IOException, ReflectiveOperationException {
        try (ServedNode node = ServedNode.alone(directory);
                NewProcess process = new NewProcess()) {
            node.run("kv", "put", "key", "value").succeeded();
            String cluster = " --cluster " + node.node().clientAddress();
            assertThat(process.run("kv get key" + cluster).lines()).containsExactly("value");
            assertThat(process.run("kv get key --output json" + cluster)).contains("\"value\":\"value\"");
            assertThatThrownBy(() -> process.run("kv get absent" + cluster)).hasMessage("'absent' has no value");
            assertThat(process.loaded)
                    .contains(DirectCluster.class.getName())
                    .noneMatch(name -> name.matches(LARGE_LIBRARIES));
        }
    }

    /** Loads the classes anew, and lists them. */
    private static final class NewProcess extends URLClassLoader {
        final List<String> loaded = new CopyOnWriteArrayList<>();

        NewProcess() throws IOException {
            super(new URL[0], ClassLoader.getPlatformClassLoader());
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                addURL(Path.of(entry).toUri().toURL());
            }
        }

        String run(String line) throws ReflectiveOperationException {
            Method find = loadClass(CommonCommands.class.getName())
                    .getDeclaredMethod("find", PrintWriter.class, PrintWriter.class, int.class, String[].class);
            find.setAccessible(true);
            StringWriter text = new StringWriter();
            PrintWriter out = new PrintWriter(text);
            Optional<?> command = (Optional<?>) find.invoke(null, out, out, PATIENCE_MILLIS, line.split(" "));
            ((Runnable) command.orElseThrow()).run();
            return text.toString();
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            loaded.add(name);
            return super.findClass(name);
        }
    }
}
