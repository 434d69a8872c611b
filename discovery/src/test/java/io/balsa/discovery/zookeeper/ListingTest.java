package io.balsa.discovery.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.discovery.ServiceSelection;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.statemachine.session.ServiceInstance;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Test;

class ListingTest {
    private static final ServiceInstance SHOP = ServiceInstance.of("shop", "i1", "10.0.0.7", 8080);

    /** On a busy host, each response can arrive before the requesting thread has added its continuation. */
    @Test
    void isCompleteIfResponsesArriveAtOnceAndTheFirstServiceIsEmpty() throws Exception {
        ZooKeeper session = new InstantSession(Map.of(
                "/services", new byte[0],
                "/services/abandoned", new byte[0],
                "/services/shop", new byte[0],
                "/services/shop/i1", CuratorFormat.write(SHOP, false)));
        Scope all = Scope.of(new NodePaths("", "/services"), ServiceSelection.all());

        assertThat(Listing.read(session, all, null).join().list().instances()).containsExactly(SHOP);
    }

    /** Responds on the requesting thread. */
    // It is closed from the start.
    @SuppressWarnings("try")
    private static final class InstantSession extends ZooKeeper {
        private final TreeMap<String, byte[]> nodes;

        InstantSession(Map<String, byte[]> nodes) throws IOException, InterruptedException {
            super("127.0.0.1:" + LocalPorts.free(1).get(0), 1_000, event -> {});
            close();
            this.nodes = new TreeMap<>(nodes);
        }

        private List<String> childrenOf(String path) {
            return nodes.keySet().stream()
                    .filter(node -> NodePaths.parent(node).equals(path))
                    .map(node -> node.substring(path.length() + 1))
                    .toList();
        }

        private Stat statOf(String path) {
            Stat stat = new Stat();
            stat.setNumChildren(childrenOf(path).size());
            return stat;
        }

        @Override
        public void exists(String path, Watcher watcher, AsyncCallback.StatCallback callback, Object context) {
            callback.processResult(Code.OK.intValue(), path, context, statOf(path));
        }

        @Override
        public void getChildren(
                String path, Watcher watcher, AsyncCallback.Children2Callback callback, Object context) {
            callback.processResult(Code.OK.intValue(), path, context, childrenOf(path), statOf(path));
        }

        @Override
        public void getData(String path, Watcher watcher, AsyncCallback.DataCallback callback, Object context) {
            callback.processResult(Code.OK.intValue(), path, context, nodes.get(path), statOf(path));
        }
    }
}
