package io.balsa.bench.peer;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import io.balsa.bench.DelayedLinks;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting;
import io.balsa.raft.port.ReadConsistency;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Reads on one member of SOFAJRaft. Unlike Balsa's, they are not isolated from commands. */
public record SofaJRaftReads(ReplicationGroup group, Node member) implements AutoCloseable {
    private static final byte[] NO_CONTEXT = {};

    /** Starts a group, whose commands always go to the leader. */
    public static SofaJRaftReads start(
            Setting setting, boolean onLeader, ReadConsistency consistency, DelayedLinks links) throws Exception {
        ReadOnlyOption reads =
                switch (consistency) {
                    case LINEARIZABLE -> ReadOnlyOption.ReadOnlySafe;
                    case LEASE -> ReadOnlyOption.ReadOnlyLeaseBased;
                    default ->
                        throw new IllegalArgumentException(
                                "SOFAJRaft has no " + consistency + " read; use LINEARIZABLE or LEASE");
                };
        OpenParts parts = new OpenParts(SofaJRaftProduct.NAME);
        try {
            List<Node> nodes = SofaJRaftProduct.startNodes(setting, reads, links, parts);
            Node member = nodes.get(onLeader ? 0 : 1);
            Deadline.in(PeerProduct.START_LIMIT)
                    .await("the member to know its leader", () -> member.getLeaderId() != null);
            return new SofaJRaftReads(
                    PeerGroup.serving(parts, SofaJRaftProduct.replicator(nodes.get(0)), PeerProduct.START_LIMIT),
                    member);
        } catch (Exception e) {
            parts.close();
            throw e;
        }
    }

    /** Runs the query in the callback of {@code Node.readIndex}. */
    public <R> CompletableFuture<R> read(Supplier<R> query) {
        CompletableFuture<R> result = new CompletableFuture<>();
        member.readIndex(NO_CONTEXT, new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                if (status.isOk()) {
                    result.complete(query.get());
                } else {
                    result.completeExceptionally(new IllegalStateException(status.toString()));
                }
            }
        });
        return result;
    }

    @Override
    public void close() {
        group.close();
    }
}
