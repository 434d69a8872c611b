package io.balsa.server.command.connection;

import io.balsa.server.command.shared.Output;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/**
 * A command that asks a cluster and prints what it answers. Short commands are methods instead; see
 * {@code UserCommand}.
 */
public abstract class ClusterCommand implements Callable<Integer> {
    @Mixin
    protected Cluster cluster;

    @Mixin
    protected Output output;
}
