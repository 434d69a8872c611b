package io.balsa.discovery.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.client.Timer;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.testrules.TestTimeouts;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.web.client.RestClient;
import reactor.core.Exceptions;

class ServiceClientTest {
    /** Lets each wait be over at once, and keeps how long it was. */
    private static final class NoWaiting implements Timer {
        private final List<Duration> waits = Collections.synchronizedList(new ArrayList<>());

        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            waits.add(Duration.ofNanos(delayNanos));
            task.run();
            return () -> {};
        }

        @Override
        public void close() {}
    }

    private final NoWaiting timer = new NoWaiting();

    @AutoClose
    private final LoadBalancer balancer =
            LoadBalancer.among(Service.NAME, Service.equal(3), LoadBalancerConfig.defaults());

    private final ServiceClient client = ServiceClient.over(balancer, timer);
    private final List<String> called = Collections.synchronizedList(new ArrayList<>());

    private <E extends Exception> InstanceCall<String, E> failing(int times, E failure) {
        return instance -> {
            called.add(instance.id());
            if (called.size() <= times) {
                throw failure;
            }
            return "from " + instance.id();
        };
    }

    @Test
    void eachAttemptGoesToAnotherInstance() throws Exception {
        String answer = client.call(failing(2, new ConnectException("refused")));

        assertThat(called).hasSize(3).doesNotHaveDuplicates();
        assertThat(answer).isEqualTo("from " + called.get(2));
        assertThat(timer.waits).hasSize(2);
        assertThat(timer.waits.get(0)).isBetween(Duration.ofMillis(25), Duration.ofMillis(50));
        assertThat(timer.waits.get(1)).isBetween(Duration.ofMillis(50), Duration.ofMillis(100));
    }

    @Test
    void theLastFailureIsThrownAndTellsTheAttempts() {
        ConnectException refused = new ConnectException("refused");

        assertThatThrownBy(() -> client.withRetry(RetryConfig.defaults().withMaxAttempts(2))
                        .call(failing(9, refused)))
                .isSameAs(refused);

        assertThat(called).hasSize(2);
        assertThat(refused.getSuppressed())
                .extracting(Throwable::getMessage)
                .satisfiesExactly(
                        first -> assertThat(first)
                                .startsWith("attempt 1 of 2, service 'orders', instance '" + called.get(0)
                                        + "' at 10.0.0.1:"),
                        second -> assertThat(second)
                                .startsWith("attempt 2 of 2, service 'orders', instance '" + called.get(1)
                                        + "' at 10.0.0.1:"));
    }

    /** The instance may have carried the request out. */
    @Test
    void aCallThatMayHaveArrivedIsNotTriedAgainUnlessTheCallerSaysSo() throws Exception {
        for (IOException unclear : List.of(new SocketTimeoutException("read"), new IOException("connection reset"))) {
            called.clear();
            assertThatThrownBy(() -> client.call(failing(1, unclear))).isSameAs(unclear);
            assertThat(called).hasSize(1);

            called.clear();
            client.retryingOn(CallFailures::isOfInstance).call(failing(1, unclear));
            assertThat(called).hasSize(2).doesNotHaveDuplicates();
        }
    }

    @Test
    void theWrappersOfFuturesDoNotHideAFailure() {
        ExecutionException wrapped = new ExecutionException(new ConnectException("refused"));

        assertThat(client.callAsync(instance -> {
                    called.add(instance.id());
                    return called.size() == 1
                            ? CompletableFuture.failedFuture(new CompletionException(wrapped))
                            : CompletableFuture.completedFuture("answer");
                }))
                .succeedsWithin(TestTimeouts.DEFAULT)
                .isEqualTo("answer");
        assertThat(called).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void onlyFailuresOfTheInstanceCountAgainstIt() throws Exception {
        LoadBalancerConfig config = LoadBalancerConfig.defaults()
                .withEjection(
                        EjectionConfig.defaults().withFailures(1).withTimes(Duration.ofDays(1), Duration.ofDays(1)));
        try (LoadBalancer pair = LoadBalancer.among(Service.NAME, Service.equal(2), config)) {
            ServiceClient once = ServiceClient.over(pair, timer)
                    .withRetry(RetryConfig.defaults().withMaxAttempts(1));

            assertThatThrownBy(() -> once.call(failing(1, new IllegalStateException("order 7 is paid already"))))
                    .hasMessage("order 7 is paid already")
                    .hasNoSuppressedExceptions();
            assertThat(distinctInstances(once)).isEqualTo(2);

            called.clear();
            assertThatThrownBy(() -> once.call(failing(1, new SocketTimeoutException("read"))))
                    .isInstanceOf(SocketTimeoutException.class);
            assertThat(distinctInstances(once)).isEqualTo(1);
        }
    }

    private static long distinctInstances(ServiceClient client) {
        List<String> instances = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            instances.add(client.call(ServiceInstance::id));
        }
        return instances.stream().distinct().count();
    }

    @Test
    void anAsyncCallTriesOtherInstancesAndThenFails() {
        ConnectException refused = new ConnectException("refused");

        assertThat(client.callAsync(instance -> {
                    called.add(instance.id());
                    return CompletableFuture.failedFuture(refused);
                }))
                .failsWithin(TestTimeouts.DEFAULT)
                .withThrowableOfType(ExecutionException.class)
                .withCause(refused);

        assertThat(called).hasSize(3).doesNotHaveDuplicates();
    }

    @Test
    void anAsyncCallThatThrowsFails() {
        IllegalStateException defect = new IllegalStateException("defect");

        assertThat(client.callAsync(instance -> {
                    throw defect;
                }))
                .failsWithin(TestTimeouts.DEFAULT)
                .withThrowableOfType(ExecutionException.class)
                .withCause(defect);
    }

    @Test
    void aServiceThatFailsAsAWholeIsLeftAloneForAWhile() throws Exception {
        RetryConfig once = RetryConfig.defaults().withMaxAttempts(1);
        for (int i = 0; i < 20; i++) {
            assertThatThrownBy(() -> client.withRetry(once).call(failing(99, new ConnectException("refused"))))
                    .isInstanceOf(ConnectException.class);
        }

        assertThatThrownBy(() -> client.call(failing(0, new ConnectException())))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("service 'orders' was not called")
                .hasMessageContaining("circuit breaker 'orders' is OPEN");
        assertThat(client.callAsync(instance -> CompletableFuture.completedFuture(1)))
                .isCompletedExceptionally();
        assertThat(called).hasSize(20);
    }

    @Test
    void theCircuitBreakerHearsOneResultForEachCall() throws Exception {
        CircuitBreaker breaker = CircuitBreaker.ofDefaults("own");
        ServiceClient own = client.withCircuitBreaker(breaker);

        own.call(failing(2, new ConnectException("refused")));
        called.clear();
        assertThatThrownBy(() -> own.call(failing(1, new IllegalStateException("no such order"))))
                .isNotNull();
        called.clear();
        assertThatThrownBy(() -> own.call(failing(9, new ConnectException("refused"))))
                .isNotNull();
        called.clear();
        assertThatThrownBy(() -> own.call(failing(1, new InterruptedException())))
                .isNotNull();

        assertThat(breaker.getMetrics().getNumberOfSuccessfulCalls()).isEqualTo(2);
        assertThat(breaker.getMetrics().getNumberOfFailedCalls()).isEqualTo(1);
    }

    @Test
    void anInterruptedCallerDoesNotWaitForTheNextAttempt() {
        ServiceClient waiting = ServiceClient.over(balancer, new ManualTimer());
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> waiting.call(failing(1, new ConnectException("refused"))))
                .isInstanceOf(ConnectException.class);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(called).hasSize(1);
    }

    @Test
    void aServiceWithoutInstancesIsAskedForAgain() {
        try (LoadBalancer none = LoadBalancer.among(Service.NAME, List.of(), LoadBalancerConfig.defaults())) {
            assertThatThrownBy(() -> ServiceClient.over(none, timer).call(ServiceInstance::id))
                    .isInstanceOf(NoInstanceException.class)
                    .hasMessageContaining("service 'orders' has no instance");
        }
        assertThat(timer.waits).hasSize(2);
    }

    @Test
    void restClientFailsOverAndEjects() {
        int port = LocalPorts.free();
        RestClient down = RestClient.create("http://127.0.0.1:" + port);
        List<ServiceInstance> instances = new ArrayList<>(Service.equal(3));
        instances.set(0, ServiceInstance.of(Service.NAME, "i0", "127.0.0.1", port));
        try (LoadBalancer oneDown = LoadBalancer.among(Service.NAME, instances, LoadBalancerConfig.defaults())) {
            ServiceClient orders = ServiceClient.over(oneDown, timer);
            for (int i = 0; i < 90; i++) {
                orders.call(instance -> {
                    called.add(instance.id());
                    return instance.id().equals("i0")
                            ? down.post().body("order").retrieve().body(String.class)
                            : "ok";
                });
            }
        }
        assertThat(called)
                .filteredOn("i0"::equals)
                .hasSize(EjectionConfig.defaults().failures());
    }

    @Test
    void callersAndTheirRulesGetTheWrapperOfAnHttpClient() {
        RuntimeException wrapper = Exceptions.propagate(new ConnectException());
        List<Throwable> tested = new ArrayList<>();
        assertThatThrownBy(
                        client.retryingOn(tested::add).callAsync(instance -> CompletableFuture.failedFuture(wrapper))
                                ::join)
                .cause()
                .isSameAs(wrapper);
        assertThat(tested).containsOnly(wrapper);
    }
}
