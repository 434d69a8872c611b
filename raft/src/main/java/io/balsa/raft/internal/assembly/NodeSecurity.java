package io.balsa.raft.internal.assembly;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.members.SettingNames;
import io.balsa.raft.internal.network.connection.Listener;
import io.balsa.raft.internal.network.connection.SecurityMeter;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.tls.TlsContext;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.tls.InsecureMode;
import io.balsa.raft.tls.TlsOptions;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Who may connect to a node. It enforces one rule for every kind of node: a node is on loopback, has a cluster key or
 * TLS, or is declared insecure.
 */
public final class NodeSecurity {
    private static final Log LOG = Log.of(NodeSecurity.class);

    /** Empty for plain text. */
    public Optional<TlsOptions> tls = Optional.empty();

    /** Empty leaves it to the environment. */
    public Optional<InsecureMode> insecure = Optional.empty();

    /** Whether the port for nodes also serves clients that are no nodes. A group has no other port, and no users. */
    public boolean clientsAmongNodes;

    private final Set<String> nodeNames = new TreeSet<>();

    /**
     * Lets certificates with these names count as those of nodes.
     *
     * @throws IllegalArgumentException if a name is blank
     */
    public void addNodeNames(List<String> names) {
        if (names.stream().anyMatch(String::isBlank)) {
            throw new IllegalArgumentException("the name of a node's certificate must not be blank");
        }
        nodeNames.addAll(names);
    }

    /**
     * Checks the rule, and reads the files of TLS. Call it before anything else is opened.
     *
     * @param own the address by which other nodes reach this one
     * @param otherHosts further names of this node, for its certificate
     * @throws IllegalArgumentException if strangers could use the node, or a file can't be used
     * @throws java.io.UncheckedIOException if the host on which the node listens is unknown
     */
    public Tls open(NodeSettings node, HostAndPort own, List<String> otherHosts) {
        Optional<InsecureMode> mode = insecure.or(NodeSecurity::ofEnvironment);
        if (tls.isEmpty() && mode.isPresent() && mode.get() != InsecureMode.OPEN) {
            throw new UnprotectedNodeException("node '" + node.id + "' is set to move to TLS (" + mode.get()
                    + "), but has neither a cluster key nor TLS files. Set one of these:" + waysOut(node.names));
        }
        HostAndPort listen = node.listenAddress(own);
        InetAddress address = Listener.resolve(listen).getAddress();
        boolean isExposed = !address.isLoopbackAddress();
        boolean takesAnonymous =
                tls.filter(files -> !files.clientsNeedCertificate()).isPresent();
        boolean isOpen = tls.isEmpty() || (takesAnonymous && clientsAmongNodes);
        if (mode.isEmpty() && tls.isEmpty()) {
            requireLoopback("node '" + node.id + "'", listen, node.names);
        } else if (mode.isEmpty() && isExposed && isOpen) {
            throw new UnprotectedNodeException("node '" + node.id + "' would serve anyone who reaches " + listen
                    + ", since it admits clients without a certificate, and a group has no users;"
                    + " remove withAnonymousClients(), or call insecure()");
        }
        if (isExposed && mode.isPresent() && (isOpen || mode.get() != InsecureMode.OPEN)) {
            LOG.info(
                    "node {} is declared insecure: anyone who reaches {} can read and change its data",
                    node.id,
                    listen);
        }
        if (tls.isEmpty()) {
            return Tls.NONE;
        }
        List<String> hosts = new ArrayList<>(List.of(own.host()));
        hosts.addAll(otherHosts);
        if (!address.isAnyLocalAddress()) {
            hosts.add(listen.host());
        }
        Tls opened = Tls.ofNode(
                TlsContext.ofNode(tls.get(), node.id.name(), hosts),
                own.host(),
                new Tls.Admission(
                        mode,
                        !takesAnonymous || (isExposed && mode.isEmpty()),
                        clientsAmongNodes,
                        Set.copyOf(nodeNames)));
        LOG.info("node {} {}", node.id, new SecurityMeter(opened).describe());
        return opened;
    }

    /** @throws IllegalArgumentException if the variable has a wrong value */
    private static Optional<InsecureMode> ofEnvironment() {
        try {
            return InsecureMode.parse(Objects.requireNonNullElse(System.getenv(InsecureMode.VARIABLE), ""));
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(InsecureMode.VARIABLE + ": " + wrong.getMessage(), wrong);
        }
    }

    /**
     * Checks a port of a node that has no TLS, and is not declared insecure.
     *
     * @throws UnprotectedNodeException if other machines could reach it
     */
    public static void requireLoopback(String what, HostAndPort listen, SettingNames names) {
        if (!Listener.resolve(listen).getAddress().isLoopbackAddress()) {
            throw new UnprotectedNodeException(what + " would serve anyone who reaches " + listen
                    + ", which is not a loopback address. Set one of these:" + waysOut(names));
        }
    }

    private static String waysOut(SettingNames names) {
        List<String> settings =
                switch (names) {
                    case JAVA ->
                        List.of(
                                ".tls(TlsOptions.clusterKey(Path.of(\"cluster.key\")))",
                                ".tls(TlsOptions.of(Path.of(\"node.pem\"), Path.of(\"node-key.pem\"),"
                                        + " Path.of(\"authority.pem\")))",
                                ".insecure()");
                    case SERVER ->
                        List.of(
                                "cluster.key: cluster.key",
                                "tls: {certificate: node.pem, key: node-key.pem, authority: authority.pem}",
                                "insecure: true");
                    case SPRING ->
                        List.of(
                                "balsa.cluster.key=cluster.key",
                                "balsa.tls.certificate=node.pem\n    balsa.tls.key=node-key.pem\n   "
                                        + " balsa.tls.authority=authority.pem",
                                "balsa.insecure=true");
                };
        return "\n  a cluster key, the same file on all nodes, from `balsa key create cluster.key`:\n    "
                + settings.get(0)
                + "\n  certificates of your own CA:\n    " + settings.get(1)
                + "\n  no protection, as a running cluster in plain text needs until it has moved to a key:\n    "
                + settings.get(2)
                + "\n    or the environment variable " + InsecureMode.VARIABLE + "=true";
    }
}
