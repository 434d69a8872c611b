package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.port.StorageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The start of a single group whose log is corrupt. */
class CorruptGroupLogTest extends GroupFixture {
    @Test
    void theFailureNamesTheRemedy() throws Exception {
        Members members = new Members("n1");
        get(Words.propose(start(members.builder("n1", data).state(Words::new)), "tea=1"));
        closeAll();
        try (Stream<Path> files = Files.list(data.resolve("n1/log"))) {
            for (Path file : files.toList()) {
                byte[] bytes = Files.readAllBytes(file);
                bytes[20] ^= 1;
                Files.write(file, bytes);
            }
        }

        assertThatThrownBy(() -> start(members.builder("n1", data).state(Words::new)))
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll("damaged log", "backup", "move this member's data directory aside");
    }
}
