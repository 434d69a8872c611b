package io.balsa.statemachine.session;

/** Gets the changes of a session, in order, on a thread of the session that may block. */
@FunctionalInterface
public interface SessionListener {
    /**
     * Called with the current state first, and after each change. If it throws, it gets the state again after 100 ms to
     * 10 s, unless that has changed or is {@link SessionState#CLOSED}.
     */
    void onStateChanged(SessionState state);

    /**
     * Called within seconds when another client has registered an instance with the same name and id. The other
     * registration stays. This session registers its instance again when the other one is deregistered or its session
     * ends.
     *
     * @param instance the instance as this session registered it last
     * @param otherSession the session that has registered the instance now
     */
    default void onServiceTaken(ServiceInstance instance, long otherSession) {}
}
