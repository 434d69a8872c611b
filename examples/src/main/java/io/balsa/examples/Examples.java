package io.balsa.examples;

import io.balsa.examples.discovery.TwoServices;
import io.balsa.examples.ledger.LedgerUpgrade;
import io.balsa.examples.lock.ThreeProcesses;
import io.balsa.examples.order.ThreeShops;
import io.balsa.examples.partitions.SharedOutbox;
import io.balsa.examples.rocksdb.SixteenShards;
import io.balsa.examples.rocksdb.ThreeStores;
import io.balsa.examples.springboot.ThreeInstances;
import io.balsa.examples.springcloud.RollingRestart;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;

/** Runs an example by its name: {@code ./balsa example discovery}. */
public final class Examples {
    private interface Example {
        /** Returns whether the example succeeded. */
        boolean run(PrintStream out) throws Exception;
    }

    private static final Map<String, Example> EXAMPLES = Map.of(
            "discovery",
            TwoServices::run,
            "ledger",
            LedgerUpgrade::run,
            "lock",
            ThreeProcesses::run,
            "order",
            ThreeShops::run,
            "partitions",
            SharedOutbox::run,
            "rocksdb",
            ThreeStores::run,
            "shards",
            SixteenShards::run,
            "spring-boot",
            out -> ThreeInstances.run(out, Path.of(System.getProperty("balsa.example.shop"))),
            "spring-cloud",
            out -> RollingRestart.run(out, Path.of(System.getProperty("balsa.example.cloud"))));

    private Examples() {}

    // An example prints what it does.
    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) throws Exception {
        if (arguments.length == 1 && EXAMPLES.containsKey(arguments[0])) {
            System.exit(EXAMPLES.get(arguments[0]).run(System.out) ? 0 : 1);
        }
        System.err.println("usage: ./balsa example NAME, where NAME is discovery, ledger, lock, order, partitions,"
                + " rocksdb, shards, spring-boot or spring-cloud");
        System.exit(2);
    }
}
