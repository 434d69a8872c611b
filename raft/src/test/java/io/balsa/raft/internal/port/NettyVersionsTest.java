package io.balsa.raft.internal.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("case-110")
class NettyVersionsTest {
    @Test
    void aMissingClassOfNettyIsExplainedByTheVersions() {
        NoClassDefFoundError missing = new NoClassDefFoundError("io/netty/channel/IoHandler");
        assertThatIllegalStateException()
                .isThrownBy(() -> NettyVersions.require("Lettuce 7.7.0", () -> {
                    throw missing;
                }))
                .withMessageMatching(
                        "Lettuce 7\\.7\\.0 does not work with Netty 4\\.\\d+\\.\\d+\\.Final: .*io/netty/channel/IoHandler.*")
                .withMessageContaining("import io.netty:netty-bom")
                .withMessageEndingWith("in a version that Lettuce 7.7.0 supports")
                .withCause(missing);
    }

    @Test
    void anotherFailureIsNotBlamedOnNetty() {
        assertThat(NettyVersions.explain("Balsa", new NoClassDefFoundError("reactor/core/Disposable")))
                .isEmpty();
        assertThat(NettyVersions.explain("Balsa", new IllegalStateException("io.netty.channel is closed")))
                .isEmpty();
    }
}
