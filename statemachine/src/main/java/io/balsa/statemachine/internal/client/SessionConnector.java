package io.balsa.statemachine.internal.client;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.raft.internal.client.ClientMachines;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.client.engine.MemberPoller;
import io.balsa.raft.internal.network.client.ClientCluster;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.client.SeveralClustersException;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.statemachine.internal.client.engine.SessionThreads;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionRuntime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** Opens sessions over the network. */
public final class SessionConnector {
    private static final Duration LONGEST_ATTEMPT = Duration.ofSeconds(2);

    private SessionConnector() {}

    /** Makes a session over a client. */
    private interface Opening {
        ClientSession open(RaftClient client, Runnable closeClient, SessionOptions options, SessionRuntime runtime);
    }

    public static Session connect(String addresses, SessionOptions options) {
        return connect(addresses, options, ClientMachines::forClientOf, ClientSession::open, true);
    }

    /**
     * Opens a session as another machine would: with a clock and a network of its own. The test kit has such machines.
     */
    public static Session connect(String addresses, SessionOptions options, ClientMachine machine) {
        return connect(addresses, options, (servers, name) -> machine, ClientSession::open, true);
    }

    /** Sends nothing yet. */
    public static ClientSession connectOnDemand(String addresses, SessionOptions options) {
        return connect(addresses, options, ClientMachines::forClientOf, ClientSession::onDemand, false);
    }

    /** Over a client that {@code closeClient} closes. */
    public static ClientSession onDemand(RaftClient client, SessionOptions options, Runnable closeClient) {
        return ClientSession.onDemand(client, closeClient, options, new SessionThreads(ClientMachine.here(), client));
    }

    /** @param holdsSession false for a client that opens a session only on demand, and may never need one */
    private static ClientSession connect(
            String addresses,
            SessionOptions options,
            BiFunction<List<String>, String, ClientMachine> machineOf,
            Opening opening,
            boolean holdsSession) {
        StateMessages.requireProtobuf();
        List<HostAndPort> servers = Arrays.stream(addresses.split(",", -1))
                .map(address -> HostAndPort.parse(address.strip()))
                .distinct()
                .toList();
        List<String> names = servers.stream().map(HostAndPort::toString).toList();
        ClientMachine machine = machineOf.apply(names, options.clientName());
        ServiceConnectionLimits limits = ServiceConnectionLimits.DEFAULT
                .withRequestTimeoutMillis(Durations.toMillis(options.requestTimeout()))
                .forSessionTtlMillis(Durations.toMillis(options.ttl()));
        Tls tls = Tls.open(options.tls());
        NetworkThreads threads = NetworkThreads.create("session", 1);
        ClientCluster cluster = ClientCluster.of(options.clusterId(), servers, limits, tls, threads);
        ThreadTimer timer = machine.timer("balsa-client-session");
        RaftClient client = new RaftClientBuilder()
                .connector(address -> machine.wayTo(
                        address,
                        new NettyRaftService(
                                HostAndPort.parse(address), cluster, limits, tls, options.credentials(), threads)))
                .timer(timer)
                .name("session")
                .addresses(names)
                .batchOn(machine.loopOn(turn -> threads.taskLoop().execute(turn)))
                .executor(Runnable::run)
                .attemptTimeout(attemptTimeout(options))
                .tracing(options.tracing())
                .build();
        CompletableFuture<ClientSession> opened = new CompletableFuture<>();
        Optional<MemberPoller.Standby> standby = Optional.empty();
        if (holdsSession) {
            cluster.keepGreetings();
            standby = Optional.of(new MemberPoller.Standby(cluster::hasGreeted, hasContact -> {
                if (opened.isDone()) {
                    opened.join().noteContact(hasContact);
                }
            }));
        }
        MemberPoller.Servers members =
                address -> cluster.identify(address, options.credentials().isPresent());
        Dispatcher.of(client).followMembers(standby.map(it -> it.at(members)).orElse(members));
        Runnable closeClient = () -> {
            client.close();
            threads.close();
        };
        if (holdsSession && !options.opensInBackground()) {
            try {
                cluster.awaitLeader().ifPresent(leader -> client.tryFirstAsLeader(leader.toString()));
            } catch (SeveralClustersException conflict) {
                closeClient.run();
                NotAppliedException failure = new NotAppliedException(conflict.getMessage());
                failure.initCause(conflict);
                throw failure;
            }
        }
        ClientSession session = opening.open(client, closeClient, options, new SessionThreads(machine, client, timer));
        cluster.onChange(session::endedWithItsCluster);
        opened.complete(session);
        return session;
    }

    /** Short enough to try another server before the request timeout. */
    private static Duration attemptTimeout(SessionOptions options) {
        Duration half = Durations.atLeastOneMilli(options.requestTimeout().dividedBy(2));
        return half.compareTo(LONGEST_ATTEMPT) < 0 ? half : LONGEST_ATTEMPT;
    }
}
