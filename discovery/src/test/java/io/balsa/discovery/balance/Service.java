package io.balsa.discovery.balance;

import io.balsa.statemachine.session.ServiceInstance;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A service named "orders" as a pool has it, with a clock and random numbers of the test's own. */
final class Service {
    static final String NAME = "orders";

    final ManualTimer timer = new ManualTimer();
    final Pool pool;

    Service(LoadBalancerConfig config) {
        this(config, 1);
    }

    Service(LoadBalancerConfig config, long seed) {
        this(config, InstanceFilter.any(), seed);
    }

    Service(LoadBalancerConfig config, InstanceFilter filter, long seed) {
        pool = new Pool(NAME, config, filter, timer, new SplittableRandom(seed)::nextLong);
    }

    static ServiceInstance instance(String id) {
        return ServiceInstance.of(NAME, id, "10.0.0.1", Math.floorMod(id.hashCode(), 60_000));
    }

    /** Instances {@code i0}, {@code i1} and so on. */
    static List<ServiceInstance> weighted(int... weights) {
        return IntStream.range(0, weights.length)
                .mapToObj(i -> instance("i" + i).withWeight(weights[i]))
                .toList();
    }

    static List<ServiceInstance> equal(int count) {
        int[] weights = new int[count];
        Arrays.fill(weights, 1);
        return weighted(weights);
    }

    Service list(ServiceInstance... instances) {
        return list(List.of(instances));
    }

    Service list(List<ServiceInstance> instances) {
        pool.list(instances);
        return this;
    }

    Member choose() {
        return choose(CallRequest.any());
    }

    Member choose(CallRequest request) {
        return pool.candidates().choose(request);
    }

    /** How often each instance is chosen, when no call stays open. */
    Map<String, Integer> choices(int count) {
        Map<String, Integer> chosen = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            chosen.merge(choose().id(), 1, Integer::sum);
        }
        return chosen;
    }

    /** Begins calls that stay open. */
    List<Call> open(int count) {
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Member member = choose();
            member.begin();
            calls.add(new Call(member));
        }
        return calls;
    }

    /** Lets calls to an instance fail one after the other. */
    void fail(String id, int times) {
        for (int i = 0; i < times; i++) {
            Member member = member(id);
            member.begin();
            Call call = new Call(member);
            call.failed();
            call.close();
        }
    }

    /** Found by choosing, so it must be one that can be chosen. */
    private Member member(String id) {
        CallRequest request = CallRequest.any();
        while (true) {
            Member member = choose(request);
            if (member.id().equals(id)) {
                return member;
            }
            if (request.avoids(member)) {
                throw new AssertionError("'" + id + "' can't be chosen");
            }
            request = request.avoiding(member.instance());
        }
    }
}
