package io.balsa.examples.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** One member of the replicated store, a process of its own. It carries out one order per line of its input, and responds with one line. */
public final class StoreMember {
    static final int VALUE_BYTES = 16 << 10;

    private static final int WRITERS = 16;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final RaftGroup<RocksStore> group;
    private final AtomicLong acknowledged = new AtomicLong();
    private CompletableFuture<Void> load = CompletableFuture.completedFuture(null);

    private StoreMember(RaftGroup<RocksStore> group) {
        this.group = group;
    }

    /** Takes its name, and the addresses of n1, n2 and so on. With four addresses, it joins the group. */
    // An example prints what it does.
    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) throws IOException {
        RaftGroup.Builder<RocksStore> builder = RaftGroup.builder(arguments[0])
                .dataDirectory(Path.of(arguments[0]))
                .requestTimeout(TIMEOUT)
                // Four stores share one disk here.
                .options(raft -> raft.electionTimeout(Duration.ofSeconds(2)))
                .diskState(RocksStore::new);
        for (int i = 1; i < arguments.length; i++) {
            builder.member("n" + i, arguments[i]);
        }
        try (RaftGroup<RocksStore> group = (arguments.length > 4 ? builder.join() : builder).start()) {
            StoreMember member = new StoreMember(group);
            BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String order = orders.readLine(); order != null; order = orders.readLine()) {
                System.out.println("=> " + member.carryOut(order.split(" ", -1)));
            }
        }
    }

    private Object carryOut(String[] order) {
        return switch (order[0]) {
            case "leader" -> {
                group.awaitReady(TIMEOUT);
                yield group.leader().map(NodeId::name).orElse("");
            }
            case "write" -> {
                AtomicLong next = new AtomicLong();
                load = CompletableFuture.allOf(Stream.generate(() -> write(next, Long.parseLong(order[1])))
                        .limit(WRITERS)
                        .toArray(CompletableFuture[]::new));
                yield "started";
            }
            case "acknowledged" -> load.isCompletedExceptionally() ? load.join() : acknowledged.get();
            case "replace" -> {
                NodeId added = NodeId.of(order[2]);
                group.changeMembers(new MembershipChange.AddLearner(added, order[3]))
                        .join();
                group.changeMembers(new MembershipChange.Replace(NodeId.of(order[1]), added))
                        .join();
                yield "replaced";
            }
            case "checksum" -> group.read(RocksStore::checksum).join();
            default -> throw new IllegalArgumentException("unknown order: " + order[0]);
        };
    }

    /** Writes one key after the other, until all are taken. */
    private CompletableFuture<Void> write(AtomicLong next, long keys) {
        long key = next.getAndIncrement();
        return key >= keys
                ? CompletableFuture.completedFuture(null)
                : put(command(key)).thenCompose(result -> {
                    acknowledged.incrementAndGet();
                    return write(next, keys);
                });
    }

    /** A put is idempotent, so one whose outcome is unknown is sent again. An acknowledged one never is. */
    private CompletableFuture<byte[]> put(byte[] command) {
        return group.propose(command)
                .exceptionallyCompose(
                        failure -> failure instanceof OutcomeUnknownException || failure instanceof BusyException
                                ? put(command)
                                : CompletableFuture.failedFuture(failure));
    }

    /** The key, and a value that depends only on it and can't be compressed. */
    static byte[] command(long key) {
        byte[] command = new byte[Long.BYTES + VALUE_BYTES];
        new SplittableRandom(key).nextBytes(command);
        return ByteBuffer.wrap(command).putLong(key).array();
    }
}
