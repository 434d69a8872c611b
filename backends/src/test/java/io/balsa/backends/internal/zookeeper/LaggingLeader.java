package io.balsa.backends.internal.zookeeper;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.quorum.CommitProcessor;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.LeaderZooKeeperServer;

/**
 * Makes ZooKeeper's leader apply commits only when one of its own clients writes, until this is closed. A leader sends a commit to
 * its followers before it applies it, so on a busy host it lags like this for a moment.
 */
final class LaggingLeader extends CommitProcessor implements AutoCloseable {
    private final LeaderZooKeeperServer server;
    private final Leader leader;
    private final Field field;
    private final CommitProcessor original;

    /** Guarded by {@link #leader}, whose monitor ZooKeeper holds during each commit. */
    private final List<Request> delayed = new ArrayList<>();

    LaggingLeader(LeaderZooKeeperServer server) throws ReflectiveOperationException {
        super(null, "lagging", false, server.getZooKeeperServerListener());
        this.server = server;
        leader = server.getLeader();
        field = LeaderZooKeeperServer.class.getDeclaredField("commitProcessor");
        field.setAccessible(true);
        synchronized (leader) {
            original = (CommitProcessor) field.get(server);
            field.set(server, this);
        }
    }

    @Override
    public void commit(Request request) {
        delayed.add(request);
        boolean isOfOwnClient = request.cnxn != null;
        if (isOfOwnClient) {
            catchUp();
        }
    }

    private void catchUp() {
        delayed.forEach(original::commit);
        delayed.clear();
    }

    @Override
    public void close() throws IllegalAccessException {
        synchronized (leader) {
            catchUp();
            field.set(server, original);
        }
    }
}
