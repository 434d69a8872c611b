package io.balsa.raft.internal.network.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.health.ApplyCost;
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
import org.junit.jupiter.params.provider.MethodSource;

class RejectionCodecTest {
    /** One response per code, with the text that a server of version 2 sends, and some that only resemble one. */
    static List<ClientResponse> withTextsOfVersion2() {
        String limited = "RateLimited: too many requests; come back in 57 ms, or raise cap.availability.rate_limit";
        return List.of(
                NextLeader.HANDING_OVER,
                ApplyCost.OVERLOADED,
                ApplyCost.CONGESTED,
                ApplyCost.REPLACED,
                new Busy(limited + " from 10 per second", Code.RATE_LIMIT, 10),
                new Busy(limited, Code.RATE_LIMIT),
                new Busy("the application serves 10 per second"),
                new Busy(),
                new Unavailable("b:7100: TOO_MANY_CLIENTS: it has 10", Code.CONNECTION_LIMIT),
                new Unavailable("b:7100: connection refused"),
                new Refused(false, "w is a worker, so it stays a learner; to let it vote", Code.WORKER_PROMOTION),
                new Refused(true, "w has not caught up"),
                new Denied("user u may not administer the cluster, which 'unknown query' needs", Code.UNKNOWN_QUERY),
                new Denied("user u may not administer the cluster, which 'unknown command' needs"));
    }

    @ParameterizedTest
    @MethodSource("withTextsOfVersion2")
    void theTextOfAnOlderServerGivesTheSameResponse(ClientResponse response) throws MalformedFrameException {
        ClientResponseFrame.Builder frame = frameOf(response).clearCode();
        if (frame.hasBusy()) {
            frame.getBusyBuilder().clearRatePerSecond();
        }
        assertThat(decode(frame)).isEqualTo(response);
    }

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
