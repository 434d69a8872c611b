package io.balsa.raft;

import io.balsa.raft.internal.group.GroupFacts;
import io.balsa.raft.internal.group.agreement.AtomicState;
import io.balsa.raft.internal.group.metrics.BoundMeters;
import io.balsa.raft.internal.group.metrics.RaftMeters;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.node.requests.FailureCounts;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;

/**
 * The metrics of one member of a group, for a registry of Micrometer. {@code docs/operations/monitoring.md} describes
 * each. Thread-safe.
 *
 * <pre>{@code
 * new GroupMetrics(group).bindTo(registry);
 * }</pre>
 *
 * <p>All have the tags {@code cluster}, {@code node} and {@code group}, which is {@code only} unless the group is one of a {@link RaftGroups}.
 * Closing the group removes them from the registry. Only an application that uses this class needs Micrometer.
 */
public final class GroupMetrics implements MeterBinder {
    private final RaftNode node;
    private final GroupFacts facts;

    /** Creates the metrics of a group that has started. */
    public GroupMetrics(RaftGroup<?> group) {
        this.node = group.node();
        this.facts = group.facts();
    }

    /** @throws IllegalStateException if the group is closed */
    @Override
    public void bindTo(MeterRegistry registry) {
        BoundMeters meters = facts.parts().keep("metrics", new BoundMeters(registry));
        Tags tags =
                Tags.of("cluster", node.status().clusterId(), "node", node.id().toString(), "group", facts.group());
        new RaftMeters(node, facts.tls(), facts.monitor(), new FailureCounts(), meters, tags, () -> {});
        facts.atomicState().ifPresent(state -> {
            meters.add(FunctionCounter.builder("balsa.raft.typed.undone", state, AtomicState::undoneCommands)
                    .description("Commands of a typed state that have thrown on this member, and were undone")
                    .baseUnit("commands")
                    .tags(tags)::register);
            meters.add(Gauge.builder("balsa.raft.typed.sealed", state, own -> own.isSealed() ? 1 : 0)
                    .description("1 if a seal covers all changes of a typed state, and 0 if not")
                    .tags(tags)::register);
        });
    }
}
