package io.balsa.bench.peer;

import io.balsa.bench.store.StoreGroup;
import java.nio.file.Path;

/** A peer's group that replicates a store. Each one says how its members start; what has started is closed when a start fails. */
public abstract class PeerStores implements StoreGroup {
    final OpenParts parts;
    final Path directory;
    private PeerGroup commands;

    PeerStores(String product, Path directory) {
        this.parts = new OpenParts(product);
        this.directory = directory;
    }

    /** Starts a group of {@code sofa-jraft} or {@code ratis}; there is a leader when it returns. */
    public static StoreGroup start(String product, int members, Path directory) throws Exception {
        PeerStores group =
                switch (product) {
                    case SofaJRaftProduct.NAME -> new SofaJRaftStores(directory);
                    case RatisProduct.NAME -> new RatisStores(directory);
                    default -> throw new IllegalArgumentException("no store is replicated by '" + product + "'");
                };
        try {
            group.commands = PeerGroup.serving(group.parts, group.startAll(members), TIMEOUT);
            return group;
        } catch (Exception e) {
            group.parts.close();
            throw e;
        }
    }

    /** Starts the initial members, and waits for a leader. */
    abstract PeerGroup.Replicator startAll(int members) throws Exception;

    @Override
    public final void submit(byte[] command, Completion completion) {
        commands.submit(command, completion);
    }

    @Override
    public final void close() {
        commands.close();
    }
}
