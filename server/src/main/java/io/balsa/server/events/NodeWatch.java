package io.balsa.server.events;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.logging.Log;
import io.balsa.raft.port.NodeStatus;
import io.balsa.statemachine.node.CoordinationNode;
import java.io.File;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Looks at a running node each second, on a thread of its own, and logs the events that concern its operator. */
public final class NodeWatch implements AutoCloseable {
    private static final Log LOG = Log.of(NodeWatch.class);

    private final CoordinationNode node;
    private final File directory;
    private final ClusterEvents cluster = new ClusterEvents();
    private final RoomEvents room = new RoomEvents();
    private final AccessEvents access = new AccessEvents();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread made = new Thread(task, "balsa-events");
        made.setDaemon(true);
        return made;
    });

    private NodeWatch(CoordinationNode node, Path dataDirectory) {
        this.node = node;
        this.directory = dataDirectory.toFile();
    }

    /** Starts to watch a node, until it is closed. */
    public static NodeWatch start(CoordinationNode node, Path dataDirectory) {
        NodeWatch watch = new NodeWatch(node, dataDirectory);
        var unused = watch.thread.scheduleWithFixedDelay(watch::look, 1, 1, TimeUnit.SECONDS);
        return watch;
    }

    private void look() {
        try {
            NodeStatus status = node.status();
            Set<NodeId> reachable = node.reachableMembers();
            Observation now = observe(status, reachable);
            cluster.observe(now).forEach(NodeWatch::log);
            room.observe(now).forEach(NodeWatch::log);
            access.observe(status, node.hasUsers()).ifPresent(NodeWatch::log);
        } catch (RuntimeException failure) {
            // A task that fails is not run again.
            LOG.debug("could not look at the node", failure);
        }
    }

    private Observation observe(NodeStatus status, Set<NodeId> reachable) {
        // Files.getFileStore would read the whole list of mounted file systems. These two give 0 if the space is
        // unknown.
        return new Observation(
                System.nanoTime(), status, reachable, directory.getUsableSpace(), directory.getTotalSpace());
    }

    private static void log(Event event) {
        if (event.isWarning()) {
            LOG.warn("{}", event.text());
        } else {
            LOG.info("{}", event.text());
        }
    }

    /** Ends the watch. Does not wait for a look that is under way. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
