package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** The tests of a class that share one node, and a session that looks at it. */
public abstract class OneNodeTest {
    private static final int THREADS = 3;

    protected static CoordinationNode node;
    protected static Session observer;

    @BeforeAll
    protected static void startNode() {
        node = OneNode.start();
        observer = node.openSession();
    }

    @AfterAll
    protected static void stopNode() {
        observer.close();
        node.close();
    }

    /** Runs an action once, under the lock of a process. */
    @FunctionalInterface
    protected interface Guard<P> {
        void run(P process, Runnable action) throws Exception;
    }

    /** Has threads of each process count together. They lose a number if two of them are under the lock at once. */
    @SuppressWarnings("ThreadPriorityCheck")
    protected static <P> void assertExclusive(List<P> processes, int times, Guard<P> guard) throws Exception {
        AtomicInteger counter = new AtomicInteger();
        Runnable increment = () -> {
            int before = counter.get();
            Thread.yield();
            counter.set(before + 1);
        };
        ExecutorService executor = Executors.newCachedThreadPool();
        List<Future<?>> threads = new ArrayList<>();
        for (int i = 0; i < THREADS * processes.size(); i++) {
            P process = processes.get(i % processes.size());
            threads.add(executor.submit(() -> {
                for (int done = 0; done < times; done++) {
                    guard.run(process, increment);
                }
                return null;
            }));
        }
        // What nothing refers to at this moment may go.
        System.gc();
        for (Future<?> thread : threads) {
            thread.get();
        }
        executor.shutdown();
        assertThat(counter).hasValue(threads.size() * times);
    }
}
