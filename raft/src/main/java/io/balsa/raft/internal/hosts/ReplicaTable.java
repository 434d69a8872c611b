package io.balsa.raft.internal.hosts;

import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.group.GroupAssembly;
import io.balsa.raft.internal.group.settings.GroupSettings;
import io.balsa.raft.internal.hosts.catalog.CatalogHost;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.platform.pools.QueuingPool;
import io.balsa.raft.internal.port.DaemonThreads;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The replicas of a host that are starting, run or have failed to start. It also closes them. Thread-safe.
 *
 * @param <G> what the application gets for a replica that runs
 */
final class ReplicaTable<G> {
    private static final Log LOG = Log.of(ReplicaTable.class);

    private static final long IDLE_SECONDS = 10;
    private static final int MAX_CLOSING = 32;
    private static final long CLOSE_SECONDS = 60;

    /** The name of the node among the parts of a replica. */
    static final String NODE = "node";

    private final GroupSettings description;
    private final Map<String, Member<G>> groups = new ConcurrentHashMap<>();

    /** Why a replica that the host starts by itself has failed to start. */
    private final Map<String, Throwable> failures = new ConcurrentHashMap<>();

    private volatile boolean isClosed;

    /** This host's replica of a group, from the beginning of its start to the end of its close. */
    static final class Member<G> {
        final OpenParts parts;

        /** Completes, always normally, when the start has succeeded or failed. */
        final CompletableFuture<Optional<Started<G>>> start = new CompletableFuture<>();

        Member(OpenParts parts) {
            this.parts = parts;
        }

        Optional<Started<G>> started() {
            return start.getNow(Optional.empty());
        }
    }

    record Started<G>(G group, RaftNode node, GroupAssembly<?> assembly, Class<?> stateType) {}

    ReplicaTable(GroupSettings description) {
        this.description = description;
    }

    /** Registers a replica whose start begins. */
    Member<G> add(String group) {
        Member<G> member = new Member<>(new OpenParts(description.nameOf(group)));
        if (groups.putIfAbsent(group, member) != null) {
            throw new IllegalArgumentException("node " + description.id + " has already started group '" + group + "'");
        }
        return member;
    }

    /** Null if the group has no replica that is starting or runs. */
    Member<G> get(String group) {
        return groups.get(group);
    }

    boolean has(String group) {
        return groups.containsKey(group);
    }

    /** Makes all later starts fail. */
    void markClosed() {
        isClosed = true;
    }

    boolean isClosed() {
        return isClosed;
    }

    void noteFailure(String group, Throwable failure) {
        failures.put(group, failure);
    }

    void forgetFailure(String group) {
        failures.remove(group);
    }

    Optional<String> startFailure(String group) {
        return Optional.ofNullable(failures.get(group)).map(Throwable::toString);
    }

    /** A number that grows whenever the log of any group grows. */
    long lastIndexes() {
        return groups.values().stream()
                .flatMap(member -> member.started().stream())
                .mapToLong(started -> started.node().status().lastIndex())
                .sum();
    }

    boolean isStarting(String group) {
        Member<G> member = groups.get(group);
        return member != null && !member.start.isDone();
    }

    boolean hasBootstrapped(String group) {
        return running(group)
                .filter(replica -> replica.node().status().exclusion().isEmpty())
                .isPresent();
    }

    Optional<CatalogHost.Running> running(String group) {
        return Optional.ofNullable(groups.get(group))
                .flatMap(Member::started)
                .map(started -> new CatalogHost.Running(
                        started.node(), started.assembly().appliedMembers()));
    }

    Optional<G> group(String group, Class<?> stateType) {
        Optional<Started<G>> started = Optional.ofNullable(groups.get(group)).flatMap(Member::started);
        Throwable failure = failures.get(group);
        if (started.isEmpty() && failure != null) {
            throw new IllegalStateException(description.nameOf(group) + " has failed to start: " + failure, failure);
        }
        if (started.isPresent() && !stateType.isAssignableFrom(started.get().stateType())) {
            throw new IllegalArgumentException("the state of group '" + group + "' is a "
                    + started.get().stateType().getName() + ", not a " + stateType.getName());
        }
        return started.map(Started::group);
    }

    /** The replicas that have failed to start, halted or diverged, in the order of their names. */
    Collection<String> problems() {
        Map<String, String> failed = new TreeMap<>();
        groups.forEach((group, member) -> member.started()
                .flatMap(started -> started.assembly().divergenceProblem())
                .ifPresent(problem -> failed.put(group, problem)));
        failures.forEach((group, why) -> failed.put(group, description.nameOf(group) + " has failed to start: " + why));
        groups.forEach((group, member) -> member.started()
                .map(started -> started.node().halted())
                .filter(CompletableFuture::isCompletedExceptionally)
                .map(halted -> halted.handle((never, why) -> why).join())
                .ifPresent(why -> failed.put(group, description.nameOf(group) + " has halted: " + why.getMessage())));
        return failed.values();
    }

    void end(String group, Member<G> member) {
        Uninterrupted.close(() -> Log.runInGroup(group, member.parts::close));
        // Only now may the group start again: until here its directory was locked.
        groups.remove(group, member);
    }

    private void handOver(String group, Member<G> member) {
        member.started().ifPresent(any -> Log.runInGroup(group, () -> member.parts.closeAfter(NODE)));
    }

    /** Runs an action for many groups at the same time. Returns false if it has stopped waiting. */
    boolean forEach(Set<String> those, int threads, long seconds, Consumer<String> action) {
        ExecutorService pool = new QueuingPool(
                threads,
                Duration.ofSeconds(IDLE_SECONDS),
                new LinkedBlockingQueue<>(),
                DaemonThreads.named("balsa-replicas-" + description.id));
        those.forEach(group -> pool.execute(() -> action.accept(group)));
        pool.shutdown();
        return Uninterrupted.awaitTermination(pool, TimeUnit.SECONDS.toNanos(seconds));
    }

    /** Ends all groups at once, since each leader waits for its successor. All hand over before any snapshot. */
    void endAll() {
        Map<String, Member<G>> all = Map.copyOf(groups);
        all.values().forEach(member -> member.started().map(Started::assembly).ifPresent(GroupAssembly::beginToClose));
        forEach(all.keySet(), MAX_CLOSING, CLOSE_SECONDS, group -> handOver(group, all.get(group)));
        if (!forEach(all.keySet(), MAX_CLOSING, CLOSE_SECONDS, group -> end(group, all.get(group)))) {
            LOG.warn("node {}: groups {} did not close in time", description.id, groups.keySet());
        }
    }
}
