package io.balsa.raft.internal.memory;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.peer.GroupTransportsContract;
import io.balsa.raft.internal.port.transport.GroupTransports;
import java.util.Optional;

class LocalGroupTransportsTest extends GroupTransportsContract {
    private final LocalNetwork network = new LocalNetwork();

    @Override
    protected GroupTransports make(NodeId host) {
        return new LocalGroupTransports(network, host);
    }

    @Override
    protected Optional<String> threadNameOf(NodeId host) {
        return Optional.empty();
    }
}
