package io.balsa.server.demo;

import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.terminal.Terminal;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code balsa demo}: shows locks at work while the leader is killed twice. It leaves no process and no file. */
@Command(
        name = "demo",
        description = {
            "Show in about a minute that locks survive leader failures.",
            "Starts three node processes on loopback. Clients use one lock to guard a counter in a file "
                    + "while the leader is killed twice with SIGKILL. The demo then verifies that no update was "
                    + "lost. All files are in a temporary directory, which is deleted on exit."
        })
@Subcommands(value = "cap", classes = PartitionDemoCommand.class)
public final class DemoCommand implements Callable<Integer> {
    private static final int MIN_SECONDS = 15;
    private static final int MAX_SECONDS = 600;
    private static final int MAX_WORKERS = 64;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "40",
            description = "How long the clients run, 15 to 600 seconds. Default: ${DEFAULT-VALUE}.")
    private int seconds;

    @Option(
            names = "--workers",
            paramLabel = "N",
            defaultValue = "8",
            description = "Number of clients that contend for the lock, 1 to 64. Default: ${DEFAULT-VALUE}.")
    private int workers;

    @Override
    public Integer call() throws IOException, InterruptedException {
        check("--seconds", seconds, MIN_SECONDS, MAX_SECONDS);
        check("--workers", workers, 1, MAX_WORKERS);
        Terminal terminal = Terminal.ofThisProcess();
        return DemoProcesses.run(terminal, "All checks passed. The files of the nodes are deleted.", processes -> {
            try (NodeProbe probe = new NodeProbe()) {
                return new Demo(
                                new DemoCluster(processes, probe),
                                processes,
                                terminal,
                                workers,
                                Duration.ofSeconds(seconds))
                        .run();
            }
        });
    }

    private void check(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw new ParameterException(
                    spec.commandLine(), option + " is from " + min + " to " + max + ", not " + value);
        }
    }
}
