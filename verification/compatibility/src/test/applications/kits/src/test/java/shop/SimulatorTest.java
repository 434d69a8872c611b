package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.Simulator;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SimulatorTest {
    @Test
    void aSeedPasses() {
        SimulationOptions options =
                SimulationOptions.builder().chaos(Duration.ofSeconds(2)).build();
        assertEquals(Optional.empty(), Simulator.run(1, options).violation());
    }
}
