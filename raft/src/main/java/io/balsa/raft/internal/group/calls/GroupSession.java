package io.balsa.raft.internal.group.calls;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.client.engine.BlockingQueries;
import io.balsa.raft.internal.client.engine.GroupProposer;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** The commands and reads of one member or client, and what it has seen by them. Thread-safe. */
public final class GroupSession {
    private final Log logger = Log.ofReplica(GroupSession.class);
    private final GroupProposer proposer;
    private final RaftClient reads;
    private final BlockingQueries queries;
    /** The highest index whose effect the application has seen. */
    private final AtomicLong seenIndex = new AtomicLong();

    /** @param member see {@link GroupProposer} */
    public GroupSession(RaftClient commands, RaftClient reads, Optional<String> member) {
        this.proposer = new GroupProposer(commands, member, this::seen);
        this.reads = reads;
        this.queries = new BlockingQueries(reads);
    }

    public CompletableFuture<byte[]> propose(byte[] command, Duration timeout) {
        // A copy, because the application may change its own array.
        return proposer.propose(command.clone(), Durations.toNanos(timeout));
    }

    public byte[] call(byte[] command, Duration timeout) {
        return proposer.call(command, Durations.toNanos(timeout));
    }

    CompletableFuture<byte[]> proposeAsLeader(long fencingToken, byte[] command, Duration timeout) {
        return proposer.proposeAsLeader(fencingToken, command.clone(), Durations.toNanos(timeout));
    }

    /** See {@link GroupProposer#leadershipChanged}. */
    void leadershipChanged(RaftService service, long fencingToken) {
        proposer.leadershipChanged(service, fencingToken);
    }

    public CompletableFuture<byte[]> read(ReadConsistency consistency, byte[] query, Duration timeout) {
        long minIndex = minIndex(consistency);
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        CompletableFuture<?> unused = reads.read(consistency, minIndex, query, timeout)
                .whenComplete((answer, failure) -> {
                    if (failure == null) {
                        seen(answer.appliedIndex());
                    }
                    Futures.complete(result, failure == null ? answer.answer() : null, failure);
                });
        return result;
    }

    public byte[] ask(ReadConsistency consistency, byte[] query, Duration timeout) {
        ClientResponse.Answer answer =
                queries.ask(consistency, minIndex(consistency), query, Durations.toNanos(timeout));
        seen(answer.appliedIndex());
        return answer.answer();
    }

    /** The index that a read must see because of earlier calls. */
    long minIndex(ReadConsistency consistency) {
        return consistency == ReadConsistency.SESSION ? seenIndex.get() : 0;
    }

    private void seen(long index) {
        seenIndex.accumulateAndGet(index, Math::max);
    }

    /** Rejects later commands. The future completes after the earlier ones. */
    public CompletableFuture<Void> beginDrain(String reason) {
        return proposer.drain(reason);
    }

    /** Rejects later commands, and waits for the earlier ones. */
    public void drain(String reason, Duration timeout) {
        if (!Uninterrupted.await(beginDrain(reason), Durations.toNanos(timeout))) {
            logger.warn("{} with commands that have not completed within {} ms; they fail", reason, timeout.toMillis());
        }
    }
}
