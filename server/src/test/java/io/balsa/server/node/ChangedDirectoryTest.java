package io.balsa.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with data gets a configuration with another data directory. */
class ChangedDirectoryTest {
    private final NodePlace place = new NodePlace();

    @TempDir
    private Path around;

    @Test
    @Tag("case-96")
    void aNodeFoundsNothingInsideItsOwnData() throws IOException {
        Path former = around.resolve("balsa");
        Path inside = former.resolve("data");
        place.start("main", former).close();
        Path changed = place.configure("main", inside);
        assertThatThrownBy(() -> ServedNode.start(changed))
                .isInstanceOfSatisfying(CommandFailure.class, failure -> assertThat(failure.exitCode())
                        .isEqualTo(ExitCode.CONFIGURATION))
                .hasMessageContaining("node n1 has its data in " + former + ";");
        assertThat(inside).doesNotExist();
        place.start("other", inside).close();
        place.start("main", former).close();
    }
}
