package io.balsa.server.command.connection;

import io.balsa.server.command.shared.Output;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** Like {@link ClusterCommand}, for a command that works for an application's groups too. */
public abstract class OperatorCommand implements Callable<Integer> {
    @Mixin
    protected ClusterOrGroup cluster;

    @Mixin
    protected Output output;
}
