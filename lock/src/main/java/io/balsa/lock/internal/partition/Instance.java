package io.balsa.lock.internal.partition;

import static io.balsa.statemachine.transaction.Transactions.delete;
import static io.balsa.statemachine.transaction.Transactions.get;
import static io.balsa.statemachine.transaction.Transactions.key;
import static io.balsa.statemachine.transaction.Transactions.put;

import io.balsa.lock.Partition;
import io.balsa.lock.PartitionMetrics;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.client.StateFullException;
import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.engine.DenialWarning;
import io.balsa.raft.internal.platform.pools.Urgent;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.statemachine.session.KeyChangeListener;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyWatch;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionListener;
import io.balsa.statemachine.session.SessionState;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.TransactionResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One instance of a group. After each event it compares the group's keys with its own partitions, and sends the one transaction that is due.
 *
 * <p>At most one transaction is in flight, and each is conditional on the keys from which it was derived. So a stale state or an unknown outcome needs no
 * special case: a claim that shows up without a run is released like any other.
 *
 * <p>Its monitor guards all state. Nothing blocks under it, and no code of the application runs there.
 */
public final class Instance {
    private static final Log LOG = Log.of(Instance.class);
    private static final Backoff BACKOFF = Backoff.ofMillis(100, 5_000);

    /** Partitions per transaction. A claim takes two of its 1,000 actions. */
    static final int MAX_BATCH = 400;

    /** How long to wait for the watch to show the effect of a transaction, or why it failed. */
    private static final long WATCH_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int MAX_CLIENT_NAME_LENGTH = 28;

    final Settings settings;
    final Work work;
    final Host host;
    final Run.Counts counts = new Run.Counts();

    private final DenialWarning denial = new DenialWarning(LOG);
    private final Session session;
    private final GroupKeys keys;
    private final String nonce;
    private final Member self;
    private final GroupState state;
    private final Planner planner;

    /** The partitions that are owned, or still being revoked. */
    private final Map<Integer, Run> runs = new ConcurrentSkipListMap<>();

    /** Member keys of this instance that may exist, and back no partition. */
    private final Set<String> formerMembers = new TreeSet<>();

    private final CompletableFuture<Optional<Throwable>> firstResponse = new CompletableFuture<>();
    private final CompletableFuture<Void> revoked = new CompletableFuture<>();
    private final CompletableFuture<Void> left = new CompletableFuture<>();

    private KeyWatch watch;
    private Registration sessionListener;

    /** Null while it has no member key. */
    private Membership membership;

    private long serial;
    private boolean isLeaving;
    private boolean isInFlight;
    private boolean wasStandby;
    private int retries;

    /** No transaction is sent until the state has this revision, or a timer resets it. */
    private long awaitedRevision;

    private Runnable cancelWait = () -> {};

    /** Shrinks while the cluster's state is full, so that a transaction fits the reserve. */
    private int batch = MAX_BATCH;

    /** A member key that the cluster has confirmed. Its name is never used again. */
    private final class Membership {
        final String name;
        final long revision;
        private final LockId bond;
        private final AtomicBoolean isOver = new AtomicBoolean();

        Membership(String name, long sessionId, long revision) {
            this.name = name;
            this.revision = revision;
            this.bond = new LockId(name, sessionId, 0, 0);
        }

        /** Once false, always false. Thread-safe. */
        boolean isAlive() {
            if (!isOver.get() && session.remaining(bond).isZero() && !isOver.getAndSet(true)) {
                after(0, () -> {});
            }
            return !isOver.get();
        }
    }

    public Instance(Session session, Settings settings, Work work, Host host) {
        this.session = session;
        this.settings = settings;
        this.work = work;
        this.host = host;
        this.keys = settings.keys();
        this.state = new GroupState(keys);
        this.planner = new Planner(this, state, Surplus.of(session));
        this.nonce = HexFormat.of().toHexDigits(host.nonce());
        this.self = new Member(
                settings.id().orElseGet(this::randomId),
                settings.count(),
                settings.restartWait().toMillis(),
                false);
    }

    private String randomId() {
        StringBuilder id = new StringBuilder();
        session.options()
                .clientName()
                .codePoints()
                .filter(character -> !Character.isISOControl(character))
                .limit(MAX_CLIENT_NAME_LENGTH)
                .forEach(id::appendCodePoint);
        return id + "#" + nonce.substring(0, 8);
    }

    public void start() {
        locked(() -> {
            sessionListener = session.addListener((SessionListener & Urgent) next -> locked(() -> onSession(next)));
            watch = session.keyValues().watch(KeyRange.of(keys.watched()), new KeyChangeListener() {
                @Override
                public void onChanges(KeyChanges changes) {
                    locked(() -> apply(changes));
                }

                @Override
                public void onEnd(RequestException cause) {
                    if (session.state() != SessionState.CLOSED) {
                        LOG.error("leaving the partitions '{}', whose watch failed", keys.name(), cause);
                    }
                    leave();
                }
            });
        });
    }

    /** Revokes all partitions, and then leaves the group. */
    public void leave() {
        locked(() -> isLeaving = true);
    }

    public String id() {
        return self.id();
    }

    /** Completed with the failure of the first transaction, if any. */
    public CompletableFuture<Optional<Throwable>> firstResponse() {
        return firstResponse;
    }

    /** Completed when it is leaving, and all revocations have returned or timed out. */
    public CompletableFuture<Void> revoked() {
        return revoked;
    }

    /** Completed when its member key is deleted, or left to expire with a lost session. */
    public CompletableFuture<Void> left() {
        return left;
    }

    public List<Partition> owned() {
        return runs.values().stream()
                .<Partition>map(Run::partition)
                .filter(Partition::isOwned)
                .toList();
    }

    public synchronized PartitionMetrics metrics() {
        return new PartitionMetrics(
                state.count(),
                state.active().size(),
                state.unowned(),
                state.moves(),
                owned().size(),
                counts.assigned,
                counts.lost,
                counts.failures,
                counts.timeouts);
    }

    // ---- events

    /** Handles an event, and then does what is due. */
    private synchronized void locked(Runnable event) {
        event.run();
        if (!left.isDone()) {
            FullHeap.retry(this::step);
        }
    }

    /** Handles an event of one run. It does not look at the other runs, or n partitions would take n² steps to start and to stop. */
    synchronized void onRun(Runnable event) {
        int before = runs.size();
        event.run();
        if (runs.size() < before && !left.isDone()) {
            FullHeap.retry(this::proceed);
        }
    }

    Runnable after(long delayNanos, Runnable event) {
        return after(delayNanos, this::locked, event);
    }

    /** Passes an event to a handler after a delay, and returns what cancels it, even if it already waits for the monitor. */
    Runnable after(long delayNanos, Consumer<Runnable> handler, Runnable event) {
        AtomicBoolean isCancelled = new AtomicBoolean();
        Runnable cancel = host.schedule(
                delayNanos,
                () -> handler.accept(() -> {
                    if (!isCancelled.get()) {
                        event.run();
                    }
                }));
        return () -> {
            isCancelled.set(true);
            cancel.run();
        };
    }

    void finished(int number) {
        runs.remove(number);
    }

    /** Called after a failure. If all of its work keeps failing, the cause is likely in this instance. */
    void runFailed() {
        if (membership != null && !isLeaving && runs.values().stream().allMatch(Run::keepsFailing)) {
            locked(planner::requestSuspension);
        }
    }

    private void apply(KeyChanges changes) {
        int before = state.count();
        state.apply(changes);
        GroupChanges.shrinkWarning(keys, before, state.count()).ifPresent(warning -> LOG.warn("{}", warning));
    }

    private void onSession(SessionState next) {
        isLeaving |= next == SessionState.CLOSED;
        // Also if the next session has the same id, as it can in another generation of the cluster.
        if (next.isFinal() && membership != null) {
            loseMembership();
        }
    }

    private void loseMembership() {
        if (!runs.isEmpty()) {
            LOG.warn("'{}' has lost its {} partitions of '{}' with its membership", id(), runs.size(), keys.name());
        }
        membership.isOver.set(true);
        formerMembers.add(membership.name);
        membership = null;
        planner.reset();
        runs.values().forEach(Run::lose);
    }

    // ---- decisions

    private void step() {
        if (membership != null && (!membership.isAlive() || isDeleted(membership))) {
            loseMembership();
            pause(Long.MAX_VALUE, BACKOFF.firstNanos());
        }
        revokeAllBut(share());
        proceed();
    }

    private void proceed() {
        if (isLeaving && runs.isEmpty()) {
            revoked.complete(null);
            if (membership != null) {
                loseMembership();
                pause(0, 0);
            }
            if (!isInFlight && (formerMembers.isEmpty() || session.state().isFinal())) {
                end();
                return;
            }
        }
        if (isInFlight || state.revision() < awaitedRevision || session.state().isFinal()) {
            return;
        }
        if (membership == null) {
            replaceMemberKeys();
        } else if (state.members().containsKey(membership.name)) {
            boolean isSent = (isFull() && release())
                    || announceLeave()
                    || planner.update(rank())
                    || release()
                    || claim()
                    || planner.shed(rank());
            batch = isSent ? batch : MAX_BATCH;
        }
    }

    /** Then a release deletes its key, which is always admitted, so that an idle partition shows as unowned. That resets its count of moves. */
    private boolean isFull() {
        return batch == 1;
    }

    private boolean isDeleted(Membership member) {
        return state.revision() >= member.revision && !state.members().containsKey(member.name);
    }

    /** The partitions that this instance should own, in ascending order. */
    private List<Integer> share() {
        if (isLeaving || membership == null || !state.members().containsKey(membership.name)) {
            return List.of();
        }
        boolean isStandby = !membership.name.equals(state.active().get(id()));
        if (isStandby && !wasStandby) {
            LOG.warn(
                    "another instance of the partitions '{}' has the id '{}'; this one gets none until that one has"
                            + " left or its session has expired",
                    keys.name(),
                    id());
        }
        wasStandby = isStandby;
        return isStandby
                ? List.of()
                : state.plan().map(plan -> plan.shareOf(id())).orElse(List.of());
    }

    private void revokeAllBut(List<Integer> share) {
        runs.forEach((number, run) -> {
            long token = run.partition().token();
            if (state.revision() >= token
                    && state.value(keys.owners() + number)
                                    .map(KeyValue::revision)
                                    .orElse(0L)
                            != token) {
                // An operator has deleted or overwritten the owner key.
                run.lose();
            } else if (Collections.binarySearch(share, number) < 0
                    || run.partition().count() != state.count()) {
                run.revoke();
            }
        });
    }

    /** Deletes the former member keys. In the same entry it creates the next one, so that the id never drops out of the plan. */
    private void replaceMemberKeys() {
        List<Action> actions = new ArrayList<>();
        List<String> deleted = formerMembers.stream().limit(MAX_BATCH).toList();
        deleted.forEach(name -> actions.add(delete(keys.members() + name)));
        // Read before the command is sent. If a later session executes it, the membership counts as lost, which is
        // safe.
        long sessionId = session.id();
        String name = nonce + "-" + ++serial;
        boolean joins = !isLeaving;
        if (joins) {
            actions.add(put(keys.members() + name, self.text(), Lifetime.session()));
            formerMembers.add(name);
        }
        if (!actions.isEmpty()) {
            send(List.of(), actions, () -> formerMembers.remove(name), result -> {
                deleted.forEach(formerMembers::remove);
                if (joins) {
                    formerMembers.remove(name);
                    membership = new Membership(name, sessionId, result.revision());
                }
            });
        }
    }

    /** Lets the others plan without this instance, and take over each partition as soon as it is released. */
    private boolean announceLeave() {
        if (!isLeaving || state.members().get(membership.name).isLeaving()) {
            return false;
        }
        String member = keys.members() + membership.name;
        return send(
                List.of(key(member).exists()),
                List.of(put(member, self.leaving().text(), Lifetime.session())),
                result -> {});
    }

    /** 0 for the oldest instance; negative for a standby, or one that is leaving. */
    private int rank() {
        return List.copyOf(state.active().values()).indexOf(membership.name);
    }

    /**
     * Releases the claims that have no run: its revocation is over, or the claim's response was lost.
     *
     * <p>The oldest instance also releases the void claims of another count. No successor may ever overwrite them, so their paused owners would not be fenced.
     */
    private boolean release() {
        List<Condition> conditions = new ArrayList<>();
        List<Action> actions = new ArrayList<>();
        Stream.concat(
                        state.claimsOf(membership.name).stream().filter(number -> !runs.containsKey(number)),
                        rank() == 0
                                ? state.claimedUnderAnotherCount()
                                        .filter(number -> state.owner(number).isEmpty())
                                : Stream.<Integer>empty())
                .limit(batch)
                .forEach(number -> {
                    conditions.add(state.isUnchanged(keys.owners() + number));
                    Claim released = state.lastClaim(number).orElseThrow().released();
                    actions.add(
                            isFull() ? delete(keys.owners() + number) : put(keys.owners() + number, released.text()));
                });
        return !actions.isEmpty() && send(conditions, actions, result -> {});
    }

    private boolean claim() {
        List<Integer> free = share().stream()
                .filter(number ->
                        !runs.containsKey(number) && state.owner(number).isEmpty())
                .limit(batch)
                .toList();
        // With two counts in use, two owners could map the same item to their partitions.
        if (free.isEmpty() || state.claimedUnderAnotherCount().findAny().isPresent()) {
            return false;
        }
        Membership claimant = membership;
        List<Condition> conditions =
                new ArrayList<>(List.of(key(keys.members() + claimant.name).exists(), state.isUnchanged(keys.plan())));
        List<Action> actions = new ArrayList<>();
        Map<Integer, Claim> claims = new TreeMap<>();
        serial++;
        for (int number : free) {
            long moves = state.lastClaim(number)
                    .map(last -> last.moves() + (last.id().equals(id()) ? 0 : 1))
                    .orElse(0L);
            Claim claim = new Claim(claimant.name, serial, state.count(), moves, id());
            claims.put(number, claim);
            conditions.add(state.isUnchanged(keys.owners() + number));
            actions.add(put(keys.owners() + number, claim.text()));
            // In the same entry, since the former owner's checkpoints are accepted until then.
            actions.add(get(keys.checkpoints() + number));
        }
        return send(conditions, actions, result -> start(claimant, claims, result));
    }

    private void start(Membership claimant, Map<Integer, Claim> claims, TransactionResult result) {
        List<Integer> share = share();
        claims.forEach((number, claim) -> {
            if (claimant.isAlive() && claim.count() == state.count() && Collections.binarySearch(share, number) >= 0) {
                Run run = new Run(this, new Ownership(session, keys, number, claim, result, claimant::isAlive));
                runs.put(number, run);
                counts.assigned++;
                run.start();
            }
        });
    }

    private void end() {
        left.complete(null);
        // Outside the monitor, for which their listeners may be waiting.
        host.schedule(0, () -> {
            watch.close();
            sessionListener.close();
            host.close();
        });
    }

    // ---- transactions

    boolean send(List<Condition> conditions, List<Action> actions, Consumer<TransactionResult> onSuccess) {
        return send(conditions, actions, () -> {}, onSuccess);
    }

    private boolean send(
            List<Condition> conditions,
            List<Action> actions,
            Runnable onNotApplied,
            Consumer<TransactionResult> onSuccess) {
        long basis = state.revision();
        CompletableFuture<TransactionResult> sent = Futures.begin(() -> session.transaction()
                .when(conditions.toArray(Condition[]::new))
                .then(actions.toArray(Action[]::new))
                .commitAsync());
        isInFlight = true;
        CompletableFuture<?> unused = sent.whenComplete((result, thrown) -> locked(() -> {
            isInFlight = false;
            Optional<Throwable> failure = Optional.ofNullable(thrown).map(Futures::unwrap);
            denial.note("can't update the partitions '" + keys.name() + "'", thrown);
            if (failure.isEmpty()) {
                retries = 0;
                // A failed condition means that a change is on its way.
                pause(result.succeeded() ? result.revision() : basis + 1, WATCH_DELAY_NANOS);
                if (result.succeeded()) {
                    onSuccess.accept(result);
                }
            } else {
                if (failure.get() instanceof NotAppliedException) {
                    onNotApplied.run();
                }
                failed(failure.get());
            }
            firstResponse.complete(failure);
        }));
        return true;
    }

    private void failed(Throwable failure) {
        if (failure instanceof StateFullException) {
            batch = Math.max(1, batch / 4);
        }
        // The session logs its own outages, and a denial has a warning of its own.
        if (session.state() == SessionState.CONNECTED && retries == 0 && !(failure instanceof AccessDeniedException)) {
            LOG.warn("can't update the partitions '{}', and will retry: {}", keys.name(), failure.getMessage());
        }
        pause(Long.MAX_VALUE, BACKOFF.delayNanos(retries++));
    }

    private void pause(long untilRevision, long atMostNanos) {
        cancelWait.run();
        awaitedRevision = untilRevision;
        cancelWait = after(atMostNanos, () -> awaitedRevision = 0);
    }
}
