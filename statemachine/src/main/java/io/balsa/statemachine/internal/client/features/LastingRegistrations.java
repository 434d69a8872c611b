package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.ClusterSession;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.engine.Retry;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.operation.ServiceDigest;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.proto.ServiceList;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.SessionExpiredException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * The service instances that an application has registered. After a lost session they are registered again in the next one.
 * An instance that another client has registered stays with that client, and is registered again once that client gives
 * it up or its session ends. An instance that another client has deregistered stays removed until the application
 * registers it again. {@link RegistrationChecks} decides when to look for such changes. Owned by the loop.
 */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public final class LastingRegistrations {
    private static final Log LOG = Log.of(LastingRegistrations.class);

    private record Key(String name, String id) {
        static Key of(ServiceInstance instance) {
            return new Key(instance.name(), instance.id());
        }
    }

    /**
     * One registration, from its first call until it is deregistered. Another registration of the same instance updates it.
     * A registration after a deregistration is a new object, so that a late answer can't restore the old one.
     */
    private final class Entry implements RegistrationChecks.Subject {
        private final Key key;
        private int underWay;
        /** Completed when none of its registrations is in flight. */
        private CompletableFuture<Void> settled;
        /** The number of registrations and updates that the application has begun. */
        private int begun;
        /** Whether the present session does not have it yet. */
        private boolean isMissing;

        private ServiceInstance confirmed;
        private long confirmedIndex;
        /** The index that the application got. The index at the cluster changes with each session. */
        private long toldIndex;

        /** The index of the latest state in which a check found it in this client's session. */
        private long presentIndex;

        /** The index from which an operator's removal of its twin counts; 0 unless it waits for a twin. */
        private long takenIndex;

        Entry(Key key) {
            this.key = key;
        }

        /** Whether a twin has the instance, and this client restores it once that is gone. */
        boolean isWaiting() {
            return isMissing && takenIndex > 0;
        }

        @Override
        public long digest() {
            return ServiceDigest.of(key.name(), key.id());
        }

        @Override
        public boolean isHeld() {
            return confirmed != null && !isMissing;
        }

        @Override
        public long presentIndex() {
            return presentIndex;
        }

        @Override
        public void presentAt(long index) {
            presentIndex = Math.max(presentIndex, index);
        }

        @Override
        public CompletableFuture<?> check(ClusterSession session) {
            return isSettled(this) ? new Lookup(session, this).begin() : CompletableFuture.completedFuture(null);
        }
    }

    /** No registration has this index, since the entry that opened its session has a lower one. */
    static final long NOT_REGISTERED = 1;

    private static final Backoff RETRIES = Backoff.ofMillis(500, 30_000);
    /** While another client has the instance. */
    private static final Backoff RETRIES_WHILE_TAKEN = Backoff.ofMillis(500, 5_000);

    private final Engine engine;
    private final Loop loop;
    private final Deregistrations deregistrations;
    private final Map<Key, Entry> entries = new LinkedHashMap<>();
    private final RegistrationChecks checks;

    /** Begins without registrations. */
    public LastingRegistrations(Engine engine) {
        this.engine = engine;
        this.loop = engine.loop();
        this.deregistrations = new Deregistrations(engine);
        this.checks = new RegistrationChecks(engine, entries.values());
    }

    /** A registration that is under way. */
    interface Attempt {
        /** The cluster has registered it with this index. */
        void confirmed(long index);

        /** It failed. It may have had its effect. */
        void failed();
    }

    /** Begins to register or update an instance. */
    Attempt begin(ServiceInstance instance) {
        Entry entry = entries.computeIfAbsent(Key.of(instance), Entry::new);
        begin(entry);
        return new Attempt() {
            @Override
            public void confirmed(long index) {
                entry.toldIndex = index > entry.confirmedIndex ? index : entry.toldIndex;
                ended(entry, instance, index);
            }

            @Override
            public void failed() {
                ended(entry, null, 0);
            }
        };
    }

    private static void begin(Entry entry) {
        if (entry.underWay++ == 0) {
            entry.settled = new CompletableFuture<>();
        }
        entry.begun++;
    }

    /** See {@link io.balsa.statemachine.session.Services#updateAsync}. */
    CompletableFuture<Boolean> update(ServiceInstance instance) {
        Entry entry = entries.get(Key.of(instance));
        if (entry == null) {
            return CompletableFuture.completedFuture(false);
        }
        if (entry.isWaiting() && entry.underWay == 0) {
            entry.confirmed = instance;
            return CompletableFuture.completedFuture(false);
        }
        begin(entry);
        int begun = entry.begun;
        return claim(instance)
                .whenComplete((claim, failure) -> {
                    if (failure == null && claim.isTaken() && entry.confirmed != null && entry.begun == begun) {
                        entry.confirmed = instance;
                    }
                    ended(entry, instance, failure == null ? claim.registrationIndex() : 0);
                })
                .thenApply(claim -> !claim.isTaken());
    }

    /** Writes an instance in whichever session is open, unless another client has it. */
    CompletableFuture<ServiceClaim> claim(ServiceInstance instance) {
        return ServiceClaim.claim(
                instance,
                () -> Set.of(engine.id()),
                engine.commands()::submit,
                name -> SessionServices.list(engine, name, ReadConsistency.LINEARIZABLE));
    }

    /** @param index of the registration; 0 if there was none */
    private void ended(Entry entry, ServiceInstance instance, long index) {
        entry.underWay--;
        // Answers may arrive in another order: the later log entry counts.
        if (index > entry.confirmedIndex) {
            entry.confirmed = instance;
            entry.confirmedIndex = index;
            entry.isMissing = false;
            entry.takenIndex = 0;
        }
        if (entry.confirmed == null && entry.underWay == 0) {
            entries.remove(entry.key, entry);
        }
        checks.changed();
        if (entry.underWay == 0) {
            entry.settled.complete(null);
        }
    }

    /** Completed when the registrations of an instance that are queued or in flight now have ended. */
    CompletableFuture<Void> settled(String name, String id) {
        Entry entry = entries.get(new Key(name, id));
        return entry == null ? CompletableFuture.completedFuture(null) : entry.settled;
    }

    /** Whether an instance is registered, or is being registered. */
    boolean contains(ServiceInstance instance) {
        return entries.containsKey(Key.of(instance));
    }

    /** The index of this client's last registration of an instance; {@link #NOT_REGISTERED} if it could not be restored yet. */
    long indexOf(ServiceInstance instance) {
        Entry entry = entries.get(Key.of(instance));
        return entry == null ? NOT_REGISTERED : entry.confirmedIndex;
    }

    /** Forgets an instance before it is deregistered, so that it is not registered again, even if the deregistration fails. */
    void remove(String name, String id) {
        entries.remove(new Key(name, id));
        checks.changed();
    }

    /**
     * Forgets an instance before it is deregistered, if its registration has the given index.
     *
     * @param toldIndex the index that the application got
     * @return the present index at the cluster, which changes with each session
     */
    LongSupplier remove(String name, String id, long toldIndex) {
        Entry entry = entries.get(new Key(name, id));
        if (entry == null || entry.confirmed == null || entry.toldIndex != toldIndex) {
            return () -> toldIndex;
        }
        forget(entry);
        return () -> entry.confirmedIndex;
    }

    /**
     * Registers all instances in a new session. If the cluster is full or at a limit, this is repeated in the background
     * while the session lives.
     *
     * @param earlier lost sessions of this client that may still exist at the cluster
     * @return completed when the cluster has answered once for each instance; exceptionally if the session ends before
     */
    public CompletableFuture<?> restore(ClusterSession session, Set<Long> earlier) {
        checks.follow(session);
        Set<Long> ownSessions = new TreeSet<>(earlier);
        ownSessions.add(session.id());
        List<Restoration> restorations = missing().stream()
                .map(entry -> new Restoration(session, ownSessions, entry.key))
                .toList();
        restorations.forEach(Restoration::begin);
        return CompletableFuture.allOf(
                restorations.stream().map(restoration -> restoration.answered).toArray(CompletableFuture[]::new));
    }

    private List<Entry> missing() {
        List<Entry> missing = entries.values().stream()
                .filter(entry -> entry.confirmed != null)
                .toList();
        for (Entry entry : missing) {
            entry.isMissing = true;
            // A cluster that was set up again has other indexes.
            entry.presentIndex = 0;
            if (engine.sessions().present().aliveIndex() == 0) {
                entry.takenIndex = 0;
            }
        }
        return missing;
    }

    private void forget(Entry entry) {
        entries.remove(entry.key, entry);
        checks.changed();
    }

    /** Whether the present session should have the instance, and nothing in flight may change that. */
    private boolean isSettled(Entry entry) {
        return entries.get(entry.key) == entry && entry.isHeld() && entry.underWay == 0;
    }

    private static boolean isOwnedBy(ServiceList found, long session) {
        return found.getServicesList().stream().anyMatch(service -> service.getSession() == session);
    }

    /** Forgets the registration. One that the application has begun meanwhile counts. */
    private void removed(Entry entry) {
        LOG.warn(
                "service '{}/{}' was deregistered by another client; it stays removed until this application registers it again",
                entry.key.name(),
                entry.key.id());
        entry.confirmed = null;
        entry.isMissing = false;
        if (entry.underWay == 0) {
            forget(entry);
        }
    }

    /** Finds out whether a live session still has one instance, and restores it unless an operator has removed it. */
    private final class Lookup {
        private final ClusterSession session;
        private final Entry entry;
        private final ServiceInstance instance;
        private final long index;

        Lookup(ClusterSession session, Entry entry) {
            this.session = session;
            this.entry = entry;
            this.instance = entry.confirmed;
            this.index = entry.confirmedIndex;
        }

        CompletableFuture<?> begin() {
            return loop.adopt(deregistrations.lookUp(instance)).thenCompose(found -> {
                if (isOwnedBy(found, session.id())) {
                    entry.presentAt(found.getIndex());
                    return CompletableFuture.completedFuture(null);
                }
                long since = Math.max(index, entry.presentIndex);
                // Without events, only another session's registration shows that it was no operator.
                boolean isAbsent = found.getServicesCount() == 0;
                return loop.adopt(deregistrations.isRemovedSince(instance, index, since, isAbsent))
                        .thenAccept(this::lost);
            });
        }

        private void lost(boolean isRemoved) {
            if (session.isOver() || !isSettled(entry) || entry.confirmedIndex != index) {
                return;
            }
            if (isRemoved) {
                removed(entry);
                return;
            }
            entry.isMissing = true;
            Restoration restoration = new Restoration(session, Set.of(session.id()), entry.key);
            // The application is using this session already.
            restoration.answered.complete(null);
            restoration.attempt();
        }
    }

    /** Registers one instance again. The application gets a new session after the first answer. */
    private final class Restoration {
        private final ClusterSession session;
        private final Set<Long> ownSessions;
        private final Key key;
        /** Completed by the first answer. */
        private final CompletableFuture<Void> answered = new CompletableFuture<>();

        private int retries;
        /** Whether the application registered the instance at the same time, so that the order at the cluster is unknown. */
        private boolean hasCrossed;
        /** The other session that has the instance and was reported last; 0 if none was. */
        private long takenBy;

        Restoration(ClusterSession session, Set<Long> ownSessions, Key key) {
            this.session = session;
            this.ownSessions = ownSessions;
            this.key = key;
        }

        void begin() {
            Entry entry = entries.get(key);
            ServiceInstance instance = entry == null ? null : entry.confirmed;
            long index = entry == null ? NOT_REGISTERED : entry.confirmedIndex;
            if (instance != null && entry.isWaiting()) {
                attemptUnlessRemoved(entry, instance);
                return;
            }
            if (instance == null || index == NOT_REGISTERED) {
                attempt();
                return;
            }
            loop.follow(deregistrations.isRemoved(instance, index), (removed, failure) -> {
                if (failure == null && removed) {
                    removed(entry);
                }
                attempt();
            });
        }

        void attempt() {
            Entry entry = entries.get(key);
            if (session.isOver() || entry == null || !(entry.isMissing || hasCrossed)) {
                answered.complete(null);
                return;
            }
            ServiceInstance instance = entry.confirmed;
            int begun = entry.begun;
            if (answered.isDone() && entry.underWay > 0) {
                instance = null;
            }
            if (instance == null) {
                // The application is registering it.
                again(RETRIES);
                return;
            }
            ServiceInstance wanted = instance;
            long seenIndex = engine.lastSeenIndex();
            loop.follow(
                    ServiceClaim.claim(
                            wanted,
                            () -> ownSessions,
                            command -> session.send(command, Retry.UNTIL_RESPONSE),
                            name -> SessionServices.list(engine, name, ReadConsistency.LINEARIZABLE)),
                    (claim, failure) -> {
                        Throwable cause = Failures.unwrap(failure);
                        if (failure == null && claim.isTaken()) {
                            taken(entry, wanted, claim.takenBy(), seenIndex);
                        } else if (failure == null) {
                            registered(entry, wanted, begun, claim.registrationIndex());
                        } else if (cause instanceof SessionExpiredException || session.isOver()) {
                            answered.completeExceptionally(cause);
                        } else {
                            refused(entry, cause);
                        }
                    });
        }

        private void taken(Entry entry, ServiceInstance instance, long by, long seenIndex) {
            boolean isMissing = entry.isMissing;
            if (isMissing) {
                entry.takenIndex = seenIndex;
                entry.confirmedIndex = NOT_REGISTERED;
            }
            if (isMissing && by != takenBy) {
                takenBy = by;
                LOG.warn(
                        "session {} can't register service '{}/{}' again yet: session {} has registered the same instance;"
                                + " give the instances of each process their own ids",
                        session.id(),
                        key.name(),
                        key.id(),
                        by);
                engine.listeners().serviceTaken(instance, by);
            }
            // If it is not missing, another client has registered it after the application did so in this session.
            hasCrossed = false;
            awaitRelease(instance, by);
            answered.complete(null);
        }

        /** Reads until the other session no longer has the instance, since each attempt costs a log entry. */
        private void awaitRelease(ServiceInstance instance, long by) {
            loop.schedule(RETRIES_WHILE_TAKEN.delayNanos(retries++), () -> {
                Entry entry = entries.get(key);
                if (session.isOver() || entry == null || !entry.isMissing) {
                    return;
                }
                loop.follow(deregistrations.lookUp(instance), (found, failure) -> {
                    if (failure == null && isOwnedBy(found, by)) {
                        entry.takenIndex = found.getIndex();
                        awaitRelease(instance, by);
                    } else {
                        attemptUnlessRemoved(entry, instance);
                    }
                });
            });
        }

        /** The twin may be gone because an operator has removed the instance. In doubt, the instance comes back. */
        private void attemptUnlessRemoved(Entry entry, ServiceInstance instance) {
            loop.follow(deregistrations.isRemovedByOperator(instance, entry.takenIndex), (isRemoved, failure) -> {
                if (failure != null && answered.isDone() && entry.isMissing && !session.isOver()) {
                    awaitRelease(instance, takenBy);
                    return;
                }
                if (failure == null && isRemoved && entry.isWaiting()) {
                    removed(entry);
                }
                attempt();
            });
        }

        private void registered(Entry entry, ServiceInstance written, int begun, long index) {
            Entry present = entries.get(key);
            boolean isWanted = present != null;
            boolean isUpdated = entry.isWaiting() && !written.equals(entry.confirmed);
            hasCrossed = isWanted && (isUpdated || (answered.isDone() && (present != entry || entry.begun != begun)));
            entry.takenIndex = 0;
            if (!hasCrossed || isUpdated) {
                // Not the larger index: a cluster that was set up again begins with small indexes.
                entry.confirmedIndex = index;
            }
            if (!hasCrossed) {
                entry.isMissing = false;
                checks.changed();
            }
            if (hasCrossed) {
                again(RETRIES);
            } else if (answered.isDone() && !isWanted) {
                // It was deregistered meanwhile, perhaps before this registration was applied.
                session.insist(SessionServices.deregisterOperation(key.name(), key.id(), () -> index));
            }
            answered.complete(null);
        }

        private void refused(Entry entry, Throwable failure) {
            boolean isFinal = failure instanceof InvalidRequestException;
            if (!answered.isDone() || isFinal) {
                LOG.error(
                        "service '{}/{}' is not registered in session {}{}: {}",
                        key.name(),
                        key.id(),
                        session.id(),
                        isFinal ? "" : " yet, and this is tried again",
                        failure.getMessage());
            }
            if (entry.isMissing) {
                entry.confirmedIndex = NOT_REGISTERED;
            }
            entry.takenIndex = 0;
            if (!isFinal) {
                again(RETRIES);
            }
            answered.complete(null);
        }

        private void again(Backoff backoff) {
            loop.schedule(backoff.delayNanos(retries++), this::attempt);
        }
    }

    /** The command that registers an instance. */
    static Operation operation(ServiceInstance instance) {
        RegisterService command =
                RegisterService.newBuilder().setInstance(Wire.toProto(instance)).build();
        return new Operation(
                "register service '" + instance.name() + "/" + instance.id() + "'",
                builder -> builder.setRegisterService(command),
                command.getSerializedSize());
    }
}
