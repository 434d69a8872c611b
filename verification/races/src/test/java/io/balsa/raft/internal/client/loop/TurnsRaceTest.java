package io.balsa.raft.internal.client.loop;

import io.balsa.races.Exclusion;
import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import io.balsa.races.Timers;
import io.balsa.raft.internal.client.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tasks enter a {@link Loop} whose preferred thread runs its first turn and then hangs, so that the timer and the callers take over. */
class TurnsRaceTest extends RaceTest {
    @Override
    protected void scenario(Threads threads) {
        AtomicBoolean hangs = new AtomicBoolean();
        Executor preferred = turn -> {
            if (!hangs.getAndSet(true)) {
                threads.execute(turn);
            }
        };
        Timer timer = new Timers(threads);
        Loop loop = new Loop(new Turns(preferred, threads, timer, () -> {}), timer::schedule);
        Exclusion state = new Exclusion();
        List<String> ran = new ArrayList<>();
        for (String task : List.of("first", "second")) {
            loop.execute(() -> state.run(() -> ran.add(loop.inLoop() ? task : "outside")));
        }
        threads.join();

        check(state.hasHeld(), "One task runs at a time.");
        check(ran.equals(List.of("first", "second")), "Each task runs once, in the loop and in order.");
    }
}
