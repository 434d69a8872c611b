package io.balsa.examples.rocksdb;

import io.balsa.examples.Sandbox;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/** Runs 16 shards on three {@link ShardHost}s. Under load it moves half of them to a fourth, and replaces a lost disk. Then it checks every replica. */
public final class SixteenShards {
    private static final long WRITES_PER_STEP = 1_000;

    private final StoreProcesses hosts = new StoreProcesses(ShardHost.class);
    private final List<String> addresses = Sandbox.freeAddresses(4);

    private SixteenShards() throws IOException {}

    /**
     * Runs the example, for some thirty seconds.
     *
     * @return whether each shard has three replicas with exactly its acknowledged writes
     */
    public static boolean run(PrintStream out) throws IOException, InterruptedException {
        return new SixteenShards().play(out);
    }

    private boolean play(PrintStream out) throws IOException, InterruptedException {
        for (String name : List.of("n1", "n2", "n3")) {
            hosts.start(name, addresses.subList(0, 3));
        }
        out.println("n1 has created " + hosts.ask("n1", "create") + " shards on n1, n2 and n3, and writes to all");
        hosts.ask("n1", "write");
        awaitMoreWrites();

        hosts.start("n4", addresses);
        out.println("8 replicas have moved from n2 and n3 to n4; shard-0 is on " + hosts.ask("n1", "move"));
        awaitMoreWrites();
        hosts.loseDisk("n2");
        out.println("kill -9 of n2, which loses its disk");
        awaitMoreWrites();
        hosts.start("n2", addresses);
        out.println("n2 starts empty, and gets its " + hosts.ask("n1", "replace n2") + " replicas back");
        awaitMoreWrites();
        long keys = Long.parseLong(hosts.ask("n1", "stop"));
        out.println(keys + " writes are acknowledged");

        Map<String, CRC32C> expected = new HashMap<>();
        for (long key = 0; key < keys; key++) {
            expected.computeIfAbsent(ShardHost.nameOf(key), shard -> new CRC32C())
                    .update(ShardHost.command(key));
        }
        List<String> right = expected.entrySet().stream()
                .map(shard -> shard.getKey() + "=" + shard.getValue().getValue())
                .toList();
        boolean areEqual = true;
        List<String> replicas = new ArrayList<>();
        for (String name : hosts.names()) {
            List<String> found = List.of(hosts.ask(name, "checksums").split(" ", -1));
            boolean isEqual = right.containsAll(found);
            out.println(name + " has " + found.size() + " shards with "
                    + (isEqual ? "exactly the acknowledged writes" : "other data: FAILED"));
            areEqual &= isEqual;
            replicas.addAll(found);
        }
        boolean areThree = right.stream().allMatch(shard -> Collections.frequency(replicas, shard) == 3);
        out.println(areThree ? "each shard has three replicas" : "not each shard has three replicas: FAILED");
        return areEqual && areThree;
    }

    private void awaitMoreWrites() throws IOException, InterruptedException {
        hosts.awaitAcknowledged("n1", Long.parseLong(hosts.ask("n1", "acknowledged")) + WRITES_PER_STEP);
    }
}
