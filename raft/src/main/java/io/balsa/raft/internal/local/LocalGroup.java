package io.balsa.raft.internal.local;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.group.settings.NodeBuilderAccess;
import io.balsa.raft.port.NodeStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The members of a group in this JVM, which replicates the state of an application. For tests; {@code balsa-testing} has them as {@code TestGroup}.
 * Thread-safe.
 *
 * @param <M> the type of the state
 */
public final class LocalGroup<M> extends LocalNodes<RaftGroup<M>> {
    private final Function<RaftGroup.Builder<Void>, RaftGroup.Builder<M>> description;

    private LocalGroup(
            int size, Function<RaftGroup.Builder<Void>, RaftGroup.Builder<M>> description, Consumer<String> story) {
        super(size, story);
        this.description = description;
    }

    /**
     * Starts a group.
     *
     * @param description gives each member its state, and perhaps other options
     * @param story gets what happens to the members, in words
     */
    public static <M> LocalGroup<M> start(
            int size, Function<RaftGroup.Builder<Void>, RaftGroup.Builder<M>> description, Consumer<String> story) {
        return started(() -> new LocalGroup<>(size, description, story));
    }

    @Override
    protected RaftGroup<M> start(Place place, Map<String, String> members) {
        RaftGroup.Builder<M> builder = description.apply(
                RaftGroup.builder(place.id()).options(options -> options.heartbeatInterval(HEARTBEAT_INTERVAL)
                        .electionTimeout(ELECTION_TIMEOUT)
                        .handoverTimeout(Duration.ZERO)));
        NodeSettings settings = NodeBuilderAccess.settingsOf(builder);
        settings.keepIn(place::memory);
        settings.clock = place.clock();
        settings.transport = transport -> new CutTransport(transport, isCutFrom(place));
        members.forEach(builder::member);
        RaftGroup<M> member = builder.start();
        member.onLeaderChange(leader -> roleChanged(place.id(), leader.equals(Optional.of(member.id()))));
        return member;
    }

    @Override
    protected NodeStatus statusOf(RaftGroup<M> member) {
        return member.status();
    }

    @Override
    protected void awaitReady(RaftGroup<M> member, Duration timeout) {
        member.awaitReady(timeout);
    }

    @Override
    protected void close(RaftGroup<M> member) {
        member.close();
    }
}
