package io.balsa.server.command.locks;

import io.balsa.server.command.shared.Signals;
import java.util.Optional;

/**
 * Lets SIGINT and SIGTERM end the wait for a lock, so that the client can leave the queue of the lock before the process ends.
 */
final class StoppableWait {
    private final Thread waiter = Thread.currentThread();
    private Optional<Signals.Signal> signal = Optional.empty();
    private boolean over;

    /** Ends the wait because of a signal. May be called on any thread. */
    synchronized void stop(Signals.Signal newSignal) {
        if (!over && signal.isEmpty()) {
            signal = Optional.of(newSignal);
            waiter.interrupt();
        }
    }

    /** Called by the waiting thread after its wait. Returns the signal that ended the wait, if there was one. */
    synchronized Optional<Signals.Signal> end() {
        over = true;
        if (signal.isPresent()) {
            // Clears the interrupt, which would disturb later steps such as closing the session.
            Thread.interrupted();
        }
        return signal;
    }
}
