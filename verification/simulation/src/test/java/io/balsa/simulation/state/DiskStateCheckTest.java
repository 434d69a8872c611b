package io.balsa.simulation.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.port.DiskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A correct store passes, and the usual mistakes are found. */
class DiskStateCheckTest {
    private enum Mistake {
        NONE,
        POSITION_APART,
        WRITES_EACH_COMMAND,
        SYNC_DOES_NOTHING,
        BATCH_READS_THE_STORE,
        SKIPS_EMPTY_BATCHES,
        LINKS_A_MUTABLE_FILE,
        CHECKPOINT_LACKS_THE_BUFFER
    }

    /** A sum. Its writes stay in a buffer until the next sync. */
    private static final class Sum implements DiskState {
        private final Path file;
        private final Mistake mistake;
        private long sum;
        private String position = "";
        private String writtenPosition = "";

        Sum(Path directory, Mistake mistake) throws IOException {
            this.file = directory.resolve("sum");
            this.mistake = mistake;
            if (Files.exists(file)) {
                List<String> lines = Files.readAllLines(file);
                sum = Long.parseLong(lines.get(0));
                position = lines.get(1);
                writtenPosition = position;
            }
        }

        @Override
        public byte[] position() {
            return HexFormat.of().parseHex(position);
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] newPosition) throws IOException {
            if (commands.isEmpty() && mistake == Mistake.SKIPS_EMPTY_BATCHES) {
                return List.of();
            }
            long stored = sum;
            List<byte[]> results = new ArrayList<>();
            for (Command command : commands) {
                sum = (mistake == Mistake.BATCH_READS_THE_STORE ? stored : sum) + command.bytes()[0];
                results.add(Long.toString(sum).getBytes(UTF_8));
                if (mistake == Mistake.WRITES_EACH_COMMAND) {
                    write(file, position);
                }
            }
            position = HexFormat.of().formatHex(newPosition);
            if (mistake == Mistake.POSITION_APART || mistake == Mistake.WRITES_EACH_COMMAND) {
                write(file, mistake == Mistake.POSITION_APART ? writtenPosition : position);
            }
            return results;
        }

        private void write(Path target, String withPosition) throws IOException {
            Files.write(target, List.of(Long.toString(sum), withPosition));
        }

        @Override
        public void sync() throws IOException {
            if (mistake != Mistake.SYNC_DOES_NOTHING) {
                close();
            }
        }

        @Override
        public void checkpoint(Path directory) throws IOException {
            Path target = Files.createDirectory(directory).resolve("sum");
            if (mistake == Mistake.LINKS_A_MUTABLE_FILE) {
                sync();
                Files.createLink(target, file);
            } else if (mistake != Mistake.CHECKPOINT_LACKS_THE_BUFFER) {
                write(target, position);
            } else if (Files.exists(file)) {
                Files.copy(file, target);
            }
        }

        @Override
        public void close() throws IOException {
            writtenPosition = position;
            write(file, position);
        }
    }

    private static DiskStateCheck<Sum> check(Mistake mistake) {
        return DiskStateCheck.of(directory -> new Sum(directory, mistake))
                .command("add", random -> new byte[] {(byte) random.nextInt(1, 9)})
                .read("the sum", store -> store.sum);
    }

    @Simulated(seeds = 20)
    void aCorrectStorePasses(Seeds seeds) {
        check(Mistake.NONE).run(seeds);
    }

    @ParameterizedTest
    @CsvSource({
        "POSITION_APART, store the data and the position in one atomic write",
        "WRITES_EACH_COMMAND, crash during that batch",
        "SYNC_DOES_NOTHING, but sync() had made entry",
        "BATCH_READS_THE_STORE, for one command at a time",
        "SKIPS_EMPTY_BATCHES, position() does not return what the last apply() was given",
        "LINKS_A_MUTABLE_FILE, hard-link only immutable files",
        "CHECKPOINT_LACKS_THE_BUFFER, it must include writes that are not synced"
    })
    void aMistakeIsFoundWithItsSeed(Mistake mistake, String message) {
        assertThatThrownBy(() -> check(mistake).run(20))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContainingAll(message, "-Dbalsa.seed=");
    }
}
