package io.balsa.simulation;

import io.balsa.simulation.history.History;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of one seed.
 *
 * @param violation the broken invariant; empty if the run passed
 * @param traceHash the same for every run of the same seed with the same options and classes
 * @param simulatedNanos the simulated time
 * @param events the number of simulated events
 * @param committedEntries the number of committed entries
 * @param terms the number of terms that had a leader
 * @param operations the number of successful operations of clients
 * @param faults the number of injected faults of each kind
 * @param histories the requests and answers of the clients, by the model that checks them
 * @param tail the last lines of the trace, if they were requested
 */
public record SimulationResult(
        long seed,
        Optional<Violation> violation,
        long traceHash,
        long simulatedNanos,
        long events,
        long committedEntries,
        int terms,
        long operations,
        Map<Fault, Long> faults,
        Map<String, History> histories,
        List<String> tail) {
    /** Whether no invariant was broken. */
    public boolean passed() {
        return violation.isEmpty();
    }

    /**
     * This result; but if another run of the same seed and options had another trace, one that is broken as {@code
     * determinism}.
     */
    SimulationResult comparedWith(SimulationResult other) {
        if (traceHash == other.traceHash) {
            return this;
        }
        Violation differs =
                new Violation("determinism", "two runs of the same seed had different traces", simulatedNanos);
        return new SimulationResult(
                seed,
                Optional.of(differs),
                traceHash,
                simulatedNanos,
                events,
                committedEntries,
                terms,
                operations,
                faults,
                histories,
                tail);
    }
}
