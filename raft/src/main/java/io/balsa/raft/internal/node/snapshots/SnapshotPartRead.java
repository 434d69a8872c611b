package io.balsa.raft.internal.node.snapshots;

import io.balsa.raft.internal.node.requests.Request;
import io.balsa.raft.internal.node.requests.RequestTable;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;

/** A client's request for a part of a snapshot, on its way through the node. */
public final class SnapshotPartRead extends Request {
    private final ClientRequest.SnapshotPart part;
    private final long minIndex;
    private final long arrivedNanos;

    /** @param minIndex for the first part: the snapshot must have the effects of all entries up to this one */
    public SnapshotPartRead(ClientRequest.SnapshotPart part, long minIndex, long arrivedNanos, RequestTable table) {
        super(0, table);
        this.part = part;
        this.minIndex = minIndex;
        this.arrivedNanos = arrivedNanos;
    }

    ClientRequest.SnapshotPart part() {
        return part;
    }

    long minIndex() {
        return minIndex;
    }

    long waitedNanos(long nowNanos) {
        return nowNanos - arrivedNanos;
    }

    @Override
    protected ClientResponse abandonedInFlight(String reason) {
        return new ClientResponse.Unavailable(reason);
    }
}
