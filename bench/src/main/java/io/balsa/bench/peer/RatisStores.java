package io.balsa.bench.peer;

import io.balsa.bench.ScratchDirectory;
import io.balsa.bench.replication.Setting.Durability;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.port.DiskState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.LifeCycle;

/** A store on Ratis, by its guides to snapshots and membership changes. Its state machine gets one entry per call. */
final class RatisStores extends PeerStores {
    private final RaftGroupId group = RaftGroupId.randomId();
    private final CompletableFuture<RaftPeerId> elected = new CompletableFuture<>();
    private final List<RaftPeer> members = new ArrayList<>();
    private final Map<RaftPeerId, RaftServer> servers = new HashMap<>();
    private RaftServer leader;

    RatisStores(Path directory) {
        super(RatisProduct.NAME, directory);
    }

    @Override
    PeerGroup.Replicator startAll(int count) throws Exception {
        List<Integer> ports = LocalPorts.free(count);
        ports.forEach(port -> members.add(RatisProduct.memberAt(members.size() + 1, port)));
        for (int i = 0; i < count; i++) {
            start(members.get(i).getId(), ports.get(i), members);
        }
        leader = servers.get(elected.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        return RatisProduct.connect(RaftGroup.valueOf(group, members), leader.getId(), parts);
    }

    private PeerStore start(RaftPeerId id, int port, List<RaftPeer> initialMembers) throws IOException {
        PeerStore store = new PeerStore(directory.resolve(id + "-store"));
        parts.add(store);
        RaftProperties properties = RatisProduct.properties(Durability.FSYNC, directory, id, port);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServer server = RaftServer.newBuilder()
                .setGroup(RaftGroup.valueOf(group, initialMembers))
                .setProperties(properties)
                .setServerId(id)
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStateMachine(new Machine(store))
                .build();
        parts.add(server);
        servers.put(id, server);
        server.start();
        return store;
    }

    private static void check(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new IllegalStateException("Ratis rejected a request", reply.getException());
        }
    }

    @Override
    public void snapshot() throws IOException {
        long anyGap = 1;
        check(leader.snapshotManagement(SnapshotManagementRequest.newCreate(
                ClientId.randomId(), leader.getId(), group, 1, TIMEOUT.toMillis(), anyGap)));
    }

    @Override
    public NewMember startMember() throws Exception {
        int port = LocalPorts.free(1).get(0);
        RaftPeer member = RatisProduct.memberAt(members.size() + 1, port);
        members.add(member);
        PeerStore store = start(member.getId(), port, List.of());
        return new NewMember() {
            @Override
            public Future<?> add() throws IOException {
                return leader.setConfigurationAsync(
                                new SetConfigurationRequest(ClientId.randomId(), leader.getId(), group, 1, members))
                        .thenAccept(RatisStores::check);
            }

            @Override
            public boolean contains(long key) {
                return store.contains(key);
            }
        };
    }

    /** A snapshot is a checkpoint in a directory named {@code TERM_INDEX}. */
    private final class Machine extends BaseStateMachine {
        private final PeerStore store;
        private Path snapshots;
        private volatile SnapshotInfo latest;

        Machine(PeerStore store) {
            this.store = store;
        }

        @Override
        public void initialize(RaftServer server, RaftGroupId id, RaftStorage storage) throws IOException {
            super.initialize(server, id, storage);
            snapshots = storage.getStorageDir().getStateMachineDir().toPath();
            getLifeCycle().startAndTransition(() -> {});
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            LogEntryProto entry = transaction.getLogEntry();
            byte[] bytes = entry.getStateMachineLogEntry().getLogData().toByteArray();
            store.apply(List.of(new DiskState.Command(entry.getIndex(), entry.getTerm(), 0, bytes)));
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.EMPTY);
        }

        @Override
        public long takeSnapshot() throws IOException {
            TermIndex applied = getLastAppliedTermIndex();
            if (latest == null || latest.getIndex() < applied.getIndex()) {
                List<Path> older = PeerStore.filesIn(snapshots);
                note(store.checkpoint(snapshots.resolve(applied.getTerm() + "_" + applied.getIndex())), applied);
                for (Path checkpoint : older) {
                    ScratchDirectory.delete(checkpoint);
                }
            }
            return applied.getIndex();
        }

        private void note(List<Path> files, TermIndex position) {
            // Without a digest, Ratis computes it while it sends the file.
            latest = new FileListSnapshotInfo(
                    files.stream().map(file -> new FileInfo(file, null)).toList(), position);
        }

        @Override
        public SnapshotInfo getLatestSnapshot() {
            return latest;
        }

        @Override
        public void pause() {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }

        @Override
        public void reinitialize() throws IOException {
            // Ratis has replaced the whole directory.
            Path checkpoint = PeerStore.filesIn(snapshots).get(0);
            String[] name = checkpoint.getFileName().toString().split("_", 2);
            TermIndex position = TermIndex.valueOf(Long.parseLong(name[0]), Long.parseLong(name[1]));
            getLifeCycle().startAndTransition(() -> store.install(checkpoint), IOException.class);
            note(PeerStore.filesIn(checkpoint), position);
            setLastAppliedTermIndex(position);
        }

        @Override
        public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId elect) {
            if (member.getPeerId().equals(elect)) {
                elected.complete(elect);
            }
        }
    }
}
