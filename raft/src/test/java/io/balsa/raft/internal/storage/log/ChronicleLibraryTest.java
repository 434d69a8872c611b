package io.balsa.raft.internal.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Chronicle Queue is an optional dependency. */
@Tag("slow")
class ChronicleLibraryTest {
    @Test
    void theErrorForAMissingLibraryNamesTheDependency() {
        assertThatThrownBy(() -> ChronicleLogStorage.requireLibrary(ClassLoader.getPlatformClassLoader()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("a log of the kind chronicle needs the dependency " + ChronicleLogStorage.LIBRARY
                        + "; add it, or use the kind segment, which reads the same log");
    }

    @Test
    void theVersionIsThatOfTheBomAndOfThisBuild() throws IOException {
        String[] library = ChronicleLogStorage.LIBRARY.split(":", -1);
        assertThat(Files.readString(Path.of("..", "integrations", "bom", "pom.xml"))
                        .replaceAll("\\s+", ""))
                .contains("<groupId>" + library[0] + "</groupId><artifactId>" + library[1] + "</artifactId><version>"
                        + library[2] + "</version>");
        assertThat(Files.readString(Path.of("..", "pom.xml")))
                .contains("<chronicle-queue.version>" + library[2] + "</chronicle-queue.version>");
    }
}
