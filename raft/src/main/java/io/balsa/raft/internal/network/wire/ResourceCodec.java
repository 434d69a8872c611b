package io.balsa.raft.internal.network.wire;

import static io.balsa.raft.internal.network.wire.FrameChecks.notNegative;

import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.MemoryUse;
import java.util.ArrayList;
import java.util.List;

/** Converts the memory and the connections in a server's status to Protobuf and back. */
final class ResourceCodec {
    private ResourceCodec() {}

    static ClientResponseFrame.MemoryUse toProto(MemoryUse use) {
        ClientResponseFrame.MemoryUse.Builder proto =
                ClientResponseFrame.MemoryUse.newBuilder().setHeapBytes(use.heapBytes());
        for (MemoryUse.Share share : use.shares()) {
            proto.addSharesBuilder()
                    .setName(share.name())
                    .setUsedBytes(share.usedBytes())
                    .setLimitBytes(share.limitBytes());
        }
        for (MemoryUse.Part part : use.state()) {
            proto.addStateBuilder().setName(part.name()).setBytes(part.bytes());
        }
        return proto.build();
    }

    static MemoryUse fromProto(ClientResponseFrame.MemoryUse proto) throws MalformedFrameException {
        List<MemoryUse.Share> shares = new ArrayList<>();
        for (ClientResponseFrame.MemoryUse.Share share : proto.getSharesList()) {
            shares.add(new MemoryUse.Share(
                    share.getName(),
                    notNegative(share.getUsedBytes(), "use of a share"),
                    notNegative(share.getLimitBytes(), "limit of a share")));
        }
        List<MemoryUse.Part> state = new ArrayList<>();
        for (ClientResponseFrame.MemoryUse.Part part : proto.getStateList()) {
            state.add(new MemoryUse.Part(part.getName(), notNegative(part.getBytes(), "size of a part of the state")));
        }
        return new MemoryUse(notNegative(proto.getHeapBytes(), "size of the heap"), shares, state);
    }

    static ClientResponseFrame.ConnectionCounts toProto(ConnectionCounts counts) {
        return ClientResponseFrame.ConnectionCounts.newBuilder()
                .setOpen(counts.open())
                .setMax(counts.max())
                .setRejected(counts.rejected())
                .build();
    }

    static ConnectionCounts fromProto(ClientResponseFrame.ConnectionCounts proto) throws MalformedFrameException {
        return new ConnectionCounts(
                (int) notNegative(proto.getOpen(), "number of connections"),
                (int) notNegative(proto.getMax(), "limit of connections"),
                notNegative(proto.getRejected(), "number of rejected connections"));
    }
}
