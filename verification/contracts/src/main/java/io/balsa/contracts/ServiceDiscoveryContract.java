package io.balsa.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.discovery.Capability;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.InstanceList;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.ServiceUpdate;
import io.balsa.discovery.ServiceUpdate.Kind;
import io.balsa.discovery.ServiceUpdate.Listed;
import io.balsa.discovery.ServiceUpdate.Reason;
import io.balsa.discovery.UnsupportedCapabilityException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The common behaviour of every {@link ServiceDiscovery}, tested with real servers. The test of a new registry extends this class, and
 * returns the registry from {@link #start}.
 */
public abstract class ServiceDiscoveryContract extends ContractSuite<ServiceDiscovery, DiscoveryOptions> {
    private static final int WATCHERS = 1_000;

    private ServiceDiscovery one;
    private ServiceDiscovery two;
    /** The first instance of the service that has the test's name. */
    private ServiceInstance instance;

    /** How many instances the test of many registers. */
    protected int many() {
        return 10_000;
    }

    /**
     * Whether the registry implements {@link ServiceDiscovery#serviceNames}. Otherwise the test of it is skipped if the method throws
     * {@link UnsupportedOperationException}.
     */
    protected boolean mustListServiceNames() {
        return false;
    }

    private ServiceDiscovery open() {
        return open(DiscoveryOptions.defaults());
    }

    @BeforeEach
    void openClients() {
        one = open();
        two = open();
        instance = instance(1);
    }

    private ServiceInstance instance(int number) {
        return ServiceInstance.of(name, "i" + number, "10.0.0." + number % 250, 8_000 + number % 1_000);
    }

    private Updates watch(ServiceDiscovery client) {
        Updates updates = new Updates();
        client.watch(name, updates);
        await().atMost(PATIENCE).until(() -> !updates.all().isEmpty());
        return updates;
    }

    /** Registers the instance by the first client, and watches it by the second one. */
    private Updates registerAndWatch() {
        one.register(instance);
        Updates updates = watch(two);
        awaitState(updates, instance);
        return updates;
    }

    private static void awaitState(Updates updates, ServiceInstance... expected) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(updates.state()).containsExactly(expected));
    }

    private static void awaitList(ServiceDiscovery client, String name, ServiceInstance... expected) {
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(client.discover(name).instances()).containsExactly(expected));
    }

    /** As at the end of an application, which interrupts its tasks and then closes its clients. */
    @Test
    void anInterruptedThreadDeregistersWhatItHas() {
        one.register(instance);
        one.register(instance(2));
        awaitList(two, name, instance, instance(2));
        Thread.currentThread().interrupt();
        assertThat(one.deregister(name, "i1")).isTrue();
        assertThat(Thread.interrupted()).as("told afterwards").isTrue();
        awaitList(two, name, instance(2));

        Thread.currentThread().interrupt();
        one.close();
        assertThat(Thread.interrupted()).as("told afterwards").isTrue();
        awaitList(two, name);
    }

    @Test
    void findsAnInstanceWithAllThatItSays() {
        assertThat(two.discover(name).instances()).isEmpty();
        ServiceInstance described = new ServiceInstance(
                        name,
                        "größte:1/2",
                        "2001:db8::7",
                        8080,
                        Map.of("team", "Größe & <b>", "empty", ""),
                        "1.2.3-rc1",
                        ServiceStatus.HEALTHY)
                .withWeight(7)
                .withZone("eu-1b")
                .withTags(List.of("primary", "a,b"));
        one.register(described);
        awaitList(two, name, described);
        InstanceList listed = two.discover(name, ReadConsistency.SESSION);
        assertThat(listed.instances()).containsExactly(described);
        ServiceInstance found = listed.instances().get(0);
        assertThat(found.weight()).isEqualTo(7);
        assertThat(found.zone()).isEqualTo("eu-1b");
        assertThat(found.tags()).containsExactly("primary", "a,b");
        assertThat(two.healthCheck(name, described.id())).contains(ServiceStatus.HEALTHY);
        assertThat(two.healthCheck(name, "another")).isEmpty();
    }

    @Test
    void readsStronglyWhereItCan() {
        one.register(instance);
        if (two.supports(Capability.STRONG_READS)) {
            assertThat(two.discover(name, ReadConsistency.LINEARIZABLE).instances())
                    .containsExactly(instance);
        } else {
            assertThatThrownBy(() -> two.discover(name, ReadConsistency.LINEARIZABLE))
                    .isInstanceOf(UnsupportedCapabilityException.class)
                    .hasMessageContaining("STRONG_READS");
        }
    }

    @Test
    void tellsEachChangeInOrder() {
        Updates updates = watch(two);
        assertThat(updates.all().get(0)).isInstanceOfSatisfying(Listed.class, first -> {
            assertThat(first.reason()).isEqualTo(Reason.FIRST);
            assertThat(first.list().instances()).isEmpty();
        });
        ServiceInstance second = instance(2);
        one.register(instance);
        awaitState(updates, instance);
        one.register(second);
        awaitState(updates, instance, second);
        ServiceInstance changed = instance.withMetadata(Map.of("color", "blue"));
        one.register(changed);
        awaitState(updates, changed, second);
        assertThat(one.deregister(name, second.id())).isTrue();
        awaitState(updates, changed);
        assertThat(one.deregister(name, second.id())).as("again").isFalse();
        assertThat(updates.kinds()).containsExactly(Kind.ADDED, Kind.ADDED, Kind.UPDATED, Kind.REMOVED);
    }

    @Test
    void staysRegisteredThroughAShortCut() {
        Updates updates = registerAndWatch();
        tested.cut(one);
        tested.restore(one);
        assertThat(one.healthCheck(name, instance.id())).contains(ServiceStatus.HEALTHY);
        // A removal that had been told late would come before this one.
        one.register(instance(2));
        awaitState(updates, instance, instance(2));
        assertThat(updates.kinds()).containsExactly(Kind.ADDED);
    }

    @Test
    void comesBackByItselfAfterALongCut() {
        Updates updates = registerAndWatch();
        tested.cut(one);
        awaitState(updates);
        if (listsServiceNames()) {
            awaitNames();
        }
        tested.restore(one);
        awaitState(updates, instance);
    }

    @Test
    void isRemovedWhileItsProcessStandsStillAndComesBack() {
        Updates updates = registerAndWatch();
        tested.pause(one);
        awaitState(updates);
        tested.restore(one);
        awaitState(updates, instance);
    }

    @Test
    void answersWithoutTheRegistryAndGoesOnAfterIt() {
        Updates updates = registerAndWatch();
        tested.kill();
        InstanceList kept = two.discover(name);
        assertThat(kept.instances()).containsExactly(instance);
        tested.start();
        ServiceInstance second = instance(2);
        await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            one.register(second);
            return true;
        });
        awaitState(updates, instance, second);
        awaitList(two, name, instance, second);
    }

    @Test
    void removesAnInstanceThatIsDeregisteredDuringACut() {
        Updates updates = registerAndWatch();
        tested.cut(one);
        CompletableFuture<Boolean> deregistered = one.deregisterAsync(instance.name(), instance.id());
        tested.restore(one);
        await().atMost(PATIENCE).until(deregistered::isDone);
        awaitState(updates);
        // Whatever was under way for it has been answered before this one.
        assertThat(one.healthCheck(instance.name(), instance.id())).isEmpty();
    }

    @Test
    void takesTheLatestOfTwoRegistrationsOfOneInstance() {
        ServiceInstance young = instance.withVersion("2");
        one.register(instance);
        two.register(young);
        awaitList(open(), name, young);
    }

    @Test
    void leavesAnInstanceToTheProcessThatRegisteredItSince() {
        ServiceInstance young = instance.withVersion("2");
        one.register(instance);
        two.register(young);
        one.close();
        awaitList(open(), name, young);
    }

    @Test
    void registersAnInstanceAgainOnceItsTwinIsGone() {
        one.register(instance);
        two.register(instance.withVersion("2"));
        two.close();
        awaitList(open(), name, instance);
    }

    @Test
    void removesItsInstancesWhenItIsClosed() {
        Updates updates = registerAndWatch();
        one.close();
        awaitState(updates);
        assertThatThrownBy(() -> one.register(instance)).hasMessageContaining("closed");
    }

    @Test
    void givesASlowListenerTheNewestList() throws InterruptedException {
        ServiceDiscovery client = open(DiscoveryOptions.defaults().withPendingChanges(3));
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        Updates updates = new Updates();
        client.watch(name, update -> {
            begun.countDown();
            try {
                release.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            updates.onUpdate(update);
        });
        Updates quick = watch(client);
        // Otherwise the newest list may be its first one, which is not late.
        assertThat(begun.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        ServiceInstance[] instances =
                IntStream.range(0, 8).mapToObj(this::instance).toArray(ServiceInstance[]::new);
        for (ServiceInstance each : instances) {
            one.register(each);
        }
        awaitState(quick, instances);
        release.countDown();
        awaitState(updates, instances);
        List<ServiceUpdate> all = updates.all();
        assertThat(all).hasSizeLessThan(1 + instances.length);
        assertThat(all.stream().filter(Listed.class::isInstance).map(Listed.class::cast))
                .anySatisfy(listed -> {
                    assertThat(listed.reason()).isEqualTo(Reason.SLOW_RECEIVER);
                    assertThat(listed.merged()).isPositive();
                });
    }

    @Test
    void goesOnBesideListenersThatBlockOrThrow() {
        CompletableFuture<Void> release = new CompletableFuture<>();
        two.watch(name, update -> {
            if (!(update instanceof Listed)) {
                throw new IllegalStateException("a defect of a listener");
            }
        });
        two.watch(name, update -> {
            if (!(update instanceof Listed)) {
                release.join();
            }
        });
        try {
            Updates updates = watch(two);
            one.register(instance);
            awaitState(updates, instance);
            one.deregister(name, instance.id());
            awaitState(updates);
        } finally {
            release.complete(null);
        }
    }

    @Test
    void publishesAsMuchAsIsAskedFor() {
        Updates updates = new Updates();
        CompletableFuture<Flow.Subscription> subscribed = new CompletableFuture<>();
        one.publisher(ServiceSelection.service(name)).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscribed.complete(subscription);
            }

            @Override
            public void onNext(ServiceUpdate update) {
                updates.onUpdate(update);
            }

            @Override
            public void onError(Throwable failure) {
                throw new IllegalStateException(failure);
            }

            @Override
            public void onComplete() {}
        });
        Flow.Subscription subscription = subscribed.join();
        one.register(instance);
        awaitList(one, name, instance);
        assertThat(updates.all()).isEmpty();
        subscription.request(Long.MAX_VALUE);
        awaitState(updates, instance);
        subscription.cancel();
    }

    @Test
    void watchesManyServicesWhereItCan() {
        String prefix = name + "-";
        Updates updates = new Updates();
        if (!one.supports(Capability.WIDE_WATCH)) {
            assertThatThrownBy(() -> one.watch(ServiceSelection.prefix(prefix), updates))
                    .isInstanceOf(UnsupportedCapabilityException.class);
            return;
        }
        one.watch(ServiceSelection.prefix(prefix), updates);
        ServiceInstance a = ServiceInstance.of(prefix + "a", "i1", "localhost", 1);
        ServiceInstance b = ServiceInstance.of(prefix + "b", "i1", "localhost", 1);
        one.register(a);
        one.register(instance);
        one.register(b);
        awaitState(updates, a, b);
    }

    @Test
    void listsTheNamesOfServicesThatHaveAnInstance() {
        assumeTrue(listsServiceNames(), "the registry does not list its services");
        String other = name + "-b";
        one.register(ServiceInstance.of(other, "i1", "localhost", 1).withStatus(ServiceStatus.UNHEALTHY));
        one.register(instance);
        one.register(instance(2));
        awaitNames(name, other);
        assertThat(two.serviceNamesAsync().join()).contains(name, other).isSorted();

        one.deregister(other, "i1");
        awaitNames(name);
    }

    private boolean listsServiceNames() {
        return mustListServiceNames() || !(catchThrowable(two::serviceNames) instanceof UnsupportedOperationException);
    }

    private void awaitNames(String... expected) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(two.serviceNames())
                .filteredOn(service -> service.equals(name) || service.startsWith(name + "-"))
                .containsExactly(expected));
    }

    @Test
    void keepsTheLastKnownInstancesForTheNextStart(@TempDir Path directory) {
        DiscoveryOptions options = DiscoveryOptions.defaults().withSavedLists(directory.resolve("services.json"));
        one.register(instance);
        ServiceDiscovery before = open(options);
        awaitList(before, name, instance);
        before.close();
        ServiceDiscovery after = open(options);
        tested.cut(after);
        assertThat(after.discover(name).instances()).containsExactly(instance);
        tested.restore(after);
        ServiceInstance second = instance(2);
        one.register(second);
        awaitList(after, name, instance, second);
    }

    @Test
    void bearsManyInstances() {
        CompletableFuture.allOf(IntStream.range(0, many())
                        .mapToObj(i -> one.registerAsync(instance(i)))
                        .toArray(CompletableFuture[]::new))
                .join();
        Updates updates = watch(two);
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(updates.state()).hasSize(many()));
        one.close();
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(updates.state()).isEmpty());
    }

    @Test
    void tellsAThousandWatchers() {
        List<Updates> watchers =
                IntStream.range(0, WATCHERS).mapToObj(i -> new Updates()).toList();
        watchers.forEach(updates -> two.watch(name, updates));
        one.register(instance);
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(watchers)
                .allSatisfy(updates -> assertThat(updates.state()).containsExactly(instance)));
    }

    /** Each of these names is taken for another one of them in some place: in a URL, a path, a DNS name or a form. */
    @Test
    @Tag("case-100")
    void keepsSimilarNamesApart() {
        List<ServiceInstance> taken = new ArrayList<>();
        for (String text : SimilarNames.ALL) {
            ServiceInstance similar = ServiceInstance.of("similar-" + text, "id-" + taken.size(), "localhost", 1);
            try {
                one.register(similar);
                taken.add(similar);
            } catch (InvalidRequestException refused) {
                assertThat(refused).hasMessageContaining("'similar-" + text);
            }
        }
        assertThat(taken).hasSizeGreaterThan(SimilarNames.ALL.size() / 2);
        // One wait for all, since each wait begins with a delay.
        await().atMost(PATIENCE).untilAsserted(() -> {
            for (ServiceInstance each : taken) {
                assertThat(two.discover(each.name()).instances()).containsExactly(each);
            }
        });
    }

    @Test
    @Tag("case-100")
    void keepsSimilarIdsApart() {
        List<ServiceInstance> taken = new ArrayList<>();
        for (String id : SimilarNames.ALL) {
            ServiceInstance similar = ServiceInstance.of("similar-ids", id, "localhost", 1);
            try {
                one.register(similar);
                taken.add(similar);
            } catch (InvalidRequestException refused) {
                assertThat(refused).hasMessageContaining(id);
            }
        }
        assertThat(taken).hasSizeGreaterThan(SimilarNames.ALL.size() / 2);
        taken.sort(Comparator.comparing(ServiceInstance::id));
        awaitList(two, "similar-ids", taken.toArray(ServiceInstance[]::new));
    }

    /** Otherwise a registry would take it for a question mark, which may be the name of another instance. */
    @Test
    @Tag("case-100")
    void refusesHalfOfASurrogatePair() {
        List<ThrowingCallable> requests = List.of(
                () -> one.register(ServiceInstance.of("\ud83d", "i1", "localhost", 1)),
                () -> one.deregister("\ud83d", "i1"),
                () -> one.deregister("s", "\ud83d"),
                () -> one.discover("\ud83d"),
                () -> one.healthCheck("\ud83d", "i1"),
                () -> one.watch("\ud83d", update -> {}));
        assertThat(requests)
                .allSatisfy(request -> assertThatThrownBy(request).hasMessageContaining("half of a surrogate pair"));
    }

    @Test
    void refusesAnEmptyName() {
        assertThatThrownBy(() -> one.register(ServiceInstance.of("", "i1", "localhost", 1)))
                .hasMessageContaining("name");
        assertThatThrownBy(() -> one.discover("")).hasMessageContaining("name");
    }
}
