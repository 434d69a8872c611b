package io.balsa.bench.balsa;

import io.balsa.bench.peer.Deadline;
import io.balsa.bench.store.RocksStore;
import io.balsa.bench.store.StoreGroup;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.port.ReadConsistency;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * {@link RaftGroup}s with a {@link RocksStore}, as docs/reference/disk-state.md shows them. Only the limit on the rate
 * of snapshots is lifted.
 */
public final class BalsaStores implements StoreGroup {
    private static final long NO_RATE_LIMIT = 1L << 40;

    private final Path directory;
    private final List<String> addresses = new ArrayList<>();
    private final List<RaftGroup<RocksStore>> members = new ArrayList<>();
    private RaftGroup<RocksStore> leader;

    private BalsaStores(Path directory) {
        this.directory = directory;
    }

    /** Starts the members; there is a leader when it returns. */
    public static BalsaStores start(int members, Path directory) throws Exception {
        BalsaStores group = new BalsaStores(directory);
        try {
            group.startAll(members);
            return group;
        } catch (Exception e) {
            group.close();
            throw e;
        }
    }

    private void startAll(int count) throws Exception {
        addAddresses(count);
        for (int i = 0; i < count; i++) {
            members.add(describe(i).start());
        }
        Deadline.in(TIMEOUT).await("a leader", () -> members.stream().anyMatch(RaftGroup::isLeader));
        leader = members.stream().filter(RaftGroup::isLeader).findFirst().orElseThrow();
        leader.awaitReady(TIMEOUT);
    }

    private void addAddresses(int count) throws Exception {
        LocalPorts.free(count).forEach(port -> addresses.add("127.0.0.1:" + port));
    }

    private RaftGroup.Builder<RocksStore> describe(int number) {
        RaftGroup.Builder<RocksStore> member = RaftGroup.builder("n" + number)
                .dataDirectory(directory.resolve("n" + number))
                .requestTimeout(TIMEOUT)
                .options(raft -> raft.maxSnapshotBytesPerSecond(NO_RATE_LIMIT))
                .diskState(RocksStore::new);
        for (int i = 0; i < addresses.size(); i++) {
            member.member("n" + i, addresses.get(i));
        }
        return member;
    }

    @Override
    public void submit(byte[] command, Completion completion) {
        CompletableFuture<?> unused =
                leader.propose(command).whenComplete((result, failure) -> completion.done(failure));
    }

    @Override
    public void snapshot() throws Exception {
        leader.snapshotNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** The directory of the leader's store. */
    public Path storeDirectory() {
        return leader.read(RocksStore::directory).join();
    }

    /** Closes the only member. */
    public void stop() {
        leader.close();
    }

    /** Starts it again, waits until a linearizable read finds the key, and returns the nanoseconds that the store took to open. */
    public long restart(long key) {
        leader = describe(0).start();
        members.set(0, leader);
        if (!leader.read(store -> store.contains(key)).join()) {
            throw new IllegalStateException("the store has lost key " + key + " in a restart");
        }
        return leader.read(RocksStore::openingNanos).join();
    }

    @Override
    public NewMember startMember() throws Exception {
        addAddresses(1);
        String address = addresses.get(members.size());
        RaftGroup<RocksStore> member = describe(members.size()).join().start();
        members.add(member);
        return new NewMember() {
            @Override
            public Future<?> add() {
                return leader.changeMembers(new MembershipChange.AddLearner(member.id(), address));
            }

            @Override
            public boolean contains(long key) {
                return member.read(ReadConsistency.LOCAL, store -> store.contains(key))
                        .join();
            }
        };
    }

    @Override
    public void close() {
        BalsaGroup.close(new ArrayDeque<>(members));
    }
}
