package io.balsa.examples.rocksdb;

import static io.balsa.examples.StoreCalls.apply;
import static io.balsa.examples.StoreCalls.digest;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store of the manual. {@code ExamplesIT} runs it. */
class RocksStoreTest {
    @Test
    void theManualShowsTheStoreOfTheExample() throws IOException {
        String source = Files.readString(Path.of("src/main/java/io/balsa/examples/rocksdb/RocksStore.java"));
        assertThat(Files.readString(Path.of("../docs/reference/disk-state.md")))
                .contains(source.substring(
                        source.indexOf("final class"), source.indexOf("    // docs/reference/disk-state.md ends")));
    }

    @Test
    void aDigestDoesNotSeeLaterCommands(@TempDir Path data) throws Exception {
        RocksStore store = new RocksStore(data);
        apply(store, "00000001tea");
        assertThat(digest(store, () -> apply(store, "00000002milk"))).containsExactly("00000001=tea");
        assertThat(store.get("00000002".getBytes(UTF_8))).asString(UTF_8).isEqualTo("milk");
        store.close();
    }

    @Test
    void aFlippedBitInAnSstFileFailsTheVerification(@TempDir Path data) throws Exception {
        RocksStore store = new RocksStore(data.resolve("store"));
        for (int key = 10_000_000; key < 10_005_000; key++) {
            apply(store, key + "tea");
        }
        Path checkpoint = data.resolve("checkpoint");
        store.checkpoint(checkpoint);
        String[] files = checkpoint.toFile().list();
        store.verifyCheckpoint(checkpoint);
        assertThat(checkpoint.toFile().list()).containsExactlyInAnyOrder(files);

        Path sst = checkpoint.resolve(checkpoint.toFile().list((parent, name) -> name.endsWith(".sst"))[0]);
        byte[] bytes = Files.readAllBytes(sst);
        bytes[bytes.length / 2] ^= 1;
        Files.write(sst, bytes);
        assertThatThrownBy(() -> store.verifyCheckpoint(checkpoint)).hasMessageContaining("checksum mismatch");
        store.close();
    }
}
