package io.balsa.raft.internal.network.client;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The data directories that were met last, each as the first 8 bytes of its random ID. Thread-safe. */
public final class RecentStores {
    private final int capacity;
    private final Set<Long> stores = new LinkedHashSet<>();

    public RecentStores(int capacity) {
        this.capacity = capacity;
    }

    public synchronized void add(long store) {
        stores.remove(store);
        stores.add(store);
        if (stores.size() > capacity) {
            stores.remove(stores.iterator().next());
        }
    }

    public synchronized List<Long> toList() {
        return List.copyOf(stores);
    }
}
