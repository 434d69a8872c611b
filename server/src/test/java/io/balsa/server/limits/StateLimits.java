package io.balsa.server.limits;

import static io.balsa.server.limits.RequestLimits.HOUR;
import static io.balsa.server.limits.RequestLimits.MIB;
import static io.balsa.server.limits.RequestLimits.putJson;
import static io.balsa.server.limits.RequestLimits.putOf;
import static io.balsa.server.limits.RequestLimits.then;
import static io.balsa.server.limits.RequestLimits.transact;
import static io.balsa.server.limits.Trial.STATE_FULL;
import static io.balsa.statemachine.transaction.Transactions.acquire;
import static io.balsa.statemachine.transaction.Transactions.counter;
import static io.balsa.statemachine.transaction.Transactions.put;
import static io.balsa.statemachine.transaction.Transactions.register;
import static io.balsa.statemachine.transaction.Transactions.set;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.ArriveAtBarrier;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.CommitParts;
import io.balsa.statemachine.internal.proto.FinishParts;
import io.balsa.statemachine.internal.proto.ForgetTransactions;
import io.balsa.statemachine.internal.proto.LockMode;
import io.balsa.statemachine.internal.proto.PreparePart;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.TransactionId;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The rows that limit what the replicated state holds. On the smallest heap, most of them are behind the limit of its size. */
final class StateLimits {
    /** The actions of a transaction that fills the state. */
    private static final int BATCH = 1_000;

    /** The small commands that are in flight. */
    private static final int WINDOW = 500;

    static final List<Limit> ALL = List.of(
            Limit.of("keys", StateLimit.KEYS)
                    .java((trial, limit) -> trial.fill(
                            8, STATE_FULL, step -> then(trial, BATCH, i -> put(trial.name(step * BATCH + i), ""))))
                    .http((trial, limit) -> trial.fill(
                            8,
                            "507 .*" + STATE_FULL,
                            step -> transact(trial, "then", BATCH, i -> putJson(trial.name(step * BATCH + i), 200)))),
            Limit.of("all keys with their values", StateLimit.KEY_VALUE_BYTES)
                    .java((trial, limit) -> trial.fill(16, STATE_FULL, i -> putOf(trial, trial.name(i), MIB)))
                    .http((trial, limit) -> trial.fill(
                            1,
                            "507 .*" + STATE_FULL,
                            i -> trial.http("PUT", "/v1/key?name=" + trial.name(i), RequestLimits.value(MIB)))),
            Limit.of("ephemeral keys per session", StateLimit.SESSION_KEYS)
                    .java((trial, limit) -> trial.fillTo(limit, WINDOW, "10000 keys", i -> trial.session()
                            .keyValues()
                            .putAsync(trial.name(i), new byte[1], Lifetime.session()))),
            Limit.of("sessions, locks and instances that expire per batch", StateLimit.ENDED_AT_ONCE)
                    .java((trial, limit) -> {
                        int steps = (int) limit / BATCH + 1;
                        trial.acceptsAll(
                                steps,
                                1,
                                step -> then(
                                        trial,
                                        BATCH,
                                        i -> acquire(LockRequest.exclusive(trial.name(step * BATCH + i), HOUR))));
                        trial.accepts(() -> trial.session().closeAsync());
                        trial.accepts(() -> trial.newSession()
                                .locks()
                                .acquireAsync(trial.name(steps * BATCH - 1), HOUR, trial.timeout())
                                .thenAccept(grant -> assertThat(grant).isPresent()));
                    }),
            Limit.of("sessions", StateLimit.SESSIONS).java((trial, limit) -> fillWithSessions(trial)),
            Limit.of("held locks", StateLimit.LOCKS)
                    .java((trial, limit) -> trial.fill(
                            4,
                            STATE_FULL,
                            step -> then(
                                    trial,
                                    BATCH,
                                    i -> acquire(LockRequest.exclusive(trial.name(step * BATCH + i), HOUR))))),
            Limit.of("data of all holders and waiters", StateLimit.ALL_HOLDER_DATA_BYTES)
                    .java((trial, limit) -> trial.fill(
                            4,
                            STATE_FULL,
                            step -> then(
                                    trial,
                                    BATCH / 2,
                                    i -> acquire(LockRequest.exclusive(trial.name(step * BATCH + i), HOUR)
                                            .showing("x".repeat(1_024)))))),
            Limit.of("holders of a shared lock or semaphore", StateLimit.HOLDERS_PER_LOCK)
                    .java((trial, limit) -> {
                        RawSession session = trial.rawSession();
                        trial.fillTo(
                                limit,
                                WINDOW,
                                "10000 holders",
                                i -> session.send(Command.newBuilder()
                                        .setAcquireLock(
                                                lock(trial.name("shared"), i).setMode(LockMode.LOCK_MODE_SHARED))));
                        trial.rejects(
                                "10000 holders",
                                () -> RequestLimits.acquire(trial, "shared", "\"ttl\":\"1h\",\"mode\":\"shared\""));
                    }),
            Limit.of("waiters per lock", StateLimit.WAITERS_PER_LOCK).java((trial, limit) -> {
                RawSession session = trial.rawSession();
                // The first one holds it.
                trial.fillTo(limit + 1, WINDOW, "10000 waiters", i -> session.send(waitFor(trial.name("lock"), i)));
                trial.rejects(
                        "10000 waiters", () -> RequestLimits.acquire(trial, "lock", "\"ttl\":\"1h\",\"wait\":\"5s\""));
            }),
            Limit.of("waiters for all locks", StateLimit.WAITERS)
                    .alsoFor(StateLimit.HOLDERS_AND_WAITERS)
                    .java((trial, limit) -> {
                        RawSession session = trial.rawSession();
                        addBallast(trial);
                        trial.fill(WINDOW, STATE_FULL, i -> {
                            Command.Builder command = waitFor(trial.name(i / 5_000), i);
                            command.getAcquireLockBuilder().setData("x".repeat(1_000));
                            return session.send(command);
                        });
                    }),
            Limit.of("service instances", StateLimit.INSTANCES)
                    .java((trial, limit) -> trial.fillTo(
                            limit / BATCH,
                            4,
                            "100000 service instances",
                            step -> then(
                                    trial,
                                    BATCH,
                                    i -> register(ServiceInstance.of(trial.name(step), "" + i, "host", 80))))),
            Limit.of("all instances with their metadata", StateLimit.ALL_INSTANCE_BYTES)
                    .java((trial, limit) -> trial.fill(
                            64, STATE_FULL, i -> trial.session().services().registerAsync(withManyFields(trial, i)))),
            Limit.of("counters and latches that are not 0", StateLimit.COUNTERS).java((trial, limit) -> {
                IntFunction<String> name = i -> trial.name(i, 200);
                int steps = trial.fill(
                        4, STATE_FULL, step -> then(trial, BATCH, i -> set(counter(name.apply(step * BATCH + i)), 1)));
                trial.atEnd(() -> trial.acceptsAll(
                        steps + 4, 4, step -> then(trial, BATCH, i -> set(counter(name.apply(step * BATCH + i)), 0))));
            }),
            Limit.of("parties of a barrier", StateLimit.BARRIER_PARTIES).java((trial, limit) -> {
                RawSession session = trial.rawSession();
                trial.acceptsAll((int) limit, WINDOW, i -> session.send(arrive(trial.name("all"), limit, i)));
                trial.rejects("10000", () -> session.send(arrive(trial.name("more"), limit + 1, 0)));
            }),
            Limit.of("barriers with arrivals", StateLimit.BARRIERS)
                    .alsoFor(StateLimit.BARRIER_ARRIVALS)
                    .java((trial, limit) -> {
                        RawSession session = trial.rawSession();
                        addBallast(trial);
                        trial.fill(
                                WINDOW,
                                STATE_FULL + "|100000 barriers",
                                i -> session.send(arrive(trial.name(i, 512), 2, i)));
                    }),
            Limit.of("clusters per transaction", StateLimit.PARTICIPANTS).java((trial, limit) -> {
                Parts parts = new Parts(trial);
                trial.boundary(limit, "100 groups", participants -> parts.decide(participants, participants));
            }),
            Limit.of("prepared transactions", StateLimit.PREPARED_PARTS).java((trial, limit) -> {
                Parts parts = new Parts(trial);
                trial.fillTo(limit, WINDOW, "not finished", i -> parts.prepare(i, 1, 1));
            }),
            Limit.of("size of all prepared transactions", StateLimit.PREPARED_BYTES)
                    .java((trial, limit) -> {
                        Parts parts = new Parts(trial);
                        // Many small actions take the most heap per byte.
                        trial.fill(
                                16,
                                STATE_FULL,
                                i -> i % 2 == 0 ? parts.prepare(i, BATCH, 1) : parts.prepare(i, 1, MIB / 4));
                    }),
            Limit.of("decisions that other clusters have not applied", StateLimit.DECISIONS)
                    .java((trial, limit) -> {
                        Parts parts = new Parts(trial);
                        addBallast(trial);
                        trial.fill(WINDOW, STATE_FULL + "|not finished", i -> parts.decide(i, 20));
                    }));

    private StateLimits() {}

    /** An instance that takes much more heap than its serialized size. */
    static ServiceInstance withManyFields(Trial trial, int number) {
        Map<String, String> metadata =
                IntStream.range(0, 5_000).boxed().collect(Collectors.toMap(Integer::toHexString, field -> ""));
        return ServiceInstance.of(trial.name("web"), "" + number, "host", 80).withMetadata(metadata);
    }

    /** Takes most of the state with a few values, so that a load of single small commands fills it soon. */
    private static void addBallast(Trial trial) {
        trial.acceptsAll(65, 4, i -> putOf(trial, trial.name("ballast" + i), MIB));
    }

    private static void fillWithSessions(Trial trial) {
        addBallast(trial);
        Queue<RawSession> sessions = new ConcurrentLinkedQueue<>();
        trial.atEnd(() ->
                trial.acceptsAll(sessions.size(), WINDOW, i -> sessions.remove().close()));
        trial.fill(WINDOW, STATE_FULL, i -> RawSession.open(trial.raft(), trial.name(i, 512))
                .thenAccept(sessions::add));
    }

    private static AcquireLock.Builder lock(String name, int holder) {
        return AcquireLock.newBuilder().setName(name).setHolder(holder + 1L).setTtlMillis(HOUR.toMillis());
    }

    private static Command.Builder waitFor(String name, int holder) {
        return Command.newBuilder().setAcquireLock(lock(name, holder).setWaitMillis(HOUR.toMillis()));
    }

    private static Command.Builder arrive(String name, long parties, int holder) {
        return Command.newBuilder()
                .setArriveAtBarrier(ArriveAtBarrier.newBuilder()
                        .setName(name)
                        .setParties((int) parties)
                        .setHolder(holder + 1L));
    }

    /** Leaves transactions over several clusters unfinished, until the trial ends. */
    private static final class Parts {
        /** A cluster that no node knows, so that none finishes the parts. */
        private static final String OTHER = "f".repeat(32);

        private final Trial trial;
        private final RawSession session;
        private final String group;
        private final Queue<TransactionId> prepared = new ConcurrentLinkedQueue<>();
        private final Queue<TransactionId> decided = new ConcurrentLinkedQueue<>();

        Parts(Trial trial) {
            this.trial = trial;
            session = trial.rawSession();
            group = trial.session().participant().identify().join();
            trial.atEnd(() -> {
                while (!prepared.isEmpty() || !decided.isEmpty()) {
                    session.send(Command.newBuilder()
                                    .setFinishParts(FinishParts.newBuilder()
                                            .setParticipant(group)
                                            .addAllUndone(some(prepared))))
                            .join();
                    session.send(Command.newBuilder()
                                    .setForgetTransactions(
                                            ForgetTransactions.newBuilder().addAllIds(some(decided))))
                            .join();
                }
            });
        }

        private static List<TransactionId> some(Queue<TransactionId> ids) {
            int count = (int) Math.min(ids.size(), StateLimit.PARTS_FINISHED_AT_ONCE.value());
            return IntStream.range(0, count).mapToObj(i -> ids.remove()).toList();
        }

        private TransactionId id(String decider, int number) {
            return TransactionId.newBuilder()
                    .setGroup(decider)
                    .setSession(session.id())
                    .setNumber(number + 1L)
                    .build();
        }

        CompletableFuture<?> prepare(int number, int puts, int valueBytes) {
            Transact.Builder part = Transact.newBuilder();
            for (int i = 0; i < puts; i++) {
                part.addThen(Action.newBuilder()
                        .setPut(Put.newBuilder()
                                .setKey(trial.name(number + "/" + i))
                                .setValue(ByteString.copyFrom(new byte[valueBytes]))));
            }
            prepared.add(id(OTHER, number));
            return session.send(Command.newBuilder()
                    .setPreparePart(PreparePart.newBuilder()
                            .setId(id(OTHER, number))
                            .setParticipant(group)
                            .setPart(part)));
        }

        CompletableFuture<?> decide(int number, int participants) {
            decided.add(id(group, number));
            return session.send(Command.newBuilder()
                    .setCommitParts(CommitParts.newBuilder()
                            .setId(id(group, number))
                            .addAllParticipants(Collections.nCopies(participants, OTHER))));
        }
    }
}
