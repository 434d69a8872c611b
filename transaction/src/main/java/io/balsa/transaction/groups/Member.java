package io.balsa.transaction.groups;

import io.balsa.statemachine.transaction.Participant;
import io.balsa.statemachine.transaction.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** One of the groups of a client, with its id and the decisions that it may forget. Thread-safe. */
final class Member {
    /** So that a command stays small. */
    private static final int MOST_FORGOTTEN_AT_ONCE = 1000;

    private final String name;
    private final Participant participant;
    /** Transactions that this group has committed, and whose parts are all finished. */
    private final Queue<TransactionId> finished = new ConcurrentLinkedQueue<>();

    /** It is empty while unknown. Any transaction may reset it, so each attempt keeps the ID that it began with. */
    private volatile String id = "";

    Member(String name, Participant participant) {
        this.name = name;
        this.participant = participant;
    }

    /** The name that the application has for the group. */
    String name() {
        return name;
    }

    Participant participant() {
        return participant;
    }

    /** Asks for the id of the group, unless it is known. */
    CompletableFuture<String> identify() {
        String known = id;
        return known.isEmpty()
                ? participant.identify().thenApply(told -> id = told)
                : CompletableFuture.completedFuture(known);
    }

    /** Called when the group has refused its id: it may have begun anew. */
    void forgetId() {
        id = "";
    }

    /** Called when all parts of a transaction are finished that this group has committed. */
    void finished(TransactionId transaction) {
        finished.add(transaction);
    }

    /** Removes what the next command of this session can let the group forget. The others wait for {@link #forgetRest}. */
    List<Long> finishedOf(long session) {
        List<Long> numbers = new ArrayList<>();
        for (TransactionId next = finished.peek();
                next != null && next.session() == session && numbers.size() < MOST_FORGOTTEN_AT_ONCE;
                next = finished.peek()) {
            // Another thread may have taken it meanwhile, and this one then takes the next. If that is of another
            // session, the group ignores its number, which is never reused, and Finisher finds the decision later.
            TransactionId taken = finished.poll();
            if (taken != null) {
                numbers.add(taken.number());
            }
        }
        return numbers;
    }

    /** Lets the group forget decisions for which no command has come since. If that fails, {@link Finisher} finds them later. */
    CompletableFuture<?> forgetRest() {
        List<TransactionId> rest = new ArrayList<>();
        while (rest.size() < MOST_FORGOTTEN_AT_ONCE && !finished.isEmpty()) {
            TransactionId next = finished.poll();
            if (next != null) {
                rest.add(next);
            }
        }
        return rest.isEmpty() ? CompletableFuture.completedFuture(null) : participant.forget(rest);
    }
}
