package io.balsa.statemachine.session;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** Gets the changes of services, in order and without gaps. Each watch calls its listener one call at a time, on a shared pool. It may block. */
public interface ServiceListener extends WatchListener {
    /**
     * Called with all instances: first of all, and again if the cluster no longer has the events since the last call, for
     * example after a long outage. Instances that are not in the list were removed.
     */
    void onList(ServiceList list);

    /**
     * For a listener that can't hold a copy of all instances. Called each time that the watch begins to read a list, on any thread.
     *
     * @return gets each instance as it arrives, one at a time, and must not block. {@link #onList} has only what it returns. Events are
     *     not filtered
     */
    default Function<RegisteredService, Optional<RegisteredService>> listFilter() {
        return Optional::of;
    }

    /**
     * For a health checker that watches all services. If true, the watch may skip the changes of instances that neither have nor fail a
     * health check. The change that removes a check or clears a failure is still reported.
     */
    default boolean needsOnlyCheckedInstances() {
        return false;
    }

    /** Called after each change of an instance. */
    void onEvent(ServiceEvent event);

    /**
     * Called about every 20 seconds while nothing changes and a leader can be reached. So the owner of a copy of the list
     * knows its age.
     *
     * @param ago the time since the question that the cluster has answered. At that time, the listener had every change that it needs
     */
    default void onUnchanged(Duration ago) {}
}
