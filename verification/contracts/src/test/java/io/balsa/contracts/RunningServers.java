package io.balsa.contracts;

import io.balsa.backends.internal.consul.ConsulServer;
import io.balsa.backends.internal.zookeeper.ZooKeeperEnsemble;
import java.util.List;

/** Servers that other tests use too, as the suites want them. */
public final class RunningServers implements Servers {
    private final List<Integer> ports;
    private final Runnable killing;
    private final Runnable starting;
    private final Runnable closing;

    public RunningServers(List<Integer> ports, Runnable killing, Runnable starting, Runnable closing) {
        this.ports = ports;
        this.killing = killing;
        this.starting = starting;
        this.closing = closing;
    }

    public static Servers of(ConsulServer server) {
        return new RunningServers(server.ports(), server::kill, server::start, server::close);
    }

    public static Servers of(ZooKeeperEnsemble ensemble) {
        return new RunningServers(ensemble.ports(), ensemble::kill, ensemble::start, ensemble::close);
    }

    @Override
    public List<Integer> ports() {
        return ports;
    }

    @Override
    public void kill() {
        killing.run();
    }

    @Override
    public void start() {
        starting.run();
    }

    @Override
    public void close() {
        closing.run();
    }
}
