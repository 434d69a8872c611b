package io.balsa.discovery.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.testrules.TestSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Random lists, failures and times: whatever happens, a right instance is chosen if there is one. */
@Tag("slow")
@Tag("full")
class PoolRandomTest {
    private static final int RUNS = 15;
    private static final int STEPS = 10;
    private static final String[] ZONES = {"", "a", "b", "c"};
    private static final int[] WEIGHTS = {0, 1, 1, 1, 2, 100, ServiceInstance.MAX_WEIGHT};

    @ParameterizedTest
    @EnumSource
    @Tag("random")
    void aRightInstanceIsChosenIfThereIsOne(LoadBalancingStrategy strategy) {
        Random seeds = new Random(TestSeeds.seed());
        for (int i = 0; i < RUNS; i++) {
            long seed = seeds.nextLong();
            try {
                run(strategy, new Random(seed));
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError("with seed " + seed, failure);
            }
        }
    }

    private static final List<ServiceStatus> STATUSES = List.of(ServiceStatus.values());

    private static void run(LoadBalancingStrategy strategy, Random random) {
        LoadBalancerConfig config = LoadBalancerConfig.defaults()
                .withStrategy(strategy)
                .withZone(ZONES[random.nextInt(ZONES.length)])
                .withSlowStart(Duration.ofMinutes(random.nextInt(2)))
                .withEjection(EjectionConfig.defaults().withFailures(1 + random.nextInt(3)));
        Service service = new Service(config, random.nextLong());
        for (int i = 0; i < STEPS; i++) {
            List<ServiceInstance> instances = instances(random);
            service.list(instances);
            check(service, instances, random);
            service.timer.pass(Duration.ofMillis(random.nextInt(15_000)));
            check(service, instances, random);
        }
    }

    private static List<ServiceInstance> instances(Random random) {
        List<ServiceInstance> instances = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            if (random.nextInt(3) > 0) {
                instances.add(Service.instance("i" + i)
                        .withWeight(WEIGHTS[random.nextInt(WEIGHTS.length)])
                        .withZone(ZONES[random.nextInt(ZONES.length)])
                        .withStatus(STATUSES.get(random.nextInt(STATUSES.size()))));
            }
        }
        return instances;
    }

    private static void check(Service service, List<ServiceInstance> instances, Random random) {
        List<ServiceInstance> weighted =
                instances.stream().filter(instance -> instance.weight() > 0).toList();
        CallRequest request = CallRequest.withKey("customer-" + random.nextInt());
        if (weighted.isEmpty()) {
            assertThatThrownBy(() -> service.choose(request)).isInstanceOf(NoInstanceException.class);
            return;
        }
        for (int i = 0; i < 10; i++) {
            Member member = service.choose(CallRequest.withKey("customer-" + random.nextInt()));
            assertThat(weighted).contains(member.instance());
            member.begin();
            try (Call call = new Call(member)) {
                if (random.nextInt(3) == 0) {
                    call.failed();
                }
            }
        }
        // All that can be chosen are tried before one is tried again: at least half, since no more are ejected or
        // unhealthy.
        Set<String> tried = new HashSet<>();
        CallRequest next = request;
        for (Member member = service.choose(next); tried.add(member.id()); member = service.choose(next)) {
            next = next.avoiding(member.instance());
        }
        assertThat(tried).hasSizeBetween((weighted.size() + 1) / 2, weighted.size());
    }
}
