package io.balsa.bench.peer;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting.Durability;
import io.balsa.raft.internal.assembly.LocalPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.RocksDB;

/**
 * Many groups on three hosts of SOFAJRaft in this JVM. As in its RheaKV, a host's groups share a server and timers, and each has a log
 * of its own. Each command goes to the leader of the next group.
 */
public final class SofaJRaftShards {
    private static final int HOSTS = 3;
    private static final int MIN_RING_SLOTS = 1024;
    /** The leaders of the first groups must survive the start of the others. */
    private static final int ELECTION_TIMEOUT_MILLIS = 5000;

    private final OpenParts parts = new OpenParts(SofaJRaftProduct.NAME);
    private final Map<PeerId, RpcServer> servers = new LinkedHashMap<>();
    private final Configuration members;
    private final int groups;
    private final Durability durability;

    private record Group(List<Node> nodes, CompletableFuture<PeerId> elected) {}

    private SofaJRaftShards(int groups, Durability durability) throws IOException {
        this.groups = groups;
        this.durability = durability;
        members = SofaJRaftProduct.membersAt(LocalPorts.free(HOSTS));
    }

    /** Returns when every group has a leader. */
    public static ReplicationGroup start(int groups, Durability durability, Path directory) throws Exception {
        SofaJRaftShards shards = new SofaJRaftShards(groups, durability);
        try {
            return PeerGroup.serving(shards.parts, shards.startAll(directory), Duration.ofMinutes(1));
        } catch (Exception e) {
            shards.parts.close();
            throw e;
        }
    }

    private PeerGroup.Replicator startAll(Path directory) throws Exception {
        if (groups > 16) {
            // Each of the 768 logs would preallocate its WAL, and Bloom filters of an eighth of its write buffers: over
            // 24 GB in all.
            RocksDB.loadLibrary();
            StorageOptionsFactory.registerRocksDBOptions(
                    RocksDBLogStorage.class,
                    StorageOptionsFactory.getDefaultRocksDBOptions().setAllowFAllocate(false));
            StorageOptionsFactory.registerRocksDBColumnFamilyOptions(
                    RocksDBLogStorage.class,
                    StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions().setWriteBufferSize(4 << 20));
        }
        for (PeerId host : members.getPeers()) {
            RpcServer server = SofaJRaftProduct.server(host, new NodeOptions(), parts);
            server.init(null);
            parts.add(server::shutdown);
            servers.put(host, server);
        }
        List<Group> started = new ArrayList<>();
        for (int i = 0; i < groups; i++) {
            started.add(startGroup("group-" + i, directory));
        }
        List<PeerGroup.Replicator> leaders = new ArrayList<>();
        for (Group group : started) {
            leaders.add(SofaJRaftProduct.replicator(SofaJRaftProduct.awaitLeader(group.elected(), group.nodes())));
        }
        AtomicInteger next = new AtomicInteger();
        return (command, completion) ->
                leaders.get(Math.floorMod(next.getAndIncrement(), groups)).replicate(command, completion);
    }

    private Group startGroup(String name, Path directory) throws IOException {
        Group group = new Group(new ArrayList<>(), new CompletableFuture<>());
        for (PeerId host : members.getPeers()) {
            Path data = Files.createDirectories(directory.resolve(host.getPort() + "-" + name));
            NodeOptions options = SofaJRaftProduct.options(durability, members, data);
            options.setFsm(new SofaJRaftProduct.Counter(host, group.elected()));
            options.setElectionTimeoutMs(ELECTION_TIMEOUT_MILLIS);
            options.setSharedTimerPool(true);
            options.setSharedElectionTimer(true);
            options.setSharedVoteTimer(true);
            options.setSharedStepDownTimer(true);
            options.setSharedSnapshotTimer(true);
            // Each member allocates four rings, which would fill the heap.
            int slots = options.getRaftOptions().getDisruptorBufferSize();
            options.getRaftOptions().setDisruptorBufferSize(Math.max(MIN_RING_SLOTS, slots / groups));
            RaftGroupService service = new RaftGroupService(name, host, options, servers.get(host), true);
            parts.add(() -> {
                service.shutdown();
                service.join();
            });
            group.nodes().add(service.start(false));
        }
        return group;
    }
}
