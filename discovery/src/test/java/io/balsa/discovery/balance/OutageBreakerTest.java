package io.balsa.discovery.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.FakeRegistry;
import io.balsa.discovery.RegistryDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.testrules.TestTimeouts;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * While an instance of a service is healthy, calls reach it. A broken connection is not retried, so each call has one
 * attempt.
 */
class OutageBreakerTest {
    private static final Duration TRIAL_INTERVAL = Duration.ofSeconds(10);

    private final ManualTimer timer = new ManualTimer();
    private final Set<String> down = new HashSet<>();
    private final List<String> called = new ArrayList<>();
    private LoadBalancer balancer;
    private ServiceClient client;
    private int keys;

    private void start(int instances) {
        start(instances, LoadBalancerConfig.defaults());
    }

    /** Ejections follow the real clock, and outlast the test. */
    private void start(int instances, LoadBalancerConfig config) {
        balancer = LoadBalancer.among(
                Service.NAME,
                Service.equal(instances),
                config.withEjection(EjectionConfig.defaults().withTimes(Duration.ofDays(1), Duration.ofDays(1))));
        client = ServiceClient.over(balancer, timer);
    }

    @AfterEach
    void close() {
        balancer.close();
    }

    private CallRequest request() {
        return CallRequest.withKey("key " + keys++);
    }

    /** Makes calls one after the other, and returns how many succeed. */
    private int succeeding(int calls) {
        int succeeded = 0;
        for (int i = 0; i < calls; i++) {
            CompletableFuture<String> call = client.callAsync(request(), instance -> {
                called.add(instance.id());
                return down.contains(instance.id())
                        ? CompletableFuture.failedFuture(new IOException("connection reset"))
                        : CompletableFuture.completedFuture("response");
            });
            succeeded += call.isCompletedExceptionally() ? 0 : 1;
        }
        return succeeded;
    }

    /** Begins calls that do not end, and returns the responses of those that were sent. */
    private List<CompletableFuture<String>> hanging(int calls) {
        List<CompletableFuture<String>> responses = new ArrayList<>();
        for (int i = 0; i < calls; i++) {
            CompletableFuture<?> unused = client.callAsync(request(), instance -> {
                responses.add(new CompletableFuture<>());
                return responses.get(responses.size() - 1);
            });
        }
        return responses;
    }

    private void outage(int instances) {
        Service.equal(instances).forEach(instance -> down.add(instance.id()));
        assertThat(succeeding(20 + 2 * instances)).isZero();
        called.clear();
        assertThatThrownBy(() -> client.call(request(), ServiceInstance::id))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("all its instances fail");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 40})
    void aTrialCallThatHangsKeepsNoCallFromARecoveredService(int instances) {
        start(instances);
        outage(instances);
        down.clear();
        timer.pass(TRIAL_INTERVAL);

        assertThat(hanging(1)).hasSize(1);
        assertThat(succeeding(100)).isEqualTo(100);
    }

    @Test
    void trialCallsThatAllHangAreFollowedByOthers() {
        start(3);
        outage(3);
        timer.pass(TRIAL_INTERVAL);
        assertThat(hanging(100)).hasSize(10);
        down.clear();

        timer.pass(TRIAL_INTERVAL);
        assertThat(succeeding(100)).isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"i0", "i1", "i2"})
    void theOnlyInstanceThatRecoversGetsCallsEvenIfItWasEjected(String recovered) {
        start(3);
        outage(3);
        down.remove(recovered);
        timer.pass(TRIAL_INTERVAL);

        assertThat(succeeding(100))
                .as("only one of the two others can be ejected")
                .isGreaterThanOrEqualTo(33);
        assertThat(called).as("no call is rejected").hasSize(100);
    }

    @ParameterizedTest
    @EnumSource(LoadBalancingStrategy.class)
    void anInstanceThatDiesWithManyCallsCostsNoOtherCall(LoadBalancingStrategy strategy) {
        start(3, LoadBalancerConfig.defaults().withStrategy(strategy));
        CallRequest toFirst = request().avoiding(Service.instance("i1")).avoiding(Service.instance("i2"));
        CompletableFuture<String> response = new CompletableFuture<>();
        for (int i = 0; i < 64; i++) {
            CompletableFuture<?> unused = client.callAsync(toFirst, instance -> response);
        }
        down.add("i0");
        response.completeExceptionally(new IOException("connection reset"));

        assertThat(succeeding(1_000)).isEqualTo(1_000);
    }

    @Test
    void anInstanceWhoseCallsHangKeepsNoTrialCallFromTheOthers() {
        start(3);
        Runnable call = () -> {
            CompletableFuture<?> unused = client.callAsync(request(), instance -> {
                called.add(instance.id());
                if (instance.id().equals("i2")) {
                    return new CompletableFuture<>();
                }
                return down.contains(instance.id())
                        ? CompletableFuture.failedFuture(new IOException("connection reset"))
                        : CompletableFuture.completedFuture("response");
            });
        };
        down.addAll(List.of("i0", "i1"));
        IntStream.range(0, 100).forEach(i -> call.run());
        assertThat(called.subList(90, 100)).as("the breaker is open").containsOnly("i2");
        down.clear();
        called.clear();

        timer.pass(TRIAL_INTERVAL);
        IntStream.range(0, 100).forEach(i -> call.run());
        assertThat(called.subList(90, 100)).containsAnyOf("i0", "i1");
    }

    @Test
    void anIdleInstanceThatWorksIsPreferredToATrialCall() {
        start(3);
        CallRequest toFirst = request().avoiding(Service.instance("i1")).avoiding(Service.instance("i2"));
        CompletableFuture<String> response = new CompletableFuture<>();
        for (int i = 0; i < 64; i++) {
            CompletableFuture<?> unused = client.callAsync(toFirst, instance -> response);
        }
        response.completeExceptionally(new IOException("connection reset"));
        balancer.callable().forEach(Member::readmit);

        timer.pass(TRIAL_INTERVAL);
        assertThat(client.call(toFirst, ServiceInstance::id)).isNotEqualTo("i0");
    }

    @Test
    void aHealthyMinorityIsCalled() {
        start(10);
        Service.equal(9).forEach(instance -> down.add(instance.id()));

        assertThat(succeeding(1_000)).as("about a fifth, once five are ejected").isGreaterThan(180);
        assertThat(called).as("no call is rejected").hasSize(1_000);
    }

    @Test
    void longCallsThatSucceedAreNoFailures() {
        start(3);
        List<CompletableFuture<String>> exports = hanging(20);
        timer.pass(Duration.ofSeconds(61));
        exports.forEach(export -> export.complete("export"));

        assertThat(succeeding(100)).isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 40})
    void aServiceWhoseInstancesAllFailGetsOnlyTrialCalls(int instances) {
        start(instances);
        outage(instances);
        for (int round = 0; round < 3; round++) {
            timer.pass(TRIAL_INTERVAL.minusMillis(1));
            assertThat(succeeding(100)).isZero();
            assertThat(called).isEmpty();

            timer.pass(Duration.ofMillis(1));
            assertThat(succeeding(100)).isZero();
            assertThat(called).hasSize(Math.max(10, instances)).containsAll(down);
            called.clear();
        }
    }

    @Test
    void aNewInstanceGetsCallsAtOnceDuringAnOutage() {
        try (ServiceDiscovery discovery =
                RegistryDiscovery.over(new FakeRegistry(null, TestTimeouts.DEFAULT), DiscoveryOptions.defaults())) {
            discovery.register(Service.instance("i0"));
            balancer = LoadBalancer.watching(discovery, Service.NAME, LoadBalancerConfig.defaults());
            client = ServiceClient.over(balancer, timer);
            balancer.ready().join();
            outage(1);

            discovery.register(Service.instance("new"));
            await().until(() -> balancer.callable().size() == 2);
            assertThat(succeeding(1)).isOne();
        }
    }

    @Test
    void aRuleThatThrowsEndsTheCallAndReleasesItsPermission() {
        start(3);
        CircuitBreaker own = CircuitBreaker.ofDefaults("own");
        own.transitionToOpenState();
        own.transitionToHalfOpenState();
        IllegalStateException defect = new IllegalStateException("defect");
        ServiceClient withOwn = client.withCircuitBreaker(own);
        for (ServiceClient broken : List.of(
                withOwn.ejectingOn(failure -> {
                    throw defect;
                }),
                withOwn.retryingOn(failure -> {
                    throw defect;
                }))) {
            for (int i = 0; i < 20; i++) {
                assertThatThrownBy(() -> broken.callAsync(instance -> CompletableFuture.failedFuture(new IOException()))
                                .getNow(null))
                        .hasCause(defect);
            }
        }
        assertThat(withOwn.call(ServiceInstance::name)).isEqualTo(Service.NAME);
    }

    @Test
    void theBreakerOfAnApplicationDecidesAlone() {
        start(3);
        CircuitBreaker own = CircuitBreaker.ofDefaults("own");
        own.transitionToForcedOpenState();

        assertThatThrownBy(() -> client.withCircuitBreaker(own).call(ServiceInstance::id))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("circuit breaker 'own' is FORCED_OPEN");
    }
}
