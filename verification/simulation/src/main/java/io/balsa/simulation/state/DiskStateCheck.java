package io.balsa.simulation.state;

import io.balsa.raft.port.DiskState;
import io.balsa.simulation.internal.world.SimulatorExports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Checks an application's {@link DiskState} with its own commands, in temporary directories and without a cluster.
 *
 * <pre>{@code
 * DiskStateCheck.of(Accounts::new)
 *         .command("deposit", random -> ("alice+" + random.nextInt(9)).getBytes(UTF_8))
 *         .read("all balances", Accounts::balances)
 *         .run(20);
 * }</pre>
 *
 * <p>One store gets the commands one by one. Another gets them in random batches, and is synced, reopened, restarted from a copy of its directory,
 * and replaced by its checkpoints. Both must give the same results and reads at each position. The copies are taken between calls, and during {@code
 * apply} before each call in the store's own code. For that, the check attaches a Java agent to its JVM. It misses a crash within one call to a library,
 * between two writes of another thread, and a write that {@code sync} leaves in the operating system's cache.
 *
 * <p>It also misses a crash outside {@code apply}, races with reads, writes that stay in the store's buffers until after
 * {@code apply}, and two writes inside a callback of a JDK type. Each call pauses at most twice per batch, so later iterations
 * of a loop are not checked.
 *
 * <p>{@code -XX:+EnableDynamicAgentLoading} silences the JVM's warning about the agent. If it can't attach, or can't
 * change one of the store's classes, the check fails; see {@link #withoutInstrumentation()}.
 *
 * @param <S> the type of the store
 */
public final class DiskStateCheck<S extends DiskState> {
    static {
        SimulatorExports.request();
    }

    private final DiskState.Opener<S> opener;
    private final Map<String, Function<RandomGenerator, byte[]>> commands = new LinkedHashMap<>();
    private final Map<String, Function<? super S, ?>> reads = new LinkedHashMap<>();
    private boolean instruments = true;

    private DiskStateCheck(DiskState.Opener<S> opener) {
        this.opener = opener;
    }

    /** Describes a check of the stores that this opens. */
    public static <S extends DiskState> DiskStateCheck<S> of(DiskState.Opener<S> opener) {
        return new DiskStateCheck<>(opener);
    }

    /**
     * Adds a kind of command.
     *
     * @param name for messages
     * @param draw makes its bytes; all that varies must come from the random numbers
     */
    public DiskStateCheck<S> command(String name, Function<RandomGenerator, byte[]> draw) {
        commands.put(name, draw);
        return this;
    }

    /**
     * Adds a read. Together, the reads should show the whole state.
     *
     * @param name for messages
     * @param read returns what is compared: a byte array by its content, anything else by its {@code toString}
     */
    public DiskStateCheck<S> read(String name, Function<? super S, ?> read) {
        reads.put(name, read);
        return this;
    }

    /**
     * Attaches no Java agent, for a JVM that allows none, or a store whose classes can't be changed. During {@code
     * apply}, the check then copies the directory only when the store takes a command from its list. So it misses two
     * writes after the last command, such as a position that is saved apart from the data.
     */
    public DiskStateCheck<S> withoutInstrumentation() {
        instruments = false;
        return this;
    }

    /** Runs this many seeds, or the one that the system property {@code balsa.seed} names; see {@link #run(Seeds)}. */
    public void run(long seeds) {
        run(Seeds.upTo(seeds));
    }

    /**
     * Runs these seeds on the calling thread.
     *
     * @throws SimulationFailure at the first difference, or exception of the store
     * @throws IllegalStateException if there is no command or no read, or the store can't be instrumented
     */
    public void run(Seeds seeds) {
        if (commands.isEmpty() || reads.isEmpty()) {
            throw new IllegalStateException("a check needs a command and a read");
        }
        for (long seed = seeds.first(); seed < seeds.first() + seeds.count(); seed++) {
            try (StoreRun<S> run = new StoreRun<>(seed, opener, reads, instruments)) {
                run.check(commands);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
