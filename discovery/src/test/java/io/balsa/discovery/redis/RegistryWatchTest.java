package io.balsa.discovery.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.discovery.InstanceList;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.discovery.redis.PublishedChange.What;
import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lists and messages reach a watch in any order. It reports one sequence of updates. */
@Tag("slow")
@Tag("full")
class RegistryWatchTest {
    private static final String SERVICE = "orders";

    private static final Duration TTL = Duration.ofSeconds(12);

    private final List<String> told = new ArrayList<>();
    private long nanos;
    private final Outages outages = new Outages(TTL, () -> nanos);
    private final RegistryWatch watch = new RegistryWatch(
            ServiceSelection.service(SERVICE),
            new RegistryListener() {
                @Override
                public void listed(InstanceList list) {
                    told.add("listed " + ids(list));
                }

                @Override
                public void followed(InstanceList list) {
                    told.add("followed " + ids(list));
                }

                @Override
                public void changed(Changed change) {
                    told.add(change.kind() + " " + change.instance().id() + " at " + change.index());
                }

                @Override
                public void unchanged(Duration ago) {
                    told.add("unchanged");
                }

                @Override
                public void failed(RequestException cause) {
                    told.add("failed");
                }

                @Override
                public void ended(RequestException cause) {
                    throw new AssertionError(cause);
                }
            },
            outages);

    /** The registry answers after a time without an answer. */
    private void endOutage(Duration silence) {
        outages.asked();
        nanos += silence.toNanos();
        outages.answered();
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
        watch.removeMissing();
    }

    private static List<String> ids(InstanceList list) {
        return list.instances().stream().map(ServiceInstance::id).toList();
    }

    private static ServiceInstance instance(String id) {
        return ServiceInstance.of(SERVICE, id, "localhost", 1);
    }

    private static PublishedChange change(long before, long index, What what, String id) {
        return new PublishedChange(SERVICE, before, index, index, what, instance(id));
    }

    private boolean list(long index, String... ids) {
        return list(index, 1, ids);
    }

    private boolean list(long index, long firstIndex, String... ids) {
        assertThat(watch.beginListing()).isTrue();
        List<ServiceInstance> instances =
                List.of(ids).stream().map(RegistryWatchTest::instance).toList();
        return watch.listed(
                new RegisteredState(index, firstIndex, ids.length == 0 ? Map.of() : Map.of(SERVICE, index), instances));
    }

    @Test
    void appliesTheMessagesThatCameWhileItWaitedForAList() {
        assertThat(watch.published(change(3, 4, What.SET, "a"))).isFalse();
        assertThat(watch.published(change(4, 5, What.SET, "b"))).isFalse();
        assertThat(watch.published(change(5, 6, What.REMOVED, "a"))).isFalse();
        assertThat(list(4, "a")).isFalse();
        assertThat(told).containsExactly("listed [a]", "ADDED b at 5", "REMOVED a at 6");
    }

    @Test
    void wantsAListAfterAMissedMessage() {
        assertThat(list(4, "a")).isFalse();
        assertThat(watch.published(change(5, 6, What.SET, "c"))).isTrue();
        assertThat(list(6, "a", "b", "c")).isFalse();
        assertThat(watch.published(change(4, 5, What.SET, "b"))).as("late").isFalse();
        assertThat(told).containsExactly("listed [a]", "followed [a, b, c]");
    }

    @Test
    void wantsAListWhenTheRegistryDiffersTwice() {
        list(4, "a");
        assertThat(watch.isAt(Map.of(SERVICE, 5L), Duration.ZERO)).isFalse();
        assertThat(watch.suspect()).as("its message may be on its way").isFalse();
        watch.published(change(4, 5, What.SET, "b"));
        assertThat(watch.isAt(Map.of(SERVICE, 6L), Duration.ZERO)).isFalse();
        assertThat(watch.suspect()).as("another one").isFalse();
        assertThat(watch.suspect()).isTrue();
    }

    @Test
    void keepsExpiredInstancesForATtlAfterAnOutage() {
        list(4, "a", "b", "c", "d");
        endOutage(TTL);
        watch.published(change(4, 5, What.EXPIRED, "a"));
        watch.published(change(5, 6, What.REMOVED, "b"));
        list(7, "d");
        watch.published(change(7, 8, What.SET, "a"));
        pass(TTL.minusNanos(1));
        assertThat(told).containsExactly("listed [a, b, c, d]", "REMOVED b at 6", "unchanged");
        pass(Duration.ofNanos(1));
        assertThat(told).last().isEqualTo("REMOVED c at 8");
        watch.published(change(8, 9, What.EXPIRED, "a"));
        assertThat(told).last().isEqualTo("REMOVED a at 9");
    }

    @Test
    void removesADeadInstanceThoughOutagesRecur() {
        list(4, "a", "b");
        endOutage(TTL);
        watch.published(change(4, 5, What.EXPIRED, "a"));
        for (int i = 0; i < 2; i++) {
            pass(TTL.dividedBy(2).minusNanos(1));
            outages.broke();
            endOutage(TTL.multipliedBy(10));
            list(5, "b");
            watch.removeMissing();
        }
        assertThat(told)
                .as("its process had less than a ttl to come back")
                .containsExactly("listed [a, b]", "unchanged", "unchanged");
        pass(Duration.ofNanos(2));
        assertThat(told).last().isEqualTo("REMOVED a at 5");
    }

    @Test
    void keepsInstancesThatTheRegistryLostWithItsData() {
        list(4, "a");
        list(9, 8, "b");
        list(0, 0);
        assertThat(told).containsExactly("listed [a]", "listed [a, b]", "unchanged");
        pass(TTL);
        assertThat(told).last().asString().startsWith("REMOVED");
    }

    @Test
    void tellsAListAnewWhenTheRegistryWentBack() {
        list(4, "a");
        list(3, "b");
        assertThat(told).containsExactly("listed [a]", "listed [a, b]");
    }
}
