package io.balsa.discovery;

import io.balsa.raft.internal.port.SystemClock;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/** The registered instances as a registry had them at one moment. Immutable. */
public final class InstanceList {
    private static final Comparator<ServiceInstance> ORDER =
            Comparator.comparing(ServiceInstance::name).thenComparing(ServiceInstance::id);

    private final List<ServiceInstance> instances;
    private final long index;
    private final long confirmedNanos;

    /**
     * @param instances immutable, in their order
     * @param confirmedNanos the time of {@link SystemClock} at which the registry had exactly these instances
     */
    InstanceList(List<ServiceInstance> instances, long index, long confirmedNanos) {
        this.instances = instances;
        this.index = index;
        this.confirmedNanos = confirmedNanos;
    }

    /** Creates a list from an answer that a registry has just given, in any order. */
    public static InstanceList of(List<ServiceInstance> instances, long index) {
        return new InstanceList(instances.stream().sorted(ORDER).toList(), index, SystemClock.INSTANCE.nanoTime());
    }

    /** The instances, ordered by service name and id. */
    public List<ServiceInstance> instances() {
        return instances;
    }

    /** The registry's own number of this state. It grows with each change, unless the registry was set up again. */
    public long index() {
        return index;
    }

    /** The time since the registry certainly had exactly these instances. */
    public Duration age() {
        return Duration.ofNanos(SystemClock.INSTANCE.nanosSince(confirmedNanos));
    }

    long confirmedNanos() {
        return confirmedNanos;
    }

    /** {@code 3 instances at index 12, 5 ms old}. */
    @Override
    public String toString() {
        return instances.size() + (instances.size() == 1 ? " instance" : " instances") + " at index " + index + ", "
                + age().toMillis() + " ms old";
    }
}
