package io.balsa.raft.internal.group.calls;

import io.balsa.raft.internal.assembly.HeapBounds;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.internal.group.agreement.SealBudget;
import io.balsa.raft.internal.group.reads.ConcurrentReads;
import io.balsa.raft.internal.group.reads.FunctionReads;
import io.balsa.raft.internal.group.settings.GroupSettings;
import io.balsa.raft.internal.group.workers.StateThreads;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.HostMonitor;
import io.balsa.raft.internal.health.HostUsage;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.peer.GroupLinks;
import io.balsa.raft.internal.network.server.ClientCapacity;
import io.balsa.raft.internal.network.server.GroupClients;
import io.balsa.raft.internal.network.server.ServiceLimits;
import io.balsa.raft.internal.network.wire.ClientPurpose;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.state.hosted.CloseBudget;
import io.balsa.raft.port.ClientResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The parts that all groups of a process share for calls of the application and of other members.
 *
 * @param address where the other members reach this process
 * @param clients accepts the commands that other members pass on
 * @param links pass commands on to the other members
 * @param tls of the connections to and from the other members
 * @param reads runs the reads of concurrent stores
 * @param executor calls the application's listeners
 * @param answers completes the futures of calls
 * @param batchesAnswers whether that executor may get the results of many reads as one task
 * @param states calls the states of the groups
 * @param closeBudget for the snapshots of all groups when their host closes
 * @param sealBudget for the seals of all groups with a typed state
 * @param monitor which the owner of the connections starts and closes
 */
public record GroupPort(
        String address,
        GroupClients clients,
        GroupLinks links,
        Tls tls,
        NetworkThreads threads,
        Executor reads,
        Executor executor,
        Executor answers,
        boolean batchesAnswers,
        Timer timer,
        StateThreads states,
        CloseBudget closeBudget,
        SealBudget sealBudget,
        HostMonitor monitor) {
    private static final FullHeap.Message CHECK_FAILED = new FullHeap.Message(
            Log.of(GroupPort.class), "a check of the groups at {} failed, and runs again in a second");
    private static final Duration FALLBACK_DELAY = Duration.ofMillis(10);

    /**
     * Opens the threads and the port through which groups are called.
     *
     * @param beforeSync see {@link GroupSettings#answers}
     * @param parts closes everything that is opened here
     */
    public static GroupPort open(
            GroupSettings description,
            NodeIdentity identity,
            Tls tls,
            NetworkThreads threads,
            Consumer<Runnable> beforeSync,
            OpenParts parts) {
        Executor callbacks = description.callbacks(parts);
        HeapBounds heap = HeapBounds.ofThisProcess();
        MemoryBudget memory = heap.budget(MemoryBudget.defaultStateBytes(heap.heapBytes()));
        ClientCapacity capacity = ClientCapacity.ofGroups(memory, tls);
        ServiceLimits limits =
                heap.groupServiceLimits().withMaxConnections(capacity.maxConnections(description.node.maxConnections));
        ServiceConnectionLimits forwarding = description.connectionLimits(GroupCalls.LIMITS, ClientPurpose.MEMBER);
        ApplicationThreads reads = new ApplicationThreads("balsa-reads-" + description.id, ConcurrentReads.THREADS);
        parts.keep("read threads", reads::close);
        Timer timer = new ThreadTimer("balsa-timer-" + description.id);
        GroupPort port = new GroupPort(
                identity.clientAddress(),
                new GroupClients(identity, limits, capacity),
                parts.keep(
                        "links",
                        new GroupLinks((address, group) ->
                                new NettyRaftService(address, identity.clusterId(), group, forwarding, tls, threads))),
                tls,
                threads,
                reads,
                callbacks,
                description.answers(threads, beforeSync, callbacks),
                description.batchesAnswers(),
                parts.keep("timer", timer),
                parts.keep("state threads", new StateThreads(description.id, timer)),
                new CloseBudget(),
                new SealBudget(),
                new HostMonitor(
                        identity.nodeId(),
                        description.node.dataDirectory(),
                        tls::certificateLife,
                        () -> new HostUsage(
                                Optional.empty(),
                                memory.report(List.of()),
                                capacity.connections(limits.maxConnections())),
                        ApplicationThreads.shared()));
        parts.reportTasksTo(port.monitor.services());
        port.monitor.watchSecurity(capacity.security()::report);
        port.clients.servePart(
                HealthReport.PART,
                request -> CompletableFuture.completedFuture(
                        new ClientResponse.Answer(0, port.monitor.report().encode())));
        tls.context().ifPresent(context -> {
            port.monitor.watch("tls", context::failure);
            port.monitor.watchIssuers(context::expiringIssuer);
        });
        return port;
    }

    /** The alarms for {@link FunctionReads}. */
    public Optional<Loop.Alarms> batchAlarms() {
        return batchesAnswers ? Optional.of(this::setBatchAlarm) : Optional.empty();
    }

    /** A continuation may close the port and its timer. The shared threads outlive both, but others may block them. */
    private Runnable setBatchAlarm(long delayNanos, Runnable task) {
        Runnable cancel = timer.schedule(delayNanos, () -> answers.execute(task));
        Runnable cancelFallback = ApplicationThreads.schedule(FALLBACK_DELAY.plusNanos(delayNanos), task);
        return () -> {
            cancel.run();
            cancelFallback.run();
        };
    }

    /** Runs a quick check once a second, until the port is closed. */
    public void eachSecond(Runnable check) {
        timer.schedule(TimeUnit.SECONDS.toNanos(1), () -> {
            try {
                check.run();
            } catch (RuntimeException | Error failure) {
                CHECK_FAILED.log(address, failure);
            }
            eachSecond(check);
        });
    }
}
