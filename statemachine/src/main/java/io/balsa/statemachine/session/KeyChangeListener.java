package io.balsa.statemachine.session;

/** Gets all keys of a range, and then their changes, in order and without gaps. Each watch calls it one call at a time, on a shared pool. It may block. */
@FunctionalInterface
public interface KeyChangeListener extends WatchListener {
    /**
     * Called first with all keys, and then after each change. While the listener is busy, changes wait at the cluster, and the next call has
     * many of them.
     */
    void onChanges(KeyChanges changes);
}
