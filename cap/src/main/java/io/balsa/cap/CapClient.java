package io.balsa.cap;

import io.balsa.cap.internal.client.CapRequester;
import io.balsa.cap.map.registry.RegistryOptions;
import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.tls.TlsOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and writes maps and services with the strategy {@code ap} at the nodes of a cluster, for example those of {@code balsa serve}. One
 * node that can be reached is enough, also without a quorum. The client asks the nodes in their order, and stays with the first that
 * answers. It also learns the other members, and uses them only until a node that it was given responds again.
 *
 * <p>Futures fail with a {@link io.balsa.raft.client.RequestException}: {@link NotAppliedException} if the request changed nothing, {@link
 * OutcomeUnknownException} if that is unknown; then the request may be repeated. An {@link AccessDeniedException} says that the user has no
 * right to do this, or that the credentials are wrong. Thread-safe. Futures complete on network threads, where
 * continuations must not block.
 */
public final class CapClient implements AutoCloseable {
    private final CapRequester requester;

    CapClient(CapRequester requester) {
        this.requester = requester;
    }

    /**
     * Makes a client. It connects with the first request, and briefly before that to learn the members.
     *
     * @param addresses where nodes accept clients: {@code host:port}, separated by commas
     * @param requestTimeout how long a node may take to answer. To find a node that can be reached may take as long again
     * @throws IllegalArgumentException if an address is invalid
     */
    public static CapClient connect(String addresses, Duration requestTimeout) {
        return connect(addresses, requestTimeout, Optional.empty());
    }

    /**
     * Makes a client, like {@link #connect(String, Duration)}.
     *
     * @param tls for encrypted connections; empty for plain text
     * @throws IllegalArgumentException if an address is invalid, or a file of the certificates can't be used
     */
    public static CapClient connect(String addresses, Duration requestTimeout, Optional<TlsOptions> tls) {
        return connect(addresses, requestTimeout, tls, Optional.empty());
    }

    /**
     * Makes a client for a user, like {@link #connect(String, Duration)}.
     *
     * @param tls for encrypted connections; empty for plain text
     * @param credentials prove the user. Without TLS, they are sent only to nodes at a loopback address. Empty for a client without a name
     * @throws IllegalArgumentException if an address is invalid, or a file of the certificates can't be used
     */
    public static CapClient connect(
            String addresses, Duration requestTimeout, Optional<TlsOptions> tls, Optional<Credentials> credentials) {
        return connect(addresses, requestTimeout, tls, credentials, "");
    }

    /**
     * Makes a client of one cluster, like {@link #connect(String, Duration, Optional, Optional)}.
     *
     * @param clusterId nodes of other clusters get no request. Empty accepts any cluster
     */
    public static CapClient connect(
            String addresses,
            Duration requestTimeout,
            Optional<TlsOptions> tls,
            Optional<Credentials> credentials,
            String clusterId) {
        return new CapClient(CapRequester.connect(addresses, requestTimeout, tls, credentials, clusterId));
    }

    /** Ends the connections. Requests that wait fail. */
    @Override
    public void close() {
        requester.close();
    }

    // ---- maps ------------------------------------------------------------------------------------------------------

    /**
     * Reads a key.
     *
     * @return no value if the key is not there. Several values if they were written concurrently and {@code data_merge_strategy} is
     *     {@code version_vector}, which keeps them all until the next write
     */
    public CompletableFuture<List<byte[]>> get(String map, String key) {
        return requester.get(map, key);
    }

    /** Writes a key. */
    public CompletableFuture<Void> put(String map, String key, byte[] value) {
        return requester.put(map, key, value);
    }

    /** Removes a key, whether it is there or not. */
    public CompletableFuture<Void> remove(String map, String key) {
        return requester.remove(map, key);
    }

    /** Reads all keys of a map, with their values as in {@link #get}. Writes that are made meanwhile may be missing. */
    public CompletableFuture<Map<String, List<byte[]>>> entries(String map) {
        return requester.entries(map);
    }

    // ---- services --------------------------------------------------------------------------------------------------

    /**
     * The registry of the services with the strategy {@code ap}, for {@link io.balsa.discovery.RegistryDiscovery#over}. Closing it leaves
     * this client open.
     */
    public RegistryBackend registry() {
        return registry(RegistryOptions.DEFAULT.ttl());
    }

    /**
     * The same registry for instances that end after another time without heartbeats than 15 s. If their node ends, they are hidden after
     * 15 s all the same, until another node hears them.
     *
     * @param ttl from 1 s to 24 h. Nodes of a version that does not know it take 15 s
     * @throws IllegalArgumentException if the time is out of these bounds
     */
    public RegistryBackend registry(Duration ttl) {
        return requester.registry(ttl);
    }

    /**
     * Whether a service needs no quorum, and whether the replicated log keeps it.
     *
     * @param isAvailable whether {@link #registry} has it
     * @param isConsistent whether a session has it
     */
    public record ServiceStrategies(boolean isAvailable, boolean isConsistent) {}

    /**
     * Asks which strategy a service has. The replicated log keeps all services if no node that answers has a section {@code cap}. Only the
     * configuration of the nodes decides: while none of them answers, the client asks again, and fails after the request timeout.
     *
     * @param service empty for all services, which can have both
     */
    public CompletableFuture<ServiceStrategies> strategiesOf(String service) {
        return requester.strategiesOf(service, ServiceStrategies::new);
    }
}
