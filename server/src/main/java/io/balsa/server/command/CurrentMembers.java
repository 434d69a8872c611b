package io.balsa.server.command;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.Role;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.CommandFailure;
import io.balsa.server.ExitCode;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Asks for the members among which a command looks up a name. They must be the leader's: another node may still list a former replica of that
 * name, whose removal would succeed and change nothing.
 */
final class CurrentMembers {
    private CurrentMembers() {}

    /**
     * Waits for the leader of a group, and otherwise only for one that a node knows of.
     *
     * @return empty if no node responds
     * @throws CommandFailure if that leader does not respond within the user's timeout
     */
    static Optional<Configuration> ask(Cluster cluster) {
        return ask(
                patience -> ClusterStatus.ask(cluster, patience),
                !cluster.group().isEmpty(),
                cluster.timeout());
    }

    /** @param round asks the nodes, and waits for each at most the given time */
    static Optional<Configuration> ask(Function<Duration, ClusterStatus> round, boolean isGroup, Duration timeout) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        // A round lasts as long as its slowest node, so a frozen one must not use up the timeout.
        Duration patience = ClusterStatus.SHORT;
        while (true) {
            ClusterStatus view = round.apply(patience);
            Optional<NodeStatus> best = view.best();
            if (best.filter(status -> status.role() == Role.LEADER).isPresent()
                    || (!isGroup && view.leader().isEmpty())) {
                return best.map(NodeStatus::configuration);
            }
            if (view.isDenied()) {
                view.requireAnyAnswer();
                return best.map(NodeStatus::configuration);
            }
            Duration remaining = Duration.ofNanos(endNanos - System.nanoTime());
            if (remaining.isNegative() || remaining.isZero()) {
                view.requireAnyAnswer();
                throw new CommandFailure(
                        ExitCode.NOT_APPLIED,
                        "no leader has responded in time, so nothing was changed; `balsa status` shows which nodes are down");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ClusterStatus.PAUSE_MILLIS));
            patience = Collections.max(
                    List.of(ClusterStatus.SHORT, Collections.min(List.of(patience.multipliedBy(2), remaining))));
        }
    }
}
