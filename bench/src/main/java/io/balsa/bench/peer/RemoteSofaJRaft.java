package io.balsa.bench.peer;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.RouteTable;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import io.balsa.bench.Writers;
import io.balsa.bench.replication.MemberRole;
import io.balsa.bench.replication.RemoteGroup;
import io.balsa.bench.replication.Setting.Durability;
import io.balsa.raft.node.RaftOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** SOFAJRaft with Balsa's election timeout. Its server and client are built like those of its counter example. */
public final class RemoteSofaJRaft implements RemoteGroup {
    private static final String GROUP = "bench";

    /** RheaKV's timeouts for a request, and for a lookup of the leader. */
    private static final int REQUEST_MILLIS = 5_000;

    private static final int LOOKUP_MILLIS = 2_000;

    private final Configuration members;

    public RemoteSofaJRaft(List<Integer> ports) {
        members = SofaJRaftProduct.membersAt(ports);
    }

    @Override
    public Member start(int index, Path directory) throws IOException {
        PeerId self = members.getPeers().get(index);
        NodeOptions options = SofaJRaftProduct.options(
                Durability.FSYNC, members, Files.createDirectories(directory.resolve("n" + (index + 1))));
        options.setFsm(new SofaJRaftProduct.Counter(self, new CompletableFuture<>()));
        // Clients look up the leader through this service.
        options.setDisableCli(false);
        int timeoutMillis =
                (int) RaftOptions.builder().build().electionTimeout().toMillis();
        options.setElectionTimeoutMs(timeoutMillis);
        // Its timer then takes one to two timeouts, like Balsa's. The default adds up to a second, whatever the
        // timeout.
        options.getRaftOptions().setMaxElectionDelayMs(timeoutMillis);

        // The factory's server is the same, but binds all addresses.
        RpcServer server = new BoltRpcServer(new com.alipay.remoting.rpc.RpcServer(self.getIp(), self.getPort(), true));
        RaftRpcServerFactory.addRaftRequestProcessors(server);
        RaftGroupService service = new RaftGroupService(GROUP, self, options, server);
        Node node = service.start(false);
        server.registerProcessor(new Commands(node));
        server.init(null);
        return new Member(() -> MemberRole.of(node.getLeaderId() != null, node.isLeader()), () -> {
            handOver(node, self);
            service.shutdown();
            service.join();
        });
    }

    /** A plain shutdown also wakes a successor, but does not wait until that has the whole log. */
    private static void handOver(Node node, PeerId self) throws InterruptedException, TimeoutException {
        Deadline.in(PeerProduct.START_LIMIT).await("a successor", () -> {
            if (node.isLeader()) {
                node.transferLeadershipTo(PeerId.ANY_PEER);
            }
            PeerId leader = node.getLeaderId();
            return leader != null && !leader.equals(self);
        });
    }

    /** Responds whether a command was applied. */
    private record Commands(Node node) implements RpcProcessor<byte[]> {
        @Override
        public void handleRequest(RpcContext context, byte[] command) {
            node.apply(new Task(ByteBuffer.wrap(command), status -> context.sendResponse(status.isOk())));
        }

        @Override
        public String interest() {
            return byte[].class.getName();
        }
    }

    @Override
    public Writers.Client connect() {
        RouteTable routes = RouteTable.getInstance();
        routes.updateConfiguration(GROUP, members);
        CliClientServiceImpl service = new CliClientServiceImpl();
        service.init(new CliOptions());
        return new Writers.Client() {
            /** Like RheaKV, it refreshes the route after a failure, and retries without a backoff at a new leader. */
            @Override
            public void write() throws InterruptedException, TimeoutException {
                PeerId leader = routes.selectLeader(GROUP);
                while (leader == null || !isApplied(leader)) {
                    routes.refreshLeader(service, GROUP, LOOKUP_MILLIS);
                    PeerId next = routes.selectLeader(GROUP);
                    if (next == null || next.equals(leader)) {
                        throw new IllegalStateException("no leader accepts commands; the last was " + leader);
                    }
                    leader = next;
                }
            }

            private boolean isApplied(PeerId leader) throws InterruptedException {
                try {
                    return Boolean.TRUE.equals(service.getRpcClient()
                            .invokeSync(leader.getEndpoint(), new byte[COMMAND_BYTES], REQUEST_MILLIS));
                } catch (RemotingException e) {
                    return false;
                }
            }

            @Override
            public void close() {
                service.shutdown();
            }
        };
    }
}
