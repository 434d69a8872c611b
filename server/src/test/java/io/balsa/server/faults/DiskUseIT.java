package io.balsa.server.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The data directory of a node stays within the bound that docs/operations/operations.md states. */
@Tag("full")
class DiskUseIT {
    /** 2.5 B + 400 MiB of log, which also holds if the snapshot writer is slow, and two snapshots. */
    private static final long MAX_BYTES = (160 + 400 + 2L) << 20;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"segment, true", "chronicle, false"})
    void oneLargeValueThatIsWrittenOftenTakesBoundedSpace(String kind, boolean isEncrypted, TestReporter reporter)
            throws IOException {
        try (JarCluster cluster = JarCluster.of(directory, 1)) {
            cluster.setLogStorage("n1", kind);
            if (isEncrypted) {
                cluster.encrypt("n1");
                cluster.optimize();
            }
            cluster.startAll();
            SessionOptions options = SessionOptions.builder()
                    .ttl(JarProcess.PATIENCE)
                    .requestTimeout(JarProcess.PATIENCE)
                    .build();
            try (Session session = Session.connect(cluster.addresses(), options)) {
                byte[] value = new byte[500_000];
                for (int i = 0; i < 1_200; i++) {
                    session.keyValues().put("key", value);
                }
            }
            cluster.kill("n1");
            try (Stream<Path> files = Files.walk(cluster.dataDirectory("n1"))) {
                long bytes = files.mapToLong(file -> file.toFile().length()).sum();
                reporter.publishEntry("MiB with " + kind, Long.toString(bytes >> 20));
                assertThat(bytes).isLessThanOrEqualTo(MAX_BYTES);
            }
        }
    }
}
