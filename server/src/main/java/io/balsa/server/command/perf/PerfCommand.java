package io.balsa.server.command.perf;

import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.connection.ClusterCommand;
import io.balsa.server.command.connection.ClusterStatus;
import io.balsa.server.command.perf.PerfClients.Kind;
import io.balsa.server.command.shared.Signals;
import io.balsa.server.json.JsonObject;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code perf}: measures a running cluster. */
@Command(
        name = "perf",
        description = {
            "Measure the throughput and latency of a running cluster.",
            "Sends locks, puts, reads and registrations at a fixed rate, one operation after the other, and names "
                    + "slow disks and links. Latency counts from when a request was due.",
            "The default load is safe in production. All that it writes is ephemeral, and expires even if the "
                    + "command is killed. Exits with 86 if requests failed or the rate was not reached."
        })
public final class PerfCommand extends ClusterCommand {
    private static final int MAX_RATE = 1_000_000;
    private static final int MAX_CLIENTS = 256;

    private static final Duration MAX_WARM_UP = Duration.ofSeconds(5);

    /** The share of {@code --rate} that counts as reached. */
    private static final double MIN_SHARE_OF_RATE = 0.9;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "100",
            description = "Operations per second, for all clients together. Default: ${DEFAULT-VALUE}.")
    private int rate;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "4",
            description = "Number of sessions, each with its own connections. Default: ${DEFAULT-VALUE}.")
    private int clientCount;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "40s",
            description =
                    "Time to measure, divided among the operations. Warm-up adds up to a tenth. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--operations",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "lock,put,read,register",
            description = "What to measure. Default: ${DEFAULT-VALUE}.")
    private Set<Kind> kinds = new LinkedHashSet<>();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            defaultValue = "balsa-perf/",
            description =
                    "Prefix of its keys, locks and service; each run appends a random ID. Default: ${DEFAULT-VALUE}.")
    private String prefix;

    private final Map<Kind, PerfLoad.Result> results = new LinkedHashMap<>();
    private final PerfNodes nodes = new PerfNodes();
    private volatile Optional<Signals.Signal> stoppedBy = Optional.empty();
    private volatile boolean isWriting;
    private volatile boolean isFinished;

    @SuppressWarnings("try") // the resource is only used by being open
    @Override
    public Integer call() {
        requireRange("--rate", rate, MAX_RATE);
        requireRange("--clients", clientCount, MAX_CLIENTS);
        Cluster.positive("--duration", duration);
        if (kinds.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--operations: name at least one of " + List.of(Kind.values()));
        }
        String ownPrefix = prefix + HexFormat.of().toHexDigits(new SecureRandom().nextLong()) + "/";
        try (PerfClients clients = new PerfClients(ownPrefix)) {
            for (int i = 0; i < clientCount; i++) {
                clients.add(cluster.connect());
            }
            kinds.forEach(clients::prepare);
            try (Signals signals = Signals.handle(signal -> stoppedBy = Optional.of(signal))) {
                output.note("measuring " + rate + " operations per second for " + Durations.text(duration) + ", under "
                        + ownPrefix);
                measureAll(clients);
            }
            return report(ownPrefix);
        }
    }

    private static void requireRange(String option, int value, int max) {
        if (value < 1 || value > max) {
            throw new CommandFailure(ExitCode.USAGE, option + ": must be between 1 and " + max + ", not " + value);
        }
    }

    private void measureAll(PerfClients clients) {
        CompletableFuture<Void> sampling =
                CompletableFuture.runAsync(this::sampleNodes, task -> DaemonThreads.create("balsa-perf-nodes", task)
                        .start());
        try {
            Duration each = duration.dividedBy(kinds.size());
            Duration warmUp = Collections.min(List.of(each.dividedBy(10), MAX_WARM_UP));
            for (Kind kind : kinds) {
                run(clients, kind, warmUp, kind + " (warm-up)");
                if (stoppedBy.isPresent()) {
                    break;
                }
                isWriting = kind != Kind.READ;
                results.put(kind, run(clients, kind, each, kind.toString()));
            }
        } finally {
            isFinished = true;
        }
        sampling.join();
    }

    private void sampleNodes() {
        // The limit only has to outlast the run.
        ClusterStatus.await(cluster, duration.multipliedBy(2).plusHours(1), view -> {
            nodes.sample(view, isWriting);
            return isFinished;
        });
    }

    private PerfLoad.Result run(PerfClients clients, Kind kind, Duration time, String label) {
        return new PerfLoad(rate, time, System::nanoTime, LockSupport::parkNanos)
                .run(
                        responded -> clients.start(kind, responded),
                        () -> stoppedBy.isPresent(),
                        soFar -> output.note(label + ": " + PerfReport.progress(soFar)));
    }

    private int report(String ownPrefix) {
        List<String> failures = failures();
        PerfReport report = new PerfReport(results, nodes.nodes(), nodes.warnings());
        output.print(
                new JsonObject()
                        .with("passed", failures.isEmpty())
                        .with("rate", rate)
                        .with("clients", clientCount)
                        .with("durationMillis", duration.toMillis())
                        .with("prefix", ownPrefix)
                        .withAll(report.json())
                        .with("failures", failures),
                report.lines());
        failures.forEach(output::note);
        return stoppedBy
                .map(Signals.Signal::exitCode)
                .orElse((failures.isEmpty() ? ExitCode.OK : ExitCode.CHECK_FAILED).code());
    }

    private List<String> failures() {
        List<String> failures = new ArrayList<>();
        results.forEach((kind, result) -> {
            if (result.firstFailure().isPresent()) {
                failures.add(kind + ": " + result.failed() + " failed, the first with: "
                        + result.firstFailure().get().getMessage());
            } else if (stoppedBy.isEmpty() && result.perSecond() < MIN_SHARE_OF_RATE * rate) {
                failures.add(
                        kind + ": reached " + Math.round(result.perSecond()) + " of " + rate
                                + " per second; the cluster or this host is saturated, or --duration is too short for the latency");
            }
        });
        stoppedBy.ifPresent(signal -> failures.add("stopped early by SIG" + signal.name()));
        return failures;
    }
}
