package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ListenerFailures;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.internal.platform.pools.Urgent;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.SessionListener;
import io.balsa.statemachine.session.SessionState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Calls the listeners of a session for each change of state, in order. One that throws gets the current state again
 * after a backoff, and one that blocks does not delay others. Owned by the loop.
 */
public final class StateListeners {
    private static final Log LOG = Log.of(StateListeners.class);
    private static final FullHeap.Message LISTENER_FAILED =
            new FullHeap.Message(LOG, "a listener of a session failed {}");

    private final Loop loop;
    private final Executor events;
    private final LongSupplier clock;
    private final List<Listening> listeners = new ArrayList<>();
    private SessionState last = SessionState.CONNECTED;

    /** One listener, and the last of its calls. */
    private final class Listening {
        private final SessionListener listener;
        private final ListenerFailures failures = new ListenerFailures();
        private SessionState told;
        private Runnable cancelRedelivery = () -> {};
        private CompletableFuture<?> latest = CompletableFuture.completedFuture(null);

        Listening(SessionListener listener) {
            this.listener = listener;
        }

        void callWith(SessionState state) {
            cancelRedelivery.run();
            call(each -> each.onStateChanged(state), failure -> {
                if (state == SessionState.CLOSED) {
                    LISTENER_FAILED.log("on " + state, failure);
                } else {
                    loop.execute(() -> redeliverLater(state, failure));
                }
            });
            told = state;
        }

        private void redeliverLater(SessionState state, Throwable failure) {
            long delayNanos = failures.backoffNanos("the state " + state + " of a session", failure, clock.getAsLong());
            if (told == state) {
                cancelRedelivery.run();
                cancelRedelivery = loop.schedule(delayNanos, () -> {
                    if (listeners.contains(this)) {
                        callWith(state);
                    }
                });
            }
        }

        /** Calls the listener after its earlier calls. */
        void call(Consumer<SessionListener> call, Consumer<Throwable> onFailure) {
            CompletableFuture<Void> called = new CompletableFuture<>();
            Runnable task = Urgent.like(listener, () -> {
                try {
                    call.accept(listener);
                } catch (Throwable e) {
                    // Kotlin throws checked exceptions undeclared.
                    onFailure.accept(e);
                } finally {
                    called.complete(null);
                }
            });
            Runnable handOver = () -> events.execute(task);
            loop.follow(latest, (done, failure) -> FullHeap.retry(handOver));
            latest = called;
        }
    }

    /** @param events calls the listeners, one after the other while they do not block */
    StateListeners(Loop loop, Executor events, LongSupplier clock) {
        this.loop = loop;
        this.clock = clock;
        this.events = events;
    }

    /** Adds a listener, from any thread. It gets the last announced state and all later ones. */
    public Registration add(SessionListener listener) {
        Listening added = new Listening(listener);
        loop.run(() -> {
            listeners.add(added);
            tell(added, last);
        });
        return () -> loop.run(() -> listeners.remove(added));
    }

    /** Announces a state. Nothing follows {@link SessionState#CLOSED}. */
    void announce(SessionState state) {
        last = last == SessionState.CLOSED ? last : state;
        List.copyOf(listeners).forEach(each -> tell(each, last));
    }

    /** Completed normally when the listeners have returned from all calls for what was announced so far. */
    CompletableFuture<Void> told() {
        return CompletableFuture.allOf(
                listeners.stream().map(each -> each.latest).toArray(CompletableFuture[]::new));
    }

    private static void tell(Listening listening, SessionState state) {
        if (listening.told != state) {
            listening.callWith(state);
        }
    }

    /** Announces that another client has registered a service instance of this session. */
    public void serviceTaken(ServiceInstance instance, long otherSession) {
        for (Listening each : List.copyOf(listeners)) {
            each.call(
                    listener -> listener.onServiceTaken(instance, otherSession),
                    failure -> LISTENER_FAILED.log("when a service was taken", failure));
        }
    }
}
