package io.balsa.simulation;

import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.internal.workloads.CoordinationWorkload;
import io.balsa.simulation.internal.world.SimulatorExports;
import io.balsa.statemachine.CoordinationStateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The settings of a simulation, without the seed. Immutable.
 *
 * @param stateMachine creates the state machine of one process
 * @param workload creates the clients of one run
 * @param faults the kinds of faults from which each seed draws its own mix
 * @param nodes the number of servers; 0 lets the seed decide
 * @param chaos how long faults are injected before all is repaired
 * @param progressBound how long a healthy majority may take until it serves its clients
 * @param tailLines how many of the last lines of a trace are kept; 0 creates no lines, which is faster
 */
public record SimulationOptions(
        Supplier<? extends StateMachine> stateMachine,
        Function<WorkloadContext, ? extends Workload> workload,
        Set<Fault> faults,
        int nodes,
        Duration chaos,
        Duration progressBound,
        int tailLines) {
    static {
        SimulatorExports.request();
    }

    private static final int MOST_NODES = 9;
    private static final long MIN_VARIED_SECONDS = 5;
    private static final int VARIED_DOUBLINGS = 5;
    private static final List<Integer> VARIED_NODES = List.of(1, 2, 3, 3, 3, 3, 4, 4, 5, 5, 6, 7);
    private static final int MAX_FEW_FAULTS = 12;

    public SimulationOptions {
        Objects.requireNonNull(stateMachine, "stateMachine");
        Objects.requireNonNull(workload, "workload");
        faults = faults.isEmpty() ? Set.of() : Collections.unmodifiableSet(EnumSet.copyOf(faults));
        if (nodes < 0 || nodes > MOST_NODES) {
            throw new IllegalArgumentException("nodes must be from 0 to " + MOST_NODES + ", not " + nodes);
        }
        Objects.requireNonNull(chaos, "chaos");
        Objects.requireNonNull(progressBound, "progressBound");
    }

    /** Balsa's own state machine and its clients, with all faults. */
    public static SimulationOptions defaults() {
        return builder().build();
    }

    /** A builder with the default settings. */
    public static Builder builder() {
        return new Builder();
    }

    /** The same settings, but with the last lines of the trace. */
    public SimulationOptions withTailLines(int lines) {
        return new SimulationOptions(stateMachine, workload, faults, nodes, chaos, progressBound, lines);
    }

    /**
     * These settings, with the duration of the faults, the number of servers and the kinds of faults drawn from a seed. Faults last 5 to
     * 160 s, groups begin with 1 to 7 servers, and half of the seeds concentrate on a few of these settings' kinds of faults.
     */
    public SimulationOptions variedBy(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        // Each doubling of the duration is equally likely, so long runs don't take all the time.
        long shortestSeconds = MIN_VARIED_SECONDS << random.nextInt(VARIED_DOUBLINGS);
        Duration duration = Duration.ofSeconds(random.nextLong(shortestSeconds, 2 * shortestSeconds + 1));
        int servers = VARIED_NODES.get(random.nextInt(VARIED_NODES.size()));
        Set<Fault> mix = faults;
        if (random.nextBoolean()) {
            List<Fault> shuffled = new ArrayList<>(faults);
            Collections.shuffle(shuffled, new Random(random.nextLong()));
            mix = Set.copyOf(shuffled.subList(0, Math.min(shuffled.size(), random.nextInt(2, MAX_FEW_FAULTS + 1))));
        }
        return new SimulationOptions(stateMachine, workload, mix, servers, duration, progressBound, tailLines);
    }

    /** The settings of a simulation. */
    public static final class Builder {
        private Supplier<? extends StateMachine> stateMachine = CoordinationStateMachine::new;
        private Function<WorkloadContext, ? extends Workload> workload = CoordinationWorkload::new;
        private Set<Fault> faults = EnumSet.allOf(Fault.class);
        private int nodes;
        private Duration chaos = Duration.ofSeconds(25);
        private Duration progressBound = Duration.ofSeconds(15);
        private int tailLines;

        private Builder() {}

        /** Creates an empty state machine for one process. Default: Balsa's own. */
        public Builder stateMachine(Supplier<? extends StateMachine> value) {
            stateMachine = value;
            return this;
        }

        /** Creates the clients of one run. Default: sessions with key-values, locks and services. */
        public Builder workload(Function<WorkloadContext, ? extends Workload> value) {
            workload = value;
            return this;
        }

        /** The kinds of faults from which each seed draws its own mix. Default: all. */
        public Builder faults(Set<Fault> value) {
            faults = value;
            return this;
        }

        /** The number of servers. Default: 0, which lets the seed decide. */
        public Builder nodes(int value) {
            nodes = value;
            return this;
        }

        /** How long faults are injected before all is repaired. Default: 25 s. */
        public Builder chaos(Duration value) {
            chaos = value;
            return this;
        }

        /** How long a healthy majority may take until it serves its clients. Default: 15 s. */
        public Builder progressBound(Duration value) {
            progressBound = value;
            return this;
        }

        /** How many of the last lines of a trace are kept. Default: none. */
        public Builder tailLines(int value) {
            tailLines = value;
            return this;
        }

        /** Creates the options. */
        public SimulationOptions build() {
            return new SimulationOptions(stateMachine, workload, faults, nodes, chaos, progressBound, tailLines);
        }
    }
}
