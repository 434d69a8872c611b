package io.balsa.server.command.status;

import io.balsa.raft.port.ClusterHealth;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.ClusterStatus;
import io.balsa.server.command.connection.OperatorCommand;
import io.balsa.server.json.HealthJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code health}: says whether the cluster works, for scripts. */
@Command(
        name = "health",
        description = {
            "Check the cluster's health and report its failure tolerance.",
            "A cluster is healthy if it has a leader and every voter responds, reaches all other "
                    + "voters, is neither hung nor corrupt, could restart, lags by at most 3 seconds and 10,000 "
                    + "entries, and has a complete copy of the eventually consistent maps. "
                    + "Exit codes: 0 healthy, 101 unhealthy, 98 no leader, 90 no node responds.",
            "For hosts of an application's RaftGroups, check all groups, unless --group selects one."
        })
public final class HealthCommand extends OperatorCommand {
    private static final Duration POLL = Duration.ofMillis(250);

    @Option(
            names = {"--survives", "--failure-tolerance"},
            paramLabel = "N",
            description = "Instead of requiring every voter, require that the cluster can tolerate N more node "
                    + "failures.")
    private Integer survives;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "0s",
            description = "How long to wait for the cluster to become healthy. Default: check once.")
    private Duration wait;

    @Override
    public Integer call() {
        if (survives != null && survives < 0) {
            throw new CommandFailure(ExitCode.USAGE, "--survives: must be at least 0, not " + survives);
        }
        OptionalInt failures = survives == null ? OptionalInt.empty() : OptionalInt.of(survives);
        long endNanos = System.nanoTime() + wait.toNanos();
        ClusterStatus view =
                ClusterStatus.await(cluster, wait, now -> now.health().isHealthy(failures) || now.isDenied());
        if (cluster.lacksGroup()) {
            GroupTable groups = GroupTable.ask(cluster, view.answers(), true);
            while (!groups.isHealthy(failures) && endNanos - System.nanoTime() > POLL.toNanos()) {
                LockSupport.parkNanos(POLL.toNanos());
                groups = GroupTable.ask(cluster, ClusterStatus.askAll(cluster).answers(), true);
            }
            groups.printHealth(output, failures);
            return ExitCode.OK.code();
        }
        ClusterHealth health = view.health();
        output.print(HealthJson.of(health, failures), lines(health, failures));
        view.requireHealth(failures);
        return ExitCode.OK.code();
    }

    /** Standard error has the verdict if the command fails. */
    private static List<String> lines(ClusterHealth health, OptionalInt failures) {
        List<String> lines = new ArrayList<>();
        if (health.isHealthy(failures)) {
            lines.add(health.summary(failures));
        }
        Stream.concat(health.problems().stream(), health.warnings().stream()).forEach(lines::add);
        return lines;
    }
}
