package io.balsa.spring.internal.node;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.storage.DiskFullException;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.internal.storage.metadata.OwnListEntry;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.StorageException;
import io.balsa.raft.tls.InsecureMode;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.internal.startup.Launch;
import io.balsa.spring.internal.startup.StartFailure;
import io.balsa.statemachine.access.AuditLog;
import io.balsa.statemachine.internal.assembly.ConfiguredNodes;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.tracing.NodeTracing;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.env.Environment;

/** The node that the application's configuration describes, with its parts. Errors name the properties as the configuration does. */
public final class EmbeddedNode implements AutoCloseable {
    private static final Log LOG = Log.of(EmbeddedNode.class);

    /** The names of options in messages of the node, each with the name of the property. */
    private static final Map<String, String> PROPERTIES = Map.of(
            "heartbeatInterval", "balsa.network.heartbeat-interval",
            "electionTimeout", "balsa.network.election-timeout",
            "rpcTimeout", "balsa.network.rpc-timeout",
            "the limit of client connections", "balsa.network.max-connections",
            "handoverTimeout", "balsa.raft.handover-timeout",
            "electionPriority", "balsa.raft.election-priority",
            "maxClockDriftPercent", "balsa.raft.max-clock-drift-percent",
            "maxSnapshotBytesPerSecond", "balsa.snapshot.max-transfer-rate");

    private static final String EXAMPLE =
            """

                balsa:
                  node-id: n1
                  data-directory: /var/lib/myapp/balsa
                  nodes:
                    n1: 10.0.0.1:7101
                    n2: 10.0.0.2:7101
                    n3: 10.0.0.3:7101

            To start without Balsa, set balsa.enabled=false. To use a cluster of servers, set balsa.mode=client.""";

    private static final String NO_LOCKS = "this is a training run (spring.context.exit=onRefresh), whose empty node"
            + " would exclude no other process; to use the configured cluster, set " + Launch.REDIRECT + "=false";

    /** A stand-in is ready within milliseconds, unless the build's machine is overloaded. */
    private static final Duration STAND_IN_WAIT = Duration.ofMinutes(1);

    private final BalsaProperties properties;
    private final NodeProperties more;
    /** The source of the properties of TLS, which a stand-in must not take from the application. */
    private final Binder security;
    /** Close the node and its parts, in this order. Guarded by this. */
    private final Deque<Runnable> closers = new ArrayDeque<>();

    private CoordinationNode node;

    private EmbeddedNode(BalsaProperties properties, NodeProperties more, Binder security) {
        this.security = security;
        this.properties = properties;
        this.more = more;
    }

    /**
     * Starts the node.
     *
     * @throws StartFailure for errors that the user of the application can correct
     */
    public static EmbeddedNode start(
            BalsaProperties properties, Environment environment, Optional<NodeTracing> tracing) {
        Launch.rejectCheckpoint();
        NodeProperties more = NodeProperties.of(environment);
        boolean isTraining = Launch.isTrainingRun(environment);
        boolean isTest = !isTraining && !properties.inMemory() && Launch.isTestOnRealData(environment);
        if (isTraining) {
            TrainingSetup.announce("it gets an empty node in memory, which opens no data directory and grants no lock");
        } else if (isTest) {
            LOG.info(
                    "this test gets an empty node in memory, instead of the one in {}; to use that one, set {}=false",
                    properties.dataDirectory(),
                    Launch.REDIRECT);
        }
        EmbeddedNode embedded = isTraining || isTest
                ? standIn(properties, more)
                : new EmbeddedNode(properties, more, Binder.get(environment));
        embedded.check();
        try {
            embedded.start(Binder.get(environment), tracing, isTraining);
            return embedded;
        } catch (RuntimeException e) {
            embedded.close();
            throw embedded.explained(e);
        } catch (Error e) {
            embedded.close();
            throw e;
        }
    }

    /** A cluster of its own. It uses none of the real node's files, ports, peers and keys. */
    private static EmbeddedNode standIn(BalsaProperties real, NodeProperties more) {
        String id = Objects.requireNonNullElse(real.nodeId(), "test");
        Map<String, Object> values = Map.of(
                "node-id",
                id,
                "nodes[" + id + "]",
                "127.0.0.1:" + LocalPorts.free(),
                "cluster-id",
                real.clusterId(),
                "in-memory",
                true);
        Binder binder = new Binder(new MapConfigurationPropertySource(values));
        NodeProperties defaults = binder.bindOrCreate("", NodeProperties.class);
        return new EmbeddedNode(
                binder.bindOrCreate("", BalsaProperties.class),
                new NodeProperties(
                        false,
                        false,
                        defaults.workers(),
                        defaults.encryption(),
                        defaults.audit(),
                        more.healthCheck(),
                        defaults.transactions(),
                        withoutReplicas(more.cap()),
                        withoutReplicas(more.consistency()),
                        withoutReplicas(more.faultTolerance()),
                        Map.of()),
                binder);
    }

    /** A stand-in is a single node, whatever the real cluster's replication factor. */
    private static Map<String, String> withoutReplicas(Map<String, String> section) {
        Map<String, String> rest = new HashMap<>(section);
        rest.keySet().removeIf(key -> key.matches("(?i)replicas|(consistency\\.)?replication.?factor"));
        return rest;
    }

    private synchronized void start(Binder binder, Optional<NodeTracing> tracing, boolean isTraining) {
        CoordinationNode.Builder builder = builder();
        tracing.ifPresent(builder::tracing);
        Optional<TlsOptions> tls = TlsProperties.of(properties, security);
        Optional<InsecureMode> insecure = TlsProperties.insecure(security);
        tls.ifPresent(builder::tls);
        insecure.ifPresent(builder::insecure);
        builder.nodeNames(TlsProperties.nodeNames(security).toArray(String[]::new));
        Optional<TlsOptions> dialing = tls.filter(any -> !insecure.equals(Optional.of(InsecureMode.ACCEPT_TLS)));
        String listenHost = properties.bindAddress().isEmpty()
                ? HostAndPort.parse(ownAddress().orElseThrow()).host()
                : properties.bindAddress();
        List<Optional<OptionalParts.Part>> parts = List.of(
                OptionalParts.cap(more.capKeys(), builder, properties.nodes().size()),
                OptionalParts.healthChecks(more.healthCheck().withAliases(binder), listenHost),
                OptionalParts.transactions(more.transactions(), dialing));
        if (isTraining) {
            ConfiguredNodes.rejectLocks(builder, NO_LOCKS);
        }
        if (more.audit().file() != null) {
            AuditLog audit = openAuditLog(more.audit());
            closers.push(audit::close);
            builder.accessObserver(audit);
        }
        node = builder.start();
        closers.push(node::close);
        parts.forEach(configured -> configured.ifPresent(part -> closers.push(part.start(node))));
        if (isTraining) {
            // Beans may read from it while they are created.
            node.awaitReady(STAND_IN_WAIT);
        }
    }

    private static AuditLog openAuditLog(NodeProperties.Audit audit) {
        try {
            return AuditLog.open(
                    audit.file(),
                    audit.events() == NodeProperties.Audit.Events.ALL,
                    audit.maxFileSize().toBytes(),
                    audit.keptFiles());
        } catch (UncheckedIOException e) {
            throw new StartFailure(
                    "balsa.audit.file can't be written: " + e.getCause() + ".",
                    "Give each node a file of its own, in a directory where the application may write.",
                    e);
        } catch (IllegalArgumentException e) {
            throw new StartFailure(
                    "Balsa can't start: " + e.getMessage() + ".",
                    "Correct balsa.audit.max-file-size or balsa.audit.kept-files.",
                    e);
        }
    }

    public synchronized CoordinationNode node() {
        return node;
    }

    /** Stops the parts that use the node, then the node, then its audit log. Closing twice does nothing. */
    @Override
    public synchronized void close() {
        Runnable closer = closers.poll();
        if (closer != null) {
            try {
                closer.run();
            } finally {
                close();
            }
        }
    }

    /** A node that is leaving the list finds its address in its data directory. */
    private Optional<String> ownAddress() {
        return Optional.ofNullable(properties.nodes().get(properties.nodeId()))
                .or(() -> Optional.ofNullable(properties.dataDirectory())
                        .filter(any -> more.followNodeList())
                        .flatMap(directory -> OwnListEntry.read(directory, properties.nodeId()))
                        .map(own -> own.address().toString()));
    }

    private void check() {
        Map<String, String> nodes = properties.nodes();
        String id = properties.nodeId();
        if (nodes.isEmpty()) {
            throw new StartFailure(
                    "Balsa is to run a node of a cluster in this application, but balsa.nodes names no node.",
                    "Name all nodes of the cluster, and which one this application is:\n" + EXAMPLE);
        }
        if (id == null || ownAddress().isEmpty()) {
            throw new StartFailure(
                    id == null
                            ? "balsa.node-id is missing: it says which node of the cluster this application is."
                            : "balsa.node-id is '" + id + "', which is not one of balsa.nodes: " + nodes.keySet() + ".",
                    "Set balsa.node-id to one of " + nodes.keySet()
                            + ", to another one in each instance, for example by the"
                            + " environment variable BALSA_NODE_ID. To run more instances than nodes, set balsa.mode=auto in all: those that are"
                            + " not listed become clients.");
        }
        if (!nodes.keySet().containsAll(more.workers())) {
            throw new StartFailure(
                    "balsa.workers is " + more.workers() + ", but balsa.nodes has only " + nodes.keySet() + ".",
                    "List each worker in balsa.nodes too, with its address.");
        }
        if (properties.dataDirectory() == null && !properties.inMemory()) {
            throw new StartFailure(
                    "balsa.data-directory is missing: node '" + id
                            + "' has to remember its log and its vote over restarts.",
                    "Set balsa.data-directory to a directory that survives restarts, another one for each node. In tests, set"
                            + " balsa.in-memory=true.");
        }
    }

    private CoordinationNode.Builder builder() {
        BalsaProperties.Network network = properties.network();
        BalsaProperties.Raft raft = properties.raft();
        BalsaProperties.Snapshot snapshot = properties.snapshot();
        CoordinationNode.Builder builder = ConfiguredNodes.ofSpring(properties.nodeId())
                .clusterId(properties.clusterId())
                .listenHost(properties.bindAddress())
                .clientPort(properties.clientPort())
                .clientHost(properties.clientAddress())
                .heartbeatInterval(network.heartbeatInterval())
                .electionTimeout(network.electionTimeout())
                .rpcTimeout(network.rpcTimeout())
                .electionPriority(raft.electionPriority())
                .maxClockDriftPercent(raft.maxClockDriftPercent())
                .handoverTimeout(raft.handoverTimeout())
                .encryption(EncryptionProperties.of(more.encryption()))
                .logStorage(properties.log().storage())
                .compaction(new CompactionPolicy(
                        snapshot.logBytes().toBytes(), snapshot.logEntries(), snapshot.keptEntries()))
                .maxSnapshotBytesPerSecond(snapshot.maxTransferRate().toBytes());
        properties.nodes().forEach((name, address) -> {
            if (more.workers().contains(name)) {
                builder.worker(name, address);
            } else {
                builder.member(name, address);
            }
        });
        more.metadata().forEach((name, metadata) -> {
            if (properties.nodes().containsKey(name)) {
                builder.metadata(name, metadata);
            } else {
                // BALSA_NODES can replace the list in the application's file, but can't remove the metadata there.
                LOG.warn("balsa.metadata.{} has no effect, since that node is not in balsa.nodes", name);
            }
        });
        if (properties.join()) {
            builder.join();
        }
        if (more.followNodeList()) {
            builder.followMemberList();
        }
        if (more.restoreLostNodes()) {
            builder.restoreLostMembers();
        }
        if (properties.inMemory()) {
            builder.inMemory();
        } else {
            builder.dataDirectory(properties.dataDirectory());
        }
        if (network.maxConnections() != null) {
            builder.maxConnections(network.maxConnections());
        }
        if (properties.state().maxBytes() != null) {
            builder.maxStateBytes(properties.state().maxBytes().toBytes());
        }
        return builder;
    }

    /** Adds the action that corrects a failure, if one is known. */
    private RuntimeException explained(RuntimeException failure) {
        if (failure instanceof StartFailure) {
            return failure;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NewerDataException) {
                return new StartFailure(
                        sentence(failure), "Deploy the application with the newer version of Balsa again.", failure);
            }
            if (cause instanceof DataDirectoryException directory) {
                return new StartFailure(sentence(failure), actionFor(directory.reason()), failure);
            }
            if (cause instanceof StorageException && !(cause instanceof DiskFullException)) {
                return new StartFailure(sentence(failure), actionForLostData(), failure);
            }
            if (cause instanceof SocketException || cause instanceof UnresolvedAddressException) {
                return new StartFailure(sentence(failure), actionForPort(failure), failure);
            }
        }
        if (failure instanceof IllegalStateException && properties.log().storage() == LogStorageKind.CHRONICLE) {
            // A library, or flags of the JVM, are missing. The message names them.
            return new StartFailure(
                    sentence(failure), "Add what is missing, or set balsa.log.storage=segment.", failure);
        }
        if (failure instanceof IllegalArgumentException) {
            return new StartFailure(
                    sentence(failure),
                    "Correct the configuration of Balsa, the properties that begin with balsa.",
                    failure);
        }
        return failure;
    }

    private static String sentence(RuntimeException failure) {
        String message = String.valueOf(failure.getMessage());
        for (Map.Entry<String, String> property : PROPERTIES.entrySet()) {
            message = message.replace(property.getKey(), property.getValue());
        }
        // A message of several lines ends with a setting to paste.
        return "Balsa can't start: " + message + (message.contains("\n") ? "" : ".");
    }

    private String actionFor(DataDirectoryException.Reason reason) {
        return switch (reason) {
            case IN_USE ->
                "End the other instance, or give each node a data directory of its own by balsa.data-directory.";
            case OTHER_CLUSTER ->
                "Set balsa.cluster-id to the cluster whose data this is, or balsa.data-directory to another directory.";
            case OTHER_NODE ->
                "Set balsa.node-id to the node whose data this is, or balsa.data-directory to another directory.";
            case NOT_WRITABLE ->
                "Let the application write to that directory, or set balsa.data-directory to one where it may.";
            case KEY_MISSING ->
                "Set balsa.encryption.key to the key of this data, or add that key to balsa.encryption.old-keys.";
            case OTHER_LOG ->
                "Set balsa.data-directory to the directory of this node. If that is lost: " + actionForLostData();
            case DAMAGED -> actionForLostData();
        };
    }

    private String actionForLostData() {
        String discard =
                "While a majority of the other nodes has its data, move the directory aside and start with an empty one.";
        if (more.restoreLostNodes()) {
            return discard;
        }
        return discard + " Restart the"
                + " application once more when it logs that the node has no data. Then let the node rejoin under the same name:"
                + " balsa member restore " + properties.nodeId() + ".";
    }

    private String actionForPort(RuntimeException failure) {
        String address = "balsa.nodes." + properties.nodeId();
        return String.valueOf(failure.getMessage()).contains("in use")
                ? "End the process that listens there, or change the port: that of " + address
                        + ", in the configuration of all nodes, or balsa.client-port."
                : "Set " + address
                        + " to an address of this machine. If other nodes reach it by an address that the machine does"
                        + " not have itself, set balsa.bind-address=0.0.0.0 as well.";
    }
}
