package io.balsa.statemachine.internal.client.engine;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Paces the retries of commands that have given up their place in the order. Each that is still blocked delays the commands behind it by a round
 * trip, so they go one at a time. Each success allows one more, so that many recover in a few round trips. Owned by the loop.
 */
final class YieldedRetries {
    private final Executor loop;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private final Set<Runnable> inFlight = new HashSet<>();
    private int maxInFlight = 1;

    YieldedRetries(Executor loop) {
        this.loop = loop;
    }

    /** Runs a retry in its turn, which lasts until it is {@linkplain #remove removed}. */
    void add(Runnable retry) {
        waiting.add(retry);
        startWaiting();
    }

    void remove(Runnable retry, boolean hasSucceeded) {
        waiting.remove(retry);
        if (inFlight.remove(retry)) {
            maxInFlight = hasSucceeded && !waiting.isEmpty() ? maxInFlight + 1 : 1;
            startWaiting();
        }
    }

    private void startWaiting() {
        while (inFlight.size() < maxInFlight && !waiting.isEmpty()) {
            Runnable next = waiting.iterator().next();
            waiting.remove(next);
            inFlight.add(next);
            loop.execute(next);
        }
    }
}
