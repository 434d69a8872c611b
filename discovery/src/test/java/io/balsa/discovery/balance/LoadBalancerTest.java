package io.balsa.discovery.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.FakeRegistry;
import io.balsa.discovery.RegistryDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.statemachine.session.ServiceInstance;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Balancing over a registry that changes. */
class LoadBalancerTest {
    private static final CallRequest REQUEST = CallRequest.withKey("customer-1");

    private final FakeRegistry registry = new FakeRegistry(null, Duration.ofSeconds(20));

    @AutoClose
    private final ServiceDiscovery discovery = RegistryDiscovery.over(registry, DiscoveryOptions.defaults());

    private LoadBalancer balancer(LoadBalancingStrategy strategy) {
        return LoadBalancer.watching(
                discovery, Service.NAME, LoadBalancerConfig.defaults().withStrategy(strategy));
    }

    private static String choose(LoadBalancer balancer) {
        try (Call call = balancer.choose(REQUEST)) {
            return call.instance().id();
        }
    }

    @Test
    void choicesFollowTheRegistry() {
        discovery.register(Service.instance("i0"));
        try (LoadBalancer balancer = balancer(LoadBalancingStrategy.ROUND_ROBIN)) {
            assertThat(choose(balancer)).isEqualTo("i0");

            discovery.register(Service.instance("i1"));
            await().until(() -> choose(balancer).equals("i1"));
            discovery.deregister(Service.NAME, "i1");
            discovery.deregister(Service.NAME, "i0");

            await().untilAsserted(() -> assertThatThrownBy(() -> choose(balancer))
                    .isInstanceOf(NoInstanceException.class)
                    .hasMessageContaining("service 'orders' has no instance"));
        }
    }

    @Test
    void theFirstChoiceWaitsForTheList() throws Exception {
        discovery.register(Service.instance("i0"));
        registry.beSilent();
        try (LoadBalancer balancer = balancer(LoadBalancingStrategy.RANDOM)) {
            CompletableFuture<Void> ready = balancer.ready();
            CompletableFuture<String> chosen = CompletableFuture.supplyAsync(() -> choose(balancer));
            assertThat(ready).isNotDone();

            registry.relist();

            assertThat(chosen.get(20, TimeUnit.SECONDS)).isEqualTo("i0");
            ready.get(20, TimeUnit.SECONDS);
            assertThat(balancer.ready()).isDone();
        }
    }

    @Test
    void theLastKnownInstancesGetCallsWhileTheRegistryRefusesTheWatch() {
        discovery.register(Service.instance("i0"));
        ManualTimer timer = new ManualTimer();
        try (LoadBalancer balancer = LoadBalancer.watching(
                discovery, Service.NAME, LoadBalancerConfig.defaults(), InstanceFilter.any(), timer, () -> 0)) {
            assertThat(choose(balancer)).isEqualTo("i0");

            registry.refuseWatches(new NotAppliedException("the token of this client is no longer valid"));
            // The first further watch begins at once, and is refused.
            await().until(() -> timer.tasks() == 1);
            assertThat(choose(balancer)).isEqualTo("i0");
            registry.refuseWatches(null);
            discovery.register(Service.instance("i1"));
            timer.pass(Duration.ofSeconds(1));

            await().until(() -> choose(balancer).equals("i1"));
        }
    }

    @Test
    void aClosedDiscoveryOrBalancerSaysSo() {
        discovery.register(Service.instance("i0"));
        LoadBalancer balancer = balancer(LoadBalancingStrategy.ROUND_ROBIN);
        LoadBalancer other = balancer(LoadBalancingStrategy.ROUND_ROBIN);
        choose(balancer);
        choose(other);

        balancer.close();
        discovery.close();

        assertThatThrownBy(() -> choose(balancer))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("load balancer of service 'orders' is closed; open a new one");
        await().untilAsserted(() -> assertThatThrownBy(() -> choose(other))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("service discovery is closed; open a new one"));
    }

    /** The even instances come and go; the odd ones stay. */
    @ParameterizedTest
    @EnumSource
    void choicesGoOnWhileTheListChanges(LoadBalancingStrategy strategy) throws Exception {
        Service service = new Service(LoadBalancerConfig.defaults().withStrategy(strategy));
        service.list(Service.equal(20));
        AtomicBoolean isOver = new AtomicBoolean();
        Phaser begun = new Phaser(3);
        ExecutorService threads = Executors.newFixedThreadPool(2);
        List<Future<?>> callers = IntStream.range(0, 2)
                .<Future<?>>mapToObj(caller -> threads.submit(() -> {
                    try {
                        call(service, 0);
                    } finally {
                        begun.arrive();
                    }
                    for (int i = 1; !isOver.get(); i++) {
                        call(service, i);
                    }
                }))
                .toList();
        threads.shutdown();
        begun.arriveAndAwaitAdvance();

        List<ServiceInstance> odd = IntStream.range(0, 20)
                .filter(i -> i % 2 == 1)
                .mapToObj(i -> Service.instance("i" + i))
                .toList();
        for (int i = 0; i < 50; i++) {
            service.list(i % 2 == 0 ? odd : Service.equal(20));
        }
        service.list(odd);
        Set<String> left = new HashSet<>();
        for (int i = 0; i < 1_000; i++) {
            left.add(service.choose(CallRequest.withKey("customer-" + i)).id());
        }
        isOver.set(true);
        for (Future<?> caller : callers) {
            caller.get(20, TimeUnit.SECONDS);
        }

        assertThat(left).allMatch(id -> id.charAt(id.length() - 1) % 2 == 1);
        for (int i = 0; i < 1_000; i++) {
            assertThat(service.choose(CallRequest.withKey("customer-" + i)).open())
                    .isZero();
        }
    }

    private static void call(Service service, int number) {
        Member member = service.choose(CallRequest.withKey("customer-" + number));
        member.begin();
        try (Call call = new Call(member)) {
            if (number % 7 == 0) {
                call.failed();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aChoiceAllocatesNothing(LoadBalancingStrategy strategy) {
        Service service = new Service(LoadBalancerConfig.defaults().withStrategy(strategy)).list(Service.equal(100));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int choices = 100_000;
        choose(service, 1_000);

        long before = threads.getCurrentThreadAllocatedBytes();
        choose(service, choices);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        // The measurement itself allocates a little.
        assertThat(allocated).isLessThan(choices);
    }

    private static void choose(Service service, int times) {
        for (int i = 0; i < times; i++) {
            Member member = service.choose(REQUEST);
            member.begin();
            member.end();
        }
    }
}
