package io.balsa.bench.cluster;

import io.balsa.bench.DelayedLinks;
import io.balsa.bench.ServerProfilers;
import io.balsa.bench.lock.ServerProcesses;
import io.balsa.bench.replication.MemberRole;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Three servers of one cluster on this machine, each a process of its own with the jar that users run, durable. */
public final class ServerCluster implements AutoCloseable {
    /** Names the server's jar. The default is that of this checkout, with its launcher. */
    public static final String JAR_PROPERTY = "balsa.bench.server";

    /** Names the file {@code java.sh}, by which {@code balsa serve} chooses its options of Java. */
    public static final String LAUNCHER_PROPERTY = "balsa.bench.launcher";

    /** Names flags for the JVMs of the servers, with spaces between them; tests set it, which want no figures. */
    static final String FLAGS_PROPERTY = "balsa.bench.serverFlags";

    /** Takes the launcher as {@code $0}, and then the jar and its arguments. */
    private static final String LAUNCH = ". \"$0\"; find_java; run_jar \"$@\"";

    /** Otherwise a server would give its warm heap back while other products warm up, which never happens under load. */
    private static final String KEEP_HEAP = "-XX:G1PeriodicGCInterval=0";

    private static final int NODES = 3;
    private static final String USER = "application";
    private static final String HOST = "127.0.0.1";
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration RETRY_DELAY = Duration.ofMillis(10);
    /** Counts from when the session is asked for, and on a busy machine servers may take long to start. */
    private static final Duration SESSION_TTL = REQUEST_TIMEOUT.multipliedBy(5);

    private final Path directory;
    private final boolean secured;
    private final DelayedLinks links;
    private final String password = UUID.randomUUID().toString();
    private final ServerProcesses servers = new ServerProcesses();
    private final List<Member> members = new ArrayList<>();

    private record Member(String id, int peerPort, int clientPort) {}

    private ServerCluster(Path directory, boolean secured, DelayedLinks links) {
        this.links = links;
        this.directory = directory;
        this.secured = secured;
    }

    /**
     * Starts the servers.
     *
     * @param directory empty, for configuration, data and logs
     * @throws IllegalStateException if there is no jar
     */
    public static ServerCluster start(Path directory) throws IOException {
        return start(directory, false, new DelayedLinks(0));
    }

    /**
     * If it is secured, it has mTLS, and its sessions belong to a user who may only write the prefix {@code key-}.
     *
     * @param links between the servers; clients connect directly
     */
    public static ServerCluster start(Path directory, boolean secured, DelayedLinks links) throws IOException {
        Path jar = jar();
        ServerCluster cluster = new ServerCluster(directory, secured, links);
        try {
            // The launcher makes its class archives first, which a busy machine may take minutes for. No timeout must
            // run meanwhile.
            cluster.run(jar, "status --help");
            cluster.chooseMembers();
            if (secured) {
                cluster.run(jar, "certificates create n1=" + HOST + " n2=" + HOST + " n3=" + HOST);
            }
            for (Member member : cluster.members) {
                cluster.start(member, jar);
            }
            if (secured) {
                cluster.addUsers(jar);
            }
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void addUsers(Path jar) throws IOException {
        Files.writeString(directory.resolve("password"), password);
        // Released jars, which are measured too, do not know --tls-ca.
        String connection = " --timeout 2m --cluster " + addresses() + " --tls-authority certificates/authority.pem"
                + " --tls-certificate certificates/client.pem --tls-key certificates/client-key.pem";
        String asAdmin = connection + " --user operator --password-file password";
        run(jar, "health --wait 2m" + connection);
        run(jar, "role add writer --write key-" + connection);
        run(jar, "user add operator --role admin --new-password-file password" + connection);
        run(jar, "user add " + USER + " --role writer --new-password-file password" + asAdmin);
    }

    /** Runs a command of the jar in the cluster's directory. */
    private void run(Path jar, String arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(commandOf(jar.toAbsolutePath(), arguments.split(" ", -1)));
        // The user's own settings are for another cluster.
        builder.environment().keySet().removeIf(name -> name.startsWith("BALSA_"));
        Process command =
                builder.directory(directory.toFile()).redirectErrorStream(true).start();
        String output = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (command.onExit().join().exitValue() != 0) {
            throw new IllegalStateException("balsa " + arguments + " failed: " + output + servers.outputs());
        }
    }

    private Path pem(String name) {
        return directory.resolve("certificates").resolve(name + ".pem");
    }

    /** A file of the server's module, found from the jar or the classes in {@code bench/target}. */
    private static String inCheckout(String file) {
        URI code = URI.create(ServerCluster.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString());
        return Path.of(code).resolveSibling("../../server/" + file).normalize().toString();
    }

    static Path jar() {
        String jar = System.getProperty(JAR_PROPERTY, inCheckout("target/balsa.jar"));
        if (!Files.isRegularFile(Path.of(jar))) {
            throw new IllegalStateException("there is no jar of the server at " + jar
                    + "; build it: mvn -Pquick -pl server -am -Dmaven.test.skip=true package");
        }
        return Path.of(jar);
    }

    private void chooseMembers() throws IOException {
        List<Integer> ports = LocalPorts.free(2 * NODES);
        for (int i = 0; i < NODES; i++) {
            members.add(new Member("n" + (i + 1), ports.get(i), ports.get(NODES + i)));
        }
    }

    private void start(Member member, Path jar) throws IOException {
        Path configuration = directory.resolve(member.id() + ".yaml");
        Files.writeString(configuration, configurationOf(member));
        links.relay(member.peerPort(), member.peerPort());
        List<String> command = commandOf(jar, "serve", "--config", configuration.toString());
        servers.start(command, directory.resolve(member.id() + ".log"));
    }

    static List<String> commandOf(Path jar, String... arguments) {
        String javaHome = System.getProperty("java.home");
        String flags =
                (KEEP_HEAP + " " + System.getProperty(FLAGS_PROPERTY, "") + ServerProfilers.serverFlags()).strip();
        String launcher = System.getProperty(
                LAUNCHER_PROPERTY,
                System.getProperty(JAR_PROPERTY) == null ? inCheckout("src/dist/lib/java.sh") : null);
        List<String> command = new ArrayList<>();
        if (launcher != null) {
            // A missing class archive is made first, and not in the background during the trial.
            command.addAll(
                    List.of("env", "BALSA_CLASS_ARCHIVE=now", "JAVA_HOME=" + javaHome, "BALSA_JAVA_OPTS=" + flags));
            command.addAll(List.of(
                    "sh", "-c", LAUNCH, Path.of(launcher).toAbsolutePath().toString()));
        } else {
            command.add(Path.of(javaHome, "bin", "java").toString());
            command.addAll(List.of(flags.split(" +")));
            command.add("-jar");
        }
        command.add(jar.toString());
        command.addAll(List.of(arguments));
        return command;
    }

    private String configurationOf(Member self) {
        StringBuilder yaml = new StringBuilder();
        yaml.append("cluster:\n  id: bench\n");
        yaml.append("node:\n  id: ").append(self.id()).append('\n');
        yaml.append("  data_directory: '").append(directory.resolve(self.id())).append("'\n");
        yaml.append("  client_port: ").append(self.clientPort()).append('\n');
        if (links.hasDelay()) {
            yaml.append("  bind_address: ").append(links.listenHost()).append('\n');
            yaml.append("  client_address: ").append(links.listenHost()).append('\n');
        }
        if (secured) {
            yaml.append("tls:\n  certificate: '").append(pem(self.id())).append("'\n");
            yaml.append("  key: '").append(pem(self.id() + "-key")).append("'\n");
            yaml.append("  authority: '").append(pem("authority")).append("'\n");
        }
        yaml.append("nodes:\n");
        for (Member member : members) {
            yaml.append("  - id: ").append(member.id()).append('\n');
            yaml.append("    address: ").append(HOST).append('\n');
            yaml.append("    port: ").append(member.peerPort()).append('\n');
        }
        return yaml.toString();
    }

    /** Where clients connect to: {@code host:port,…}. */
    public String addresses() {
        return members.stream()
                .map(member -> links.listenHost() + ":" + member.clientPort())
                .collect(Collectors.joining(","));
    }

    /**
     * Lets another server lead, and waits for that.
     *
     * @param addresses see {@link #addresses}
     * @throws IllegalStateException if the leader stays
     */
    public static void transferLeadership(String addresses) {
        long start = System.nanoTime();
        List<String> all = List.of(addresses.split(",", -1));
        for (int attempt = 0; ; attempt++) {
            ClientResponse outcome = ask(
                    all.get(attempt % all.size()),
                    new ClientRequest.TransferLeadership(Optional.empty()),
                    REQUEST_TIMEOUT);
            if (outcome instanceof ClientResponse.Done) {
                return;
            }
            boolean wasNotTaken = outcome instanceof ClientResponse.NotLeader
                    || outcome instanceof ClientResponse.Unavailable
                    || outcome instanceof ClientResponse.Busy;
            if (!wasNotTaken || System.nanoTime() - start > REQUEST_TIMEOUT.toNanos()) {
                throw new IllegalStateException("the leader of " + addresses + " stays: " + outcome);
            }
            LockSupport.parkNanos(RETRY_DELAY.toNanos());
        }
    }

    /** It uses no {@code RaftClient}, since the builds that are compared connect one in different ways. */
    private static ClientResponse ask(String address, ClientRequest request, Duration timeout) {
        try (NettyRaftService server =
                new NettyRaftService(HostAndPort.parse(address), "", ServiceConnectionLimits.DEFAULT)) {
            return server.submit(request).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return new ClientResponse.Unknown("no response: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new ClientResponse.Unknown("interrupted");
        }
    }

    public ServerProcesses processes() {
        return servers;
    }

    /** Asks one of the {@link #processes}, without TLS. */
    public MemberRole roleOf(int server) {
        String address = links.listenHost() + ":" + members.get(server).clientPort();
        return ask(address, new ClientRequest.Status(), Duration.ofSeconds(1)) instanceof ClientResponse.Status response
                ? MemberRole.of(
                        response.status().leader().isPresent(),
                        response.status().role() == Role.LEADER)
                : MemberRole.NOT_READY;
    }

    /** Opens a session as soon as the servers take one. */
    public Session connect() throws IOException {
        SessionOptions.Builder options = sessionOptions();
        if (secured) {
            options.tls(TlsOptions.of(pem("client"), pem("client-key"), pem("authority")))
                    .credentials(Credentials.password(USER, password));
        }
        try {
            return Session.connect(addresses(), options.build());
        } catch (RequestException e) {
            throw new IllegalStateException("no session with the servers, which say:\n" + servers.outputs(), e);
        }
    }

    /** The timeouts of a benchmark's session, which outlast an overload. */
    public static SessionOptions.Builder sessionOptions() {
        return SessionOptions.builder().requestTimeout(REQUEST_TIMEOUT).ttl(SESSION_TTL);
    }

    @Override
    public void close() throws IOException {
        servers.close();
    }
}
