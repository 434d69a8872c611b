package io.balsa.raft.internal.hosts.placement;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.NodeData;
import io.balsa.raft.internal.assembly.NodeMemory;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.simulation.SimulationResult;
import io.balsa.simulation.Violation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Simulates five hosts that restart with edited member lists, and bootstrap one group from them, with Balsa's {@link BootstrapConsent} and its
 * files. No two groups that can commit may have a host in common.
 */
public final class SimulatedMemberLists {
    private static final String GROUP = "b";
    private static final int STEPS = 400;

    private final SplittableRandom random;
    private final List<Host> hosts;
    private final List<Set<NodeId>> lists;

    private final class Host {
        final NodeId id;
        final Path directory;
        final NodeData.Storage storage = new NodeMemory().storage();
        Set<NodeId> list;
        BootstrapConsent consent;
        boolean hasStarted;

        /** Whose consent it waits for. */
        Set<NodeId> missing = new HashSet<>();

        Host(NodeId id, Path root) {
            this.id = id;
            this.directory = root.resolve(id.value());
        }

        Set<NodeId> initialMembers() {
            return Set.copyOf(storage.hardState()
                    .loadFounders()
                    .orElse(Configuration.EMPTY)
                    .voters());
        }

        void restart() throws IOException {
            list = any(lists.stream().filter(each -> each.contains(id)).toList());
            NodeSettings settings = new NodeSettings(id.value(), "simulation");
            list.forEach(member -> settings.addMember(member.value(), member + ":7000"));
            settings.keepIn(Files.createDirectories(directory));
            consent = new BootstrapConsent(
                    settings, group -> !initialMembers().isEmpty(), (group, peer) -> Optional.empty());
            hasStarted = false;
            missing = new HashSet<>();
        }

        void startGroup() throws IOException {
            try {
                missing = new HashSet<>(consent.start(GROUP, storage));
                hasStarted = true;
            } catch (IllegalStateException promisedToOthers) {
                restart();
            }
        }

        void ask(Host peer) {
            if (missing.contains(peer.id)
                    && peer.consent.objection(GROUP, id, list).isEmpty()) {
                missing.remove(peer.id);
                if (missing.isEmpty()) {
                    storage.hardState().saveFounders(Configuration.of(List.copyOf(list)));
                    storage.hardState().save(new HardState(1, Optional.empty()));
                }
            }
        }
    }

    private SimulatedMemberLists(long seed, Path root) {
        random = new SplittableRandom(seed);
        hosts = IntStream.rangeClosed(1, 5)
                .mapToObj(n -> new Host(NodeId.of("n" + n), root))
                .toList();
        lists = List.of(listOf(0, 1, 2), listOf(0, 3, 4), listOf(random.nextInt(3), 3, random.nextInt(5)));
    }

    private Set<NodeId> listOf(int... positions) {
        return new TreeSet<>(
                IntStream.of(positions).mapToObj(each -> hosts.get(each).id).toList());
    }

    private <T> T any(List<T> those) {
        return those.get(random.nextInt(those.size()));
    }

    /** Runs a seed. The result's operations are the groups that can commit. */
    public static SimulationResult run(long seed) {
        try {
            Path root = Files.createTempDirectory("balsa-lists");
            try {
                List<Set<NodeId>> groups = new SimulatedMemberLists(seed, root).play();
                Optional<Violation> violation = Optional.of(groups)
                        .filter(all ->
                                all.stream().flatMap(Set::stream).distinct().count()
                                        < all.stream().mapToInt(Set::size).sum())
                        .map(all -> new Violation("group-history", "these groups share a name and a host: " + all, 0));
                return new SimulationResult(
                        seed, violation, 0, 0, STEPS, 0, 0, groups.size(), Map.of(), Map.of(), List.of());
            } finally {
                StoreDirectory.delete(root);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the initial members of each group of which a majority has bootstrapped. */
    private List<Set<NodeId>> play() throws IOException {
        for (Host host : hosts) {
            host.restart();
        }
        for (int step = 0; step < STEPS; step++) {
            Host host = any(hosts);
            int draw = random.nextInt(20);
            if (draw == 0) {
                host.restart();
            } else if (draw < 4 && !host.hasStarted) {
                host.startGroup();
            } else {
                host.ask(any(hosts));
            }
        }
        return lists.stream()
                .distinct()
                .filter(list -> 2
                                * hosts.stream()
                                        .filter(host -> host.initialMembers().equals(list))
                                        .count()
                        > list.size())
                .toList();
    }
}
