package io.balsa.discovery.consul;

import io.balsa.backends.internal.base.OptionalLibrary;
import io.balsa.backends.internal.consul.ConsulClients;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.RegistryDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import org.kiwiproject.consul.Consul;

/**
 * Service discovery in Consul. The application must declare {@code org.kiwiproject:consul-client}, which is an optional
 * dependency of Balsa.
 *
 * <p>An instance is registered at the client's agent, with a TTL check. Consul's ids are unique within an agent, so the instance
 * {@code o1} of {@code orders} is {@code orders:o1} there. Other users of Consul see the usual fields: tags as {@code Tags}, the
 * weight as {@code Weights}, the version and the other metadata as {@code Meta}. They see a critical check for an unhealthy
 * instance, and a warning for one of unknown status or of weight 0, which Consul does not have. Instances that other tools
 * registered are found too: unhealthy when one of their checks is critical, and at their agent's address if they have none of
 * their own.
 *
 * <p>Guaranteed, while a majority of Consul's servers keeps its data: the servers list each confirmed registration, and each
 * later linearizable read shows it. A silent instance vanishes from all lists here after its time to live
 * ({@link ConsulDiscoveryOptions#ttl}). Other users of Consul see it as critical until its agent forgets it
 * ({@link ConsulDiscoveryOptions#deregisterAfter}). If an agent loses an instance, the next heartbeat registers it again.
 *
 * <p>Not guaranteed: a watch may report changes within some 50 ms as one. An agent that has just started may tell the servers
 * only after half a minute that an instance is silent.
 *
 * <p>Instances in maintenance mode are not listed, nor are those of an agent that Consul considers dead.
 *
 * <p>The same id at several agents is one instance: the one that was registered last, by the clocks of the registering machines.
 * Deregistering it ends the registration at the client's own agent. An instance that only another living agent has can't be
 * deregistered from here. An instance whose process lives comes back with its next heartbeat when another process deregisters it.
 * Processes that register the same id at one agent share its heartbeats: the instance stays as it was registered last until all
 * of them are silent.
 *
 * <p>Limits: {@code Meta} has 64 texts of 512 bytes. Metadata whose keys Consul does not accept, or with long or empty values, is
 * stored there as JSON, which other users of Consul must parse. A service's name must not have {@code //}, begin with a slash, or
 * have {@code .} or {@code ..} between slashes. An agent takes some 50 registrations a second, and a write to its disk for each
 * heartbeat: it is designed for some hundred instances on its machine.
 *
 * <p>Each watched service has a connection and a thread of the client, up to {@value ConsulRequests#WAITING_QUERIES}. Beyond
 * that, changes are seen up to 2 s later. The agent's {@code http_max_conns_per_client}, 200 by default, counts the connections
 * of all processes of a machine. While nothing changes, {@link io.balsa.discovery.InstanceList#age} of a local copy grows to up
 * to 40 s.
 *
 * <p>With access control, the client's token needs {@code service:write} to register, and {@code service:read} and
 * {@code node:read} to find instances. A change without permission fails at once, but a read without permission returns empty
 * lists.
 *
 * <p>Consul has no conditional removal, so a process that exits can remove a concurrent registration of the same id at its
 * agent, until the next heartbeat.
 *
 * <p>Consul ignores case in names. {@code ConsulDiscovery} still keeps {@code Billing} and {@code billing} apart, but rejects a
 * second instance at the same agent that differs only in case.
 *
 * <p>With {@code discard_check_output}, Consul agents do not say why a check is critical. An instance that reported itself
 * unhealthy then stays listed as unhealthy for a day after it has exited.
 */
public final class ConsulDiscovery {
    private static final int IDLE_CONNECTIONS = 32;

    private ConsulDiscovery() {}

    /** Service discovery over a client that stays open, with the defaults of all options. */
    public static ServiceDiscovery on(Consul client) {
        return on(client, ConsulDiscoveryOptions.defaults(), DiscoveryOptions.defaults());
    }

    /** Service discovery over a client that stays open. */
    public static ServiceDiscovery on(Consul client, ConsulDiscoveryOptions options, DiscoveryOptions discovery) {
        return RegistryDiscovery.over(new ConsulRegistry(client, options, () -> {}), discovery);
    }

    /** Like {@link #connect(String, ConsulDiscoveryOptions, DiscoveryOptions)}, with the defaults of both. */
    public static ServiceDiscovery connect(String address) {
        return connect(address, ConsulDiscoveryOptions.defaults(), DiscoveryOptions.defaults());
    }

    /**
     * Service discovery over a client of its own, which is closed with it. The agent need not run yet. For a token, certificates
     * or several agents, create a client and use {@link #on(Consul)}.
     *
     * @param address of the agent: {@code http://127.0.0.1:8500}, {@code https://…}, or host and port alone
     */
    public static ServiceDiscovery connect(String address, ConsulDiscoveryOptions options, DiscoveryOptions discovery) {
        return OptionalLibrary.CONSUL_CLIENT.use(() -> {
            Consul client = ConsulClients.connect(
                    ConsulClients.url(address), options.requestTimeout(), ConsulClients.connections(IDLE_CONNECTIONS));
            return RegistryDiscovery.over(new ConsulRegistry(client, options, client::destroy), discovery);
        });
    }
}
