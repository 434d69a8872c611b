package io.balsa.raft.network;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The data directories that were met last, each as the first 8 bytes of its random ID. Thread-safe. */
final class RecentStores {
    private final int capacity;
    private final Set<Long> stores = new LinkedHashSet<>();

    RecentStores(int capacity) {
        this.capacity = capacity;
    }

    synchronized void add(long store) {
        stores.remove(store);
        stores.add(store);
        if (stores.size() > capacity) {
            stores.remove(stores.iterator().next());
        }
    }

    synchronized List<Long> toList() {
        return List.copyOf(stores);
    }
}
