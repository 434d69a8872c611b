package io.balsa.raft.internal.network.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.base.logging.CapturedLog;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.testrules.TestTimeouts;
import io.netty.channel.embedded.EmbeddedChannel;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandshakeAcceptorTest {
    private final CapturedLog log = new CapturedLog(HandshakeAcceptor.class);

    @AfterEach
    void close() {
        log.close();
    }

    @ParameterizedTest
    @CsvSource({
        "Insufficient buffer remaining for AEAD cipher fragment (2), 0",
        "Received close_notify during handshake, 0",
        "Received fatal alert: protocol_version, 1"
    })
    void aCallerThatStopsDuringTheTlsHandshakeIsNoWarning(String message, int warnings) {
        EmbeddedChannel channel = new EmbeddedChannel(new HandshakeAcceptor(
                null, new RefusalLog(Log.of(HandshakeAcceptor.class)), "peer", TestTimeouts.DEFAULT.toMillis()));
        channel.pipeline().fireExceptionCaught(new TlsException(message, new SSLException(message)));
        assertThat(channel.isOpen()).isFalse();
        assertThat(log.levelsOf(message)).hasSize(warnings);
    }
}
