package io.balsa.raft.internal.group;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.group.calls.GroupCalls;
import io.balsa.raft.internal.group.layer.StateLayer;
import io.balsa.raft.internal.group.news.ApplicationVersions;
import io.balsa.raft.internal.group.reads.FunctionReads;
import io.balsa.raft.internal.group.replica.LeaderListeners;
import io.balsa.raft.internal.group.replica.Replica;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.Verification;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * The parts of a member that has started, which serve the calls of the application. Thread-safe.
 *
 * @param <M> the type of the state
 */
public final class RunningMember<M> {
    private static final Log LOG = Log.of(RunningMember.class);

    private final RaftNode node;
    private final GroupFacts facts;
    private final GroupCalls calls;
    private final FunctionReads<M> reads;
    private final Replica<M> replica;
    private final LeaderListeners leaders;
    private final ApplicationVersions versions;
    private final Function<Duration, CompletableFuture<Verification>> verifier;
    private final Duration requestTimeout;
    private final Runnable closeAll;
    private final CompletableFuture<Void> halted;

    RunningMember(
            String name,
            RaftNode node,
            GroupFacts facts,
            GroupCalls calls,
            FunctionReads<M> reads,
            Replica<M> replica,
            LeaderListeners leaders,
            ApplicationVersions versions,
            Function<Duration, CompletableFuture<Verification>> verifier,
            Duration requestTimeout,
            Runnable closeAll) {
        this.node = node;
        this.facts = facts;
        this.calls = calls;
        this.reads = reads;
        this.replica = replica;
        this.leaders = leaders;
        this.versions = versions;
        this.verifier = verifier;
        this.requestTimeout = requestTimeout;
        this.closeAll = closeAll;
        // The future completes only after all calls know of the halt.
        this.halted = node.halted().whenComplete((end, failure) -> {
            leaders.end();
            if (failure != null) {
                LOG.error("{} has halted, and serves no more calls: {}", name, describe(failure));
                calls.end("node " + node.id() + " halted: " + describe(failure));
            }
        });
    }

    private static String describe(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    public RaftNode node() {
        return node;
    }

    public GroupFacts facts() {
        return facts;
    }

    public GroupCalls calls() {
        return calls;
    }

    public LeaderListeners leaders() {
        return leaders;
    }

    public Optional<StateLayer> layer() {
        return replica.layer();
    }

    public Duration requestTimeout() {
        return requestTimeout;
    }

    public <R> CompletableFuture<R> read(
            ReadConsistency consistency, Duration timeout, Function<? super M, ? extends R> query) {
        Objects.requireNonNull(query, "query");
        return calls.read(reads, consistency, timeout, replica.watched(query));
    }

    public <R> R readShared(ReadConsistency consistency, Duration timeout, Function<? super M, ? extends R> query) {
        Objects.requireNonNull(query, "query");
        return calls.readShared(node, consistency, timeout, () -> replica.read(query));
    }

    public Optional<NodeId> leader() {
        return node.status()
                .leader()
                .map(LeaderHint::id)
                .filter(known -> !known.equals(node.id()) || !leaders.hasResigned());
    }

    public int lowestApplicationVersion() {
        return versions.lowestOf(node.members());
    }

    public CompletableFuture<Verification> verify(Duration timeout) {
        return verifier.apply(timeout);
    }

    public CompletableFuture<Void> halted() {
        return halted.copy();
    }

    public void close() {
        Uninterrupted.close(closeAll);
    }
}
