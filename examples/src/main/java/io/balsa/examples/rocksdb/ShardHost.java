package io.balsa.examples.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.OutcomeUnknownException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One host of a store with 16 shards, a process of its own. It carries out one order per line of its input, and responds with one line. */
public final class ShardHost {
    static final int SHARDS = 16;

    private final RaftGroups groups;
    private final AtomicLong nextKey = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private volatile boolean isWriting = true;
    private CompletableFuture<Void> load = CompletableFuture.completedFuture(null);

    private ShardHost(RaftGroups groups) {
        this.groups = groups;
    }

    /** Takes its name, and the addresses of n1, n2 and so on. */
    // An example prints what it does.
    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) throws IOException {
        RaftGroups.Builder builder = RaftGroups.builder(arguments[0])
                .dataDirectory(Path.of(arguments[0]))
                .requestTimeout(Duration.ofMinutes(2))
                // Four hosts share one disk here.
                .options(raft -> raft.electionTimeout(Duration.ofSeconds(2)))
                .eachGroup(shard -> shard.diskState(RocksStore::new));
        for (int i = 1; i < arguments.length; i++) {
            builder.member("n" + i, arguments[i]);
        }
        try (RaftGroups groups = builder.open()) {
            ShardHost host = new ShardHost(groups);
            BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String order = orders.readLine(); order != null; order = orders.readLine()) {
                System.out.println("=> " + host.carryOut(order.split(" ", -1)));
            }
        }
    }

    private Object carryOut(String[] order) {
        return switch (order[0]) {
            case "create" -> {
                all(SHARDS, shard -> groups.create(nameOf(shard), List.of("n1", "n2", "n3")))
                        .join();
                yield groups.list().size();
            }
            case "write" -> {
                load = all(SHARDS, writer -> write());
                yield "started";
            }
            case "acknowledged" -> load.isCompletedExceptionally() ? load.join() : acknowledged.get();
            case "move" -> {
                all(SHARDS / 2, shard -> groups.move(nameOf(shard), shard % 2 == 0 ? "n2" : "n3", "n4"))
                        .join();
                yield groups.placement().get(nameOf(0));
            }
            case "replace" -> {
                groups.hosts().replace(order[1], order[1]).join();
                yield groups.placement().values().stream()
                        .filter(hosts -> hosts.contains(order[1]))
                        .count();
            }
            case "stop" -> {
                isWriting = false;
                load.join();
                yield acknowledged.get();
            }
            case "checksums" ->
                groups.list().stream()
                        .map(shard -> shard + "="
                                + replica(shard).read(RocksStore::checksum).join())
                        .collect(Collectors.joining(" "));
            default -> throw new IllegalArgumentException("unknown order: " + order[0]);
        };
    }

    private static CompletableFuture<Void> all(int count, IntFunction<CompletableFuture<Void>> call) {
        return CompletableFuture.allOf(IntStream.range(0, count).mapToObj(call).toArray(CompletableFuture[]::new));
    }

    /** The shard of a key. */
    static String nameOf(long key) {
        return "shard-" + key % SHARDS;
    }

    private RaftGroup<RocksStore> replica(String shard) {
        return groups.group(shard, RocksStore.class).orElseThrow();
    }

    /** Writes one key after the other. */
    private CompletableFuture<Void> write() {
        return isWriting
                ? put(nextKey.getAndIncrement()).thenComposeAsync(result -> {
                    acknowledged.incrementAndGet();
                    return write();
                })
                : CompletableFuture.completedFuture(null);
    }

    /** A put is idempotent, so one whose outcome is unknown is sent again. An acknowledged one never is. */
    private CompletableFuture<byte[]> put(long key) {
        return replica(nameOf(key))
                .propose(command(key))
                .exceptionallyCompose(
                        failure -> failure instanceof OutcomeUnknownException || failure instanceof BusyException
                                ? put(key)
                                : CompletableFuture.failedFuture(failure));
    }

    /** The key, and a value that depends only on it. */
    static byte[] command(long key) {
        return ByteBuffer.allocate(2 * Long.BYTES).putLong(key).putLong(~key).array();
    }
}
