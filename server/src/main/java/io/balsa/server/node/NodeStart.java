package io.balsa.server.node;

import io.balsa.cap.internal.service.CapStart;
import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.NodeSecurity;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.members.SettingNames;
import io.balsa.raft.internal.port.storage.DiskFullException;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.StorageException;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.FileTrouble;
import io.balsa.server.config.ServerConfig;
import io.balsa.server.http.Monitoring;
import io.balsa.server.http.api.HttpApi;
import io.balsa.statemachine.access.AccessObserver;
import io.balsa.statemachine.access.AuditLog;
import io.balsa.statemachine.internal.assembly.ConfiguredNodes;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.tracing.NodeTracing;
import io.balsa.transaction.groups.LeftTransactions;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Starts the node that a configuration describes. If it does not start, a line says why. */
public final class NodeStart {
    /** What to do when the files of a node are encrypted with a key that is not there. */
    public static final String WHERE_KEYS_ARE = "; add the key to encryption.old_keys in the configuration";

    private static final Log LOG = Log.of(NodeStart.class);

    private NodeStart() {}

    /**
     * Starts a node.
     *
     * @param absentFounders members that will never start, according to the operator
     * @param cap checks the requests of clients before the node does
     * @param audit hears of the requests of clients
     * @param tracing traces the requests of clients; empty for none
     * @throws CommandFailure if it does not start for a reason that the user can remove
     */
    public static CoordinationNode start(
            ServerConfig config,
            List<String> absentFounders,
            CapStart cap,
            AccessObserver audit,
            Optional<NodeTracing> tracing) {
        requireNoDataAround(config);
        config.warnings().forEach(warning -> LOG.warn("{}", warning));
        if (!config.clientKeys().isEmpty()) {
            LOG.info(
                    "these keys affect only clients that read this file with ServiceClients.fromFile: {}",
                    String.join(", ", config.clientKeys()));
        }
        CoordinationNode.Builder builder = ConfiguredNodes.ofServer(
                        config.nodeId().value())
                .clusterId(config.clusterId())
                .accessObserver(config.audit().isPresent() ? audit : AccessObserver.NONE)
                .dataDirectory(config.dataDirectory())
                .listenHost(config.bindAddress())
                .clientHost(config.clientAddress())
                .clientPort(config.clientPort())
                .heartbeatInterval(config.heartbeatInterval())
                .electionTimeout(config.electionTimeout())
                .rpcTimeout(config.rpcTimeout())
                .electionPriority(config.raft().electionPriority())
                .maxClockDriftPercent(config.raft().maxClockDriftPercent())
                .handoverTimeout(config.raft().handoverTimeout())
                .logStorage(config.logStorage())
                .encryption(config.encryption())
                .compaction(new CompactionPolicy(
                        config.snapshots().logBytes(),
                        config.snapshots().logEntries(),
                        config.snapshots().keptEntries()))
                .maxSnapshotBytesPerSecond(config.snapshots().maxTransferRate());
        CoordinationNodeAccess.clientService(builder, cap::before);
        config.maxConnections().ifPresent(builder::maxConnections);
        config.tls().ifPresent(builder::tls);
        config.security().insecure().ifPresent(builder::insecure);
        builder.nodeNames(config.security().nodeNames().toArray(String[]::new));
        tracing.ifPresent(builder::tracing);
        if (config.join()) {
            builder.join();
        }
        if (config.followNodeList()) {
            builder.followMemberList();
        }
        if (config.restoreLostNodes()) {
            builder.restoreLostMembers();
        }
        for (ServerConfig.Member member : config.nodes()) {
            if (member.role() == ServerConfig.Role.LEAVING) {
                continue;
            }
            builder.metadata(member.id().value(), member.metadata());
            if (member.role() == ServerConfig.Role.COORDINATOR) {
                builder.member(member.id().value(), member.endpoint());
            } else {
                builder.worker(member.id().value(), member.endpoint());
            }
        }
        for (String absent : absentFounders) {
            if (config.nodes().stream().noneMatch(member -> member.id().value().equals(absent))
                    || config.nodeId().value().equals(absent)) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        "--unsafe-found-without " + absent + ": the configuration has no other node with this id");
            }
            builder.unsafeFoundWithout(absent);
        }
        config.maxStateBytes().ifPresent(bytes -> setMaxStateBytes(builder, bytes));
        try {
            return builder.start();
        } catch (RuntimeException e) {
            throw failureOf(e).orElseThrow(() -> e);
        }
    }

    /**
     * Refuses a new data directory inside the one that this node already has. The example of a configuration once named {@code /var/lib/balsa},
     * and now a directory in it. A node that gets the present example must not begin without its data.
     */
    private static void requireNoDataAround(ServerConfig config) {
        Path directory = config.dataDirectory().toAbsolutePath().normalize();
        Path around = directory.getParent();
        if (around != null
                && StoppedNode.ownerOf(directory).isEmpty()
                && StoppedNode.ownerOf(around)
                        .filter(owner -> owner.clusterId().equals(config.clusterId())
                                && NodeId.of(owner.nodeId())
                                        .name()
                                        .equals(config.nodeId().name()))
                        .isPresent()) {
            throw new CommandFailure(
                    ExitCode.CONFIGURATION,
                    "node.data_directory is " + directory + ", but node " + config.nodeId() + " has its data in "
                            + around + "; write that directory into the configuration");
        }
    }

    /** Opens the HTTP port, if the configuration has one. */
    public static Monitoring openMonitoring(ServerConfig config) {
        try {
            if (config.tls().isEmpty() && config.security().insecure().isEmpty()) {
                String port = "the HTTP port (" + config.monitoring().endpointsKey() + ")";
                config.monitoring()
                        .endpoints()
                        .forEach(each -> NodeSecurity.requireLoopback(port, each, SettingNames.SERVER));
            }
            return Monitoring.open(config, HttpApi.API);
        } catch (UncheckedIOException failure) {
            throw new CommandFailure(
                    ExitCode.CANNOT_LISTEN, config.monitoring().endpointsKey() + ": " + failure.getMessage(), failure);
        }
    }

    /** Opens the audit log, if the configuration has one. */
    public static AuditLog openAuditLog(ServerConfig config) {
        try {
            return config.audit()
                    .map(audit -> AuditLog.open(audit.file(), audit.reads(), audit.maxFileBytes(), audit.keptFiles()))
                    .orElseGet(AuditLog::disabled);
        } catch (UncheckedIOException failure) {
            throw new CommandFailure(
                    ExitCode.CONFIGURATION,
                    "audit.file: can't write this file: " + FileTrouble.reasonOf(failure.getCause()),
                    failure);
        }
    }

    /** Begins what the section {@code cap} describes. */
    public static void beginCap(ServerConfig config, CapStart cap, CoordinationNode node) {
        try {
            cap.begin(node, config.nodes().size());
        } catch (IllegalArgumentException wrong) {
            throw new CommandFailure(ExitCode.CONFIGURATION, wrong.getMessage(), wrong);
        }
    }

    /** Begins to finish the transactions with the clusters of {@code transactions.clusters}. */
    public static LeftTransactions finishTransactions(ServerConfig config, CoordinationNode node) {
        try {
            return LeftTransactions.start(
                    node,
                    config.otherClusters(),
                    config.security().dialing(),
                    config.security().otherKeys());
        } catch (IllegalArgumentException malformed) {
            throw new CommandFailure(ExitCode.CONFIGURATION, malformed.getMessage(), malformed);
        }
    }

    private static void setMaxStateBytes(CoordinationNode.Builder builder, long bytes) {
        try {
            builder.maxStateBytes(bytes);
        } catch (IllegalArgumentException tooMuch) {
            throw new CommandFailure(ExitCode.CONFIGURATION, "state.max_bytes: " + tooMuch.getMessage(), tooMuch);
        }
    }

    private static Optional<CommandFailure> failureOf(RuntimeException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            Optional<ExitCode> code = codeOf(cause);
            if (code.isPresent()) {
                String next = cause instanceof StorageException && !(cause instanceof DiskFullException)
                        ? "; balsa log verify and balsa snapshot verify check all of the data"
                        : "";
                if (code.get() == ExitCode.CONFIGURATION) {
                    return Optional.of(new CommandFailure(code.get(), failure.getMessage() + WHERE_KEYS_ARE, failure));
                }
                if (!next.isEmpty() && !failure.getMessage().contains("balsa data discard")) {
                    next += ", and balsa data discard sets it aside, so that the machine can join the cluster again";
                }
                return Optional.of(new CommandFailure(code.get(), failure.getMessage() + next, failure));
            }
        }
        return Optional.empty();
    }

    private static Optional<ExitCode> codeOf(Throwable cause) {
        if (cause instanceof SocketException) {
            return Optional.of(ExitCode.CANNOT_LISTEN);
        } else if (cause instanceof DataDirectoryException directory) {
            return Optional.of(codeOf(directory.reason()));
        } else if (cause instanceof StorageException) {
            return Optional.of(ExitCode.DATA_DIRECTORY_DAMAGED);
        }
        return Optional.empty();
    }

    public static ExitCode codeOf(DataDirectoryException.Reason reason) {
        return switch (reason) {
            case IN_USE -> ExitCode.DATA_DIRECTORY_IN_USE;
            case OTHER_CLUSTER, OTHER_NODE, OTHER_LOG -> ExitCode.DATA_DIRECTORY_FOREIGN;
            case DAMAGED, NOT_WRITABLE -> ExitCode.DATA_DIRECTORY_DAMAGED;
            case KEY_MISSING -> ExitCode.CONFIGURATION;
        };
    }
}
