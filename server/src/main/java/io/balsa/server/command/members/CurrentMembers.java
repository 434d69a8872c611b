package io.balsa.server.command.members;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.connection.ClusterStatus;
import io.balsa.server.command.connection.LeaderReport;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Asks for the members among which a command looks up a name. They must be the leader's: another node may still list a former replica of that
 * name, whose removal would succeed and change nothing.
 */
final class CurrentMembers {
    private CurrentMembers() {}

    /**
     * Waits for the leader, which may respond through another node, as it does to the change.
     *
     * @return empty if the nodes deny the user, which the change then reports
     * @throws CommandFailure if no leader responds within the user's timeout
     */
    static Optional<Configuration> ask(Cluster cluster) {
        return ask(wait -> ClusterStatus.ask(cluster, wait, CurrentMembers::withLeader), cluster.timeout());
    }

    /** @param round asks the nodes, and waits for each at most the given time */
    static Optional<Configuration> ask(Function<Duration, ClusterStatus> round, Duration timeout) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        // A round lasts as long as its slowest node, so a frozen one must not use up the timeout.
        Duration wait = ClusterStatus.SHORT;
        while (true) {
            // A leader that is elected just before the deadline shows only in a round that begins after it.
            boolean isLast = endNanos - System.nanoTime() <= 0;
            ClusterStatus view = round.apply(wait);
            Optional<NodeStatus> leader = leaderIn(view);
            if (leader.isPresent() || view.isDenied()) {
                return leader.or(view::best).map(NodeStatus::configuration);
            }
            if (isLast) {
                throw noLeader(view);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ClusterStatus.PAUSE_MILLIS));
            Duration remaining = Duration.ofNanos(endNanos - System.nanoTime());
            wait = Collections.max(
                    List.of(ClusterStatus.SHORT, Collections.min(List.of(wait.multipliedBy(2), remaining))));
        }
    }

    /** If the leader has not responded, asks the nodes that have to forward the request to it. */
    static ClusterStatus withLeader(ClusterStatus view, Function<HostAndPort, RaftService> nodes) {
        if (leaderIn(view).isPresent()) {
            return view;
        }
        for (ClusterStatus.Answer answer : view.answers()) {
            Optional<LeaderReport> report = answer.status()
                    .filter(view::isInThisCluster)
                    .flatMap(via ->
                            LeaderReport.ask(via.id(), nodes.apply(answer.address()), Set.of(), System.nanoTime()));
            if (report.isPresent()) {
                return new ClusterStatus(view.answers(), report);
            }
        }
        return view;
    }

    private static Optional<NodeStatus> leaderIn(ClusterStatus view) {
        Optional<NodeStatus> direct = view.best().filter(status -> status.role() == Role.LEADER);
        return view.report().map(LeaderReport::leader).or(() -> direct);
    }

    private static CommandFailure noLeader(ClusterStatus view) {
        String failures = view.answers().stream()
                .filter(answer -> answer.status().isEmpty())
                .map(answer -> answer.failure() + "; ")
                .collect(Collectors.joining());
        return new CommandFailure(
                ExitCode.NOT_APPLIED,
                "no leader has responded in time, so nothing was changed; " + failures
                        + "`balsa status` shows which nodes are down");
    }
}
