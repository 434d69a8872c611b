package io.balsa.server.released;

import io.balsa.cap.CapOptions;
import io.balsa.cap.CapStart;
import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.discovery.health.HealthChecker;
import io.balsa.raft.assembly.LocalPorts;
import io.balsa.statemachine.node.CoordinationNode;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs written against released versions compile and run unchanged. Each throws an exception if a result has changed. */
@Tag("slow")
class ReleasedProgramsTest {
    /** These take the address of a node. The others start nodes themselves, and take a free port. */
    private static final Set<String> CLIENTS =
            Set.of("Remote", "Maps", "Settings", "Stock", "OrderSaga", "BulkLoad", "ServiceNames");

    /** These take a copy of a released data directory, and a free port. */
    private static final Map<String, String> DATA_DIRECTORIES =
            Map.of("StoredGroup", "group", "StoredGroups", "groups");

    /** The state machine of other programs. */
    private static final String PRICES = "Prices.java";

    /** Needs the released data, so {@link ReleasedDataTest} runs it. */
    private static final String WAITING_SAGA = "WaitingSaga.java";

    @TempDir
    private Path classes;

    static Stream<Arguments> programs() {
        return Release.all().stream().flatMap(release -> release.programs().stream()
                .filter(source -> !source.endsWith(WAITING_SAGA) && !source.endsWith(PRICES))
                .map(source -> Arguments.of(release, source.getFileName().toString(), source)));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("programs")
    void aReleasedProgramRuns(Release release, String file, Path source, @TempDir Path data) throws Exception {
        ReleasedProgram program = ReleasedProgram.compile(source, classes);
        if (CLIENTS.contains(program.name())) {
            runBesideANode(program);
        } else if (DATA_DIRECTORIES.containsKey(program.name())) {
            ReleasedData.unpack(release, data);
            program.run(
                    data.resolve(DATA_DIRECTORIES.get(program.name())).toString(), Integer.toString(LocalPorts.free()));
        } else {
            program.run(Integer.toString(LocalPorts.free()));
        }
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
