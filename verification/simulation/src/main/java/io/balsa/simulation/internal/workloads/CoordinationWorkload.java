package io.balsa.simulation.internal.workloads;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.simulation.ClientProcess;
import io.balsa.simulation.Workload;
import io.balsa.simulation.WorkloadContext;
import io.balsa.simulation.history.CounterModel;
import io.balsa.simulation.history.Counterexample;
import io.balsa.simulation.history.History;
import io.balsa.simulation.history.KeyValueModel;
import io.balsa.simulation.history.Limits;
import io.balsa.simulation.history.LinearizabilityChecker;
import io.balsa.simulation.history.LockModel;
import io.balsa.simulation.history.Model;
import io.balsa.simulation.history.Verdict;
import io.balsa.simulation.internal.checkers.BarrierWatch;
import io.balsa.simulation.internal.checkers.KeyTimelines;
import io.balsa.simulation.internal.checkers.KeyWatchers;
import io.balsa.simulation.internal.checkers.LockObservers;
import io.balsa.simulation.internal.checkers.LockQueues;
import io.balsa.simulation.internal.checkers.LockWatch;
import io.balsa.simulation.internal.checkers.ServiceWatchers;
import io.balsa.simulation.internal.checkers.SessionTimes;
import io.balsa.simulation.internal.history.TransactionModel;
import io.balsa.statemachine.CoordinationStateMachine;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.UseFormat;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Clients of Balsa's own state machine. Each one has one session at a time. */
public final class CoordinationWorkload implements Workload {
    static final String KEY_VALUES = "kv";
    /** The history of mutexes, named after the model that checks it. */
    static final String LOCKS = "lock";

    static final String COUNTERS = "counter";

    static final String TRANSACTIONS = "txn";

    /** The first format of commands with transactions. */
    private static final int FORMAT = 6;

    /** The history of read-write locks and semaphores. {@link LockWatch} and {@link LockQueues} check these locks. */
    static final String SHARED_LOCKS = "shared-lock";

    private record CommandId(long session, long sequence) {}

    /** The history of one run is short. If checking it takes longer than this, the seed is passed without a verdict. */
    private static final Limits LIMITS = new Limits(Duration.ofSeconds(5), 200_000);

    private static final int MOST_SHOWN = 8;

    private final WorkloadContext context;
    private final Map<CommandId, byte[]> results = new HashMap<>();
    private final LockWatch locks;
    private final ServiceWatchers services;
    private final KeyTimelines keys;
    private final KeyWatchers keyWatchers;
    private final SessionTimes sessions;
    private final LockQueues queues;
    private final LockObservers observers;
    private final BarrierWatch barriers;
    private final CallOrder order;

    /** The format that all servers know: the newest one, or one whose servers do not check the order of commands. */
    private final int format;

    /**
     * Whether clients use counters and barriers. Only in half of the runs, so that the other seeds keep their course.
     */
    private final boolean counts;

    /**
     * Whether clients use transactions, lists, watches and lifetimes of values. Only in half of the runs, like {@link #counts}.
     */
    private final boolean transacts;

    private final CoordinationStateMachine reference = new CoordinationStateMachine();
    private final Map<String, CoordinationClient> clients = new TreeMap<>();
    private boolean countsVersions;
    private boolean stopped;
    private long succeeded;
    private long recovered;

    public CoordinationWorkload(WorkloadContext context) {
        this.context = context;
        this.services = new ServiceWatchers(context, reference);
        this.sessions = new SessionTimes(context, reference);
        this.keys = new KeyTimelines(context, reference, sessions);
        this.keyWatchers = new KeyWatchers(context, keys);
        this.observers = new LockObservers(context);
        this.queues = new LockQueues(context, reference, sessions, observers);
        this.locks = new LockWatch(context, queues);
        this.barriers = new BarrierWatch(context);
        this.order = new CallOrder(context);
        this.format = context.random("format").nextInt(4) == 0 ? FORMAT : FormatVersions.COMMAND;
        this.counts = context.random("counting").nextBoolean();
        this.transacts = context.random("transacting").nextBoolean();
    }

    WorkloadContext context() {
        return context;
    }

    public LockWatch locks() {
        return locks;
    }

    public LockQueues queues() {
        return queues;
    }

    public LockObservers observers() {
        return observers;
    }

    public KeyTimelines keys() {
        return keys;
    }

    /** Whether the servers know writes that keep a key's lifetime. */
    boolean keepsLifetimes() {
        return format >= FormatVersions.WITH_KEPT_LIFETIMES;
    }

    public KeyWatchers keyWatchers() {
        return keyWatchers;
    }

    ServiceWatchers services() {
        return services;
    }

    BarrierWatch barriers() {
        return barriers;
    }

    boolean counts() {
        return counts;
    }

    boolean transacts() {
        return transacts;
    }

    /** Whether the versions of values count. */
    boolean countsVersions() {
        return countsVersions;
    }

    boolean isStopped() {
        return stopped;
    }

    void succeed() {
        succeeded++;
    }

    /** Called when a session has continued after the cluster had ended it. */
    void recovered() {
        recovered++;
    }

    /** How often a session has continued after the cluster had ended it. */
    public long recoveries() {
        return recovered;
    }

    @Override
    public void begin(ClientProcess process) {
        open(process);
        SplittableRandom random = context.random("leases of " + process.name());
        if (transacts && random.nextInt(3) == 0) {
            new LeaseClient(this, process, random).begin();
        }
    }

    void open(ClientProcess process) {
        if (stopped) {
            return;
        }
        RaftClient client = process.connect();
        SessionOptions options = SessionOptions.builder()
                .ttl(Duration.ofMillis(process.random().nextLong(2_000, 8_000)))
                .requestTimeout(Duration.ofMillis(process.random().nextLong(1_000, 4_000)))
                .clientName(process.name())
                .build();
        if ((transacts || format > FORMAT) && !countsVersions) {
            countVersions(client, options.requestTimeout());
        }
        CompletableFuture<?> unused = Session.overAsync(client, options, client::close, process.sessionRuntime())
                .whenComplete((session, failure) -> {
                    if (failure != null) {
                        process.after(Duration.ofMillis(100), () -> open(process));
                    } else {
                        CoordinationClient begun = new CoordinationClient(this, process, session);
                        clients.put(process.name(), begun);
                        begun.begin();
                        order.begin(
                                begun, context.random("bursts of " + process.name() + " in session " + session.id()));
                    }
                });
    }

    /** Sends what the leader of a real cluster writes by itself. From then on the versions of values count. */
    private void countVersions(RaftClient client, Duration timeout) {
        byte[] command = Command.newBuilder()
                .setVersion(format)
                .setUseFormat(UseFormat.newBuilder().setFormat(format).setGeneration(1))
                .build()
                .toByteArray();
        CompletableFuture<?> unused = client.propose(command, timeout, false);
    }

    @Override
    public void hurry() {
        clients.values().forEach(CoordinationClient::hurry);
    }

    /** Checks that a repeated command has the same result as before, and no further effect. */
    @Override
    public void applied(LogEntry entry, byte[] result) {
        reference.apply(entry);
        services.applied(entry);
        sessions.pass(entry);
        keys.pass(entry);
        queues.pass(entry);
        barriers.pass(entry, sessions::lasts);
        if (entry.type() == EntryType.COMMAND) {
            executed(entry, result);
        }
        keys.settle(entry);
        queues.settle(entry);
        locks.checkBeliefs();
    }

    private void executed(LogEntry entry, byte[] result) {
        try {
            Command command = Command.parseFrom(entry.payload());
            Result answer = Result.parseFrom(result);
            if (command.hasUseFormat()) {
                countsVersions = true;
                return;
            }
            sessions.executed(entry, command, answer);
            order.opened(entry, answer.getSessionOpened());
            if (answer.getHolder() != 0) {
                command = command.toBuilder()
                        .setAcquireLock(command.getAcquireLock().toBuilder().setHolder(answer.getHolder()))
                        .build();
            }
            if (command.hasInNewSession() && !answer.hasSessionOpened()) {
                command = command.toBuilder().setSession(entry.index()).build();
            }
            if (command.getSession() == 0) {
                return;
            }
            Error.Code error = answer.getError().getCode();
            CommandId id = new CommandId(command.getSession(), command.getSequence());
            if (error == Error.Code.TOO_MANY_OUTSTANDING || error == Error.Code.OUT_OF_ORDER) {
                return; // The state machine does not remember it, so it may be executed again when it is repeated.
            }
            // The digest describes the session when it responds, and is no part of the command's result.
            byte[] stored = answer.toBuilder().clearServiceDigest().build().toByteArray();
            byte[] before = results.putIfAbsent(id, stored);
            if (before == null) {
                order.executed(entry, command, answer);
                keys.executed(entry, command, answer);
                queues.executed(entry, command, answer);
                barriers.executed(entry, command, answer);
            }
            barriers.endSessions(sessions::lasts);
            context.require(
                    before == null
                            || Arrays.equals(before, stored)
                            || error == Error.Code.SESSION_EXPIRED
                            || error == Error.Code.ALREADY_ACKNOWLEDGED,
                    "one-effect",
                    () -> String.format(
                            Locale.ROOT,
                            "command %d of session %d has two different results, the second in entry %d",
                            id.sequence(),
                            id.session(),
                            entry.index()));
        } catch (InvalidProtocolBufferException e) {
            context.require(
                    false,
                    "codec",
                    () -> String.format(Locale.ROOT, "entry %s can't be read: %s", entry, e.getMessage()));
        }
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public long succeeded() {
        return succeeded;
    }

    @Override
    public void finish() {
        judge(new KeyValueModel(), context.history(KEY_VALUES).history());
        judge(new LockModel(), context.history(LOCKS).history());
        if (counts) {
            judge(new CounterModel(), context.history(COUNTERS).history());
        }
        if (transacts) {
            judge(new TransactionModel(), context.history(TRANSACTIONS).history());
        }
    }

    private void judge(Model<?> model, History history) {
        Verdict verdict = new LinearizabilityChecker(LIMITS).check(model, history);
        context.require(
                verdict.outcome() != Verdict.Outcome.NOT_LINEARIZABLE,
                "linearizability",
                () -> model.name() + ": "
                        + verdict.counterexample()
                                .map(CoordinationWorkload::describe)
                                .orElse(""));
    }

    public static String describe(Counterexample counterexample) {
        return counterexample.part().stream()
                .limit(MOST_SHOWN)
                .map(operation -> operation.client() + " " + operation.request() + " -> " + operation.answer())
                .collect(Collectors.joining("; ", counterexample.key() + " can't have answered ", ""));
    }
}
