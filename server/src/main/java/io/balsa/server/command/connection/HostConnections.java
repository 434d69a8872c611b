package io.balsa.server.command.connection;

import io.balsa.raft.internal.hosts.catalog.HostService;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** An operator's connections to the hosts of an application's {@code RaftGroups}. */
public final class HostConnections implements AutoCloseable {
    private final Cluster cluster;
    private final Function<HostAndPort, NettyRaftService> connector;
    private final NetworkThreads threads = NetworkThreads.create("groups", 1);
    private final Map<HostAndPort, NettyRaftService> open = new LinkedHashMap<>();

    /** What one host of {@code --cluster} reports. */
    public record Report(HostAndPort address, HostsView view) {
        /** A host that is cut off or has lost its disk sees few others. */
        public static final Comparator<Report> BY_REACH = Comparator.comparingLong(report ->
                report.view().hosts().stream().filter(HostsView.Host::isUp).count());
    }

    public HostConnections(Cluster cluster) {
        this.cluster = cluster;
        try {
            connector = cluster.connectorToAny(
                    ServiceConnectionLimits.DEFAULT.withRequestTimeoutMillis(timeoutMillis()), threads);
        } catch (RuntimeException e) {
            threads.close();
            throw e;
        }
    }

    public long timeoutMillis() {
        return cluster.timeout().toMillis();
    }

    /**
     * Sends a request to all these hosts at once, and waits for their responses. A frozen host must not delay the others' responses for long,
     * so a handshake gets the whole timeout only in a second attempt, if none has succeeded.
     */
    public Map<HostAndPort, ClientResponse> ask(List<HostAndPort> hosts, ClientRequest request) {
        Map<HostAndPort, ClientResponse> responses = ask(hosts, request, connector);
        if (open.values().stream().anyMatch(host -> host.serverKind().isPresent())
                || !responses.values().stream().allMatch(ClientResponse.Unavailable.class::isInstance)) {
            return responses;
        }
        responses.keySet().forEach(host -> open.remove(host).close());
        return ask(hosts, request, cluster.connectorToAny(Cluster.limitsOfOneAttempt(cluster.timeout()), threads));
    }

    private Map<HostAndPort, ClientResponse> ask(
            List<HostAndPort> hosts, ClientRequest request, Function<HostAndPort, NettyRaftService> connector) {
        Map<HostAndPort, CompletableFuture<ClientResponse>> pending = new LinkedHashMap<>();
        hosts.forEach(
                host -> pending.put(host, open.computeIfAbsent(host, connector).submit(request)));
        Map<HostAndPort, ClientResponse> responses = new LinkedHashMap<>();
        pending.forEach((host, response) -> responses.put(host, response.join()));
        return responses;
    }

    /** The reports among the responses to {@link HostService#view}. Earlier versions send none. */
    public static List<Report> reports(Map<HostAndPort, ClientResponse> responses) {
        List<Report> reports = new ArrayList<>();
        responses.forEach((host, response) -> {
            try {
                if (response instanceof ClientResponse.Answer answer) {
                    reports.add(new Report(host, HostsView.decode(answer.answer())));
                }
            } catch (IOException e) {
                throw new CommandFailure(ExitCode.FAILURE, host + ": " + e.getMessage(), e);
            }
        });
        return reports;
    }

    /** The report of the host in {@code --cluster} that reaches the most others. */
    public Report best() {
        Map<HostAndPort, ClientResponse> responses = ask(cluster.resolve().nodes(), HostService.view(timeoutMillis()));
        List<Report> reports = reports(responses);
        if (reports.isEmpty()) {
            ClientResponse first = responses.values().iterator().next();
            throw first instanceof ClientResponse.Invalid
                    ? new CommandFailure(
                            ExitCode.USAGE,
                            "--cluster names no host of RaftGroups, or only hosts of an earlier version")
                    : failure(first);
        }
        return Collections.max(reports, Report.BY_REACH);
    }

    public static CommandFailure failure(ClientResponse response) {
        if (response instanceof ClientResponse.Denied denied) {
            return new CommandFailure(ExitCode.DENIED, denied.reason());
        } else if (response instanceof ClientResponse.Unknown unknown) {
            return new CommandFailure(ExitCode.OUTCOME_UNKNOWN, unknown.reason());
        } else if (response instanceof ClientResponse.Invalid invalid) {
            return new CommandFailure(ExitCode.NOT_APPLIED, invalid.reason());
        }
        return new CommandFailure(
                ExitCode.NOT_APPLIED,
                response instanceof ClientResponse.Unavailable why ? why.reason() : response.toString());
    }

    @Override
    public void close() {
        open.values().forEach(NettyRaftService::close);
        threads.close();
    }
}
