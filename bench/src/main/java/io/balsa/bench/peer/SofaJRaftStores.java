package io.balsa.bench.peer;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.balsa.bench.replication.Setting.Durability;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.port.DiskState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A store on SOFAJRaft, used as its own RheaKV uses it: one write batch per call of {@code onApply}, and checkpoints as snapshots. */
final class SofaJRaftStores extends PeerStores {
    private static final String CHECKPOINT = "checkpoint";

    private final CompletableFuture<PeerId> elected = new CompletableFuture<>();
    private final List<Node> nodes = new ArrayList<>();
    private Node leader;

    SofaJRaftStores(Path directory) {
        super(SofaJRaftProduct.NAME, directory);
    }

    @Override
    PeerGroup.Replicator startAll(int count) throws Exception {
        Configuration members = SofaJRaftProduct.membersAt(LocalPorts.free(count));
        for (PeerId member : members.getPeers()) {
            start(member, members);
        }
        leader = SofaJRaftProduct.awaitLeader(elected, nodes);
        return SofaJRaftProduct.replicator(leader);
    }

    private PeerStore start(PeerId member, Configuration members) throws IOException {
        Path own = directory.resolve("n" + nodes.size());
        PeerStore store = new PeerStore(own.resolve("store"));
        parts.add(store);
        NodeOptions options = SofaJRaftProduct.options(Durability.FSYNC, members, own);
        options.getRaftOptions().setSyncMeta(true);
        options.setSnapshotUri(own.resolve("snapshot").toString());
        options.setFsm(new Machine(member, store));
        nodes.add(SofaJRaftProduct.startNode(member, options, parts));
        return store;
    }

    private static Future<?> call(Consumer<Closure> operation) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        operation.accept(status -> {
            if (status.isOk()) {
                done.complete(null);
            } else {
                done.completeExceptionally(new IllegalStateException(status.toString()));
            }
        });
        return done;
    }

    @Override
    public void snapshot() throws Exception {
        call(leader::snapshot).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public NewMember startMember() throws Exception {
        PeerId member =
                SofaJRaftProduct.membersAt(LocalPorts.free(1)).getPeers().get(0);
        PeerStore store = start(member, new Configuration());
        return new NewMember() {
            @Override
            public Future<?> add() {
                return call(done -> leader.addLearners(List.of(member), done));
            }

            @Override
            public boolean contains(long key) {
                return store.contains(key);
            }
        };
    }

    private final class Machine extends StateMachineAdapter {
        private final PeerId member;
        private final PeerStore store;

        Machine(PeerId member, PeerStore store) {
            this.member = member;
            this.store = store;
        }

        @Override
        public void onApply(Iterator entries) {
            List<DiskState.Command> commands = new ArrayList<>();
            List<Closure> waiting = new ArrayList<>();
            for (; entries.hasNext(); entries.next()) {
                ByteBuffer data = entries.getData().duplicate();
                byte[] bytes = new byte[data.remaining()];
                data.get(bytes);
                commands.add(new DiskState.Command(entries.getIndex(), entries.getTerm(), 0, bytes));
                if (entries.done() != null) {
                    waiting.add(entries.done());
                }
            }
            store.apply(commands);
            waiting.forEach(done -> done.run(Status.OK()));
        }

        @Override
        public void onSnapshotSave(SnapshotWriter writer, Closure done) {
            try {
                for (Path file : store.checkpoint(Path.of(writer.getPath(), CHECKPOINT))) {
                    writer.addFile(CHECKPOINT + "/" + file.getFileName());
                }
                done.run(Status.OK());
            } catch (IOException e) {
                done.run(new Status(RaftError.EIO, "%s", e));
            }
        }

        @Override
        public boolean onSnapshotLoad(SnapshotReader reader) {
            try {
                store.install(Path.of(reader.getPath(), CHECKPOINT));
                return true;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void onLeaderStart(long term) {
            elected.complete(member);
        }
    }
}
