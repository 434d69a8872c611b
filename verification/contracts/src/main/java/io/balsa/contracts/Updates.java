package io.balsa.contracts;

import io.balsa.discovery.ServiceUpdate;
import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.discovery.ServiceUpdate.Kind;
import io.balsa.discovery.ServiceUpdate.Listed;
import io.balsa.discovery.UpdateListener;
import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Records the updates of a watch, and calculates the registered instances from them. */
final class Updates implements UpdateListener {
    private final List<ServiceUpdate> all = new ArrayList<>();
    private final Map<String, ServiceInstance> state = new TreeMap<>();
    private RequestException end;

    @Override
    public synchronized void onUpdate(ServiceUpdate update) {
        if (!all.isEmpty()
                && update instanceof Changed
                && update.index() < all.get(all.size() - 1).index()) {
            throw new IllegalStateException(update + " comes after " + all.get(all.size() - 1));
        }
        all.add(update);
        if (update instanceof Listed listed) {
            state.clear();
            listed.list().instances().forEach(instance -> state.put(key(instance), instance));
        } else if (update instanceof Changed changed) {
            apply(changed);
        }
    }

    private void apply(Changed changed) {
        ServiceInstance instance = changed.instance();
        ServiceInstance before =
                changed.kind() == Kind.REMOVED ? state.remove(key(instance)) : state.put(key(instance), instance);
        if ((before == null) != (changed.kind() == Kind.ADDED)) {
            throw new IllegalStateException(changed + " does not follow " + before);
        }
    }

    private static String key(ServiceInstance instance) {
        return instance.name() + "/" + instance.id();
    }

    @Override
    public synchronized void onEnd(RequestException cause) {
        end = cause;
    }

    synchronized List<ServiceUpdate> all() {
        return List.copyOf(all);
    }

    synchronized List<ServiceInstance> state() {
        return List.copyOf(state.values());
    }

    synchronized RequestException end() {
        return end;
    }

    /** The kinds of the changes, in their order. */
    synchronized List<Kind> kinds() {
        return all.stream()
                .filter(Changed.class::isInstance)
                .map(update -> ((Changed) update).kind())
                .toList();
    }
}
