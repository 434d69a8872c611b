package io.balsa.discovery.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.statemachine.session.ServiceInstance;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Where the retry of a call goes, for callers with a zone and without one. */
class ZoneFailoverTest {
    private static final LoadBalancerConfig IN_A = LoadBalancerConfig.defaults().withZone("a");

    private static List<ServiceInstance> instances(int perZone, String... zones) {
        return Stream.of(zones)
                .flatMap(zone -> IntStream.range(0, perZone)
                        .mapToObj(i -> Service.instance(zone + i).withZone(zone)))
                .toList();
    }

    private static Member retry(Service service, int key) {
        CallRequest request = CallRequest.withKey("customer-" + key);
        return service.choose(request.afterFailureOf(service.choose(request).instance()));
    }

    static Stream<Arguments> pools() {
        return Stream.of(LoadBalancingStrategy.values())
                .flatMap(strategy -> Stream.of(1, 10, 40, 200).map(perZone -> Arguments.of(strategy, perZone)));
    }

    @ParameterizedTest
    @MethodSource("pools")
    void allCallsSucceedWhileDeadZonesAreListed(LoadBalancingStrategy strategy, int perZone) throws Exception {
        for (List<ServiceInstance> listed : List.of(instances(perZone, "a", "c"), instances(perZone, "a", "b", "c"))) {
            try (LoadBalancer balancer = LoadBalancer.among(Service.NAME, listed, IN_A.withStrategy(strategy))) {
                ServiceClient client = ServiceClient.over(balancer)
                        .withRetry(RetryConfig.defaults().withDelays(Duration.ZERO, Duration.ZERO));
                for (int key = 0; key < 100; key++) {
                    List<String> zones = new ArrayList<>();
                    client.call(CallRequest.withKey("customer-" + key), instance -> {
                        zones.add(instance.zone());
                        if (!instance.zone().equals("c")) {
                            throw new ConnectException("Connection refused");
                        }
                        return "done";
                    });
                    assertThat(zones).doesNotHaveDuplicates().endsWith("c");
                }
            }
        }
    }

    /** Makes a call that only some instances serve, and returns the zones of its attempts. */
    private static List<String> zonesOfCall(ServiceClient client, Predicate<ServiceInstance> serves) {
        List<String> zones = new ArrayList<>();
        Throwable unused = catchThrowable(() -> client.call(instance -> {
            zones.add(instance.zone());
            if (!serves.test(instance)) {
                throw new ConnectException("Connection refused");
            }
            return "done";
        }));
        return zones;
    }

    @Test
    void retriesShunADeadZoneUntilTheOwnOneIsDeadToo() {
        try (LoadBalancer balancer = LoadBalancer.among(Service.NAME, instances(200, "a", "b"), IN_A)) {
            ServiceClient client = ServiceClient.over(balancer)
                    .withRetry(RetryConfig.defaults().withDelays(Duration.ZERO, Duration.ZERO));
            AtomicInteger attemptsInA = new AtomicInteger();
            Predicate<ServiceInstance> everySecondInA =
                    instance -> instance.zone().equals("a") && attemptsInA.incrementAndGet() % 2 == 0;
            List<String> partlyDown = IntStream.range(0, 20)
                    .mapToObj(call -> String.join("", zonesOfCall(client, everySecondInA)))
                    .toList();
            assertThat(partlyDown.subList(2, 20)).containsOnly("aa");

            List<String> down = IntStream.range(0, 5)
                    .mapToObj(call -> String.join(
                            "", zonesOfCall(client, instance -> instance.zone().equals("b"))))
                    .toList();
            assertThat(down.subList(1, 5)).containsOnly("ab");
        }
    }

    @ParameterizedTest
    @MethodSource("pools")
    void firstAttemptsStayInTheZone(LoadBalancingStrategy strategy, int perZone) {
        Service service = new Service(IN_A.withStrategy(strategy)).list(instances(perZone + 1, "a", "b"));
        ServiceInstance self = Service.instance("a0").withZone("a");

        for (int key = 0; key < 100; key++) {
            assertThat(retry(service, key).id()).startsWith("b");
            CallRequest request = CallRequest.withKey("customer-" + key);
            assertThat(service.choose(request).id()).startsWith("a");
            assertThat(service.choose(request.avoiding(self)).id()).startsWith("a");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCallerWithoutAZoneIgnoresZones(LoadBalancingStrategy strategy) {
        LoadBalancerConfig config = LoadBalancerConfig.defaults().withStrategy(strategy);
        Service retrying = new Service(config).list(instances(10, "a", "b"));
        Service avoiding = new Service(config).list(instances(10, "a", "b"));

        for (int key = 0; key < 100; key++) {
            CallRequest request = CallRequest.withKey("customer-" + key);
            ServiceInstance first = avoiding.choose(request).instance();
            assertThat(retry(retrying, key).id())
                    .isEqualTo(avoiding.choose(request.avoiding(first)).id());
        }
    }

    @ParameterizedTest
    @EnumSource
    void retriesFollowTheWeightsOfTheOtherZone(LoadBalancingStrategy strategy) {
        Service service = new Service(IN_A.withStrategy(strategy))
                .list(
                        Service.instance("own").withZone("a").withWeight(4),
                        Service.instance("small").withZone("b"),
                        Service.instance("large").withZone("b").withWeight(3),
                        Service.instance("drained").withZone("b").withWeight(0));

        Map<String, Integer> retries = new HashMap<>();
        for (int key = 0; key < 4_000; key++) {
            retries.merge(retry(service, key).id(), 1, Integer::sum);
        }

        assertThat(retries).containsOnlyKeys("small", "large");
        assertThat(retries.get("small")).isBetween(900, 1_100);
    }

    @ParameterizedTest
    @EnumSource
    void aRetryStaysIfThereIsNoOtherZone(LoadBalancingStrategy strategy) {
        List<ServiceInstance> listed = instances(2, "a");
        Service service = new Service(IN_A.withStrategy(strategy)).list(listed);

        assertThat(service.choose(CallRequest.withKey("customer").afterFailureOf(listed.get(0)))
                        .id())
                .isEqualTo("a1");
    }

    @Test
    void allCallersRetryAKeyAtTheSameInstance() {
        LoadBalancerConfig config = IN_A.withStrategy(LoadBalancingStrategy.CONSISTENT_HASH);
        Service one = new Service(config, 1).list(instances(10, "a", "b"));
        Service other = new Service(config, 2).list(instances(10, "a", "b"));

        for (int key = 0; key < 100; key++) {
            assertThat(retry(one, key).id()).isEqualTo(retry(other, key).id());
        }
    }
}
