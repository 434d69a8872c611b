package io.balsa.raft.internal.network.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ProtocolVersionsTest {
    @Test
    @Tag("case-93")
    void theNewestCommonVersionIsChosen() {
        ProtocolVersions versions = new ProtocolVersions(2, 4);
        assertThat(versions.newestCommon(1, 3)).hasValue(3);
        assertThat(versions.newestCommon(3, 9)).hasValue(4);
        assertThat(versions.newestCommon(2, 2)).hasValue(2);
        assertThat(versions.newestCommon(1, 1)).isEmpty();
        assertThat(versions.newestCommon(5, 9)).isEmpty();
        assertThat(versions.newestCommon(-1, -1)).isEmpty();
        assertThat(versions.newestCommon(4, 3)).isEmpty();
    }
}
