package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Repository;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Names that the last release's scripts rely on, and that no other test uses. */
class ReleasedNamesTest {
    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withKustomization")
    void thePresetsRemain(Release release) throws IOException {
        List<String> presets = Repository.lines("bench/src/main/resources/io/balsa/bench/command/presets.txt");
        assertThat(ExpectedState.of(release).stringsIfAny("presets"))
                .allMatch(name -> presets.contains("[" + name + "]"));
    }
}
