import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.internal.network.client.*;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.*;
import java.util.Optional;

/** Fails unless a follower names the leader, the leader names itself, and both wait for another one on request. */
public final class AskForLeader {
    /** Arguments: the addresses of the leader and of a follower, and that follower's ID. */
    public static void main(String[] args) {
        try (var leader = connect(args[0]); var follower = connect(args[1])) {
            var any = NextLeader.after(Optional.empty());
            var done = (ClientResponse.Done) leader.submit(any).join();
            NodeId outgoing = leaderIn(follower.submit(any).join());
            var atLeader = leader.submit(NextLeader.afterReceiver());
            var atFollower = follower.submit(NextLeader.after(Optional.of(outgoing)));
            NodeId next = NodeId.of(args[2]);
            leader.submit(new ClientRequest.TransferLeadership(Optional.of(next))).join();
            done = (ClientResponse.Done) atFollower.join();
            if (!leaderIn(atLeader.join()).equals(next)) {
                throw new AssertionError(atLeader.join());
            }
        }
    }

    static NodeId leaderIn(ClientResponse response) {
        return ((ClientResponse.NotLeader) response).leader().orElseThrow().id();
    }

    static NettyRaftService connect(String address) {
        return new NettyRaftService(HostAndPort.parse(address), "", ServiceConnectionLimits.DEFAULT
                .withRequestTimeoutMillis(60_000).withConnectTimeoutMillis(60_000));
    }
}
