package io.balsa.spring.internal.node;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.internal.storage.metadata.OwnListEntry;
import io.balsa.raft.port.NodeStatus;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.internal.startup.Launch;
import io.balsa.spring.internal.startup.StartFailure;
import io.balsa.statemachine.session.StateClient;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.springframework.core.env.Environment;

/**
 * Keeps a voter from becoming a client with {@code balsa.mode=auto}. Earlier versions stored no {@link OwnListEntry}, so only the cluster can tell
 * whether their data is that of a voter, or of a node that left long ago.
 */
final class UnlistedVoterCheck {
    private static final Log LOG = Log.of(UnlistedVoterCheck.class);

    private UnlistedVoterCheck() {}

    /** @throws StartFailure if this instance still votes. Its beans are already those of a client, so only its next start can run the node */
    static void run(BalsaProperties properties, Environment environment) {
        Path directory = properties.dataDirectory();
        String name = properties.nodeId();
        if (directory == null
                || !NodeProperties.of(environment).followNodeList()
                || Launch.isTestOnRealData(environment)
                || Launch.isTrainingRun(environment)
                || OwnListEntry.read(directory, name).isPresent()) {
            return;
        }
        NodeId self = StoppedNode.ownerOf(directory)
                .filter(owner -> owner.clusterId().equals(properties.clusterId()))
                .map(owner -> NodeId.of(owner.nodeId()))
                .filter(owner -> owner.name().equals(name))
                .orElse(null);
        if (self == null) {
            return;
        }
        Configuration members = fetchMembers(properties, environment);
        if (members.isEmpty()) {
            LOG.warn(
                    "no listed node says whether {}, whose data is in {}, still votes; if it does, put it back in balsa.nodes",
                    name,
                    directory);
        } else if (members.isVoter(self)) {
            Optional.ofNullable(members.addresses().get(self))
                    .ifPresent(address -> new OwnListEntry(name, HostAndPort.parse(address), true).write(directory));
            throw new StartFailure(
                    "Node '" + name
                            + "' is not in balsa.nodes, but still votes. As a client, it would be missing from the quorum.",
                    OwnListEntry.read(directory, name).isPresent()
                            ? "Restart the application. It will then run as a node, so that it can leave safely."
                            : "Put it back in balsa.nodes, and take it off the list in a later rollout.");
        }
    }

    /** The latest members that a listed node knows; empty if none responds. */
    private static Configuration fetchMembers(BalsaProperties properties, Environment environment) {
        try (StateClient client = Sessions.client(properties, Optional.empty(), environment)) {
            List<CompletableFuture<Optional<NodeStatus>>> responses = properties.nodes().values().stream()
                    .map(address ->
                            client.statusAsync(address).handle((status, failure) -> Optional.ofNullable(status)))
                    .toList();
            return responses.stream()
                    .flatMap(response -> response.join().stream())
                    .max(Comparator.comparingLong(NodeStatus::commitIndex))
                    .map(NodeStatus::configuration)
                    .orElse(Configuration.EMPTY);
        }
    }
}
