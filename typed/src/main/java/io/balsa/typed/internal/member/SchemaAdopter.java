package io.balsa.typed.internal.member;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.group.layer.LayerMember;
import io.balsa.raft.port.ClientResponse;
import io.balsa.typed.internal.base.NotInSchemaException;
import io.balsa.typed.internal.state.AdoptionPlan;
import io.balsa.typed.internal.state.BuildSchema;
import io.balsa.typed.internal.state.CallFormat;
import io.balsa.typed.internal.state.GroupSchema;
import io.balsa.typed.internal.state.SchemaProgress;
import io.balsa.typed.internal.state.TypedState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Lets a leader append an adoption once all members run its build. It does so before the next command, which would
 * otherwise write into a field that the adoption then resets. An idle group is served by a check in the background,
 * which runs after each event, and on a timer only while something is unfinished. Thread-safe.
 */
final class SchemaAdopter implements AutoCloseable {
    private static final Log LOG = Log.of(SchemaAdopter.class);
    private static final Duration RECHECK = Duration.ofSeconds(1);

    /**
     * A rehearsal may walk the whole state while commands wait, so one that has failed is repeated ever more rarely.
     */
    private static final Duration MAX_BACKOFF = Duration.ofMinutes(1);

    /** No event says that an elected member has lost the leadership before it began. */
    private static final long ELECTED_RECHECK_MILLIS = 100;

    /** Why the group stays at the schema with this fingerprint, and when the leader looks at its state again. */
    private record Obstacle(long base, String cause, Duration backoff, long retryNanos) {}

    private final BuildSchema<?> build;
    private final LayerMember member;
    private final Supplier<SchemaProgress> progress;
    private final BuildAnnouncements announcements;
    private final AtomicBoolean isCheckQueued = new AtomicBoolean();

    /** Held during a check and during an adoption. */
    private final ReentrantLock turn = new ReentrantLock();

    // Guarded by the turn.
    private Runnable cancelRecheck = () -> {};
    private List<String> loggedWait = List.of();

    // Written in a turn.
    private volatile Obstacle obstacle;
    private volatile String warning;

    private volatile boolean isClosed;

    /** Completes with the next event or the close, and is then replaced. Guarded by this. */
    private CompletableFuture<Void> nextEvent = new CompletableFuture<>();

    SchemaAdopter(BuildSchema<?> build, LayerMember member, Supplier<SchemaProgress> progress) {
        this.build = build;
        this.member = member;
        this.progress = progress;
        this.announcements = new BuildAnnouncements(
                member.messages(), member.group(), build.offered().fingerprint(), this::changed);
    }

    void start() {
        member.onChange(this::changed);
        announcements.start();
        changed();
    }

    /** Notes an event. Does not block. */
    void changed() {
        CompletableFuture<Void> event;
        synchronized (this) {
            event = nextEvent;
            nextEvent = new CompletableFuture<>();
        }
        event.complete(null);
        if (!isClosed && isCheckQueued.compareAndSet(false, true)) {
            ApplicationThreads.shared().execute(this::check);
        }
    }

    /** Completes "node n1 …" while an adoption waits for something that needs an operator. */
    Optional<String> warning() {
        return Optional.ofNullable(warning);
    }

    /** See {@link io.balsa.raft.internal.group.layer.StateLayer#admit}. */
    Optional<ClientResponse> admit(Supplier<byte[]> command) {
        if (!mustPrecede(command)) {
            return refusalOfNewGroup();
        }
        // Only a leader that has applied the whole log knows the group's schema. Any other member might be that leader
        // by the time that its node gets the command.
        if (!awaitLeadership()) {
            return Optional.of(member.notLeader());
        }
        turn.lock();
        try {
            return !mustPrecede(command) || adopt() ? refusalOfNewGroup() : Optional.of(member.notLeader());
        } finally {
            turn.unlock();
        }
    }

    /** A group that can't adopt its first schema can run no command at all, so its callers learn the cause. */
    private Optional<ClientResponse> refusalOfNewGroup() {
        GroupSchema schema = progress.get().schema();
        return obstacleAt(schema)
                .filter(_ -> schema.isEmpty() && member.leads())
                .map(known -> new ClientResponse.Invalid("no group can begin with this build: " + known.cause()));
    }

    private boolean mustPrecede(Supplier<byte[]> command) {
        GroupSchema schema = progress.get().schema();
        return schema.fingerprint() != build.offered().fingerprint()
                && obstacleAt(schema).isEmpty()
                && awaitedMembers(schema).isEmpty()
                && (build.isDueFrom(schema) || isFirstUse(command.get(), schema));
    }

    private boolean isFirstUse(byte[] command, GroupSchema schema) {
        return command != null && !fits(command, schema) && fits(command, build.offered());
    }

    private boolean fits(byte[] command, GroupSchema schema) {
        try {
            build.format().decodeCommand(command, schema);
            return true;
        } catch (NotInSchemaException _) {
            return false;
        }
    }

    /** A new group has no data that a member which is down could fail to read, so a majority may begin. */
    private List<String> awaitedMembers(GroupSchema schema) {
        List<NodeId> members = member.members();
        List<String> different = announcements.differentAmong(members);
        return !different.isEmpty() || schema.isEmpty() ? different : announcements.silentAmong(members);
    }

    private Optional<Obstacle> obstacleAt(GroupSchema schema) {
        return Optional.ofNullable(obstacle).filter(known -> known.base() == schema.fingerprint());
    }

    private boolean awaitLeadership() {
        while (true) {
            CompletableFuture<Void> event = nextEvent();
            if (isClosed || member.leads() || !member.isElected()) {
                return !isClosed && member.leads();
            }
            Uninterrupted.await(event, TimeUnit.MILLISECONDS.toNanos(ELECTED_RECHECK_MILLIS));
        }
    }

    private synchronized CompletableFuture<Void> nextEvent() {
        return nextEvent;
    }

    /** Takes the next step in a turn, and waits for it. Returns false if its outcome is open. */
    private boolean adopt() {
        AdoptionPlan plan;
        try {
            plan = member.runExclusively(state -> ((TypedState<?>) state).plan());
        } catch (NotAppliedException _) {
            return false;
        } catch (RuntimeException failure) {
            // The application's constructor runs for the initial values.
            noteObstacle(progress.get().schema(), "its initial values can't be written: " + failure.getMessage());
            return true;
        }
        ClientResponse response = plan.command().map(this::append).orElse(null);
        if (response instanceof ClientResponse.Invalid(String reason)) {
            noteObstacle(plan.base(), "it was rejected, probably for the size of the initial values: " + reason);
        } else if (response != null && !(response instanceof ClientResponse.Applied)) {
            return false;
        } else if (response instanceof ClientResponse.Applied applied && applied.result().length > 0) {
            noteObstacle(plan.base(), CallFormat.messageOf(applied.result()) + "; deploy a corrected build");
        } else if (plan.obstacle().isPresent()) {
            noteObstacle(progress.get().schema(), plan.obstacle().get());
        } else {
            obstacle = null;
        }
        return true;
    }

    /** Returns the outcome, or another response once this member closes or has lost the leadership. */
    private ClientResponse append(byte[] adoption) {
        CompletableFuture<ClientResponse> response = member.append(adoption);
        while (!response.isDone()) {
            CompletableFuture<Void> event = nextEvent();
            if (isClosed || !member.leads()) {
                break;
            }
            CompletableFuture.anyOf(response, event).join();
        }
        return response.getNow(member.notLeader());
    }

    private void noteObstacle(GroupSchema schema, String cause) {
        Duration doubled =
                obstacleAt(schema).map(known -> known.backoff().multipliedBy(2)).orElse(RECHECK);
        Duration backoff = doubled.compareTo(MAX_BACKOFF) < 0 ? doubled : MAX_BACKOFF;
        obstacle = new Obstacle(schema.fingerprint(), cause, backoff, System.nanoTime() + backoff.toNanos());
        changed();
    }

    private void check() {
        turn.lock();
        try {
            isCheckQueued.set(false);
            cancelRecheck.run();
            if (isClosed) {
                return;
            }
            SchemaProgress now = progress.get();
            boolean isSettled = member.settle(Math.max(now.adoptedIndex(), now.droppedIndex()), now.droppedIndex());
            boolean isDue = member.leads() && build.isDueFrom(now.schema());
            warning = isDue ? pursue(now.schema()) : null;
            if (isDue || !isSettled) {
                cancelRecheck = ApplicationThreads.schedule(RECHECK, this::changed);
            }
        } finally {
            turn.unlock();
        }
    }

    /** Adopts this build's schema if nothing is in the way. Returns the warning, or null. */
    private String pursue(GroupSchema schema) {
        List<String> awaited = awaitedMembers(schema);
        String waits = "can't adopt the new schema of " + build.stateType().getSimpleName() + ", since ";
        if (!awaited.isEmpty()) {
            List<String> silent = announcements.silentAmong(member.members());
            announcements.ask(silent);
            if (!awaited.equals(loggedWait)) {
                loggedWait = awaited;
                LOG.info("{} adopts its build's schema once {} run the same build", member.name(), awaited);
            }
            // Members that run another build are a usual step of a rolling upgrade.
            return silent.containsAll(awaited)
                    ? waits + awaited
                            + " can't be reached. New fields are not stored until then; start or remove those members"
                    : null;
        }
        if (obstacleAt(schema)
                .filter(known -> System.nanoTime() - known.retryNanos() < 0)
                .isEmpty()) {
            adopt();
        }
        return obstacleAt(progress.get().schema())
                .map(known -> waits + known.cause())
                .orElse(null);
    }

    @Override
    public void close() {
        isClosed = true;
        announcements.close();
        changed();
    }
}
