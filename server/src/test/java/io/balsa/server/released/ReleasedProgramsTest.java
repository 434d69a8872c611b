package io.balsa.server.released;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cap.CapOptions;
import io.balsa.cap.CapStart;
import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.discovery.health.HealthChecker;
import io.balsa.raft.assembly.LocalPorts;
import io.balsa.statemachine.node.CoordinationNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs written against released versions compile and run unchanged. Each throws an exception if a result has changed. */
@Tag("slow")
class ReleasedProgramsTest {
    /** These take the address of a node. The others start nodes themselves, and take a free port. */
    private static final Set<String> CLIENTS = Set.of(
            "Remote",
            "Maps",
            "Settings",
            "Stock",
            "OrderSaga",
            "BulkLoad",
            "ServiceNames",
            "ScopedLocks",
            "LostOutcomes",
            "FilteredClients");

    /** These take a copy of a released data directory, and a free port. */
    private static final Map<String, String> DATA_DIRECTORIES = Map.ofEntries(
            entry("StoredGroup", "group"),
            entry("StoredGroups", "groups"),
            entry("StoredWords", ""),
            entry("StoredCatalog", "hosts"),
            entry("StoredStores", ""),
            entry("StoredDivergence", "diverged"),
            entry("StoredHosts", "hosts"),
            entry("StoredRoles", "roles"),
            entry("StoredRestores", "hosts"),
            entry("StoredMembers", "members"),
            entry("StoredSnapshots", "streamed"),
            entry("StoredImports", "imported"));

    /** These take the directory {@code backups} after it. */
    private static final Set<String> WITH_BACKUPS =
            Set.of("3e736401/StoredHosts", "6494c31e/StoredStores", "6494c31e/StoredRestores");

    /** These take an empty directory instead. */
    private static final Set<String> WITH_EMPTY_DIRECTORY = Set.of(
            "GrowingGroup",
            "ImportedStates",
            "DeletedFiles",
            "ForeignFiles",
            "TextPuts",
            "RecreatedMember",
            "LateModules");

    /** These delete open files. */
    private static final Set<String> ONLY_ON_LINUX = Set.of("DeletedFiles.java", "RecreatedMember.java");

    /** The data of {@code StoredImports} names this port, which a member that joins may try. */
    private static final int IMPORTED_PORT = 17121;

    /** One member of {@code StoredRoles} listens at the address in its data. */
    private static final int STORED_PORT = 17113;

    /** These take several free ports instead of one. */
    private static final Map<String, Integer> PORTS = Map.ofEntries(
            entry("GroupClient", 3),
            entry("StoredCatalog", 3),
            entry("GrowingGroup", 3),
            entry("StoredDivergence", 3),
            entry("StoredHosts", 4),
            entry("CheckedNode", 2),
            entry("StoredRoles", 3),
            entry("StoredRestores", 3),
            entry("SharedReads", 2),
            entry("StoredMembers", 3),
            entry("LeaderCommands", 3),
            entry("ImportedStates", 2),
            entry("StoredImports", 2),
            entry("RecreatedMember", 3),
            entry("LateModules", 2));

    /** Classes that other programs use. */
    private static final Set<String> SHARED =
            Set.of("Prices.java", "Checks.java", "Words.java", "WordsFile.java", "WordsMachine.java");

    /** These need released servers, a backup, commands or JVM flags, so {@link ReleasedDataTest} and {@link ReleasedOperationsIT} run them. */
    private static final Set<String> OF_OTHER_TESTS = Set.of(
            "WaitingSaga.java",
            "StoredPartitions.java",
            "RestoredWords.java",
            "StoredEviction.java",
            "RunningHosts.java",
            "StoredWaiters.java",
            "ConfiguredClients.java",
            "StoredLogs.java");

    @TempDir
    private Path classes;

    static Stream<Arguments> programs() {
        return Release.all().stream().flatMap(release -> release.programs().stream()
                .filter(source ->
                        Stream.concat(SHARED.stream(), OF_OTHER_TESTS.stream()).noneMatch(source::endsWith))
                .map(source -> Arguments.of(release, source.getFileName().toString(), source)));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("programs")
    void aReleasedProgramRuns(Release release, String file, Path source, @TempDir Path data) throws Exception {
        assumeTrue(OS.LINUX.isCurrentOs() || !ONLY_ON_LINUX.contains(file), "it deletes open files, as on Linux");
        ReleasedProgram program = ReleasedProgram.compile(source, classes);
        if (CLIENTS.contains(program.name())) {
            runBesideANode(program);
        } else if (DATA_DIRECTORIES.containsKey(program.name())) {
            runOnData(release, program, data);
        } else if (WITH_EMPTY_DIRECTORY.contains(program.name())) {
            runWithPorts(program, data.toString());
        } else {
            runWithPorts(program);
        }
    }

    private static void runOnData(Release release, ReleasedProgram program, Path data) throws Exception {
        ReleasedData.unpack(release, data);
        List<?> ports =
                switch (program.name()) {
                    // A single member connects to nobody.
                    case "StoredStores", "StoredSnapshots" -> List.of();
                    case "StoredMembers" -> ExpectedState.of(release).formerPorts();
                    case "StoredImports" -> List.of(IMPORTED_PORT);
                    default -> ExpectedState.of(release).formerGroupPorts();
                };
        try (ReleasedCluster formerPorts = ReleasedCluster.withoutNodes(ports)) {
            if (program.name().equals("StoredRoles")) {
                formerPorts.allowListening(STORED_PORT);
            }
            String copy = data.resolve(DATA_DIRECTORIES.get(program.name())).toString();
            if (WITH_BACKUPS.contains(release + "/" + program.name())) {
                runWithPorts(program, copy, release.file("backups").toString());
            } else {
                runWithPorts(program, copy);
            }
        }
    }

    private static void runWithPorts(ReleasedProgram program, String... first) throws Exception {
        Stream<String> ports =
                Stream.generate(() -> Integer.toString(LocalPorts.free())).limit(PORTS.getOrDefault(program.name(), 1));
        program.run(Stream.concat(Stream.of(first), ports).toArray(String[]::new));
    }

    private void runBesideANode(ReleasedProgram program) throws Exception {
        CapOptions options = CapOptions.read(Map.of("cap.maps.soft", "ap"));
        try (CapStart maps = new CapStart(Optional.of(options));
                CoordinationNode node = CoordinationNode.builder("n1")
                        .member("n1", "127.0.0.1:" + LocalPorts.free())
                        .clientService(maps::before)
                        .inMemory()
                        .start()) {
            maps.begin(node);
            HealthChecker checks =
                    HealthChecker.start("127.0.0.1", node::openSession, () -> true, HealthCheckConfig.defaults());
            try (checks) {
                program.run(node.clientAddress().toString());
            }
        }
    }
}
