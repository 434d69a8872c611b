package io.balsa.server.events;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.balsa.raft.Queryable;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.health.HostMonitor;
import io.balsa.raft.internal.network.tls.CertificateAuthority;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.port.Verifiable;
import io.balsa.raft.port.Verification;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.http.api.HttpPorts;
import io.balsa.server.support.Cli;
import io.balsa.server.support.HttpApiClient;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.platform.commons.support.ReflectionSupport;

/** Three nodes of one kind in this process, with TLS. The certificate of the last one expires soon. */
final class NodeTrio implements AutoCloseable {
    static final Duration WAIT = TestTimeouts.DEFAULT;
    static final String WRONG_KEY = "wrong";

    /** A server is an embedded node with an HTTP port. */
    enum Kind {
        COORDINATION,
        GROUP,
        HOST
    }

    /** Commands and queries return its value, which is 0 unless it is corrupt. */
    static final class Register implements ReplicatedState, Queryable, Verifiable {
        byte value;

        @Override
        public byte[] apply(byte[] command) {
            return query(command);
        }

        @Override
        public byte[] query(byte[] query) {
            return new byte[] {value};
        }

        @Override
        public void digest(Digest digest) {
            digest.add("value " + value);
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeByte(value);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            value = input.readByte();
        }
    }

    final Kind kind;
    private final Path directory;
    private final Map<String, String> addresses = new TreeMap<>();
    private final List<Object> members = new ArrayList<>();
    private final Map<Integer, HttpApiClient> ports = new HashMap<>();
    private final OpenParts parts = new OpenParts("the test");

    NodeTrio(Kind kind, Path directory) {
        this.kind = kind;
        this.directory = directory;
    }

    void start() throws IOException {
        Instant past = Instant.now().minus(Duration.ofDays(300));
        Instant future = past.plus(Duration.ofDays(900));
        CertificateAuthority ca = CertificateAuthority.create("test", past, future);
        Files.writeString(file("ca"), ca.own().certificate());
        for (int i = 0; i < 3; i++) {
            addresses.put(name(i), "127.0.0.1:" + LocalPorts.free());
            CertificateAuthority.Issued issued = ca.issueForNode(
                    name(i), List.of("127.0.0.1"), past, i == 2 ? past.plus(Duration.ofDays(305)) : future);
            Files.writeString(file("cert" + i), issued.certificate());
            Files.writeString(file("key" + i), issued.key());
        }
        for (int i = 0; i < 3; i++) {
            members.add(parts.keep("node", open(i)));
        }
        if (members.get(0) instanceof RaftGroups host) {
            host.create("teas", addresses.keySet()).join();
        }
        for (int i = 0; i < 3; i++) {
            raft(i).awaitReady(WAIT);
        }
    }

    private AutoCloseable open(int i) {
        Path data = file("data" + i);
        if (kind == Kind.COORDINATION) {
            CoordinationNode.Builder builder =
                    CoordinationNode.builder(name(i)).tls(tls(i)).dataDirectory(data);
            addresses.forEach(builder::member);
            return builder.maxStateBytes(4 << 20).handoverTimeout(Duration.ZERO).start();
        } else if (kind == Kind.HOST) {
            RaftGroups.Builder builder =
                    RaftGroups.builder(name(i)).tls(tls(i)).dataDirectory(data).requestTimeout(WAIT);
            addresses.forEach((member, address) -> builder.member(member, address));
            return builder.options(raft -> raft.handoverTimeout(Duration.ZERO))
                    .eachGroup(group -> group.state(Register::new))
                    .open();
        }
        RaftGroup.Builder<Void> builder =
                RaftGroup.builder(name(i)).tls(tls(i)).dataDirectory(data).requestTimeout(WAIT);
        addresses.forEach((member, address) -> builder.member(member, address));
        return builder.options(raft -> raft.handoverTimeout(Duration.ZERO))
                .state(Register::new)
                .start();
    }

    private Path file(String name) {
        return directory.resolve(kind + "-" + name);
    }

    TlsOptions tls(int i) {
        return TlsOptions.of(file("cert" + i), file("key" + i), file("ca"));
    }

    SessionOptions sessionOptions() {
        return SessionOptions.builder()
                .ttl(WAIT)
                .requestTimeout(WAIT)
                .tls(tls(0))
                .build();
    }

    String name(int i) {
        return kind.name().toLowerCase(Locale.ROOT) + i;
    }

    String address(int i) {
        return kind == Kind.COORDINATION ? node(i).clientAddress() : addresses.get(name(i));
    }

    RaftGroups host(int i) {
        return (RaftGroups) members.get(i);
    }

    CoordinationNode node(int i) {
        return (CoordinationNode) members.get(i);
    }

    @SuppressWarnings("unchecked")
    RaftGroup<Register> group(int i) {
        return members.get(i) instanceof RaftGroups host
                ? host.group("teas", Register.class)
                        .or(() -> await().until(() -> host.group("teas", Register.class), Optional::isPresent))
                        .orElseThrow()
                : (RaftGroup<Register>) members.get(i);
    }

    /** Calls the public method of a member, whichever type it has. */
    <T> T ask(int i, Function<CoordinationNode, T> ofNode, Function<RaftGroup<Register>, T> ofGroup) {
        return kind == Kind.COORDINATION ? ofNode.apply(node(i)) : ofGroup.apply(group(i));
    }

    RaftNode raft(int i) {
        return (RaftNode) field(kind == Kind.COORDINATION ? node(i) : group(i), "node");
    }

    HttpApiClient http(int i) {
        return ports.computeIfAbsent(
                i,
                any -> HttpApiClient.of(parts.keep("port", HttpPorts.open(node(i), directory))
                        .addresses()
                        .get(0)));
    }

    Cli.Result balsaHealth() {
        return Cli.run(
                "health",
                "--cluster=" + address(0),
                "--tls-ca=" + file("ca"),
                "--tls-cert=" + file("cert0"),
                "--tls-key=" + file("key0"));
    }

    /** Replaces a source of a host's monitor. */
    void fake(int i, String source, Object value) {
        try {
            Field field = HostMonitor.class.getDeclaredField(source);
            field.setAccessible(true);
            field.set(((Optional<?>) field(raft(i), "description", "monitor")).orElseThrow(), value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Changes one idle replica behind the log's back, each in another way. */
    void corrupt(int i) {
        raft(i).awaitReady(WAIT);
        if (kind == Kind.COORDINATION) {
            Object store = field(node(i), "parts", "stateMachine", "state", "keyValues");
            ReflectionSupport.invokeMethod(
                    ReflectionSupport.findMethod(store.getClass(), "put", byte[].class, ByteString.class)
                            .orElseThrow(),
                    store,
                    WRONG_KEY.getBytes(UTF_8),
                    ByteString.copyFromUtf8(name(i)));
        } else {
            group(i).read(state -> state.value = (byte) (i + 1)).join();
        }
    }

    /** Verifies until a member has a status. On a busy machine it may miss a round. */
    void verifyUntil(int i, Verification.Status status) {
        await().until(() -> ask(i, node -> node.verify(WAIT), group -> group.verify(WAIT))
                        .join()
                        .members()
                        .get(i)
                        .status()
                == status);
    }

    void halt(int i) {
        Object startStop = field(raft(i), "startStop");
        ReflectionSupport.invokeMethod(
                ReflectionSupport.findMethod(startStop.getClass(), "halt", Throwable.class)
                        .orElseThrow(),
                startStop,
                new IOException("planted"));
    }

    void stop(int i) throws Exception {
        ((AutoCloseable) members.get(i)).close();
    }

    private static Object field(Object owner, String... path) {
        try {
            Object value = owner;
            for (String name : path) {
                value = ReflectionSupport.tryToReadFieldValue(value.getClass().getDeclaredField(name), value)
                        .get();
            }
            return value;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        parts.close();
    }
}
