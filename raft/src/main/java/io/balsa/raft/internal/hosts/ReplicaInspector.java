package io.balsa.raft.internal.hosts;

import io.balsa.raft.internal.group.calls.GroupCalls;
import io.balsa.raft.internal.group.calls.GroupPort;
import io.balsa.raft.internal.group.settings.GroupSettings;
import io.balsa.raft.internal.hosts.catalog.HostCalls;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.server.GroupSummary;
import io.balsa.raft.internal.network.wire.ClientPurpose;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.ClientResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Asks a host for its replicas that don't run. It sends the request of {@code balsa status}, which earlier versions serve too. */
record ReplicaInspector(GroupSettings description, GroupPort port) implements HostCalls.Inspector {
    @Override
    public CompletableFuture<Set<String>> failedReplicas(String address) {
        ServiceConnectionLimits limits = description.connectionLimits(GroupCalls.LIMITS, ClientPurpose.OPERATOR);
        NettyRaftService host = new NettyRaftService(
                HostAndPort.parse(address), description.node.clusterId, limits, port.tls(), port.threads());
        return host.submit(GroupSummary.request(limits.requestTimeoutMillis()))
                .whenComplete((response, failure) -> host.close())
                .thenApply(ReplicaInspector::failedIn);
    }

    private static Set<String> failedIn(ClientResponse response) {
        if (!(response instanceof ClientResponse.Answer answer)) {
            throw new IllegalStateException("the host has not listed its groups: " + response);
        }
        try {
            // A replica that runs reports its voters. Its problems, such as a lag, may pass.
            return GroupSummary.decode(answer).stream()
                    .filter(group ->
                            group.voters().isEmpty() && !group.problem().isEmpty())
                    .map(GroupSummary::name)
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
