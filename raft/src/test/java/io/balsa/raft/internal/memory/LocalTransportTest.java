package io.balsa.raft.internal.memory;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.peer.RecordingReceiver;
import io.balsa.raft.internal.network.peer.TransportContract;
import io.balsa.raft.internal.port.transport.Transport;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LocalTransportTest extends TransportContract {
    private final LocalNetwork network = new LocalNetwork();

    @Override
    protected Transport start(NodeId node, Transport.Receiver receiver) {
        LocalTransport transport = new LocalTransport(network, node);
        transport.start(receiver);
        return transport;
    }

    @Override
    protected Optional<String> threadNameOf(NodeId node) {
        return Optional.empty();
    }

    /** A receiver never blocks. A node that can't keep up refuses messages. */
    @Override
    protected void stick(RecordingReceiver receiver) {
        receiver.refuse();
    }

    @Test
    void refusesASecondNodeOfTheSameName() {
        try (LocalTransport first = new LocalTransport(network, A);
                LocalTransport second = new LocalTransport(network, A)) {
            first.start(new RecordingReceiver());
            assertThatThrownBy(() -> second.start(new RecordingReceiver())).isInstanceOf(IllegalStateException.class);
        }
    }
}
