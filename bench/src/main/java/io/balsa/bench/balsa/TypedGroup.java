package io.balsa.bench.balsa;

import io.balsa.bench.peer.Deadline;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.typed.Command;
import io.balsa.typed.Replicated;
import io.balsa.typed.Schema;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The members of an {@link EmbeddedGroup}, with a typed state instead of the {@link Counter}. */
final class TypedGroup implements ReplicationGroup {
    private static final Schema<Total> SCHEMA = Schema.of(Total::new, Add.class);

    private final Deque<AutoCloseable> members = new ArrayDeque<>();
    private Replicated<Total> leader;

    private static final class Total {
        long cents;
    }

    /** It also carries the payload of the other products, so that it gains nothing by being shorter. */
    private record Add(String account, long cents, byte[] payload) implements Command<Total, Long> {
        Add(byte[] payload) {
            this("ann", 500, payload);
        }

        @Override
        public Long apply(Total total) {
            total.cents += cents;
            return total.cents;
        }
    }

    private TypedGroup() {}

    /** Starts the members; there is a leader when it returns. */
    static ReplicationGroup start(Setting setting) throws Exception {
        TypedGroup group = new TypedGroup();
        try {
            List<Integer> ports = LocalPorts.free(setting.nodes());
            List<Replicated<Total>> started = new ArrayList<>();
            for (int i = 1; i <= setting.nodes(); i++) {
                started.add(SCHEMA.start(EmbeddedGroup.withoutState(setting, ports, "n" + i)));
                group.members.push(started.getLast());
            }
            Deadline.in(EmbeddedGroup.START_LIMIT).await("a leader", () -> group.findLeader(started));
            group.leader.group().awaitReady(EmbeddedGroup.START_LIMIT);
            return group;
        } catch (Exception e) {
            group.close();
            throw e;
        }
    }

    private boolean findLeader(List<Replicated<Total>> started) {
        leader = started.stream()
                .filter(member -> member.group().isLeader())
                .findFirst()
                .orElse(null);
        return leader != null;
    }

    @Override
    public void submit(byte[] payload, Completion completion) {
        CompletableFuture<?> _ =
                leader.propose(new Add(payload)).whenComplete((_, failure) -> completion.done(failure));
    }

    @Override
    public void call(byte[] payload) {
        leader.call(new Add(payload));
    }

    @Override
    public void close() {
        BalsaGroup.close(members);
    }
}
