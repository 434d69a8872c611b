package io.balsa.simulation.internal.machines;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Passes the answers to one request on in the order in which the server gave them, as a TCP connection does. After a lost answer none follows:
 * then the connection is broken, and the client notices it by the silence.
 *
 * @param <T> the type of an answer
 */
public final class AnswerOrder<T> {
    private final Consumer<T> receiver;
    private final Map<Long, T> early = new TreeMap<>();
    private long sent;
    private long received;

    public AnswerOrder(Consumer<T> receiver) {
        this.receiver = receiver;
    }

    /** Numbers an answer when the server gives it. */
    public long next() {
        return sent++;
    }

    /** Takes an answer when it reaches the client. */
    public void arrived(long number, T answer) {
        early.put(number, answer);
        for (T next = early.remove(received); next != null; next = early.remove(received)) {
            received++;
            receiver.accept(next);
        }
    }
}
