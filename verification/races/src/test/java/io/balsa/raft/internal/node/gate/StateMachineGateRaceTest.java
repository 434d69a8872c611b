package io.balsa.raft.internal.node.gate;

import io.balsa.races.Exclusion;
import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import java.util.concurrent.atomic.AtomicInteger;

/** Two clients read on their own threads while the applier wants its turn. */
class StateMachineGateRaceTest extends RaceTest {
    @Override
    protected void scenario(Threads threads) {
        StateMachineGate gate = new StateMachineGate();
        Exclusion machine = new Exclusion();
        AtomicInteger applied = new AtomicInteger();
        Runnable applier = () -> {
            if (gate.enterOrComeNext()) {
                machine.run(applied::incrementAndGet);
                gate.leave();
            }
        };
        Runnable reader = () -> {
            if (gate.tryEnter()) {
                machine.run(applied::get);
                if (gate.leave()) {
                    threads.execute(applier);
                }
            }
        };
        threads.execute(reader);
        threads.execute(applier);
        threads.execute(reader);
        threads.join();

        check(machine.hasHeld(), "One thread at a time uses the state machine.");
        check(applied.get() == 1, "An applier that found the gate taken is signalled.");
        check(gate.tryEnter(), "The gate is free in the end.");
    }
}
