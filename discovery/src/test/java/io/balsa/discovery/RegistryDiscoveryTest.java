package io.balsa.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.discovery.ServiceUpdate.Listed;
import io.balsa.discovery.ServiceUpdate.Reason;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The common code of all registries, with a registry in memory. */
class RegistryDiscoveryTest {
    private final ServiceInstance instance = ServiceInstance.of("orders", "o1", "10.0.0.1", 80);
    private final FakeRegistry registry = new FakeRegistry(Duration.ofMillis(20));
    private ServiceDiscovery discovery = RegistryDiscovery.over(registry, DiscoveryOptions.defaults());

    @AfterEach
    void close() {
        registry.fail(null);
        registry.release();
        discovery.close();
    }

    private void reopen(DiscoveryOptions options) {
        discovery.close();
        discovery = RegistryDiscovery.over(registry, options);
    }

    @Test
    void sendsOneRequestAtATimeForAnInstance() {
        registry.holdBack();
        CompletableFuture<Void> registered = discovery.registerAsync(instance);
        CompletableFuture<Boolean> deregistered = discovery.deregisterAsync("orders", "o1");
        CompletableFuture<Void> again = discovery.registerAsync(instance.withVersion("2"));
        assertThat(registry.requests()).isEmpty();
        registry.release();
        CompletableFuture.allOf(registered, deregistered, again).join();
        assertThat(registry.requests().subList(0, 3)).containsExactly("register o1", "deregister o1", "register o1");
        assertThat(registry.instances()).containsExactly(instance.withVersion("2"));
    }

    @Test
    void writesAnewWhatMayNotHaveArrived() {
        discovery.register(instance);
        registry.fail(new OutcomeUnknownException("no answer"));
        assertThatThrownBy(() -> discovery.register(instance.withVersion("2")))
                .isInstanceOf(OutcomeUnknownException.class);
        int before = registry.requests().size();
        registry.fail(null);
        await().until(() -> registry.requests().lastIndexOf("register o1") >= before);
        assertThat(registry.instances()).containsExactly(instance);
    }

    @Test
    void sendsNoHeartbeatForADeregisteredInstance() {
        discovery.register(instance);
        await().until(() -> registry.requests().contains("renew o1"));
        discovery.deregister("orders", "o1");
        int last = registry.requests().size();
        ServiceInstance other = ServiceInstance.of("orders", "o2", "10.0.0.2", 80);
        discovery.register(other);
        await().until(() -> Collections.frequency(registry.requests(), "renew o2") >= 3);
        assertThat(registry.requests().subList(last, registry.requests().size()))
                .doesNotContain("renew o1", "register o1");
    }

    @Test
    void saysThatTheRegistryDoesNotAnswer() {
        registry.fail(new NotAppliedException("connection refused"));
        assertThatThrownBy(() -> discovery.discover("orders"))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("'orders'")
                .hasMessageContaining("connection refused");
    }

    @Test
    void eachLookupChecksForAMissingPermission() {
        FakeRegistry patient = new FakeRegistry(null, Duration.ofSeconds(30));
        patient.put(instance);
        patient.fail(new NotAppliedException("connection refused"));
        try (ServiceDiscovery shop = RegistryDiscovery.over(patient, DiscoveryOptions.defaults())) {
            CompletableFuture<InstanceList> duringOutage = shop.discoverAsync("orders");
            await().until(() -> patient.requests().size() == 1);

            patient.fail(new AccessDeniedException("user 'shop' may not discover 'orders'"));
            assertThatThrownBy(() -> shop.discover("orders"))
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("may not discover 'orders'");

            patient.fail(null);
            CompletableFuture<InstanceList> afterGrant = shop.discoverAsync("orders");
            await().until(() -> patient.requests().size() == 3);
            patient.relist();
            assertThat(afterGrant.join().instances()).containsExactly(instance);
            assertThat(duringOutage.join().instances()).containsExactly(instance);
        }
    }

    @Test
    void saysThatARegistryOfAnotherAuthorDoesNotListItsServices() {
        assertThatThrownBy(discovery::serviceNames)
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageContaining("can't list its services");
    }

    @Test
    void closesCopiesThatAreNotUsed() {
        reopen(DiscoveryOptions.defaults().withIdleTime(Duration.ofMillis(20)));
        discovery.discover("orders");
        await().until(() -> registry.watches() == 0);
        discovery.register(instance);
        assertThat(discovery.discover("orders").instances()).containsExactly(instance);
    }

    @Test
    void tellsWhenItHadToListAnew() {
        List<ServiceUpdate> updates = Collections.synchronizedList(new ArrayList<>());
        discovery.watch("orders", updates::add);
        registry.relist();
        await().until(() -> updates.size() == 2);
        assertThat(updates)
                .extracting(update -> ((Listed) update).reason())
                .containsExactly(Reason.FIRST, Reason.RELISTED);
    }

    @Test
    void deliversTheListAgainAfterAListenerHasFailed() {
        List<ServiceUpdate> updates = Collections.synchronizedList(new ArrayList<>());
        discovery.watch("orders", update -> {
            updates.add(update);
            if (!(update instanceof Listed)) {
                throw new AssertionError("a defect");
            }
        });
        await().until(() -> updates.size() == 1);
        discovery.register(instance);
        await().until(() -> updates.size() == 3);
        assertThat(updates.get(2)).isInstanceOfSatisfying(Listed.class, listed -> {
            assertThat(listed.reason()).isEqualTo(Reason.RELISTED);
            assertThat(listed.list().instances()).containsExactly(instance);
        });
    }

    @Test
    void rejectsAnEmptyAddress() {
        assertThatThrownBy(() -> discovery.register(ServiceInstance.of("orders", "1", " ", 80)))
                .hasMessageContaining("the address is empty");
    }

    @Test
    void endsOnlyTheWatchOfAFailingListenerThatAsksForIt() {
        CompletableFuture<RequestException> end = new CompletableFuture<>();
        discovery.watch("orders", new UpdateListener() {
            @Override
            public void onUpdate(ServiceUpdate update) {
                throw new IllegalStateException("a defect");
            }

            @Override
            public boolean resumesAfter(Throwable failure) {
                return false;
            }

            @Override
            public void onEnd(RequestException cause) {
                end.complete(cause);
            }
        });
        List<ServiceUpdate> updates = Collections.synchronizedList(new ArrayList<>());
        discovery.watch("orders", updates::add);
        assertThat(end.join()).hasMessageContaining("a defect");
        discovery.register(instance);
        await().until(() -> updates.size() == 2);
    }

    @Test
    void goesOnBesideListenersThatBlock() {
        CountDownLatch release = new CountDownLatch(1);
        for (int i = 0; i < 50; i++) {
            discovery.watch("orders", update -> {
                try {
                    release.await();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            });
        }
        List<ServiceUpdate> updates = Collections.synchronizedList(new ArrayList<>());
        discovery.watch("orders", updates::add);
        await().until(() -> !updates.isEmpty());
        release.countDown();
    }

    @Test
    void tellsASubscriberOfItsMisuse() {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        discovery.publisher(ServiceSelection.service("orders")).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(0);
            }

            @Override
            public void onNext(ServiceUpdate update) {
                throw new IllegalStateException("nothing was asked for");
            }

            @Override
            public void onError(Throwable cause) {
                failure.complete(cause);
            }

            @Override
            public void onComplete() {}
        });
        assertThat(failure.join()).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void subscribesBeforeItTellsARefusal() {
        List<String> signals = Collections.synchronizedList(new ArrayList<>());
        discovery.publisher(ServiceSelection.all()).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                signals.add("onSubscribe");
                subscription.request(1);
            }

            @Override
            public void onNext(ServiceUpdate update) {
                signals.add("onNext");
            }

            @Override
            public void onError(Throwable cause) {
                signals.add(cause.getClass().getSimpleName());
            }

            @Override
            public void onComplete() {}
        });
        await().until(() -> signals.size() == 2);
        assertThat(signals).containsExactly("onSubscribe", "UnsupportedCapabilityException");
    }

    @Test
    void failsTheFuturesOfAClosedDiscovery() {
        discovery.close();
        assertThatThrownBy(() -> discovery.discoverAsync("orders").join())
                .hasCauseInstanceOf(DiscoveryClosedException.class);
        assertThatThrownBy(() -> discovery.registerAsync(instance).join())
                .hasCauseInstanceOf(DiscoveryClosedException.class);
    }
}
