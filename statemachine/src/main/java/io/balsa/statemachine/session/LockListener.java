package io.balsa.statemachine.session;

/** Gets the holders of a lock. Each watch calls its listener one call at a time, on a shared pool. It may block. */
public interface LockListener extends WatchListener {
    /**
     * Called first with the present holders, then after each change of holders, and again after a loss of the session. It
     * gets the latest state and not every change, so it may miss a short grant. The state has no waiters.
     */
    void onHolders(LockInfo lock);

    /**
     * Called when the session was lost, since the cluster could not be reached. The holders are unknown until {@link
     * #onHolders} is called again, which also happens if they are the same. The watch continues by itself.
     */
    default void onSessionLost() {}
}
