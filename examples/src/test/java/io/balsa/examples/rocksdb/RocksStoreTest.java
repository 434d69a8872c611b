package io.balsa.examples.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The store of the manual. {@code ExamplesIT} runs it. */
class RocksStoreTest {
    @Test
    void theManualShowsTheStoreOfTheExample() throws IOException {
        String source = Files.readString(Path.of("src/main/java/io/balsa/examples/rocksdb/RocksStore.java"));
        assertThat(Files.readString(Path.of("../docs/library.md")))
                .contains(
                        source.substring(source.indexOf("final class"), source.indexOf("    // docs/library.md ends")));
    }
}
