import io.balsa.cap.CapClient;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroupClient;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.memory.LocalNetwork;
import io.balsa.raft.internal.memory.LocalTransport;
import io.balsa.raft.internal.memory.MemoryHardStateStorage;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.internal.network.tls.CertificateAuthority;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Starts each kind of node and client, and uses it. Each prints a line that says whether it works, was rejected at its
 * start, or failed in another way. The arguments are a directory and free ports. A client whose servers were rejected
 * is only started.
 */
public final class Starts {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MEMBERS = 3;
    private static final int BURST = 40;

    private final Path data;
    private final List<String> ports;

    private Starts(Path data, List<String> ports) {
        this.data = data;
        this.ports = ports;
    }

    public static void main(String[] arguments) throws Exception {
        try {
            Path data = Files.createDirectories(Path.of(arguments[0]));
            new Starts(data, List.of(arguments).subList(1, arguments.length)).run();
        } catch (Throwable failure) {
            failure.printStackTrace();
        }
        Runtime.getRuntime().halt(0);
    }

    private void run() throws Exception {
        SessionOptions patient = SessionOptions.builder().requestTimeout(TIMEOUT).build();
        boolean hasNodes = attempt("node", this::nodes, nodes -> use(nodes.get(0).openSession(patient)));
        String server = address(3);
        attempt("session", () -> Session.connect(server, inBackground().build()), session -> {
            if (hasNodes) {
                use(session);
            }
        });
        attempt("state client", () -> StateClient.connect(server, patient), client -> {
            if (hasNodes) {
                client.services("orders", ReadConsistency.LINEARIZABLE);
            }
        });
        attempt("own session", () -> Session.over(unconnected(), inBackground().build()), session -> {});
        attempt("cap client", () -> CapClient.connect(server, TIMEOUT), CapClient::close);

        boolean hasGroup = attempt("group", this::group, members -> members.get(0)
                .propose(new byte[1], TIMEOUT)
                .join());
        attempt("group client", () -> RaftGroupClient.builder(address(4)).open(), client -> {
            if (hasGroup) {
                // The leader learns that the state is slow, and then queues the burst.
                client.propose(new byte[1], TIMEOUT).join();
                client.propose(new byte[1], TIMEOUT).join();
                IntStream.range(0, BURST)
                        .mapToObj(i -> client.propose(new byte[1], TIMEOUT))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
        });
        attempt("host", this::host, host -> host.start("slow", Slow::new)
                .propose(new byte[1], TIMEOUT)
                .join());

        attempt("own node", Starts::nodeWithoutNetwork, node -> {});

        TlsOptions tls = certificates();
        boolean hasTls = attempt("TLS node", () -> tlsNode(tls), node -> {});
        attempt("TLS session", () -> Session.connect(address(9), inBackground().tls(tls).build()), session -> {
            if (hasTls) {
                use(session);
            }
        });
    }

    private static <T> boolean attempt(String kind, Callable<T> start, Use<T> use) {
        boolean hasStarted = false;
        try {
            T started = start.call();
            hasStarted = true;
            use.accept(started);
            System.out.println("> " + kind + ": works");
            return true;
        } catch (Throwable failure) {
            boolean isRejected = !hasStarted && failure instanceof IllegalStateException;
            String verdict = isRejected ? "rejected: " + failure.getMessage() : "fails: " + failure;
            System.out.println("> " + kind + ": " + verdict.replace('\n', ' '));
            return false;
        }
    }

    private static SessionOptions.Builder inBackground() {
        return SessionOptions.builder().requestTimeout(TIMEOUT).openInBackground(true);
    }

    private static void use(Session session) {
        try (LockLease lease = NativeLock.on(session, LockOptions.defaults()).acquire("orders", TIMEOUT, TIMEOUT)) {
            ServiceInstance instance = ServiceInstance.of("orders", "i" + lease.token(), "127.0.0.1", 80);
            session.services().register(instance.withMetadata(Map.of("zone", "a")));
        }
    }

    private List<CoordinationNode> nodes() {
        List<CoordinationNode> nodes = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            CoordinationNode.Builder node = CoordinationNode.builder("n" + i).dataDirectory(data.resolve("n" + i));
            IntStream.range(0, MEMBERS).forEach(member -> node.member("n" + member, address(member)));
            nodes.add((i == 0 ? node.clientPort(Integer.parseInt(ports.get(3))) : node).start());
        }
        return nodes;
    }

    private List<RaftGroup<Slow>> group() {
        List<RaftGroup<Slow>> members = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            RaftGroup.Builder<Void> node = RaftGroup.builder("g" + i).dataDirectory(data.resolve("g" + i));
            IntStream.range(0, MEMBERS).forEach(member -> node.member("g" + member, address(4 + member)));
            members.add(node.state(Slow::new).start());
        }
        return members;
    }

    private static RaftClient unconnected() {
        return new RaftClientBuilder().service("n", request -> new CompletableFuture<>()).build();
    }

    private static RaftNode nodeWithoutNetwork() {
        NodeId id = new NodeId("n");
        return RaftNode.builder(id)
                .voters(List.of(id))
                .log(new MemoryLogStorage())
                .hardState(new MemoryHardStateStorage())
                .transport(new LocalTransport(new LocalNetwork(), id))
                .clock(SystemClock.INSTANCE)
                .stateMachine(new Idle())
                .build();
    }

    private RaftGroups host() {
        return RaftGroups.builder("h")
                .member("h", address(7))
                .dataDirectory(data.resolve("h"))
                .open();
    }

    private CoordinationNode tlsNode(TlsOptions tls) {
        return CoordinationNode.builder("t")
                .member("t", address(8))
                .clientPort(Integer.parseInt(ports.get(9)))
                .dataDirectory(data.resolve("t"))
                .tls(tls)
                .start();
    }

    private TlsOptions certificates() throws IOException {
        Instant from = Instant.now().minus(Duration.ofDays(1));
        Instant until = from.plus(Duration.ofDays(365));
        CertificateAuthority authority = CertificateAuthority.create("test", from, until);
        CertificateAuthority.Issued own = authority.issueForNode("t", List.of("127.0.0.1"), from, until);
        return TlsOptions.of(
                Files.writeString(data.resolve("t.pem"), own.certificate()),
                Files.writeString(data.resolve("t-key.pem"), own.key()),
                Files.writeString(data.resolve("authority.pem"), authority.own().certificate()));
    }

    private String address(int index) {
        return "127.0.0.1:" + ports.get(index);
    }

    private interface Use<T> {
        void accept(T started) throws Exception;
    }

    /** The state of a node that is built, but never runs. */
    private static final class Idle implements StateMachine {
        @Override
        public byte[] apply(LogEntry entry) {
            return new byte[0];
        }

        @Override
        public void read(byte[] query, CompletableFuture<byte[]> reply) {}

        @Override
        public long nextDeadlineMillis() {
            return NO_DEADLINE;
        }

        @Override
        public Snapshot cutSnapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void restore(InputStream input) {}
    }

    public static final class Slow implements ReplicatedState {
        @Override
        public byte[] apply(byte[] command) {
            LockSupport.parkNanos(60_000_000);
            return command;
        }

        @Override
        public void writeState(DataOutput output) {}

        @Override
        public void readState(DataInput input) {}
    }
}
