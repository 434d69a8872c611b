package io.balsa.discovery.redis;

import io.balsa.discovery.InstanceList;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.discovery.ServiceUpdate.Kind;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.discovery.redis.PublishedChange.What;
import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Combines lists and published changes into one sequence of updates for a listener. If the indexes show that it missed a change,
 * it needs a new list.
 *
 * <p>Keeps instances for one more TTL if they expired soon after an outage, or if the registry lost them with its data, because
 * they may be alive and return.
 *
 * <p>Used on the thread of {@link RegistryWatches} only.
 */
final class RegistryWatch {
    /** More changes than this during one list are not kept; another list follows. */
    private static final int MOST_WAITING = 10_000;

    private final ServiceSelection selection;
    private final RegistryListener listener;
    private final Outages outages;
    /** By member, see {@link RegistryKeys#member}. */
    private Map<String, ServiceInstance> instances = new HashMap<>();
    /**
     * The members of {@link #instances} that the registry no longer has, with the time of {@link Outages#servedNanos} when they
     * disappeared.
     */
    private Map<String, Long> missing = new HashMap<>();
    /** The index of each service with instances. */
    private Map<String, Long> services = new HashMap<>();

    private final ArrayDeque<PublishedChange> waiting = new ArrayDeque<>();
    private boolean hasLeftOut;
    private long listedIndex;
    private long index;
    private boolean isListed;
    private boolean isListing;
    private boolean isSuspect;
    private volatile boolean isClosed;

    RegistryWatch(ServiceSelection selection, RegistryListener listener, Outages outages) {
        this.selection = selection;
        this.listener = listener;
        this.outages = outages;
    }

    ServiceSelection selection() {
        return selection;
    }

    void close() {
        isClosed = true;
    }

    /** Whether its indexes can be compared with those of the registry. */
    boolean isFollowing() {
        return isListed && !isListing;
    }

    /** Starts to wait for a list. Returns false if it already waits for one. */
    boolean beginListing() {
        if (isListing || isClosed) {
            return false;
        }
        isListing = true;
        return true;
    }

    /** Notes that the request for a list failed. */
    void endListing() {
        isListing = false;
    }

    void failed(RequestException cause) {
        if (!isClosed) {
            listener.failed(cause);
        }
    }

    /** Handles a list. Returns whether another one is needed. */
    boolean listed(RegisteredState state) {
        isListing = false;
        if (isClosed) {
            return false;
        }
        Map<String, ServiceInstance> next = new HashMap<>();
        state.instances().forEach(instance -> next.put(memberOf(instance), instance));
        boolean isAfterOutage = outages.isRecent() || isAfterLoss(state);
        Map<String, Long> stillMissing = new HashMap<>();
        instances.forEach((member, instance) -> {
            if ((isAfterOutage || missing.containsKey(member)) && next.putIfAbsent(member, instance) == null) {
                stillMissing.put(member, missing.getOrDefault(member, outages.servedNanos()));
            }
        });
        missing = stillMissing;
        tell(next, state.index(), isAfterOutage);
        services = new HashMap<>(state.services());
        listedIndex = state.index();
        index = state.index();
        isListed = true;
        isSuspect = false;
        return catchUp();
    }

    /** Whether the registry lost data that this watch has seen: its last changes, or all data before its present first change. */
    private boolean isAfterLoss(RegisteredState state) {
        return state.index() < index || services.values().stream().anyMatch(known -> known < state.firstIndex());
    }

    private void tell(Map<String, ServiceInstance> next, long nextIndex, boolean isAfterOutage) {
        boolean isSame = isListed && next.equals(instances);
        instances = next;
        if (isSame) {
            listener.unchanged(Duration.ZERO);
            return;
        }
        InstanceList list = InstanceList.of(List.copyOf(next.values()), nextIndex);
        if (isListed && !isAfterOutage && nextIndex >= index) {
            listener.followed(list);
        } else {
            listener.listed(list);
        }
    }

    private boolean catchUp() {
        boolean isGap = hasLeftOut;
        hasLeftOut = false;
        while (!waiting.isEmpty()) {
            isGap |= !follow(waiting.remove());
        }
        return isGap;
    }

    /** Handles a published change. Returns whether a list is needed because an earlier change was missed. */
    boolean published(PublishedChange change) {
        if (isClosed) {
            return false;
        }
        if (isFollowing()) {
            return !follow(change);
        }
        if (waiting.size() < MOST_WAITING) {
            waiting.add(change);
        } else {
            hasLeftOut = true;
        }
        return false;
    }

    private boolean follow(PublishedChange change) {
        if (change.index() <= listedIndex) {
            return true;
        }
        // All databases of a server share its channels. Only the index of the previous change shows that a message is
        // from this one, and the first instance of a service has none.
        if (change.before() == 0 || change.before() != services.getOrDefault(change.service(), 0L)) {
            return false;
        }
        if (change.after() == 0) {
            services.remove(change.service());
        } else {
            services.put(change.service(), change.after());
        }
        index = change.index();
        isSuspect = false;
        apply(change);
        return true;
    }

    private void apply(PublishedChange change) {
        ServiceInstance instance = change.instance();
        String member = memberOf(instance);
        if (change.what() == What.SET) {
            missing.remove(member);
            ServiceInstance before = instances.put(member, instance);
            if (!instance.equals(before)) {
                listener.changed(new Changed(before == null ? Kind.ADDED : Kind.UPDATED, instance, index));
            }
        } else if (change.what() == What.EXPIRED && outages.isRecent()) {
            if (instances.containsKey(member)) {
                missing.putIfAbsent(member, outages.servedNanos());
            }
        } else {
            missing.remove(member);
            remove(member);
        }
    }

    private void remove(String member) {
        ServiceInstance gone = instances.remove(member);
        if (gone != null) {
            listener.changed(new Changed(Kind.REMOVED, gone, index));
        }
    }

    /** Removes the instances that did not return in time. */
    void removeMissing() {
        if (isClosed || missing.isEmpty()) {
            return;
        }
        missing.entrySet().removeIf(entry -> {
            boolean isGone = outages.isOverSince(entry.getValue());
            if (isGone) {
                remove(entry.getKey());
            }
            return isGone;
        });
    }

    /**
     * Compares this watch's state with the registry's.
     *
     * @param registered the index of each service with instances
     * @param ago the time since the registry was asked
     * @return false if the states differ; if they differ again, a change was probably missed
     */
    boolean isAt(Map<String, Long> registered, Duration ago) {
        if (isClosed || !isFollowing()) {
            return true;
        }
        if (registered.equals(services)) {
            isSuspect = false;
            listener.unchanged(ago);
            return true;
        }
        return false;
    }

    /** Notes that the states differ. Returns whether they also differed the last time, without a change since then. */
    boolean suspect() {
        boolean wasSuspect = isSuspect;
        isSuspect = true;
        return wasSuspect;
    }

    private static String memberOf(ServiceInstance instance) {
        return RegistryKeys.member(instance.name(), instance.id());
    }
}
