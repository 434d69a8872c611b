package io.balsa.discovery.balance;

import io.balsa.discovery.ServiceDiscovery;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.Timer;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/**
 * Chooses an instance of one service for each call. A watch keeps its list of instances up to date, so a choice needs no request.
 * It takes well below a microsecond for any number of instances.
 *
 * <p>An instance gets calls in proportion to its {@linkplain ServiceInstance#weight() weight}, by a
 * {@link LoadBalancingStrategy}. These instances get no calls:
 *
 * <ul>
 *   <li>instances of weight 0, and those that the {@link InstanceFilter} excludes;
 *   <li>unhealthy instances, unless fewer than half of the instances are healthy. Then the unhealthy ones get calls too, because
 *       the health check may be wrong, and the others could not handle all calls. {@link InstanceFilter#withHealthyOnly} turns that off;
 *   <li>instances that failed several calls in a row, for some time; see {@link EjectionConfig}.
 * </ul>
 *
 * <p>New instances get fewer calls at first, and instances in the caller's zone can be preferred; see {@link LoadBalancerConfig}.
 *
 * <p>While the registry can't be reached or refuses the watch, the last known instances are used. Thread-safe. Use one object for
 * each service and process, because each balancer counts only its own open and failed calls.
 *
 * <p>A change to one instance takes effect immediately, at a cost that does not grow with their number. From 256 instances on,
 * a new one first gets its share of the calls at random. The exact order, slow start and zone balance catch up within 2 ms per
 * instance.
 */
public final class LoadBalancer implements AutoCloseable {
    /** The timer of all balancers in this process. Its thread ends when it is idle. */
    private static final Timer TIMER = new ThreadTimer("balsa-load-balancer");

    /** Shared by all {@link ServiceClient}s over this balancer. */
    final ZoneFailures zoneFailures = new ZoneFailures();

    private final String service;
    private final Pool pool;
    /** Null for a fixed list. */
    private final PoolUpdater updater;

    private LoadBalancer(String service, Pool pool, PoolUpdater updater) {
        this.service = service;
        this.pool = pool;
        this.updater = updater;
    }

    /**
     * Balances over the instances of a service. Returns at once; the first choice waits for the registry's answer.
     *
     * @throws RequestException if the discovery is closed
     */
    public static LoadBalancer watching(ServiceDiscovery discovery, String service, LoadBalancerConfig config) {
        return watching(discovery, service, config, InstanceFilter.any());
    }

    /** Like {@link #watching(ServiceDiscovery, String, LoadBalancerConfig)}, over the instances that match a filter. */
    public static LoadBalancer watching(
            ServiceDiscovery discovery, String service, LoadBalancerConfig config, InstanceFilter filter) {
        return watching(discovery, service, config, filter, TIMER, () -> ThreadLocalRandom.current()
                .nextLong());
    }

    static LoadBalancer watching(
            ServiceDiscovery discovery,
            String service,
            LoadBalancerConfig config,
            InstanceFilter filter,
            Timer timer,
            LongSupplier random) {
        Pool pool = new Pool(service, config, filter, timer, random);
        return new LoadBalancer(service, pool, PoolUpdater.begin(discovery, service, pool, timer));
    }

    /** Balances over a fixed list of instances, without a registry. */
    public static LoadBalancer among(String service, Collection<ServiceInstance> instances, LoadBalancerConfig config) {
        return among(service, instances, config, InstanceFilter.any());
    }

    /** Balances over the instances of a fixed list that match a filter. */
    public static LoadBalancer among(
            String service, Collection<ServiceInstance> instances, LoadBalancerConfig config, InstanceFilter filter) {
        Pool pool = new Pool(service, config, filter, TIMER, () -> ThreadLocalRandom.current()
                .nextLong());
        pool.list(instances);
        return new LoadBalancer(service, pool, null);
    }

    /** Chooses an instance for a call without a key. */
    public Call choose() {
        return choose(CallRequest.any());
    }

    /**
     * Chooses an instance. The first choice waits until the instances are known, within the request timeout of the registry.
     *
     * @return close it when the call is over
     * @throws NoInstanceException if the service has no instance for the call
     * @throws RequestException if the instances are not known yet and the registry can't be reached, or this is closed
     * @throws IllegalArgumentException if the strategy needs a key and the request has none
     */
    public Call choose(CallRequest request) {
        return new Call(begin(request));
    }

    /** Separate from the creation of the {@link Call}, so that the compiler can avoid that allocation. */
    private Member begin(CallRequest request) {
        Candidates known = pool.candidates();
        Member member = (known == null ? first() : known).choose(request);
        member.begin();
        return member;
    }

    private Candidates first() {
        while (true) {
            updater.await();
            Candidates known = pool.candidates();
            if (known != null) {
                return known;
            }
        }
    }

    /** See {@link Pool#callable}. */
    List<Member> callable() {
        return pool.callable();
    }

    /** Completes when {@link #choose} no longer waits. */
    CompletableFuture<Void> ready() {
        return pool.candidates() == null ? updater.awaitAsync() : CompletableFuture.completedFuture(null);
    }

    /** The name of the service. */
    public String service() {
        return service;
    }

    /** Ends the watch. The discovery stays open, and open calls may continue. */
    @Override
    public void close() {
        pool.close();
        if (updater != null) {
            updater.close();
        }
    }
}
