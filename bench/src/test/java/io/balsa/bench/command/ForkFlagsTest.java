package io.balsa.bench.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.storage.log.RuntimeFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ForkFlagsTest {
    @Test
    void aForkInheritsTheUsersFlagsAndNoneOfTheLauncher() throws IOException {
        List<String> ofLauncher = Pattern.compile("--(sun-misc|enable|add)-[\\w-]+=[\\w=/.-]+")
                .matcher(Files.readString(Path.of("../server/src/dist/lib/java.sh")))
                .results()
                .map(MatchResult::group)
                .toList();

        assertThat(ofLauncher).isNotEmpty();
        assertThat(ForkFlags.inherited(ofLauncher)).isEmpty();
        assertThat(ForkFlags.inherited(List.of("-XX:+UseZGC"))).containsExactly("-XX:+UseZGC");
    }

    @Test
    void onlyChronicleQueueAndAeronGetPackagesOfTheJdk() throws IOException {
        for (Trial trial :
                new Presets(_ -> List.of()).trials(Presets.lines().keySet().toArray(String[]::new))) {
            List<String> opened = trial.jvmFlags().stream()
                    .filter(flag -> flag.startsWith("--"))
                    .toList();
            if (trial.name().matches("(?i).*chronicle.*")) {
                assertThat(opened).as(trial.name()).isEqualTo(RuntimeFlags.needed());
            } else if (trial.name().contains("aeron")) {
                assertThat(opened).as(trial.name()).anyMatch(flag -> flag.contains("jdk.internal.misc"));
            } else {
                assertThat(opened).as(trial.name()).isEmpty();
            }
        }
    }
}
