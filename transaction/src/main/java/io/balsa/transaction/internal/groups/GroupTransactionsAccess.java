package io.balsa.transaction.internal.groups;

import io.balsa.raft.internal.client.Timer;
import io.balsa.statemachine.session.Session;
import io.balsa.transaction.groups.GroupTransactions;
import java.lang.invoke.MethodHandles;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Lets the simulator start {@link GroupTransactions} with its own time and random numbers. */
public final class GroupTransactionsAccess {
    /** See {@link #over}. */
    @FunctionalInterface
    public interface Factory {
        GroupTransactions over(Map<String, Session> groups, Timer timer, RandomGenerator random);
    }

    private static volatile Factory factory;

    private GroupTransactionsAccess() {}

    /** Only the static initializer of {@link GroupTransactions} calls this. */
    public static void install(Factory newFactory) {
        factory = newFactory;
    }

    /**
     * Like {@link GroupTransactions#over(Map)}. Use only the methods named {@code …Async} of the result.
     *
     * @param timer closed with the result
     * @param random for the backoff between attempts
     */
    public static GroupTransactions over(Map<String, Session> groups, Timer timer, RandomGenerator random) {
        try {
            MethodHandles.lookup().ensureInitialized(GroupTransactions.class);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("the class is public", e);
        }
        return factory.over(groups, timer, random);
    }
}
