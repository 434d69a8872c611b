package io.balsa.raft.internal.network.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.network.proto.HelloReply;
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

    @Test
    void eachDroppedVersionHasAReleaseToPassThrough() {
        for (int dropped = 1; dropped < ProtocolVersions.CURRENT.min(); dropped++) {
            assertThat(ProtocolVersions.CURRENT.upgradeFrom(dropped)).matches("release \\S+ first, .*");
        }
    }

    @Test
    void aServerThatNamesNoVersionInItsRefusalIsOlder() {
        assertThat(Handshake.reasonOf(refusal(0), ProtocolVersions.CURRENT))
                .startsWith("no common version; upgrade the server to release a117b32b first");
    }

    @Test
    void aNewerServerIsNotToldToUpgrade() {
        assertThat(Handshake.reasonOf(refusal(9), ProtocolVersions.CURRENT)).isEqualTo("no common version");
    }

    private static HelloReply refusal(int maxVersion) {
        return HelloReply.newBuilder()
                .setVerdict(HelloReply.Verdict.UNSUPPORTED_VERSION)
                .setReason("no common version")
                .setMaxVersion(maxVersion)
                .build();
    }
}
