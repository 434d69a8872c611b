package io.balsa.raft.internal.hosts.placement;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.NodeData;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.InvariantViolation;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.hosts.catalog.CatalogEntry;
import io.balsa.raft.internal.network.peer.NettyGroupTransports;
import io.balsa.raft.internal.platform.pools.SchedulingPool;
import io.balsa.raft.internal.port.transport.ForwardingTransport;
import io.balsa.raft.internal.port.transport.GroupTransports;
import io.balsa.raft.internal.port.transport.Obstacle;
import io.balsa.raft.internal.port.transport.Refusal;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.port.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Lets a group of {@code RaftGroups} bootstrap only with the {@linkplain BootstrapConsent consent} of all its initial
 * members. A node counts an accepted connection as consent, but all groups share their connections. So this class asks
 * each host about the group itself, and withholds the connection from the node until then.
 *
 * <p>A message is text: its kind, the group, and the members or the objection. One thread handles them all.
 */
public final class GroupBootstraps implements GroupTransports, MemberMessages.Receiver {
    private static final Log LOG = Log.of(GroupBootstraps.class);
    private static final String TOPIC = "group-bootstrap";

    /** The command format that a host announces if it responds on this topic. Earlier versions announce none. */
    public static final int FORMAT = 1;

    private static final long RETRY_MILLIS = 500;
    private static final int MAX_QUEUED_MESSAGES = 16 << 10;
    private static final long CLOSE_SECONDS = 5;

    private enum Kind {
        /** The sender can respond from now on. */
        CONNECTED,
        REQUEST,
        CONSENT,
        /** Follows a consent: all initial members have consented to the sender, so the receiver need not wait for one that has stopped since. */
        BOOTSTRAPPED,
        OBJECTION
    }

    private final NettyGroupTransports transports;
    private final BootstrapConsent consent;
    private final Predicate<String> isStarting;
    private final Predicate<String> hasBootstrapped;
    private final String listed;
    private final ScheduledThreadPoolExecutor thread;

    /** Wraps the transport of a group that is about to start. */
    private final Map<String, UnaryOperator<Transport>> prepared = new ConcurrentHashMap<>();

    private final Map<String, Bootstrap> pending = new ConcurrentHashMap<>();

    // The retries run until this object is closed.
    @SuppressWarnings("FutureReturnValueIgnored")
    public GroupBootstraps(
            NodeSettings settings,
            NettyGroupTransports transports,
            BootstrapConsent consent,
            Predicate<String> isStarting,
            Predicate<String> hasBootstrapped) {
        this.hasBootstrapped = hasBootstrapped;
        this.isStarting = isStarting;
        this.transports = transports;
        this.consent = consent;
        this.listed = settings.listed().stream().map(NodeId::value).collect(Collectors.joining(","));
        this.thread = new SchedulingPool("balsa-bootstrap-" + settings.id);
        thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        transports.onExchangedDisk(consent::doubt);
        transports.setCommandFormat(FORMAT);
        transports.memberMessages().receive(TOPIC, this);
        thread.scheduleWithFixedDelay(
                () -> pending.values().forEach(Bootstrap::requestAll),
                RETRY_MILLIS,
                RETRY_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /**
     * Reads from the storage of a group whether it bootstraps. Call this before {@link #of}.
     *
     * @param group its name in messages
     */
    public void prepare(String group, CatalogEntry entry, NodeData.Storage storage) {
        Set<NodeId> needed = entry.usesMemberList() ? consent.start(group, storage) : Set.of();
        prepared.put(
                group,
                transport -> new ReplicaTransport(
                        needed.isEmpty() ? transport : new Bootstrap(group, needed, transport),
                        entry.replica().orElseThrow(),
                        entry.usesMemberList()));
    }

    @Override
    public Transport of(String group) {
        return prepared.remove(group).apply(transports.of(group));
    }

    @Override
    public void flush() {
        transports.flush();
    }

    @Override
    public void connected(NodeId to) {
        tell(to, Kind.CONNECTED, "", "");
        execute(() -> requestFrom(to));
    }

    @Override
    public void disconnected(NodeId to) {
        // Requests are retried.
    }

    @Override
    public void received(NodeId from, byte[] bytes) {
        execute(() -> {
            try {
                handle(from, new String(bytes, StandardCharsets.UTF_8).split(" ", 3));
            } catch (IllegalArgumentException | IndexOutOfBoundsException unknown) {
                LOG.debug("ignored a message of node {} about a bootstrap", from, unknown);
            } catch (StorageException failure) {
                LOG.warn("can't consent to a bootstrap by node {}: {}", from, failure.getMessage());
            }
        });
    }

    private void execute(Runnable task) {
        if (thread.getQueue().size() < MAX_QUEUED_MESSAGES) {
            thread.execute(task);
        }
    }

    private void handle(NodeId from, String[] words) {
        Kind kind = Kind.valueOf(words[0]);
        if (kind == Kind.CONNECTED) {
            requestFrom(from);
            return;
        }
        // Validated, since it becomes part of a file name.
        String group = NodeId.of(words[1]).value();
        Bootstrap bootstrap = pending.get(group);
        if (kind == Kind.REQUEST) {
            Set<NodeId> members = Arrays.stream(words[2].split(",", -1))
                    .map(NodeId::of)
                    .collect(Collectors.toCollection(TreeSet::new));
            Optional<String> objection = consent.objection(group, from, members);
            if (objection.isEmpty()) {
                tell(from, Kind.CONSENT, group, words[2]);
                if (hasBootstrapped.test(group) && consent.mayVouchFor(from)) {
                    tell(from, Kind.BOOTSTRAPPED, group, words[2]);
                }
            } else if (!isStarting.test(group)) {
                // During its own start, this host has a directory that it has not read yet. The peer retries.
                tell(from, Kind.OBJECTION, group, objection.get());
            }
        } else if (bootstrap != null && kind == Kind.OBJECTION) {
            bootstrap.objected(from, words[2]);
        } else if (bootstrap != null && words[2].equals(listed)) {
            bootstrap.consented(from);
            if (kind == Kind.BOOTSTRAPPED) {
                bootstrap.stopWaiting();
            }
        }
    }

    private void requestFrom(NodeId peer) {
        pending.values().forEach(bootstrap -> bootstrap.request(peer));
    }

    private void tell(NodeId to, Kind kind, String group, String detail) {
        transports
                .memberMessages()
                .send(TOPIC, to, (kind + " " + group + " " + detail).getBytes(StandardCharsets.UTF_8));
    }

    /** Waits for a promise that is being written, because the caller unlocks the directory next. */
    @Override
    public void close() {
        transports.close();
        thread.shutdown();
        try {
            thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The transport of a group that bootstraps, and the receiver of its events. */
    private final class Bootstrap extends ForwardingTransport implements Transport.Receiver {
        private final String group;
        private final Set<NodeId> needed;
        private final Set<NodeId> unmet = ConcurrentHashMap.newKeySet();
        private final Set<NodeId> rejecting = ConcurrentHashMap.newKeySet();
        private final Set<NodeId> missing = ConcurrentHashMap.newKeySet();
        private final Set<NodeId> withheld = ConcurrentHashMap.newKeySet();
        private final Map<NodeId, String> objections = new ConcurrentHashMap<>();
        private final Map<NodeId, String> logged = new ConcurrentHashMap<>();
        private volatile Receiver node;
        private volatile boolean isClosed;

        Bootstrap(String group, Set<NodeId> needed, Transport transport) {
            super(transport);
            this.group = group;
            this.needed = Set.copyOf(needed);
            missing.addAll(needed);
            unmet.addAll(needed);
        }

        @Override
        public void start(Receiver receiver) {
            node = receiver;
            pending.put(group, this);
            super.start(this);
            execute(this::requestAll);
        }

        void requestAll() {
            // Also those that have consented, since they may have bootstrapped by now.
            needed.forEach(this::request);
        }

        void request(NodeId peer) {
            if (needed.contains(peer)) {
                tell(peer, Kind.REQUEST, group, listed);
            }
        }

        void consented(NodeId peer) {
            missing.remove(peer);
            objections.remove(peer);
            release(peer);
        }

        /** Only a host that rejects this one's data directory still counts. */
        void stopWaiting() {
            for (NodeId peer : unmet) {
                if (!transports.hasMet(peer)) {
                    consent.doubt(peer);
                }
                if (!rejecting.contains(peer)) {
                    withheld.add(peer);
                    consented(peer);
                }
            }
        }

        void objected(NodeId peer, String why) {
            // A single objection may have raced with the start of the group on that host.
            boolean persists = missing.contains(peer) && why.equals(objections.put(peer, why));
            if (persists && !why.equals(logged.put(peer, why))) {
                LOG.warn("group '{}' can't bootstrap with node {}: {}", group, peer, why);
            }
        }

        private void release(NodeId peer) {
            if (!isClosed && !missing.contains(peer) && withheld.remove(peer)) {
                node.onWelcome(peer);
                unmet.remove(peer);
                if (unmet.isEmpty()) {
                    pending.remove(group, this);
                }
            }
        }

        @Override
        public Optional<Obstacle> obstacle(NodeId peer) {
            return super.obstacle(peer).or(() -> Optional.ofNullable(objections.get(peer))
                    .map(why -> new Obstacle(addressOf(peer).orElse(""), why, 1)));
        }

        @Override
        public void close() {
            isClosed = true;
            pending.remove(group, this);
            super.close();
        }

        @Override
        public void onWelcome(NodeId peer) {
            rejecting.remove(peer);
            withheld.add(peer);
            release(peer);
        }

        @Override
        public void onRefused(NodeId peer, Refusal refusal) {
            rejecting.add(peer);
            withheld.remove(peer);
            node.onRefused(peer, refusal);
        }

        @Override
        public boolean onMessage(Message message) {
            return node.onMessage(message);
        }

        @Override
        public void onSignOfLife(NodeId peer) {
            node.onSignOfLife(peer);
        }

        @Override
        public void onDamage(InvariantViolation damage) {
            node.onDamage(damage);
        }

        @Override
        public void onReport(NodeId peer, byte[] report) {
            node.onReport(peer, report);
        }

        @Override
        public void onUnreachable(NodeId peer) {
            node.onUnreachable(peer);
        }
    }
}
