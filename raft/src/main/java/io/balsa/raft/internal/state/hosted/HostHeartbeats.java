package io.balsa.raft.internal.state.hosted;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.health.Activities;
import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.MemberMessages;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * Sends one heartbeat to each host in place of those of all idle groups. An idle replica makes a <em>claim</em>, a hash of its group, term and
 * last index, to its partners: a leader to its followers, a follower to its leader. It sleeps only while its partners' hosts keep sending the
 * same claim. So a host that dies, restarts or predates this class, and a replica that halts or has work, all wake their partners in the same
 * way, and no lost message can leave a replica asleep.
 *
 * <p>A heartbeat has the sum of the sender's claims, and the sum of those that it knows of the receiver. The claims themselves follow until the
 * receiver has confirmed their sum. Thread-safe.
 */
public final class HostHeartbeats implements Task, FallibleTask, MemberMessages.Receiver {
    private static final Log LOG = Log.of(HostHeartbeats.class);
    private static final String TOPIC = "host-heartbeat";
    private static final int HEADER_BYTES = 2 * Long.BYTES;

    /** Further groups between two hosts stay awake. */
    private static final int MAX_CLAIMS = (MemberMessages.MAX_BYTES - HEADER_BYTES) / Long.BYTES;

    private static final int HEARTBEATS_PER_TIMEOUT = 10;

    /** Followers may have a shorter election timeout than the leaders on this host. */
    private static final long MAX_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A longer delay of a heartbeat is a pause of this host, which says nothing about the others. */
    private static final long USUAL_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private final MemberMessages messages;
    private final Clock clock;
    private final UnaryOperator<NodeId> hostOf;
    private final Map<NodeId, Peer> peers = new HashMap<>();
    private final Set<Replica> claiming = new LinkedHashSet<>();
    private volatile Signal wakeup = () -> {};
    private Set<NodeId> tooOld = Set.of();
    private long intervalNanos = MAX_INTERVAL_NANOS;
    private volatile long sentNanos;
    private final HostWatch health = new HostWatch(() -> sentNanos);

    private volatile Optional<String> lastFailure = Optional.empty();

    /** The time up to {@link #sentNanos}, without pauses. */
    private long listenedNanos;

    /** Whether a claim or a connection has changed since the replicas were last visited. */
    private volatile boolean hasChanged;

    /** The hosts that vouch for sleeping replicas, and a time since which all of them have done so. */
    private final Set<Peer> vouching = new HashSet<>();

    private long vouchedNanos;
    private boolean isClosed;

    private static final class Peer {
        boolean isConnected;

        /** An earlier version sends no heartbeats, and is sent no claims. */
        boolean hasSpoken;

        /** Sorted. */
        long[] claims = {};

        /** What this host claims to the peer. */
        long[] ownClaims = {};

        long sum;
        long sentSum;
        long confirmedSum;

        /** When its last heartbeat arrived, and when that or a later sign of life did. */
        long heartbeatNanos;

        long heardNanos;

        boolean claims(long claim) {
            return Arrays.binarySearch(claims, claim) >= 0;
        }
    }

    /** @param hostOf the host of a member of a group */
    public HostHeartbeats(MemberMessages messages, Clock clock, UnaryOperator<NodeId> hostOf) {
        this.messages = messages;
        this.clock = clock;
        this.hostOf = hostOf;
        this.sentNanos = clock.nanoTime();
    }

    /** Starts the heartbeats. The slot is on a thread of drivers, so that they stop if that hangs, as those of its groups would. */
    public void start(TaskSlot slot) {
        wakeup = slot;
        messages.receive(TOPIC, this);
        slot.start(this, failure -> {
            LOG.error("the idle groups of node {} can't sleep any more", messages.self(), failure);
            lastFailure =
                    Optional.of("sends no more heartbeats for its idle groups, after " + failure + "; restart it");
        });
    }

    /** A new replica. All replicas of one group must use the same name, and no other group may. */
    public Replica replica(String group) {
        return new Replica(
                UUID.nameUUIDFromBytes(group.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits());
    }

    /** How many replicas sleep. */
    public synchronized long sleeping() {
        return claiming.stream().filter(replica -> replica.isAsleep).count();
    }

    private long listeningNanos(long nowNanos) {
        return listenedNanos + Math.min(nowNanos - sentNanos, intervalNanos + USUAL_DELAY_NANOS);
    }

    private Peer peer(NodeId host) {
        return peers.computeIfAbsent(host, any -> new Peer());
    }

    private boolean isConnected(NodeId host) {
        return peer(host).isConnected || tooOld.contains(host);
    }

    @Override
    public int doWork() {
        // Without the lock, which a connection may need while it holds its own.
        dueHeartbeats().forEach((host, heartbeat) -> messages.send(TOPIC, host, heartbeat));
        return 0;
    }

    private synchronized Map<NodeId, byte[]> dueHeartbeats() {
        long now = clock.nanoTime();
        if (now - sentNanos < intervalNanos) {
            return Map.of();
        }
        listenedNanos = listeningNanos(now);
        sentNanos = now;
        Set<NodeId> before = tooOld;
        tooOld = messages.tooOld();
        long heardNanos =
                vouching.stream().mapToLong(peer -> peer.heardNanos).min().orElse(listenedNanos);
        if (hasChanged || !tooOld.equals(before) || listenedNanos - heardNanos >= 2 * intervalNanos) {
            visitReplicas();
        } else {
            vouchedNanos = heardNanos;
        }
        Map<NodeId, byte[]> heartbeats = new TreeMap<>();
        peers.forEach((host, peer) -> {
            if (peer.isConnected) {
                heartbeats.put(host, heartbeat(peer));
            }
        });
        return heartbeats;
    }

    private void visitReplicas() {
        hasChanged = false;
        vouching.clear();
        Map<NodeId, LongStream.Builder> claims = new HashMap<>();
        for (Replica replica : claiming) {
            replica.watch();
            if (!replica.isDisturbed) {
                for (NodeId host : replica.partners) {
                    claims.computeIfAbsent(host, any -> LongStream.builder()).add(replica.claim);
                    if (replica.isAsleep) {
                        vouching.add(peer(host));
                    }
                }
            }
        }
        peers.forEach((host, peer) -> peer.ownClaims = claims.getOrDefault(host, LongStream.builder())
                .build()
                .limit(MAX_CLAIMS)
                .toArray());
    }

    private static byte[] heartbeat(Peer peer) {
        long[] claims = peer.hasSpoken ? peer.ownClaims : new long[0];
        long sum = Arrays.stream(claims).sum();
        // If the claims return to a confirmed sum, other claims may have replaced those at the receiver.
        int count = sum == peer.confirmedSum && sum == peer.sentSum ? 0 : claims.length;
        peer.sentSum = sum;
        ByteBuffer heartbeat = ByteBuffer.allocate(HEADER_BYTES + count * Long.BYTES);
        heartbeat.asLongBuffer().put(sum).put(peer.sum).put(claims, 0, count);
        return heartbeat.array();
    }

    @Override
    public synchronized long idleNanos() {
        return Math.max(1, sentNanos + intervalNanos - clock.nanoTime());
    }

    @Override
    public synchronized void received(NodeId from, byte[] bytes) {
        if (bytes.length < HEADER_BYTES) {
            return;
        }
        Peer peer = peer(from);
        LongBuffer heartbeat = ByteBuffer.wrap(bytes).asLongBuffer();
        long sum = heartbeat.get();
        peer.confirmedSum = heartbeat.get();
        peer.hasSpoken = true;
        if (sum != peer.sum) {
            // Without the list nothing is claimed. The next heartbeat in return asks for it.
            peer.claims = new long[heartbeat.remaining()];
            heartbeat.get(peer.claims);
            Arrays.sort(peer.claims);
            hasChanged = true;
            peer.sum = Arrays.stream(peer.claims).sum();
        }
        peer.heartbeatNanos = listeningNanos(clock.nanoTime());
        peer.heardNanos = peer.heartbeatNanos;
    }

    @Override
    public synchronized void signOfLife(NodeId from) {
        Peer peer = peer(from);
        long now = listeningNanos(clock.nanoTime());
        if (TimeUnit.NANOSECONDS.toMillis(now - peer.heartbeatNanos) < RaftCore.MAX_FRAME_DELAY_MILLIS) {
            peer.heardNanos = now;
        }
    }

    @Override
    public synchronized void connected(NodeId to) {
        peer(to).isConnected = true;
        hasChanged = true;
    }

    @Override
    public synchronized void disconnected(NodeId to) {
        peer(to).isConnected = false;
        peer(to).hasSpoken = false;
    }

    /** Only this task wakes the replicas, so none sleeps after it has stopped. */
    @Override
    public synchronized void onClose() {
        isClosed = true;
        claiming.forEach(replica -> replica.driver.signal());
    }

    /** One replica on this host. Its driver calls the methods, unless they say otherwise. */
    public final class Replica {
        private final long groupHash;
        private final List<NodeId> partners = new ArrayList<>();
        private final List<NodeId> absent = new ArrayList<>();
        private volatile Runnable onChange = () -> {};
        private Signal driver = () -> {};
        private long timeoutNanos;
        private long claim;
        private volatile boolean hasClaim;
        private volatile boolean isAsleep;
        private long heardNanos;
        private volatile long silentNanos;
        private volatile boolean isDisturbed;

        private Replica(long groupHash) {
            this.groupHash = groupHash;
        }

        /** Called once, before the other methods. */
        public void begin(Signal wakeDriver, long electionTimeoutNanos) {
            synchronized (HostHeartbeats.this) {
                driver = wakeDriver;
                timeoutNanos = electionTimeoutNanos;
                intervalNanos = Math.min(intervalNanos, electionTimeoutNanos / HEARTBEATS_PER_TIMEOUT);
            }
            wakeup.signal();
        }

        /**
         * Like {@link TaskRunner#watch}, but suspends the check while this replica sleeps and no call begins. From any thread.
         *
         * @param check returns whether it must run again even then
         */
        public Runnable watchHealth(TaskRunner runner, Activities activities, LongPredicate check) {
            return health.add(this, runner, activities, check);
        }

        /** Adds a listener that is called after each sleep, even if the next one begins at once. It must not block. From any thread. */
        synchronized void onChange(Runnable listener) {
            Runnable earlier = onChange;
            onChange = () -> {
                earlier.run();
                listener.run();
            };
        }

        /** Voids the claim. From any thread, so that the partners wake up even if the driver hangs. */
        public void disturb() {
            if (!isDisturbed) {
                isDisturbed = true;
                if (hasClaim) {
                    hasChanged = true;
                    onChange.run();
                }
            }
        }

        /** Whether {@link #disturb} was called since the last call. */
        public boolean takeDisturbed() {
            if (!isDisturbed) {
                return false;
            }
            // First, or the old claim would count again.
            withdraw();
            isDisturbed = false;
            return true;
        }

        /** Whether this replica sleeps. From any thread. */
        public boolean isAsleep() {
            return isAsleep;
        }

        /** Whether a member's host has sent no heartbeat for a third of the election timeout. From any thread. */
        public boolean isOverdue(NodeId member) {
            synchronized (HostHeartbeats.this) {
                return listeningNanos(clock.nanoTime()) - peer(hostOf.apply(member)).heartbeatNanos >= timeoutNanos / 3;
            }
        }

        /** Whether there is no connection to the host of a member. */
        public boolean isAbsent(NodeId member) {
            synchronized (HostHeartbeats.this) {
                return !isConnected(hostOf.apply(member));
            }
        }

        /**
         * Claims that this replica is idle.
         *
         * @param present its partners
         * @param missing the absent members, whose return must wake it
         * @param maySleep false if it only wants its partners to sleep
         * @return whether it sleeps, because all partners claim the same. Its driver is signalled when that ends
         */
        public boolean claim(long term, long lastIndex, List<NodeId> present, List<NodeId> missing, boolean maySleep) {
            synchronized (HostHeartbeats.this) {
                claim = mix(mix(groupHash + term) + lastIndex);
                partners.clear();
                present.forEach(member -> partners.add(hostOf.apply(member)));
                absent.clear();
                missing.forEach(member -> absent.add(hostOf.apply(member)));
                claiming.add(this);
                hasClaim = true;
                hasChanged = true;
                heardNanos = listeningNanos(clock.nanoTime());
                silentNanos = 0;
                isAsleep = maySleep && !isClosed && isVouchedFor(heardNanos);
                onChange.run();
                return isAsleep;
            }
        }

        /** Ends the claim, which wakes the partners. */
        public void withdraw() {
            if (!hasClaim) {
                // So the turns of busy groups share no lock.
                return;
            }
            synchronized (HostHeartbeats.this) {
                claiming.remove(this);
                hasClaim = false;
                hasChanged = true;
                isAsleep = false;
                onChange.run();
            }
        }

        /** A number that changes with each heartbeat that the host sends for this replica. From any thread. */
        public long pulse() {
            return isAsleep && !isDisturbed ? sentNanos : 0;
        }

        /** For how long, of its last sleep, no partner has vouched for this replica. */
        public long silentNanos() {
            return silentNanos;
        }

        private boolean isVouchedFor(long listeningNanos) {
            for (NodeId host : partners) {
                Peer peer = peer(host);
                // Half the timeout, so that the driver watches the rest itself, as if it had never slept.
                if (!peer.claims(claim) || listeningNanos - peer.heardNanos >= timeoutNanos / 2) {
                    return false;
                }
            }
            for (NodeId host : absent) {
                if (isConnected(host)) {
                    return false;
                }
            }
            return true;
        }

        private void watch() {
            if (!isAsleep) {
                return;
            }
            heardNanos = Math.max(heardNanos, vouchedNanos);
            for (NodeId host : partners) {
                Peer peer = peer(host);
                if (peer.claims(claim)) {
                    heardNanos = Math.max(heardNanos, peer.heardNanos);
                }
            }
            silentNanos = Math.max(0, listenedNanos - heardNanos);
            if (isDisturbed || !isVouchedFor(listenedNanos)) {
                isAsleep = false;
                onChange.run();
                driver.signal();
            }
        }
    }

    private static long mix(long value) {
        long product = (value ^ (value >>> 32)) * 0x9E3779B97F4A7C15L;
        return product ^ (product >>> 29);
    }

    @Override
    public Optional<String> failure() {
        return lastFailure;
    }
}
