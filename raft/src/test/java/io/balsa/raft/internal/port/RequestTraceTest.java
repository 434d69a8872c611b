package io.balsa.raft.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class RequestTraceTest {
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String SPAN = "b7ad6b7169203331";

    private static RequestTrace of(String hex) {
        return RequestTrace.of(HexFormat.of().parseHex(hex));
    }

    @Test
    void keepsTheBytesOfASampledSpan() {
        assertThat(of("00" + TRACE + SPAN + "01").traceParent())
                .isEqualTo(HexFormat.of().parseHex("00" + TRACE + SPAN + "01"));
        assertThat(of("00" + TRACE + SPAN + "03")).isNotSameAs(RequestTrace.NONE);
    }

    @Test
    void isNoneForAllOtherBytes() {
        assertThat(of("")).isSameAs(RequestTrace.NONE);
        assertThat(of("00" + TRACE + SPAN)).as("too short").isSameAs(RequestTrace.NONE);
        assertThat(of("00" + TRACE + SPAN + "0100")).as("too long").isSameAs(RequestTrace.NONE);
        assertThat(of("00" + TRACE + SPAN + "00")).as("not sampled").isSameAs(RequestTrace.NONE);
        assertThat(of("01" + TRACE + SPAN + "01")).as("another version").isSameAs(RequestTrace.NONE);
        assertThat(of("00" + "0".repeat(32) + SPAN + "01")).as("no trace").isSameAs(RequestTrace.NONE);
        assertThat(of("00" + TRACE + "0".repeat(16) + "01")).as("no span").isSameAs(RequestTrace.NONE);
        assertThat(RequestTrace.NONE.traceParent()).isEmpty();
    }
}
