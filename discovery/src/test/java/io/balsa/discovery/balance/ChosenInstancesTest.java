package io.balsa.discovery.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.discovery.ServiceUpdate.Kind;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Which instances get calls, and how many, whatever the strategy. */
class ChosenInstancesTest {
    private static final LoadBalancerConfig CONFIG = LoadBalancerConfig.defaults();

    private static ServiceInstance unhealthy(ServiceInstance instance) {
        return instance.withStatus(ServiceStatus.UNHEALTHY);
    }

    private static List<ServiceInstance> withUnhealthy(int count, int unhealthy) {
        List<ServiceInstance> instances = new ArrayList<>(Service.equal(count));
        instances.subList(0, unhealthy).replaceAll(ChosenInstancesTest::unhealthy);
        return instances;
    }

    @Test
    void unhealthyInstancesGetNoCalls() {
        Service service = new Service(CONFIG).list(withUnhealthy(4, 2));

        assertThat(service.choices(100)).isEqualTo(Map.of("i2", 50, "i3", 50));
    }

    @Test
    void allInstancesGetCallsWhenMostAreUnhealthy() {
        Service service = new Service(CONFIG).list(withUnhealthy(4, 3));
        assertThat(service.choices(100)).isEqualTo(Map.of("i0", 25, "i1", 25, "i2", 25, "i3", 25));

        service.list(withUnhealthy(4, 4));
        assertThat(service.choices(100)).hasSize(4);

        service.list(withUnhealthy(4, 1));
        assertThat(service.choices(90)).isEqualTo(Map.of("i1", 30, "i2", 30, "i3", 30));
    }

    @Test
    void anEmptyServiceSaysWhatToDo() {
        Service service = new Service(CONFIG).list();

        assertThatThrownBy(service::choose)
                .isInstanceOf(NoInstanceException.class)
                .hasMessage("service 'orders' has no instance; start one, or check the service's name");

        service.list(Service.weighted(0, 0));
        assertThatThrownBy(service::choose)
                .isInstanceOf(NoInstanceException.class)
                .hasMessage("service 'orders' has only instances of weight 0 (2); give one a weight from 1 on");
    }

    @Test
    void aClosedPoolSaysSo() {
        Service service = new Service(CONFIG).list(Service.equal(2));
        service.pool.close();
        service.list(Service.equal(3));

        assertThatThrownBy(service::choose)
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("load balancer of service 'orders' is closed");
    }

    @Test
    void anotherInstanceIsChosenThanThoseToAvoid() {
        for (LoadBalancingStrategy strategy : LoadBalancingStrategy.values()) {
            Service service = new Service(CONFIG.withStrategy(strategy)).list(Service.weighted(60_000, 1, 1));
            CallRequest request = CallRequest.withKey("customer-1");

            List<String> chosen = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                Member member = service.choose(request);
                chosen.add(member.id());
                request = request.avoiding(member.instance());
            }

            assertThat(chosen).as("%s", strategy).containsExactlyInAnyOrder("i0", "i1", "i2");
            // There is no other.
            assertThat(service.choose(request)).isNotNull();
        }
    }

    @Test
    void aNewInstanceBeginsSlowly() {
        Service service = new Service(CONFIG.withSlowStart(Duration.ofSeconds(100)));
        service.list(Service.equal(3));
        // The first instances are not new: only this process is.
        assertThat(service.choices(300)).isEqualTo(Map.of("i0", 100, "i1", 100, "i2", 100));

        service.list(Service.equal(4));
        assertThat(service.choices(31_000).get("i3")).isBetween(990, 1_010);

        service.timer.pass(Duration.ofSeconds(51));
        // 55 % of its weight.
        assertThat(service.choices(35_500).get("i3")).isBetween(5_400, 5_600);

        service.timer.pass(Duration.ofSeconds(50));
        assertThat(service.choices(400)).isEqualTo(Map.of("i0", 100, "i1", 100, "i2", 100, "i3", 100));
        assertThat(service.timer.tasks()).isZero();
    }

    @Test
    void aBurstOfChangesTakesEffectAfterAShortTime() {
        Service service = new Service(CONFIG.withSlowStart(Duration.ZERO));
        service.timer.setTimeOfReading(Duration.ofMillis(1));
        service.list(Service.equal(1));
        service.timer.setTimeOfReading(Duration.ZERO);
        List<ServiceInstance> instances = Service.equal(10);

        instances.forEach(instance -> service.pool.update(new Changed(Kind.UPDATED, instance, 1)));
        assertThat(service.choices(10)).hasSize(1);
        service.timer.pass(Duration.ofMillis(10));

        assertThat(service.choices(10)).hasSize(10);
        assertThat(service.timer.tasks()).isZero();
    }

    @Test
    void theFewOldInstancesDoNotCarryAllWhenMostAreNew() {
        Service service = new Service(CONFIG).list(Service.equal(1)).list(Service.equal(3));

        assertThat(service.choices(300)).isEqualTo(Map.of("i0", 100, "i1", 100, "i2", 100));
    }

    @Test
    void anInstanceThatFailsGetsNoCallsForALongerTimeEachTime() {
        EjectionConfig ejection =
                EjectionConfig.defaults().withFailures(3).withTimes(Duration.ofSeconds(10), Duration.ofSeconds(30));
        Service service = new Service(CONFIG.withEjection(ejection)).list(Service.equal(3));

        service.fail("i1", 2);
        assertThat(service.choices(30)).containsKey("i1");
        service.fail("i1", 1);
        assertThat(service.choices(30)).isEqualTo(Map.of("i0", 15, "i2", 15));

        for (int seconds : new int[] {10, 20, 30, 30}) {
            service.timer.pass(Duration.ofSeconds(seconds).minusNanos(1));
            assertThat(service.choices(30)).as("before %s s", seconds).doesNotContainKey("i1");
            service.timer.pass(Duration.ofNanos(1));
            assertThat(service.choices(30)).as("after %s s", seconds).isEqualTo(Map.of("i0", 10, "i1", 10, "i2", 10));
            service.fail("i1", 3);
        }

        // After the last ejection it is well for longer than that lasted.
        service.timer.pass(Duration.ofSeconds(61));
        service.fail("i1", 3);
        service.timer.pass(Duration.ofSeconds(10));
        assertThat(service.choices(30)).containsKey("i1");
    }

    @Test
    void onlyFailuresInARowCount() {
        Service service = new Service(CONFIG).list(Service.equal(2));

        for (int i = 0; i < 10; i++) {
            service.fail("i0", 4);
            service.open(2).forEach(Call::close);
        }

        assertThat(service.choices(10)).hasSize(2);
    }

    @Test
    void aCallThatWasGivenUpTellsNothing() {
        Service service = new Service(CONFIG).list(Service.equal(2));

        service.fail("i0", 4);
        service.open(2).forEach(call -> {
            call.abandoned();
            call.close();
        });
        assertThat(service.choices(10)).hasSize(2);
        service.fail("i0", 1);

        assertThat(service.choices(10)).isEqualTo(Map.of("i1", 10));
    }

    @Test
    void atMostAPartOfTheInstancesIsEjectedAtOnce() {
        Service service =
                new Service(CONFIG.withEjection(EjectionConfig.defaults().withMaxPercent(40))).list(Service.equal(5));

        for (int i = 0; i < 5; i++) {
            service.fail("i" + i, 5);
            service.timer.pass(Duration.ofSeconds(1));
        }

        assertThat(service.choices(30)).isEqualTo(Map.of("i2", 10, "i3", 10, "i4", 10));

        // With three instances left, only one may be out: the one that was ejected last.
        service.list(Service.equal(3));
        assertThat(service.choices(30)).isEqualTo(Map.of("i0", 15, "i2", 15));
    }

    @Test
    void theOnlyInstanceIsNeverEjected() {
        Service service = new Service(CONFIG).list(Service.equal(1));
        service.fail("i0", 100);
        assertThat(service.choices(10)).isEqualTo(Map.of("i0", 10));

        Service never = new Service(CONFIG.withEjection(EjectionConfig.never())).list(Service.equal(10));
        never.fail("i0", 100);
        assertThat(never.choices(10)).hasSize(10);
    }

    @Test
    void anInstanceAtAnotherAddressIsAnother() {
        Service service = new Service(CONFIG).list(Service.equal(3));
        service.fail("i0", 5);
        assertThat(service.choices(30)).hasSize(2);

        List<ServiceInstance> instances = new ArrayList<>(Service.equal(3));
        instances.set(0, ServiceInstance.of(Service.NAME, "i0", "10.0.0.2", 80));
        service.list(instances);

        assertThat(service.choices(300)).hasSize(3);
    }

    private static ServiceInstance in(String zone, String id) {
        return Service.instance(id).withZone(zone);
    }

    @Test
    void callsStayInTheirZone() {
        Service service = new Service(CONFIG.withZone("a"))
                .list(in("a", "a1"), in("a", "a2"), in("b", "b1"), in("b", "b2"), in("c", "c1"));

        assertThat(service.choices(100)).isEqualTo(Map.of("a1", 50, "a2", 50));
        // A further attempt leaves the zone when it must.
        assertThat(service.choose(CallRequest.any().avoiding(in("a", "a1")).avoiding(in("a", "a2")))
                        .instance()
                        .zone())
                .isNotEqualTo("a");
    }

    /** All zones have as many callers. So that each instance gets as many calls, zone a keeps half of its own. */
    @Test
    void aSmallZonePassesCallsOnToLargerOnes() {
        Service service = new Service(CONFIG.withZone("a"))
                .list(in("a", "a1"), in("b", "b1"), in("b", "b2"), in("b", "b3"), in("c", "c1"), in("c", "c2"));

        Map<String, Integer> chosen = service.choices(60_000);

        // 6 instances, 3 zones: each zone's callers fill 2 instances. Only zone b has one to spare.
        assertThat(chosen.get("a1")).isBetween(29_900, 30_100);
        assertThat(chosen.get("b1")).isBetween(9_900, 10_100);
        assertThat(chosen).containsOnlyKeys("a1", "b1", "b2", "b3");
    }

    @Test
    void aZoneThatIsIllOrMissingPassesAllCallsOn() {
        ServiceInstance ill = unhealthy(in("a", "a1"));

        Service service = new Service(CONFIG.withZone("a")).list(ill, in("b", "b1"), in("c", "c1"));
        assertThat(service.choices(100)).isEqualTo(Map.of("b1", 50, "c1", 50));

        service.list(in("b", "b1"), in("c", "c1"));
        assertThat(service.choices(100)).isEqualTo(Map.of("b1", 50, "c1", 50));
    }

    @Test
    void withHealthyOnlyNeitherAMajorityNorEjectionsBringUnhealthyInstancesBack() {
        Service service = new Service(CONFIG, InstanceFilter.any().withHealthyOnly(true), 1).list(withUnhealthy(5, 3));
        assertThat(service.choices(100)).isEqualTo(Map.of("i3", 50, "i4", 50));

        service.fail("i3", CONFIG.ejection().failures());
        service.fail("i4", CONFIG.ejection().failures());
        assertThat(service.choices(100)).containsOnlyKeys("i4");

        service.list(withUnhealthy(5, 5));
        assertThatThrownBy(service::choose)
                .isInstanceOf(NoInstanceException.class)
                .hasMessageContaining("no healthy instance");
    }

    @Test
    void onlyInstancesThatMatchTheFilterCount() {
        ServiceInstance match = Service.instance("match").withVersion("2").withTags(List.of("a", "b", "c"));
        ServiceInstance old = Service.instance("old").withVersion("1").withTags(List.of("a", "b"));
        ServiceInstance oneTag = Service.instance("oneTag").withVersion("2").withTags(List.of("a"));
        Service service =
                new Service(CONFIG, InstanceFilter.any().withVersion("2").withTags(List.of("b", "a")), 1);

        assertThat(service.list(match, old, oneTag).choices(10)).containsOnlyKeys("match");
        assertThat(service.choose(CallRequest.any().avoiding(match)).id()).isEqualTo("match");
        assertThat(service.list(unhealthy(match), old, oneTag).choices(10)).containsOnlyKeys("match");
        assertThatThrownBy(service.list(old, oneTag)::choose)
                .hasMessage(
                        "service 'orders' has no instance of version '2' with the tags [a, b]; start one, or change the filter");
    }
}
