package io.balsa.raft.internal.node.commands;

import static io.balsa.raft.internal.node.commands.WindowedLog.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.node.commands.WindowedLog.Client;
import io.balsa.raft.internal.node.commands.WindowedLog.Hardware;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares a group with the same one without a window, from fast disks and links to slow ones. Times are virtual. */
@Tag("slow")
@Tag("background")
class CommitWindowSweepTest {
    private static final long SECOND = 1_000 * MILLI;

    /** The shortest default timeout, which is that of a session. */
    private static final long TIMEOUT_NANOS = 5 * SECOND;

    record Cell(Hardware hardware, int commandBytes) {
        long transferNanos() {
            return commandBytes * 8_000L / hardware.megabits();
        }

        /** Long enough for several probes. */
        long durationNanos() {
            long loneNanos = (hardware.syncMillis() + hardware.roundTripMillis()) * MILLI + transferNanos();
            return Math.max(2 * SECOND, Math.min(40 * SECOND, 200 * loneNanos));
        }
    }

    static List<Cell> cells() {
        List<Cell> cells = new ArrayList<>();
        for (int syncMillis : new int[] {1, 10, 20, 30, 50, 100, 200}) {
            for (int roundTripMillis : new int[] {0, 40, 150}) {
                for (int megabits : new int[] {20, 100, 400, 2_000}) {
                    for (int commandBytes : new int[] {100, 10_000, 100_000, 1 << 20}) {
                        cells.add(new Cell(new Hardware(syncMillis, 0, roundTripMillis, megabits), commandBytes));
                        if (roundTripMillis == 0) {
                            cells.add(new Cell(new Hardware(syncMillis, 25, 0, megabits), commandBytes));
                        }
                    }
                }
            }
        }
        // These would take most of the test's time, and the sizes beside them remain.
        cells.removeIf(cell -> cell.hardware.megabits() > 400 && cell.commandBytes == 10_000);
        return cells;
    }

    static List<Cell> cellsOfOneSite() {
        return cells().stream()
                .filter(cell -> cell.hardware.roundTripMillis() == 0)
                .toList();
    }

    static List<Cell> narrowCells() {
        return cells().stream().filter(cell -> cell.hardware.megabits() <= 100).toList();
    }

    @ParameterizedTest
    @MethodSource("cells")
    void aSteadyLoadKeepsItsRate(Cell cell) {
        double without = steadyRate(cell, false, 0);

        assertThat(steadyRate(cell, true, 0) / without).isGreaterThanOrEqualTo(0.9);
    }

    @ParameterizedTest
    @MethodSource("cellsOfOneSite")
    void theRateReturnsAfterTheDisksHaveStalled(Cell cell) {
        double without = steadyRate(cell, false, 0);

        assertThat(steadyRate(cell, true, 3 * SECOND) / without).isGreaterThanOrEqualTo(0.9);
    }

    /** Counts from one commit to another, since a slow disk completes its commands in large steps. */
    private static double steadyRate(Cell cell, boolean hasWindow, long stallNanos) {
        WindowedLog log = new WindowedLog(cell.hardware, hasWindow);
        Client writer = log.greedy(cell.commandBytes);
        log.pass(cell.durationNanos() / 4);
        if (stallNanos > 0) {
            log.stallDisks(stallNanos);
            log.pass(stallNanos + cell.durationNanos() / 4);
        }
        int before = completedWithNextCommit(log, writer);
        long beganNanos = log.nowNanos();
        log.pass(cell.durationNanos());
        return (completedWithNextCommit(log, writer) - before) / (double) (log.nowNanos() - beganNanos);
    }

    private static int completedWithNextCommit(WindowedLog log, Client writer) {
        int completed = writer.latencies().size();
        log.runUntil(() -> writer.latencies().size() > completed);
        return writer.latencies().size();
    }

    /** The window has seen only one small command, so it knows nothing of the rate. */
    @ParameterizedTest
    @MethodSource("cells")
    void aBurstThatNeedsHalfOfItsTimeoutWithoutAWindowSucceeds(Cell cell) {
        WindowedLog unlimited = new WindowedLog(cell.hardware, false);
        Client reference = unlimited.greedy(cell.commandBytes);
        unlimited.pass(TIMEOUT_NANOS / 2);
        int count = reference.latencies().size();

        // The phase decides whether a probe falls into the burst.
        for (long idleMillis : new long[] {1_000, 2_000, 3_000, 60_000}) {
            WindowedLog log = new WindowedLog(cell.hardware, true);
            log.burst(100, 1, TIMEOUT_NANOS);
            log.pass(idleMillis * MILLI);
            Client burst = log.burst(cell.commandBytes, count, TIMEOUT_NANOS);
            log.pass(TIMEOUT_NANOS);

            assertThat(burst.latencies().size()).as("after %d ms", idleMillis).isEqualTo(count);
        }
    }

    /** The reference writer has the bytes of a round trip and two syncs in flight, and a few values more. */
    @ParameterizedTest
    @MethodSource("narrowCells")
    void aGreedyWriterCostsAQuietClientLittleMoreThanOneThatFillsTheLink(Cell cell) {
        Hardware hardware = cell.hardware;
        WindowedLog filled = new WindowedLog(hardware, false);
        Client reference = filled.quiet(false);
        long pipeBytes = (2L * hardware.syncMillis() + hardware.roundTripMillis()) * hardware.megabits() * 125;
        filled.modest(cell.commandBytes, pipeBytes + Math.max(2L * cell.commandBytes, 400_000));
        filled.pass(cell.durationNanos());

        WindowedLog log = new WindowedLog(hardware, true);
        Client quiet = log.quiet(false);
        Client renewals = log.quiet(true);
        log.pass(SECOND);
        int idleSamples = quiet.latencies().size();
        log.greedy(cell.commandBytes);
        log.pass(cell.durationNanos());
        // A command that is stuck behind the writer must count too.
        completedWithNextCommit(log, quiet);
        completedWithNextCommit(log, renewals);

        // A window that keeps a slow disk busy leaves a few syncs' worth of bytes on a full link.
        assertThat(median(quiet, idleSamples) / (double) median(reference, 0))
                .isLessThan(hardware.syncMillis() <= 10 ? 2 : 2.7);
        boolean isSlowInEveryWay = hardware.megabits() == 20
                && (hardware.syncMillis() == 200 || (hardware.syncMillis() == 100 && cell.commandBytes == 1 << 20));
        assertThat(neededTtlNanos(renewals)).isLessThan((isSlowInEveryWay ? 6 : 3) * SECOND);
    }

    private static long median(Client client, int skipped) {
        List<Long> sorted = client.latencies().stream().skip(skipped).sorted().toList();
        return sorted.get(sorted.size() / 2);
    }

    /** A lease counts from the sending of a renewal. The next one follows after a second, or after the response. */
    private static long neededTtlNanos(Client renewals) {
        List<Long> latencies = renewals.latencies();
        long nanos = 0;
        for (int i = 1; i < latencies.size(); i++) {
            nanos = Math.max(nanos, Math.max(SECOND, latencies.get(i - 1)) + latencies.get(i));
        }
        return nanos;
    }
}
