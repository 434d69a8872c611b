package shop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.balsa.simulation.state.StateSimulation;
import org.junit.jupiter.api.Test;

class StateTest {
    @Test
    void theCounterIsDeterministic() {
        assertTrue(Counter.class.getModule().isNamed());
        StateSimulation.of(Counter::new)
                .command("add", random -> new byte[1])
                .read("count", counter -> counter.count)
                .run(2);
    }
}
