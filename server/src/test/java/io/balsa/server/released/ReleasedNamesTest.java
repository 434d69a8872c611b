package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.health.ApplyCost;
import io.balsa.raft.internal.port.Version2Texts;
import io.balsa.raft.port.ClientResponse;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Texts that the last release's clients and scripts rely on, and that no other test provokes. */
class ReleasedNamesTest {
    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withKustomization")
    void theRejectionsKeepTheirTexts(Release release) throws IOException {
        assertThat(ExpectedState.of(release).stringsIfAny("rejections"))
                .<ClientResponse>map(Version2Texts::busy)
                .isSubsetOf(ApplyCost.OVERLOADED, ApplyCost.CONGESTED, ApplyCost.REPLACED);
    }

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#withKustomization")
    void thePresetsRemain(Release release) throws IOException {
        List<String> presets = Repository.lines("bench/src/main/resources/io/balsa/bench/command/presets.txt");
        assertThat(ExpectedState.of(release).stringsIfAny("presets"))
                .allMatch(name -> presets.contains("[" + name + "]"));
    }
}
