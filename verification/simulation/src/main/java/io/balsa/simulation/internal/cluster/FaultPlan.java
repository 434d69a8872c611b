package io.balsa.simulation.internal.cluster;

import io.balsa.simulation.Fault;
import io.balsa.simulation.SimulationOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/**
 * The mix of faults of one seed: the kinds of faults, their strength and their frequency.
 *
 * @param nodes the number of servers with which the group begins
 * @param spares the number of servers that may join later
 * @param clients the number of client processes
 * @param kinds the possible faults
 * @param meanDelayNanos the mean delay of a message
 * @param lossPerMille the part of messages between servers that is lost
 * @param replayPerMille the part of messages between servers that arrives a second time, perhaps much later
 * @param meanPauseBetweenFaultsNanos the mean time between two faults
 * @param drift the largest deviation of a clock's speed, as a part of 1
 * @param blockPercent the part of disk operations that block their thread while all others continue
 * @param diskLatencyNanos the approximate duration of a sync
 * @param snapshotEveryEntries the number of entries between two snapshots of a server
 * @param keptEntries the number of entries that stay in a log below its snapshot
 * @param snapshotBytesPerSecond the rate at which a server sends snapshots; a lower rate means smaller parts
 * @param staysLong whether the run continues until nothing can change any more
 */
public record FaultPlan(
        int nodes,
        int spares,
        int clients,
        Set<Fault> kinds,
        long meanDelayNanos,
        int lossPerMille,
        int replayPerMille,
        long meanPauseBetweenFaultsNanos,
        double drift,
        int blockPercent,
        long diskLatencyNanos,
        int snapshotEveryEntries,
        int keptEntries,
        long snapshotBytesPerSecond,
        boolean staysLong) {
    private static final int LINE_WIDTH = 58;
    private static final int MOST_SPARES = 4;
    /**
     * One seed in this number, among those with all faults, may lose its group. Such a run can't show that the group
     * recovers.
     */
    private static final int SEEDS_WITH_A_GROUP_TO_LOSE = 12;
    /** One seed in this number, among those with all faults, ends with restored clusters. */
    private static final int SEEDS_PER_RESTORED_CLUSTER = 4;

    private static final int SEEDS_PER_LOST_DATA = 16;
    private static final int SEEDS_PER_TRICKLE = 16;
    /** The faults that need clusters of their own. One seed in so many, among those with all faults, ends with each. */
    private static final Map<Fault, Integer> SEEDS_PER_SCENARIO =
            new EnumMap<>(Map.of(Fault.STRANDED_CHANGE, 8, Fault.FULL_STATE, 64, Fault.OLDER_VERSION, 32));
    /** The same for the faults of a client's link. */
    private static final Map<Fault, Integer> SEEDS_PER_LINK_SCENARIO =
            new EnumMap<>(Map.of(Fault.BLACK_HOLE, 16, Fault.SLOW_LINK, 32));
    /** One seed in this number, among those with all faults, has its clients behind a load balancer. */
    private static final int SEEDS_PER_BALANCER = 6;
    /** At this rate, one message carries a whole snapshot. */
    private static final long FAST_SNAPSHOTS = 64L << 20;

    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000_000;

    /**
     * The speeds of any two clocks differ by less than one part in a hundred. The leases of locks and of leaders are
     * designed for that.
     */
    private static final double MOST_DRIFT = 0.004;

    public static FaultPlan draw(SplittableRandom random, SimulationOptions options) {
        Set<Fault> kinds = EnumSet.noneOf(Fault.class);
        int percent = random.nextInt(20, 90);
        for (Fault fault : options.faults()) {
            // These need no draw here, so that the other faults keep their course.
            boolean isDrawnLast = fault == Fault.EDITED_LIST
                    || fault == Fault.ONE_REACHABLE_NODE
                    || fault == Fault.LOST_DATA
                    || fault == Fault.TRICKLE
                    || SEEDS_PER_SCENARIO.containsKey(fault)
                    || SEEDS_PER_LINK_SCENARIO.containsKey(fault);
            if (fault == Fault.RESTORED_CLUSTER || (!isDrawnLast && random.nextInt(100) < percent)) {
                kinds.add(fault);
            }
        }
        boolean areChosen = options.faults().size() < Fault.values().length;
        if (random.nextInt(SEEDS_WITH_A_GROUP_TO_LOSE) > 0 && !areChosen) {
            kinds.remove(Fault.WIPED_MAJORITY);
        }
        int[] sizes = {3, 3, 3, 3, 5, 5, 2, 1};
        int nodes = options.nodes() > 0 ? options.nodes() : sizes[random.nextInt(sizes.length)];
        FaultPlan plan = new FaultPlan(
                nodes,
                kinds.contains(Fault.MEMBERSHIP_CHANGE) || kinds.contains(Fault.DISK_LOSS)
                        ? random.nextInt(1, MOST_SPARES + 1)
                        : 0,
                random.nextInt(2, 5),
                kinds,
                random.nextLong(100 * MICRO, 15 * MILLI),
                kinds.contains(Fault.LOSS) ? random.nextInt(1, 150) : 0,
                kinds.contains(Fault.REPLAY) ? random.nextInt(1, 100) : 0,
                random.nextLong(200 * MILLI, 3_000 * MILLI),
                kinds.contains(Fault.DRIFT) ? MOST_DRIFT : 0,
                random.nextBoolean() ? random.nextInt(1, 40) : 0,
                random.nextLong(50 * MICRO, 5 * MILLI),
                random.nextInt(5) == 0 ? 1_000_000 : random.nextInt(5, 60),
                random.nextInt(random.nextBoolean() ? 4 : 30),
                random.nextBoolean() ? FAST_SNAPSHOTS : random.nextLong(1_024, 10_000),
                random.nextInt(4) == 0);
        if (!areChosen && random.nextInt(SEEDS_PER_RESTORED_CLUSTER) > 0) {
            kinds.remove(Fault.RESTORED_CLUSTER);
        }
        // An edited list changes nothing. So this is drawn last, and a seed has the same course with it and without it.
        if (options.faults().contains(Fault.EDITED_LIST) && random.nextInt(100) < percent) {
            kinds.add(Fault.EDITED_LIST);
        }
        BiConsumer<Fault, Integer> drawScenario = (fault, seeds) -> {
            if (options.faults().contains(fault) && (areChosen || random.nextInt(seeds) == 0)) {
                kinds.add(fault);
            }
        };
        SEEDS_PER_SCENARIO.forEach(drawScenario);
        if (options.faults().contains(Fault.ONE_REACHABLE_NODE)
                && (areChosen ? random.nextInt(100) < percent : random.nextInt(SEEDS_PER_BALANCER) == 0)) {
            kinds.add(Fault.ONE_REACHABLE_NODE);
        }
        SEEDS_PER_LINK_SCENARIO.forEach(drawScenario);
        drawScenario.accept(Fault.LOST_DATA, SEEDS_PER_LOST_DATA);
        drawScenario.accept(Fault.TRICKLE, SEEDS_PER_TRICKLE);
        return plan;
    }

    /** This plan for a short run of its own, in which faults are frequent and large snapshots are rare and arrive in time. */
    public FaultPlan forScenario(int scenarioSpares) {
        return new FaultPlan(
                nodes,
                scenarioSpares,
                clients,
                kinds,
                meanDelayNanos,
                lossPerMille,
                replayPerMille,
                Math.min(meanPauseBetweenFaultsNanos, 1_000 * MILLI),
                drift,
                blockPercent,
                diskLatencyNanos,
                Math.max(snapshotEveryEntries, 100),
                keptEntries,
                FAST_SNAPSHOTS,
                staysLong);
    }

    /** Describes the drawn values for people, in lines that fit a terminal. */
    public List<String> describe(long seed, Duration chaos) {
        List<String> lines = new ArrayList<>();
        lines.add(
                String.format(Locale.ROOT, "seed %d: %d servers, %d spares, %d clients", seed, nodes, spares, clients));
        lines.add(String.format(
                Locale.ROOT,
                "for %d s, a fault about every %d ms, of these kinds:",
                chaos.toSeconds(),
                meanPauseBetweenFaultsNanos / MILLI));
        StringBuilder line = new StringBuilder();
        for (Fault kind : kinds) {
            if (line.length() + kind.spelling().length() > LINE_WIDTH) {
                lines.add("  " + line);
                line.setLength(0);
            }
            line.append(kind.spelling()).append(' ');
        }
        lines.add("  " + (kinds.isEmpty() ? "none" : line));
        lines.add(String.format(
                Locale.ROOT,
                "a message takes %d us; of 1000, %d are lost, %d repeated",
                meanDelayNanos / MICRO,
                lossPerMille,
                replayPerMille));
        lines.add(String.format(
                Locale.ROOT,
                "a sync takes up to %d us, %d of 100 operations block",
                diskLatencyNanos / MICRO,
                blockPercent));
        lines.add(String.format(
                Locale.ROOT,
                "snapshots every %d entries, keeping %d, %d B/s",
                snapshotEveryEntries,
                keptEntries,
                snapshotBytesPerSecond));
        if (staysLong) {
            lines.add("continues until nothing can change any more");
        }
        return lines;
    }
}
