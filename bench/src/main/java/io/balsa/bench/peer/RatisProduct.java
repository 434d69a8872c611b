package io.balsa.bench.peer;

import io.balsa.bench.replication.Setting;
import io.balsa.bench.replication.Setting.Durability;
import io.balsa.raft.internal.assembly.LocalPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Apache Ratis: gRPC and a segmented log. */
final class RatisProduct extends PeerProduct {
    static final String NAME = "ratis";

    /** The leader admits a client's requests one at a time, with two thread switches each, so one client hardly fills a batch. */
    private static final int CLIENTS = 16;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String version() {
        return ProductVersion.ofArtifact(RaftServer.class, "org.apache.ratis", "ratis-server");
    }

    @Override
    public String configuration() {
        return "gRPC, with the election timeouts and write limits of its file store example. Under raft.server.log,"
                + " append-entries.compose.enabled and log-metadata.enabled are false, as Apache Ozone's developers advise, and"
                + " appender.wait-time.min has its default of 1 ms; fsync: segmented log, memory: use.memory=true. Commands by"
                + " RaftClient.async() on " + CLIENTS + " clients in turn, which adds a hop over loopback.";
    }

    @Override
    PeerGroup.Replicator start(Setting setting, OpenParts parts) throws Exception {
        List<Integer> ports = LocalPorts.free(setting.nodes());
        List<RaftPeer> members = new ArrayList<>();
        for (int port : ports) {
            members.add(memberAt(members.size() + 1, port));
        }
        RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), members);
        Map<RaftPeerId, RaftServer> servers = new HashMap<>();
        CompletableFuture<RaftPeerId> elected = new CompletableFuture<>();
        for (int node = 0; node < members.size(); node++) {
            RaftPeerId id = members.get(node).getId();
            RaftServer server = RaftServer.newBuilder()
                    .setGroup(group)
                    .setProperties(properties(setting.durability(), setting.directory(), id, ports.get(node)))
                    .setServerId(id)
                    .setOption(RaftStorage.StartupOption.FORMAT)
                    .setStateMachine(new Counter(elected))
                    .build();
            parts.add(server);
            servers.put(id, server);
        }
        for (RaftServer server : servers.values()) {
            server.start();
        }
        RaftServer leader = servers.get(elected.get(START_LIMIT.toSeconds(), TimeUnit.SECONDS));
        return connect(group, leader.getId(), parts);
    }

    static RaftPeer memberAt(int number, int port) {
        return RaftPeer.newBuilder()
                .setId("n" + number)
                .setAddress("127.0.0.1:" + port)
                .build();
    }

    static RaftProperties properties(Durability durability, Path directory, RaftPeerId id, int port) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, port);
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(directory.resolve(id.toString()).toFile()));
        RaftServerConfigKeys.Log.setUseMemory(properties, durability == Durability.MEMORY);
        // Each append would wait for the previous sync, and on two CPUs start a thread (HDDS-14874).
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        // Each commit would add a log entry, which durability does not need (HDDS-13281).
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(3, TimeUnit.SECONDS));
        RaftServerConfigKeys.Write.setElementLimit(properties, 40_960);
        RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf("1000MB"));
        return properties;
    }

    /** The server's own {@code submitClientRequestAsync} blocks its caller, so commands go through the asynchronous client. */
    static PeerGroup.Replicator connect(RaftGroup group, RaftPeerId leader, OpenParts parts) {
        RaftProperties properties = new RaftProperties();
        // Above its default of 100, send would block.
        RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, 40_960);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.ONE_MINUTE);
        // A client completes futures under its lock, so a continuation that calls another client could deadlock.
        ExecutorService continuations = Executors.newSingleThreadExecutor();
        parts.add(continuations::shutdown);
        List<RaftClient> clients = Stream.generate(() -> RaftClient.newBuilder()
                        .setProperties(properties)
                        .setRaftGroup(group)
                        .setLeaderId(leader)
                        .build())
                .limit(CLIENTS)
                .toList();
        clients.forEach(parts::add);
        AtomicLong sent = new AtomicLong();
        return (command, completion) -> {
            var unused = clients.get(Math.floorMod(sent.getAndIncrement(), CLIENTS))
                    .async()
                    .send(Message.valueOf(UnsafeByteOperations.unsafeWrap(command)))
                    .whenCompleteAsync(
                            (reply, failure) -> completion.done(failure != null ? failure : reply.getException()),
                            continuations);
        };
    }

    /** Counts commands and says who became leader. */
    private static final class Counter extends BaseStateMachine {

        private final CompletableFuture<RaftPeerId> elected;
        private final AtomicLong count = new AtomicLong();

        Counter(CompletableFuture<RaftPeerId> elected) {
            this.elected = elected;
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            LogEntryProto entry = transaction.getLogEntry();
            count.incrementAndGet();
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.EMPTY);
        }

        @Override
        public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
            if (member.getPeerId().equals(leader)) {
                elected.complete(leader);
            }
        }
    }
}
