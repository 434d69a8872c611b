package io.balsa.server.support;

import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A cluster of processes on loopback, each with its own data directory: nodes {@code n1}, {@code n2}, … */
public final class JarCluster implements AutoCloseable {
    private final Path directory;
    private final Map<String, Integer> peerPorts = new LinkedHashMap<>();
    private final Map<String, Integer> clientPorts = new LinkedHashMap<>();
    private final Map<String, JarProcess> running = new LinkedHashMap<>();
    private final Map<String, Path> dataDirectories = new HashMap<>();
    private final Map<String, List<String>> wrappers = new HashMap<>();
    private final Map<String, List<String>> programs = new HashMap<>();
    private final Map<String, String> logStorages = new HashMap<>();
    private final Set<String> joining = new HashSet<>();
    private final Set<String> workers = new HashSet<>();
    private final Set<String> encrypting = new HashSet<>();
    private Optional<FaultyNetwork> network = Optional.empty();
    private int snapshotEntries = 100_000;
    private Map<String, String> otherClusters = Map.of();
    private final Map<String, Integer> httpPorts = new HashMap<>();
    private Supplier<List<String>> flags = ClassArchive::flags;
    private String moreConfiguration = "";
    private String clientHost = "";
    private boolean isAutomatic;

    private JarCluster(Path directory, int size) {
        this.directory = directory;
        for (int i = 1; i <= size; i++) {
            peerPorts.put("n" + i, LocalPorts.free());
            clientPorts.put("n" + i, LocalPorts.free());
        }
    }

    /** Describes a cluster without starting it. */
    public static JarCluster of(Path directory, int size) {
        return new JarCluster(directory, size);
    }

    /** Starts a cluster, and waits until all its nodes are ready. */
    public static JarCluster start(Path directory, int size) {
        JarCluster cluster = of(directory, size);
        try {
            cluster.startAll();
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    public List<String> ids() {
        return List.copyOf(peerPorts.keySet());
    }

    /** The addresses for clients of all nodes, in the form of {@code --cluster}. */
    public String addresses() {
        return ids().stream().map(this::address).collect(Collectors.joining(","));
    }

    /** The address for clients of one node. */
    public String address(String id) {
        return reachableHost() + ":" + clientPorts.get(id);
    }

    /** Connects nodes and clients through a network that can fail. Call it before the first node starts. */
    public FaultyNetwork behindFaultyNetwork() {
        FaultyNetwork faulty = new FaultyNetwork();
        network = Optional.of(faulty);
        for (String id : ids()) {
            faulty.putBefore(id, peerPorts.get(id));
            faulty.putBefore(id, clientPorts.get(id));
        }
        return faulty;
    }

    /** Sets the data directory of a node, and a command that starts its process. Both apply from the next start on. */
    public void place(String id, Path dataDirectory, List<String> wrapper) {
        dataDirectories.put(id, dataDirectory);
        wrappers.put(id, List.copyOf(wrapper));
    }

    /** Lets a node run the last release from its next start on. */
    public void downgrade(String id, ReleasedServer version) {
        programs.put(id, version.program());
    }

    /** Lets a node run the version of this build from its next start on. */
    public void upgrade(String id) {
        programs.remove(id);
    }

    /** Sets {@code log.storage} of a node from its next start on. */
    public void setLogStorage(String id, String kind) {
        logStorages.put(id, kind);
    }

    /** Gives all nodes an HTTP port and the collector of an installation, from their next start on. */
    public void runAsInstalled() {
        serveHttp();
        flags = () -> List.of("-XX:-UseSerialGC", "-XX:+UseG1GC");
    }

    /** Gives all nodes an HTTP port from their next start on, also those that are listed later. */
    public void serveHttp() {
        ids().forEach(id -> httpPorts.put(id, LocalPorts.free()));
    }

    /** The address of a node's HTTP port; see {@link #serveHttp}. */
    public String httpAddress(String id) {
        return "127.0.0.1:" + httpPorts.get(id);
    }

    /** Adds sections of YAML to the configuration of all nodes, from their next start on. */
    public void addConfiguration(String yaml) {
        moreConfiguration += yaml;
    }

    /** Sets {@code node.client_address} of all nodes from their next start on; empty for the default. */
    public void advertise(String host) {
        clientHost = host;
    }

    /** Encrypts the data of a node from its next start on. */
    public void encrypt(String id) {
        encrypting.add(id);
    }

    /** Lets all nodes use the optimizing compiler from their next start on. Only its code has the CPU's instructions for AES. */
    public void optimize() {
        flags = () -> List.of("-XX:TieredStopAtLevel=4");
    }

    /** Sets the number of entries after which nodes take a snapshot, for nodes that start from now on. */
    public void setSnapshotEntries(int entries) {
        snapshotEntries = entries;
    }

    /** Lets nodes finish transactions with other clusters, from their next start on. */
    public void setOtherClusters(Map<String, String> addresses) {
        otherClusters = Map.copyOf(addresses);
    }

    /** Turns on the automatic membership changes of each node, from its next start on. */
    public void automateMembership() {
        isAutomatic = true;
    }

    /** Adds a node to the list of each node, from its next start on. */
    public void list(String id) {
        peerPorts.put(id, LocalPorts.free());
        clientPorts.put(id, LocalPorts.free());
        if (!httpPorts.isEmpty()) {
            httpPorts.put(id, LocalPorts.free());
        }
    }

    /** Like {@link #list}, with the role of a worker. */
    public void listWorker(String id) {
        list(id);
        workers.add(id);
    }

    /** Takes a node off those lists. It keeps running. */
    public void unlist(String id) {
        peerPorts.remove(id);
    }

    /** Starts another node that waits to be added to the cluster, and waits until it is ready. */
    public JarProcess join(String id) {
        list(id);
        joining.add(id);
        return start(id);
    }

    /** The address by which other nodes reach a node. */
    public String peerAddress(String id) {
        return reachableHost() + ":" + peerPorts.get(id);
    }

    public int peerPort(String id) {
        return peerPorts.get(id);
    }

    public Path dataDirectory(String id) {
        return dataDirectories.getOrDefault(id, directory.resolve(id));
    }

    private String reachableHost() {
        return network.isPresent() ? FaultyNetwork.HOST : FaultyNetwork.REAL_HOST;
    }

    /** Writes a node's configuration file. */
    public Path configure(String id) {
        StringBuilder yaml = new StringBuilder("cluster:\n  id: test\n  join: " + joining.contains(id)
                + (isAutomatic ? "\n  restore_lost_nodes: true\n  follow_node_list: true" : "")
                + "\nlog:\n  storage: " + logStorages.getOrDefault(id, "segment")
                + (encrypting.contains(id) ? "\nencryption:\n  key: " + "0f".repeat(32) : "")
                + "\nsnapshot:\n  log_entries: " + snapshotEntries + "\n  kept_entries: " + snapshotEntries / 10
                + "\nnode:\n  id: " + id + "\n  data_directory: \""
                + dataDirectory(id) + "\"\n  client_port: " + clientPorts.get(id)
                + (clientHost.isEmpty() ? "" : "\n  client_address: " + clientHost)
                + (network.isPresent() ? "\n  bind_address: " + FaultyNetwork.REAL_HOST : "") + "\nnodes:\n");
        peerPorts.forEach((peer, port) -> yaml.append("  - {id: " + peer + ", address: " + reachableHost() + ", port: "
                + port + (workers.contains(peer) ? ", role: worker" : "") + "}\n"));
        if (!otherClusters.isEmpty()) {
            yaml.append("transactions:\n  clusters:\n");
            otherClusters.forEach((name, addresses) -> yaml.append("    " + name + ": \"" + addresses + "\"\n"));
        }
        if (httpPorts.containsKey(id)) {
            yaml.append("monitoring:\n  metrics:\n    endpoints: [\"" + httpAddress(id) + "\"]\n");
        }
        yaml.append(moreConfiguration);
        try {
            return Files.writeString(directory.resolve(id + ".yaml"), yaml);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts one node, without waiting until it is ready. */
    public JarProcess launch(String id) {
        List<String> wrapper = wrappers.getOrDefault(id, List.of());
        List<String> arguments = List.of("serve", "--config", configure(id).toString());
        JarProcess process = programs.containsKey(id)
                ? JarProcess.startProgram(directory, Map.of(), wrapper, programs.get(id), arguments)
                : JarProcess.start(directory, Map.of(), wrapper, flags.get(), arguments);
        running.put(id, process);
        return process;
    }

    /** Starts one node, and waits until it is ready. */
    public JarProcess start(String id) {
        JarProcess process = launch(id);
        process.awaitLine(line -> line.startsWith("ready:"));
        return process;
    }

    /** Starts all nodes that do not run, at the same time, and waits until they are ready. */
    public void startAll() {
        List<JarProcess> launched = new ArrayList<>();
        for (String id : ids()) {
            if (!running.containsKey(id)) {
                launched.add(launch(id));
            }
        }
        launched.forEach(process -> process.awaitLine(line -> line.startsWith("ready:")));
    }

    /** The running process of a node. */
    public JarProcess node(String id) {
        return Objects.requireNonNull(running.get(id), id + " does not run");
    }

    /** Ends a node with SIGKILL. */
    public void kill(String id) {
        node(id).kill();
        running.remove(id);
    }

    /** Ends a node with SIGTERM. */
    public Cli.Result stop(String id) {
        Cli.Result result = node(id).terminate();
        running.remove(id);
        return result;
    }

    /** Whether a node was started, and has not been stopped or seen to end since. */
    public boolean isRunning(String id) {
        return running.containsKey(id);
    }

    /** Waits for a node to end by itself. */
    public Cli.Result awaitEnd(String id) {
        Cli.Result result = node(id).awaitEnd();
        running.remove(id);
        return result;
    }

    /** Removes a node that has ended by itself from the list of running nodes. */
    public void forget(String id) {
        running.remove(id);
    }

    /** A view of one node: its status and its applied state. */
    public NodeView view(String id) {
        return new NodeView(FaultyNetwork.REAL_HOST + ":" + clientPorts.get(id));
    }

    /** Waits until a majority agrees on a running leader, and returns its id. */
    public String awaitLeader() {
        return await("a leader")
                .atMost(JarProcess.PATIENCE)
                .until(this::leader, Optional::isPresent)
                .orElseThrow();
    }

    private Optional<String> leader() {
        // The other nodes may be down.
        Cli.Result result = cli("health", "--survives=0", "--output=json");
        if (result.exitCode() != 0) {
            return Optional.empty();
        }
        return Optional.ofNullable((String) result.json().get("leader")).filter(running::containsKey);
    }

    /** Writes a value with a session, which repeats the write if another node leads meanwhile. */
    public void put(String key, String value) {
        SessionOptions patient =
                SessionOptions.builder().requestTimeout(JarProcess.PATIENCE).build();
        try (Session session = Session.connect(addresses(), patient)) {
            session.keyValues().put(key, value);
        }
    }

    /** Runs a client command in this JVM, against all nodes of the cluster. */
    public Cli.Result cli(String... arguments) {
        return Cli.runAt(addresses(), arguments);
    }

    @Override
    public void close() {
        running.values().forEach(JarProcess::close);
        running.clear();
        network.ifPresent(FaultyNetwork::close);
    }
}
