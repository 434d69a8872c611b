package io.balsa.raft.internal.health;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Health;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/**
 * Reports that a host, or one of its replicas, has lost a file that its restart needs. The member's memory may be the
 * last copy of the state, so it must go on serving and leading. Its finding is therefore a warning, although
 * {@link HealthVerdict} does not count on it. Thread-safe.
 */
public final class LostFiles {
    /** Bounds the cost of a sample on a host with thousands of groups. */
    static final int MAX_REPLICAS_PER_SAMPLE = 100;

    private static final String MANUAL = "docs/operations/troubleshooting.md#deleted-files";

    private final NodeId host;
    private final NavigableMap<String, WatchedReplica> replicas = new ConcurrentSkipListMap<>();
    private volatile Supplier<Optional<Path>> hostCheck = Optional::empty;
    private volatile Optional<Path> lostByHost = Optional.empty();
    /** The last group that was checked. Guarded by this. */
    private String cursor = "";

    private static final class WatchedReplica {
        final Supplier<Optional<Path>> check;
        final Runnable onLost;
        volatile Optional<Path> lost = Optional.empty();

        WatchedReplica(Supplier<Optional<Path>> check, Runnable onLost) {
            this.check = check;
            this.onLost = onLost;
        }
    }

    LostFiles(NodeId host) {
        this.host = host;
    }

    /** Whether a finding says that its member can't restart. */
    public static boolean preventsRestart(Health.Finding finding) {
        return Part.FILES.isNamedBy(finding) || Part.REPLICA.isNamedBy(finding);
    }

    /** Sets the check of the files that all groups of the host need. It returns a lost one, and may block. */
    public void watchHost(Supplier<Optional<Path>> check) {
        hostCheck = check;
    }

    /**
     * Adds the check of one replica's own files, until the result is closed.
     *
     * @param onLost wakes the replica, so that it reports to its group
     */
    public AutoCloseable watchReplica(String group, Supplier<Optional<Path>> check, Runnable onLost) {
        WatchedReplica replica = new WatchedReplica(check, onLost);
        replicas.put(group, replica);
        return () -> replicas.remove(group, replica);
    }

    /** Checks the host and the replicas whose turn it is. It reads the disk, so the watchdog must not call it. */
    synchronized void sample() {
        Optional<Path> ofHost = hostCheck.get();
        // A check also prepares a replica for the backup that the host's finding asks for.
        int limit = ofHost.isPresent() && lostByHost.isEmpty() ? Integer.MAX_VALUE : MAX_REPLICAS_PER_SAMPLE;
        for (int left = Math.min(limit, replicas.size()); left > 0; left--) {
            nextReplica().ifPresent(replica -> {
                // The host's finding covers all of its groups, and wakes none.
                replica.lost = replica.check.get().filter(any -> ofHost.isEmpty());
                replica.lost.ifPresent(any -> replica.onLost.run());
            });
        }
        lostByHost = ofHost;
    }

    private Optional<WatchedReplica> nextReplica() {
        Optional<Map.Entry<String, WatchedReplica>> next =
                Optional.ofNullable(replicas.higherEntry(cursor)).or(() -> Optional.ofNullable(replicas.firstEntry()));
        next.ifPresent(entry -> cursor = entry.getKey());
        return next.map(Map.Entry::getValue);
    }

    List<Reading> readings() {
        return List.of(lostByHost
                .map(file -> Reading.warning(
                        Part.FILES,
                        "",
                        host,
                        "node " + host + " " + describe(file, "let it rejoin with an empty data directory")))
                .orElseGet(() ->
                        Reading.well(Part.FILES, "", time -> "node " + host + " has the files for a restart again")));
    }

    /** The finding about this host's replica of a group. Does no I/O. */
    public Optional<Health.Finding> ofReplica(String group, NodeId member) {
        return Optional.ofNullable(replicas.get(group))
                .flatMap(replica -> replica.lost)
                .map(file -> Part.REPLICA.finding(member, false, describe(file, "rebuild this replica")));
    }

    /** The findings about the host and all its replicas, as sentences. Does no I/O. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        Reading.findings(readings()).forEach(finding -> problems.add(finding.detail()));
        for (String group : replicas.keySet()) {
            ofReplica(group, host).ifPresent(finding -> problems.add("group '" + group + "': " + finding.detail()));
        }
        return problems;
    }

    private static String describe(Path file, String remedy) {
        return "can't restart, since " + file + " was deleted, moved or replaced. It still serves, so save a backup"
                + " before you stop it. Then " + remedy + ", one member at a time. Only if the cluster would"
                + " have no quorum meanwhile, stop its clients, save another backup, and restore that: " + MANUAL;
    }
}
