package io.balsa.raft.internal.network.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ClientResponse.Busy;
import io.balsa.raft.port.ClientResponse.Code;
import io.balsa.raft.port.ClientResponse.Denied;
import io.balsa.raft.port.ClientResponse.Refused;
import io.balsa.raft.port.ClientResponse.Unavailable;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RejectionCodecTest {
    @ParameterizedTest
    @EnumSource(Code.class)
    void aCodeTravelsWhateverTheText(Code code) throws MalformedFrameException {
        String text = "RateLimited: TOO_MANY_CLIENTS, 'unknown query', 5 per second is a worker, so it stays a learner";
        for (ClientResponse response : List.of(
                new Busy(text, code, 7),
                new Unavailable(text, code),
                new Refused(true, text, code),
                new Denied(text, code))) {
            assertThat(decode(frameOf(response))).isEqualTo(response);
        }
    }

    @Test
    void theCodeOfANewerServerCountsAsOther() throws MalformedFrameException {
        assertThat(decode(frameOf(NextLeader.HANDING_OVER).setCodeValue(99)))
                .isEqualTo(new Busy(NextLeader.HANDING_OVER.reason(), Code.OTHER));
    }

    @Test
    void aRateBeyondAnIntegerIsMalformed() {
        assertThatThrownBy(() -> decode(frameOf(new Busy("", Code.RATE_LIMIT, -1))))
                .isInstanceOf(MalformedFrameException.class)
                .hasMessageContaining("rate");
    }

    private static ClientResponseFrame.Builder frameOf(ClientResponse response) {
        return ClientCodec.toFrame(1, response).toBuilder();
    }

    private static ClientResponse decode(ClientResponseFrame.Builder frame) throws MalformedFrameException {
        return ClientCodec.decodeResponse(frame.build().toByteArray());
    }
}
