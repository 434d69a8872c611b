package io.balsa.contracts;

import io.balsa.statemachine.internal.node.CuttableLine;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Servers on this machine, and clients that each reach them through a proxy. The suite cuts and pauses the proxy.
 *
 * @param <C> the type of the clients
 * @param <O> their options
 */
public final class TcpService<C, O> implements TestedService<C, O> {
    static {
        ContractExports.request();
    }

    private final Map<C, CuttableLine> lines = new HashMap<>();
    private final Servers servers;
    private final BiFunction<String, O, C> opening;

    /**
     * Describes a service.
     *
     * @param servers run already
     * @param opening opens a client that connects to the given addresses alone. They are those of its proxy, such as {@code 127.0.0.1:40123}, with
     *     commas between those of several servers
     */
    public TcpService(Servers servers, BiFunction<String, O, C> opening) {
        this.servers = servers;
        this.opening = opening;
    }

    @Override
    public C open(O options) {
        CuttableLine line = new CuttableLine(servers.ports());
        C client = opening.apply(line.address(), options);
        lines.put(client, line);
        return client;
    }

    @Override
    public void cut(C client) {
        lines.get(client).cut();
    }

    @Override
    public void pause(C client) {
        lines.get(client).pause();
    }

    @Override
    public void restore(C client) {
        lines.get(client).restore();
    }

    @Override
    public void kill() {
        servers.kill();
    }

    @Override
    public void start() {
        servers.start();
    }

    @Override
    public void close() {
        servers.close();
        lines.values().forEach(CuttableLine::close);
    }
}
