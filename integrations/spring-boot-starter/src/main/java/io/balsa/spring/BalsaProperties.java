package io.balsa.spring;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.spring.internal.node.AutoMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The properties of an application that begin with {@code balsa.}.
 *
 * @param mode Whether the application is a node of the cluster itself, or a client of servers. With auto, it is a node if its
 *     node-id is one of the nodes, and their client otherwise.
 * @param clusterId The cluster. Nodes and clients of different clusters refuse each other.
 * @param nodeId Which of the nodes this application is. Only for an embedded node.
 * @param nodes With an embedded node: the address of each node of the cluster by its name, itself included, such as
 *     n1=host:port. Changing it changes no members of a cluster that is there. For a client: the client addresses of one or
 *     more servers.
 * @param join Whether this node is new in a cluster that is there already, and waits to be added.
 * @param dataDirectory Where an embedded node keeps its log, term, vote and snapshots; made when it is missing.
 * @param inMemory Whether an embedded node keeps everything in memory. Only for tests.
 * @param bindAddress Where an embedded node listens, such as 0.0.0.0, when that is not the host of its address.
 * @param clientPort The port where an embedded node takes clients; 0 for one that the system chooses, or with mode auto
 *     for the port of its address plus 100.
 * @param clientAddress The host by which clients reach an embedded node, when that is not the host of its address.
 * @param waitForCluster How long the start of the application waits for the cluster. When it does not answer in that time, the
 *     application does not start. With 0s, the application starts at once, and its session opens as soon as the cluster answers.
 * @param user The user as which a client connects. An embedded node needs none.
 * @param password The password of the user.
 * @param token A token of a user, instead of its name and password.
 */
@ConfigurationProperties("balsa")
public record BalsaProperties(
        @DefaultValue("embedded") Mode mode,
        @DefaultValue("balsa") String clusterId,
        String nodeId,
        @DefaultValue Map<String, String> nodes,
        @DefaultValue("false") boolean join,
        Path dataDirectory,
        @DefaultValue("false") boolean inMemory,
        @DefaultValue("") String bindAddress,
        @DefaultValue("0") int clientPort,
        @DefaultValue("") String clientAddress,
        @DefaultValue("0s") Duration waitForCluster,
        @DefaultValue Session session,
        @DefaultValue Leadership leadership,
        @DefaultValue Network network,
        @DefaultValue Raft raft,
        @DefaultValue Log log,
        @DefaultValue Snapshot snapshot,
        @DefaultValue State state,
        @DefaultValue Tls tls,
        String user,
        String password,
        String token) {

    /** Resolves the mode {@code AUTO} into the properties of a node or of a client. */
    public BalsaProperties {
        if (mode == Mode.AUTO) {
            Map<String, String> running = AutoMode.withLeavingVoter(nodes, nodeId, dataDirectory);
            Map<String, HostAndPort> clientAddresses = AutoMode.clientAddresses(running, clientPort);
            mode = AutoMode.resolve(mode, nodeId, running);
            if (mode == Mode.EMBEDDED) {
                clientPort = clientAddresses.get(nodeId).port();
            } else {
                Map<String, String> servers = new LinkedHashMap<>();
                clientAddresses.forEach((name, address) -> servers.put(name, address.toString()));
                nodes = servers;
            }
        }
    }

    /** Only which application this is, since other properties are secret. */
    @Override
    public String toString() {
        return "BalsaProperties[mode=" + mode + ", clusterId=" + clusterId + ", nodeId=" + nodeId + ", nodes=" + nodes
                + "]";
    }

    /** Where the cluster's nodes run. */
    public enum Mode {
        /** This application is one of the nodes. */
        EMBEDDED,
        /** The nodes are servers of their own, or other applications. */
        CLIENT,
        /** {@code EMBEDDED} on the instances that are listed as nodes, {@code CLIENT} on all others. {@link #mode()} returns which. */
        AUTO
    }

    /**
     * The session of this application.
     *
     * @param ttl The session, its locks and its services end when the cluster hears nothing of it for this time.
     * @param requestTimeout How long a call may be without progress. It can take longer behind other calls, or on a slow link.
     * @param clientName As whom operators see this application; the name of the application and its process id unless set.
     */
    public record Session(
            @DefaultValue("15s") Duration ttl,
            @DefaultValue("5s") Duration requestTimeout,
            String clientName) {}

    /**
     * The elections of this application, see {@link LeaderOnly}.
     *
     * @param ttl When the cluster hears nothing of a leader for this time, another instance leads.
     */
    public record Leadership(@DefaultValue("10s") Duration ttl) {}

    /**
     * How nodes talk to each other, and how many clients they accept.
     *
     * @param heartbeatInterval How often a leader that has nothing else to send tells the others that it lives.
     * @param electionTimeout A node that hears of no leader for a random time from this to its double stands for election.
     * @param rpcTimeout How long a connection between nodes may take to be made and to be greeted.
     * @param maxConnections How many clients may connect to an embedded node; as many as its heap allows unless set.
     */
    public record Network(
            @DefaultValue("100ms") Duration heartbeatInterval,
            @DefaultValue("500ms") Duration electionTimeout,
            @DefaultValue("2s") Duration rpcTimeout,
            Integer maxConnections) {
        @ConstructorBinding
        public Network {}

        /** With the default limit of connections. */
        public Network(Duration heartbeatInterval, Duration electionTimeout, Duration rpcTimeout) {
            this(heartbeatInterval, electionTimeout, rpcTimeout, null);
        }
    }

    /**
     * How nodes elect their leader.
     *
     * @param electionPriority From 1 to 100. The lower, the longer this node waits for others to stand for election before it does.
     * @param maxClockDriftPercent By how much the pace of two nodes' clocks may differ for lease reads to be linearizable.
     * @param handoverTimeout How long a leader that is stopped waits for another node to take over.
     */
    public record Raft(
            @DefaultValue("100") int electionPriority,
            @DefaultValue("10") int maxClockDriftPercent,
            @DefaultValue("2s") Duration handoverTimeout) {}

    /**
     * The log of an embedded node.
     *
     * @param storage What writes the log.
     */
    public record Log(@DefaultValue("segment") LogStorageKind storage) {}

    /**
     * When snapshots are taken, and how they are sent.
     *
     * @param logBytes A snapshot is taken when this much was written to the log since the last one.
     * @param logEntries A snapshot is taken when this number of entries was written to the log since the last one.
     * @param keptEntries This number of entries before a snapshot stays in the log, for nodes that lag behind.
     * @param maxTransferRate Snapshots are sent to other nodes no faster than this in a second.
     */
    public record Snapshot(
            @DefaultValue("64MB") DataSize logBytes,
            @DefaultValue("1000000") long logEntries,
            @DefaultValue("10000") long keptEntries,
            @DefaultValue("64MB") DataSize maxTransferRate) {}

    /**
     * The replicated state.
     *
     * @param maxBytes How much heap the state may take on this node, up to half of the largest heap; a third of that unless set.
     */
    public record State(DataSize maxBytes) {}

    /**
     * Encrypts all connections of this application to nodes and clients. They are in plain text if no file is set.
     *
     * @param certificate The certificate of this application (PEM).
     * @param key The private key of the certificate (PEM).
     * @param authority The certificates of the authorities that sign the certificates of nodes and clients (PEM).
     * @param clientsNeedCertificate Whether an embedded node refuses clients without a certificate.
     */
    public record Tls(
            Path certificate,
            Path key,
            Path authority,
            @DefaultValue("true") boolean clientsNeedCertificate) {}
}
