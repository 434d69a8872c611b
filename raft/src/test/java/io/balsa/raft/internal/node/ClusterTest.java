package io.balsa.raft.internal.node;

import io.balsa.raft.node.RaftOptions;
import org.junit.jupiter.api.AfterEach;

/** Tests of a group of real nodes, which ends with the test. */
public abstract class ClusterTest {
    public TestCluster cluster;

    /** Starts a group, and returns its leader. */
    public final TestCluster.Server start(int size) {
        cluster = new TestCluster(size);
        return cluster.start().awaitLeader();
    }

    /** Starts a group with these options, and returns its leader. */
    final TestCluster.Server start(int size, RaftOptions.Builder options) {
        cluster = new TestCluster(size, options.build());
        return cluster.start().awaitLeader();
    }

    @AfterEach
    final void endCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }
}
