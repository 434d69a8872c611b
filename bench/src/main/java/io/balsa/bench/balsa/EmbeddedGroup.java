package io.balsa.bench.balsa;

import io.balsa.bench.DelayedLinks;
import io.balsa.bench.peer.Deadline;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting;
import io.balsa.bench.replication.Setting.Durability;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.internal.assembly.LocalPorts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The members of a {@link RaftGroup} in this JVM, set up as an application does it, over TCP. */
public final class EmbeddedGroup implements ReplicationGroup {
    static final Duration START_LIMIT = Duration.ofMinutes(1);

    /** An earlier build in a comparison may lack the blocking call. */
    private static final boolean HAS_CALL = Arrays.stream(RaftGroup.class.getMethods())
            .anyMatch(method -> method.getName().equals("call"));

    private final Deque<AutoCloseable> members = new ArrayDeque<>();
    private RaftGroup<Counter> proposer;

    private EmbeddedGroup() {}

    /**
     * Starts the members; there is a leader when it returns.
     *
     * @param onLeader whether commands are proposed on the leader, or on a follower
     * @param options changes the options of each member
     */
    public static EmbeddedGroup start(Setting setting, boolean onLeader, Consumer<RaftGroup.Builder<?>> options)
            throws Exception {
        return start(setting, onLeader, options, new DelayedLinks(0));
    }

    /** Starts members that reach each other through the links. */
    public static EmbeddedGroup start(
            Setting setting, boolean onLeader, Consumer<RaftGroup.Builder<?>> options, DelayedLinks links)
            throws Exception {
        EmbeddedGroup group = new EmbeddedGroup();
        try {
            List<Integer> ports = LocalPorts.free(setting.nodes());
            List<RaftGroup<Counter>> started = new ArrayList<>();
            for (int i = 1; i <= setting.nodes(); i++) {
                RaftGroup.Builder<Counter> description = describe(setting, ports, "n" + i);
                links.relay(ports.get(i - 1), ports.get(i - 1));
                options.accept(description.listenHost(links.listenHost()));
                RaftGroup<Counter> member = description.start();
                group.members.push(member);
                started.add(member);
            }
            Deadline.in(START_LIMIT).await("a leader", () -> started.stream().anyMatch(RaftGroup::isLeader));
            group.proposer = started.stream()
                    .filter(member -> member.isLeader() == onLeader)
                    .findFirst()
                    .orElseThrow();
            group.proposer.awaitReady(START_LIMIT);
            return group;
        } catch (Exception e) {
            group.close();
            throw e;
        }
    }

    static RaftGroup.Builder<Counter> describe(Setting setting, List<Integer> ports, String id) {
        return withoutState(setting, ports, id).state(Counter::new);
    }

    static RaftGroup.Builder<Void> withoutState(Setting setting, List<Integer> ports, String id) {
        RaftGroup.Builder<Void> member = RaftGroup.builder(id);
        for (int i = 0; i < ports.size(); i++) {
            member.member("n" + (i + 1), "127.0.0.1:" + ports.get(i));
        }
        return setting.durability() == Durability.MEMORY
                ? member.inMemory()
                : member.dataDirectory(setting.directory().resolve(id));
    }

    /** The member that takes the calls. */
    public RaftGroup<?> member() {
        return proposer;
    }

    @Override
    public void submit(byte[] command, Completion completion) {
        CompletableFuture<?> unused =
                proposer.propose(command).whenComplete((result, failure) -> completion.done(failure));
    }

    @Override
    public void call(byte[] command) {
        byte[] unused =
                HAS_CALL ? proposer.call(command) : proposer.propose(command).join();
    }

    @Override
    public void close() {
        BalsaGroup.close(members);
    }
}
