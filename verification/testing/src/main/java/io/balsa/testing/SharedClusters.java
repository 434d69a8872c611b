package io.balsa.testing;

import java.util.HashMap;
import java.util.Map;

/** The clusters that tests of this JVM share by name. Each ends with the last test that uses it. Thread-safe. */
final class SharedClusters {
    private static final Map<String, SharedClusters> BY_NAME = new HashMap<>();

    private final ClusterRequest request;
    private final TestCluster cluster;
    // Guarded by the class.
    private int users;

    private SharedClusters(ClusterRequest request) {
        this.request = request;
        this.cluster = TestCluster.start(request.nodes());
    }

    static ClusterUse<TestCluster> use(ClusterRequest request) {
        synchronized (SharedClusters.class) {
            SharedClusters shared = BY_NAME.get(request.shared());
            if (shared == null) {
                shared = new SharedClusters(request);
                BY_NAME.put(request.shared(), shared);
            } else if (!shared.request.equals(request)) {
                throw new IllegalArgumentException("the shared cluster '" + request.shared() + "' has "
                        + shared.request.nodes() + " nodes for another test, and this one asks for " + request.nodes()
                        + ": give it another name, or the same number");
            }
            shared.users++;
            return new ClusterUse<>(shared.cluster, shared::leave);
        }
    }

    private void leave() {
        synchronized (SharedClusters.class) {
            users--;
            if (users > 0) {
                return;
            }
            BY_NAME.remove(request.shared());
        }
        cluster.close();
    }
}
