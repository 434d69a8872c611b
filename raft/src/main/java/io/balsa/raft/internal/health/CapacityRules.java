package io.balsa.raft.internal.health;

import static io.balsa.raft.internal.health.HealthText.mebibytes;
import static io.balsa.raft.internal.health.HealthText.round;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.CopyCheck;
import io.balsa.raft.port.CertificateLife;
import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.MemoryUse;
import io.balsa.raft.port.StateSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Finds the limits that a host has reached, or soon will. All are warnings, since a problem would bar its member from leading. Pure functions. */
final class CapacityRules {
    private static final int DISK_PERCENT = 90;
    private static final int STATE_PERCENT = 80;

    /** With more free space than this, a large disk is not nearly full. */
    private static final long AMPLE_BYTES = 10L << 30;

    /** A burst of requests fills a share for a moment, and each start fetches the maps. Neither needs an operator. */
    private static final Duration USUAL_BURST = Duration.ofSeconds(10);

    private CapacityRules() {}

    /** @param hasRejected whether the client port was full since the last measurement */
    static List<Reading> of(NodeId node, HostUsage usage, boolean hasRejected) {
        List<Reading> readings = new ArrayList<>();
        usage.disk().ifPresent(disk -> readings.add(disk(node, disk)));
        usage.certificate().ifPresent(life -> readings.add(certificate(node, life)));
        usage.state().ifPresent(size -> readings.add(state(node, size)));
        usage.connections().ifPresent(counts -> readings.add(connections(node, counts, hasRejected)));
        usage.memory().ifPresent(use -> {
            List<MemoryUse.Share> exhausted = use.exhausted();
            use.shares().forEach(share -> readings.add(share(node, share, exhausted.contains(share))));
            readings.add(maps(node, use));
        });
        return readings;
    }

    private static Reading disk(NodeId node, HostUsage.Disk disk) {
        long free = disk.freeBytes();
        if (free >= AMPLE_BYTES || percent(disk.totalBytes() - free, disk.totalBytes()) < DISK_PERCENT) {
            return Reading.well(
                    Part.DISK,
                    "",
                    time -> "the disk of the data directory has room again: " + mebibytes(free) + " MiB are free");
        }
        return Reading.warning(
                Part.DISK,
                "",
                node,
                "the disk of the data directory is nearly full: " + mebibytes(free) + " of "
                        + mebibytes(disk.totalBytes()) + " MiB are free. When it is full, node " + node
                        + " stops and keeps its data. Delete other files there, or enlarge the disk");
    }

    static Reading issuer(NodeId node, String problem) {
        return Reading.warning(Part.CERTIFICATE, "", node, "node " + node + " " + problem);
    }

    static Reading certificate(NodeId node, CertificateLife life) {
        if (!life.endsSoon()) {
            return Reading.well(Part.CERTIFICATE, "", time -> "node " + node + " has a new certificate");
        }
        long days = life.remaining().toDays();
        return Reading.warning(
                Part.CERTIFICATE,
                "",
                node,
                "the certificate of node " + node + " ends in " + (days >= 2 ? days + " days" : round(life.remaining()))
                        + ": replace the file; no restart is needed");
    }

    private static Reading state(NodeId node, StateSize size) {
        if (percent(size.bytes(), size.maxBytes()) < STATE_PERCENT) {
            return Reading.well(Part.STATE, "", time -> "the replicated state has room again, after " + round(time));
        }
        return Reading.warning(
                Part.STATE,
                "",
                node,
                "the replicated state takes " + mebibytes(size.bytes()) + " of the " + mebibytes(size.maxBytes())
                        + " MiB that node " + node
                        + " has for it. When it is full on a voter, the cluster refuses new values. Delete keys or service instances, or"
                        + " restart each node with a larger heap (-Xmx) or a higher state.max_bytes");
    }

    private static Reading connections(NodeId node, ConnectionCounts counts, boolean hasRejected) {
        if (!counts.isFull() && !hasRejected) {
            return Reading.well(
                    Part.CONNECTIONS,
                    "",
                    time -> "the client port accepts new clients again: " + counts.open() + " of " + counts.max()
                            + " connections are open");
        }
        return Reading.warning(
                Part.CONNECTIONS,
                "",
                node,
                "node " + node + " is at its limit of " + counts.max() + " client connections and rejects new clients ("
                        + counts.rejected()
                        + " so far): close clients, or raise network.max_connections, which needs enough open files (ulimit -n) and heap (-Xmx)");
    }

    private static Reading share(NodeId node, MemoryUse.Share share, boolean isExhausted) {
        if (!isExhausted) {
            return Reading.well(
                    Part.MEMORY,
                    share.name(),
                    time -> "the memory for " + share.name() + " has capacity again, after " + round(time));
        }
        String detail = "node " + node + " uses " + mebibytes(share.usedBytes()) + " of its "
                + mebibytes(share.limitBytes()) + " MiB for " + share.name()
                + ", and rejects or delays what needs more: reduce the load, or restart it with a larger heap (-Xmx)";
        return Reading.warning(Part.MEMORY, share.name(), node, detail).loggedAfter(USUAL_BURST);
    }

    private static Reading maps(NodeId node, MemoryUse use) {
        return CopyCheck.ofIncompleteCopy(node, use)
                .map(detail -> Reading.warning(Part.MAPS, "", node, detail).loggedAfter(USUAL_BURST))
                .orElseGet(
                        () -> Reading.well(Part.MAPS, "", time -> "node " + node + " has a complete copy of the maps"));
    }

    private static double percent(long used, long total) {
        return total == 0 ? 0 : 100.0 * used / total;
    }
}
