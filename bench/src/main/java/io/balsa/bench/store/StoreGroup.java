package io.balsa.bench.store;

import io.balsa.bench.balsa.BalsaStores;
import io.balsa.bench.peer.PeerStores;
import io.balsa.bench.replication.ReplicationGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Future;

/** Members in this JVM that replicate a {@link RocksStore} over TCP, with a synced log. A command completes when the leader's store has it. */
public interface StoreGroup extends ReplicationGroup {
    /** For each step: a start, a snapshot, or a new member. */
    Duration TIMEOUT = Duration.ofMinutes(5);

    /** Returns when the group has a leader. */
    static StoreGroup start(String product, int members, Path directory) throws Exception {
        return product.startsWith("balsa")
                ? BalsaStores.start(members, directory)
                : PeerStores.start(product, members, directory);
    }

    /** Takes a snapshot on the leader, and waits for it. */
    void snapshot() throws Exception;

    /** Starts an empty member that is not in the group yet. It is closed with the group. */
    NewMember startMember() throws Exception;

    /** A member that waits to be added. */
    interface NewMember {
        /** Asks the leader to add it. */
        Future<?> add() throws Exception;

        /** Whether its own store has the key. */
        boolean contains(long key);
    }
}
