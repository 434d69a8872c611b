package io.balsa.server.released;

import io.balsa.server.support.JarCluster;
import io.balsa.server.support.ReleasedServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client notices a twin beside a server of the other version. */
@Tag("processes")
class MixedTwinsIT {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRegistrationReturnsOnceItsTwinIsGone(boolean isServerOld, @TempDir Path directory) {
        try (JarCluster cluster = JarCluster.of(directory, 1)) {
            if (isServerOld) {
                cluster.downgrade(cluster.ids().get(0), ReleasedServer.last());
            }
            cluster.startAll();
            try (MixedProgram twins = isServerOld
                    ? MixedProgram.ofThisVersion(directory, "Twins", cluster.addresses())
                    : MixedProgram.ofLastRelease(directory, "Twins", cluster.addresses())) {
                twins.process().awaitEnd().succeeded();
            }
        }
    }
}
