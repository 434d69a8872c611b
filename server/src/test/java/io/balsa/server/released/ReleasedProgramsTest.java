package io.balsa.server.released;

import static java.util.Map.entry;

import io.balsa.raft.internal.assembly.LocalPorts;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The programs {@code Stored*} of each release open its data. Each throws an exception if something is missing. */
@Tag("slow")
class ReleasedProgramsTest {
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

    /** The data of {@code StoredImports} names this port, which a member that joins may try. */
    private static final int IMPORTED_PORT = 17121;

    /** One member of {@code StoredRoles} listens at the address in its data. */
    private static final int STORED_PORT = 17113;

    /** These take several free ports instead of one. */
    private static final Map<String, Integer> PORTS = Map.ofEntries(
            entry("StoredCatalog", 3),
            entry("StoredDivergence", 3),
            entry("StoredHosts", 4),
            entry("StoredRoles", 3),
            entry("StoredRestores", 3),
            entry("StoredMembers", 3),
            entry("StoredImports", 2));

    /** These take all of the data, and this many free ports. An earlier program may have the same name. */
    private static final Map<String, Integer> WITH_ALL_DATA = Map.ofEntries(
            entry("5b1043c9/StoredGroups", 3),
            entry("edee71be/StoredGroups", 1),
            entry("2c31934a/StoredGroups", 1),
            entry("a117b32b/StoredGroups", 1),
            entry("a117b32b/StoredShop", 1));

    /** These need servers or JVM flags, so {@link ReleasedDataTest} and {@link ReleasedOperationsIT} run them. */
    private static final Set<String> OF_OTHER_TESTS =
            Set.of("StoredPartitions.java", "StoredEviction.java", "StoredWaiters.java", "StoredLogs.java");

    @TempDir
    private Path classes;

    static Stream<Arguments> programs() {
        return Release.all().stream()
                .flatMap(release -> release.programs().stream())
                .filter(source -> source.getFileName().toString().startsWith("Stored"))
                .filter(source -> OF_OTHER_TESTS.stream().noneMatch(source::endsWith))
                // The connections of StoredRoles block STORED_PORT for a minute, so it runs last.
                .sorted(Comparator.comparing(source -> source.endsWith("StoredRoles.java")))
                .map(source -> Arguments.of(
                        new Release(source.getParent().getParent()),
                        source.getFileName().toString(),
                        source));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("programs")
    void aReleasedProgramOpensItsData(Release release, String file, Path source, @TempDir Path data) throws Exception {
        ReleasedProgram program = ReleasedProgram.compile(source, classes);
        ReleasedData.unpack(release, data);
        String name = release + "/" + program.name();
        boolean takesAllData = WITH_ALL_DATA.containsKey(name);
        List<?> ports =
                switch (program.name()) {
                    // A single member connects to nobody.
                    case "StoredStores", "StoredSnapshots" -> List.of();
                    case "StoredMembers" -> ExpectedState.of(release).formerPorts();
                    case "StoredImports" -> List.of(IMPORTED_PORT);
                    default ->
                        takesAllData
                                ? ExpectedState.of(release).formerPorts()
                                : ExpectedState.of(release).formerGroupPorts();
                };
        try (ReleasedCluster formerPorts = ReleasedCluster.withoutNodes(ports)) {
            if (program.name().equals("StoredRoles")) {
                formerPorts.allowListening(STORED_PORT);
            }
            if (takesAllData) {
                run(program, WITH_ALL_DATA.get(name), data.toString());
                return;
            }
            String copy = data.resolve(DATA_DIRECTORIES.get(program.name())).toString();
            int freePorts = PORTS.getOrDefault(program.name(), 1);
            if (WITH_BACKUPS.contains(name)) {
                run(program, freePorts, copy, release.file("backups").toString());
            } else {
                run(program, freePorts, copy);
            }
        }
    }

    private static void run(ReleasedProgram program, int freePorts, String... first) throws Exception {
        Stream<String> ports = LocalPorts.free(freePorts).stream().map(String::valueOf);
        program.run(Stream.concat(Stream.of(first), ports).toArray(String[]::new));
    }
}
