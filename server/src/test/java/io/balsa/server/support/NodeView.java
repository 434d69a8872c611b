package io.balsa.server.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.KeyState;
import io.balsa.statemachine.internal.proto.Query;
import java.util.Optional;

/** The state of one node, as the node itself knows it. */
public final class NodeView implements AutoCloseable {
    private static final long TIMEOUT_MILLIS = JarProcess.PATIENCE.toMillis();

    private final NettyRaftService service;

    /** @param address the node's address for clients */
    public NodeView(String address) {
        service = new NettyRaftService(
                HostAndPort.parse(address),
                "",
                ServiceConnectionLimits.DEFAULT
                        .withRequestTimeoutMillis(TIMEOUT_MILLIS)
                        .withConnectTimeoutMillis(TIMEOUT_MILLIS));
    }

    /** The status of the node; empty if it does not answer. */
    public Optional<NodeStatus> status() {
        return service.submit(new ClientRequest.Status()).join() instanceof ClientResponse.Status status
                ? Optional.of(status.status())
                : Optional.empty();
    }

    /** The value of a key on this node. */
    public KeyState local(String key) {
        Query query = Query.newBuilder()
                .setVersion(1)
                .setGetKey(GetKey.newBuilder().setKey(key))
                .build();
        ClientResponse response = service.submit(
                        new ClientRequest.Read(ReadConsistency.LOCAL, 0, query.toByteArray(), TIMEOUT_MILLIS))
                .join();
        assertThat(response).as("local read of %s", key).isInstanceOf(ClientResponse.Answer.class);
        try {
            return Answer.parseFrom(((ClientResponse.Answer) response).answer()).getKeyState();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        service.close();
    }
}
