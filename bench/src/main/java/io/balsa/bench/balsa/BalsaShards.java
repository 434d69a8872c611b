package io.balsa.bench.balsa;

import io.balsa.bench.peer.Deadline;
import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting.Durability;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.internal.assembly.LocalPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Three hosts of {@link RaftGroups} in this JVM. Each command goes to the next group, at the member that was its first leader. */
public final class BalsaShards implements ReplicationGroup {
    private static final int HOSTS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final List<RaftGroups> hosts = new ArrayList<>();
    private final List<RaftGroup<?>> leaders = new ArrayList<>();
    private final AtomicInteger next = new AtomicInteger();

    private BalsaShards() {}

    /** Returns when every group has a leader. */
    public static BalsaShards start(int groups, Durability durability, Path directory) throws Exception {
        BalsaShards shards = new BalsaShards();
        try {
            shards.openHosts(durability, directory);
            shards.startGroups(groups);
            return shards;
        } catch (Exception e) {
            shards.close();
            throw e;
        }
    }

    private void openHosts(Durability durability, Path directory) throws Exception {
        List<Integer> ports = LocalPorts.free(HOSTS);
        for (int i = 0; i < HOSTS; i++) {
            RaftGroups.Builder host = RaftGroups.builder("n" + i);
            for (int member = 0; member < HOSTS; member++) {
                host.member("n" + member, "127.0.0.1:" + ports.get(member));
            }
            hosts.add(
                    (durability == Durability.MEMORY ? host.inMemory() : host.dataDirectory(directory.resolve("n" + i)))
                            .open());
        }
    }

    private void startGroups(int groups) throws Exception {
        List<List<RaftGroup<Counter>>> started = IntStream.range(0, groups)
                .mapToObj(group -> hosts.stream()
                        .map(host -> host.start("group-" + group, Counter::new))
                        .toList())
                .toList();
        for (List<RaftGroup<Counter>> members : started) {
            members.get(0).awaitReady(TIMEOUT);
        }
        for (List<RaftGroup<Counter>> members : started) {
            Deadline.in(TIMEOUT).await("a leader", () -> members.stream().anyMatch(RaftGroup::isLeader));
            leaders.add(members.stream().filter(RaftGroup::isLeader).findFirst().orElse(members.get(0)));
        }
    }

    @Override
    public void submit(byte[] command, Completion completion) {
        CompletableFuture<?> unused = leaders.get(Math.floorMod(next.getAndIncrement(), leaders.size()))
                .propose(command)
                .whenComplete((result, failure) -> completion.done(failure));
    }

    @Override
    public void close() {
        BalsaGroup.close(new ArrayDeque<>(hosts));
    }
}
