package io.balsa.raft.internal.node;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.transport.GroupTransports;
import io.balsa.raft.internal.port.transport.Transport;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A {@link TestNetwork} for each of many groups, all of which the same hosts take part in. */
public final class TestGroupNetworks {
    private final Map<String, TestNetwork> networks = new ConcurrentHashMap<>();

    /** What a host uses. */
    public GroupTransports of(NodeId host) {
        return new GroupTransports() {
            @Override
            public Transport of(String group) {
                return network(group).endpoint(host);
            }

            @Override
            public void close() {
                // Each group's node closes its own.
            }
        };
    }

    TestNetwork network(String group) {
        return networks.computeIfAbsent(group, name -> new TestNetwork());
    }
}
