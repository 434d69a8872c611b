package io.balsa.raft.internal.group.replica;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.RedeliveringListener;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.health.Activities;
import io.balsa.raft.internal.health.Part;
import io.balsa.raft.internal.node.leadership.RoleListener;
import io.balsa.raft.internal.port.SystemClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Tells an application which member leads, and who the members are. It calls the listeners on the executor, one at a time and in order. */
public final class LeaderListeners implements RoleListener {
    /** Short, since the listeners may need the thread that closes, or a lock that it holds. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final Log logger = Log.ofReplica(LeaderListeners.class);
    private final NodeId self;
    private volatile boolean hasListeners;
    private volatile boolean hasLeadershipListeners;
    private volatile boolean isClosing;
    private volatile long closingNanos;

    /** From before a call of {@code started} until after that of {@code stopped}. */
    private volatile boolean hasLeaderWork;

    /** The thread that is calling {@code stopped}, or null. */
    private volatile Thread stopping;

    private final Executor executor;
    private final Activities activities;

    // No lock: tasks that wait for a blocked listener would occupy all threads of the executor, which also completes
    // futures.
    private final Queue<Runnable> updates = new ConcurrentLinkedQueue<>();
    private final AtomicReference<Thread> drainer = new AtomicReference<>();

    // Used only by the thread that drains the updates.
    private final List<RedeliveringListener<Optional<NodeId>>> listeners = new ArrayList<>();
    private final List<LeadershipListener> leadershipListeners = new ArrayList<>();
    private final List<RedeliveringListener<Configuration>> memberListeners = new ArrayList<>();
    private Optional<NodeId> leader = Optional.empty();
    private boolean hasEnded;

    /** The leadership of this member that the listeners know of; 0 for none. */
    private long fencingToken;

    private Configuration members = Configuration.EMPTY;

    // Written by the thread that applies entries, which must not wait for a listener.
    private volatile Configuration appliedMembers = Configuration.EMPTY;

    private volatile Runnable onMembersApplied = () -> {};

    /** The node's current leadership, which the listeners may not know of yet; 0 for none. */
    private volatile long tokenOfNode;

    /** @param activities gets a finding if a listener fails to start, until that leadership is over */
    public LeaderListeners(NodeId self, Executor executor, Activities activities) {
        this.self = self;
        this.executor = task -> executor.execute(() -> activities.run(Part.LISTENER, false, task));
        this.activities = activities;
    }

    /**
     * Adds a listener. Its first call names the present leader.
     *
     * @throws IllegalStateException if the executor has ended
     */
    public void add(Consumer<? super Optional<NodeId>> listener) {
        hasListeners = true;
        register(() -> follow(listeners, "leader", listener, leader));
    }

    /** Like {@link #add}. It is called at once if this member leads. */
    public void addForLeadership(LeadershipListener listener) {
        hasListeners = true;
        hasLeadershipListeners = true;
        register(() -> {
            hasLeaderWork = fencingToken > 0;
            if (isClosing) {
                return;
            }
            leadershipListeners.add(listener);
            if (fencingToken > 0) {
                tell(() -> start(listener));
            }
        });
    }

    /** Like {@link #add}. Its first call has the present members. */
    public void addForMembers(Consumer<? super Configuration> listener) {
        register(() -> {
            updateMembers();
            follow(memberListeners, "members", listener, members);
        });
    }

    private <T> void follow(List<RedeliveringListener<T>> all, String what, Consumer<? super T> listener, T state) {
        RedeliveringListener<T> added =
                new RedeliveringListener<>("the " + what + " of node " + self, listener, this::later);
        if (hasEnded) {
            added.close();
        }
        all.add(added);
        added.accept(state);
    }

    private void register(Runnable registration) {
        updates.add(registration);
        try {
            executor.execute(this::drain);
        } catch (RejectedExecutionException rejected) {
            if (updates.remove(registration)) {
                throw new IllegalStateException("node " + self + " is closed", rejected);
            }
        }
    }

    /** Runs the queued updates in order, or leaves them to the thread that does so already. */
    private void drain() {
        while (!updates.isEmpty() && drainer.compareAndSet(null, Thread.currentThread())) {
            try {
                for (Runnable update = updates.poll(); update != null; update = updates.poll()) {
                    update.run();
                }
            } finally {
                drainer.set(null);
            }
        }
    }

    @Override
    public void onRoleChange(Ready.RoleChange change) {
        updates.add(() -> {
            if (!hasEnded) {
                setLeader(change.leader());
            }
        });
        drain();
    }

    /** See {@link io.balsa.raft.internal.node.RaftNode#followLeadership}. */
    public void leadershipChanged(long token) {
        tokenOfNode = token;
        later(this::updateLeadership);
    }

    /** See {@link io.balsa.raft.internal.state.hosted.HostedMachine#onMembers}. */
    void membersApplied(Configuration now) {
        appliedMembers = now;
        onMembersApplied.run();
        later(this::updateMembers);
    }

    /** Sets a listener that runs on the thread that applies entries, where the application's listeners can't delay it. It must not block. */
    public void onMembersApplied(Runnable listener) {
        onMembersApplied = listener;
    }

    public Configuration appliedMembers() {
        return appliedMembers;
    }

    /** The node has halted or was closed, and knows no leader from now on. */
    public void end() {
        if (!later(this::endNow)) {
            updates.add(this::endNow);
            drain();
        }
    }

    /** Stops the leader's work for good. A host calls this for all its groups before it waits for any, so that their timeouts run together. */
    public void beginToClose() {
        if (!isClosing) {
            closingNanos = SystemClock.INSTANCE.nanoTime();
            isClosing = true;
            if (hasLeaderWork) {
                later(this::updateLeadership);
            }
        }
    }

    /**
     * Stops the leader's work, and waits for that while this member still leads and serves. So {@code stopped()} can propose commands,
     * and a successor starts after it.
     */
    public void stopLeadership(Duration timeout) {
        beginToClose();
        if (!hasLeaderWork || Thread.currentThread().equals(drainer.get())) {
            return;
        }
        Duration rest = timeout.minusNanos(SystemClock.INSTANCE.nanoTime() - closingNanos);
        if (!await(whenRun(this::updateLeadership), rest)) {
            logger.warn(
                    "node {} closes before its leadership listeners have stopped, so their work may overlap that of the next leader."
                            + " Make them return sooner, or raise requestTimeout ({} ms); don't call close() on their executor, or with a lock that they need",
                    self,
                    timeout.toMillis());
        }
    }

    /**
     * Whether the calling thread must no longer regard this member as the leader. Work that polls for that has to
     * finish before {@code stopped()} can return. That method itself gets the true role, and so does the state, which
     * goes on applying the commands that this leader commits.
     */
    public boolean hasResigned() {
        return isClosing
                && hasLeadershipListeners
                && !Thread.currentThread().equals(stopping)
                && !activities.isInState();
    }

    /** Waits a moment until the listeners know of the end: the application closes next what their work uses. */
    public void close() {
        if (hasListeners && !Thread.currentThread().equals(drainer.get())) {
            await(whenRun(this::endNow), CLOSE_TIMEOUT);
        }
    }

    /** Queues an update. The latch opens when it has run, or can't. */
    private CountDownLatch whenRun(Runnable update) {
        CountDownLatch done = new CountDownLatch(1);
        if (!later(() -> {
            update.run();
            done.countDown();
        })) {
            done.countDown();
        }
        return done;
    }

    private static boolean await(CountDownLatch latch, Duration timeout) {
        try {
            return latch.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void endNow() {
        hasEnded = true;
        listeners.forEach(RedeliveringListener::close);
        memberListeners.forEach(RedeliveringListener::close);
        setLeader(Optional.empty());
    }

    /** Returns false if the executor has ended. */
    private boolean later(Runnable update) {
        try {
            register(update);
            return true;
        } catch (IllegalStateException closed) {
            return false;
        }
    }

    private void setLeader(Optional<NodeId> now) {
        boolean isNew = !leader.equals(now);
        leader = now;
        updateLeadership();
        if (isNew) {
            tellAll(listeners, listener -> listener.accept(leader));
        }
    }

    private void updateLeadership() {
        // Set before isClosing is read, so that a closing thread either prevents a start or waits for it.
        hasLeaderWork = !leadershipListeners.isEmpty();
        long token = isClosing || hasEnded ? 0 : tokenOfNode;
        if (fencingToken > 0 && fencingToken != token) {
            fencingToken = 0;
            stopping = Thread.currentThread();
            tellAll(leadershipListeners, LeadershipListener::stopped);
            stopping = null;
            activities.reportFailure(Optional.empty());
        }
        if (fencingToken != token && leader.equals(Optional.of(self))) {
            fencingToken = token;
            tellAll(leadershipListeners, this::start);
        }
        hasLeaderWork = fencingToken > 0 && !leadershipListeners.isEmpty();
    }

    /** The member stays the leader after a failure, since the same code would fail on its successor. */
    private void start(LeadershipListener listener) {
        try {
            listener.started(fencingToken);
        } catch (Throwable failure) {
            activities.reportFailure(
                    Optional.of(
                            Part.LISTENER.finding(
                                    self,
                                    false,
                                    "leads, but a leadership listener failed to start with "
                                            + failure.getClass().getName()
                                            + ", so its work may not run: see the log, then transfer the leadership or restart the node")));
            throw failure;
        }
    }

    private void updateMembers() {
        Configuration now = appliedMembers;
        if (!members.equals(now)) {
            members = now;
            tellAll(memberListeners, listener -> listener.accept(now));
        }
    }

    private <L> void tellAll(List<L> those, Consumer<L> call) {
        // A copy, because a listener may add another one.
        List.copyOf(those).forEach(listener -> tell(() -> call.accept(listener)));
    }

    private void tell(Runnable call) {
        try {
            call.run();
        } catch (Throwable failure) {
            // The other listeners must be called even after an error, such as a failed assertion.
            logger.warn("a listener of node {} failed; the leader is {}", self, leader, failure);
        }
    }
}
