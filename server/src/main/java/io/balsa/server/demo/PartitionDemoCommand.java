package io.balsa.server.demo;

import io.balsa.server.terminal.Terminal;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code balsa demo cap}: what a cluster answers while its network is cut. Leaves no process and no file behind. */
@Command(
        name = "cap",
        description = {
            "Show in under a minute how a cluster responds during a network partition.",
            "Starts five node processes on loopback and isolates the leader, alone or with one other "
                    + "node. A table shows each node's responses under cp (consistency) and ap (availability). The "
                    + "partition then heals, and the demo verifies that no data was lost and that all nodes "
                    + "converged."
        })
public final class PartitionDemoCommand implements Callable<Integer> {
    private static final int MAX_CUT_OFF = 2;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--cut-off",
            paramLabel = "N",
            defaultValue = "2",
            description = "Number of nodes to isolate, 1 or 2. Default: ${DEFAULT-VALUE}.")
    private int cutOff;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (cutOff < 1 || cutOff > MAX_CUT_OFF) {
            throw new ParameterException(spec.commandLine(), "--cut-off is 1 or 2, not " + cutOff);
        }
        Terminal terminal = Terminal.ofThisProcess();
        return DemoProcesses.run(
                terminal, "Every check holds. docs/reference/cap.md says which of the two to choose.", processes -> {
                    try (PartitionCluster cluster = new PartitionCluster(processes)) {
                        return new PartitionDemo(cluster, terminal, cutOff).run();
                    }
                });
    }
}
