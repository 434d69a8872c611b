package io.balsa.raft.internal.group.verify;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.group.verify.VerifyMessage.Kind;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.platform.pools.SchedulingPool;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.port.Verification;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Runs the verifications of one member. It passes calls to the leader, which runs one {@link Round} at a time for all of them, and passes the
 * leader's requests to the {@link LocalReplica}. The state of all verifiers belongs to one thread, which never blocks and exits when it is idle.
 * Thread-safe.
 */
// Tasks catch their failures, and continuations only enqueue tasks or complete futures.
@SuppressWarnings("FutureReturnValueIgnored")
public final class Verifier implements AutoCloseable {
    private static final int MAX_CALLS = 16;
    private static final int MAX_ROUNDS_PER_HOST = 2;
    private static final long MIN_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long MAX_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Duration MAX_TIMEOUT = Duration.ofDays(7);
    private static final String CLOSED = "the node was closed";

    /** The leaders that run a round or wait for their turn, in order of arrival. */
    private static final Set<Verifier> QUEUE = new LinkedHashSet<>();

    private static final ScheduledThreadPoolExecutor LOOP = new SchedulingPool("balsa-verify");

    static {
        LOOP.setKeepAliveTime(1, TimeUnit.SECONDS);
        LOOP.allowCoreThreadTimeOut(true);
    }

    /** The commands that fix the index of a round. */
    public interface Markers {
        /** A command with this number that has no effect on any state, in any version of Balsa. */
        byte[] create(long nonce);

        /** Proposes it on this node. {@link ClientResponse.Invalid} fails the calls; any other failure starts a new round. */
        CompletableFuture<ClientResponse> append(byte[] marker);
    }

    private static final class Call {
        final CompletableFuture<Verification> result = new CompletableFuture<>();
        final long deadlineNanos;
        long heardNanos = System.nanoTime();

        Call(Duration timeout) {
            deadlineNanos = heardNanos + timeout.toNanos();
        }
    }

    private record Waiter(NodeId member, long deadlineNanos, long heardNanos) {}

    private final Log logger = Log.ofReplica(Verifier.class);
    private final RaftNode node;
    private final CompletableFuture<Void> halted;
    private final LocalReplica replica;
    private final MemberMessages messages;
    private final String topic;
    private final Markers markers;
    private final Map<Long, Call> calls = new ConcurrentHashMap<>();

    /** The calls that wait for the next round. */
    private final Map<Long, Waiter> waiting = new HashMap<>();

    /** The calls that share the current round, with their members. */
    private final Map<Long, NodeId> callers = new HashMap<>();

    /** The responses to the calls of the last round, so that a retry starts no other. */
    private final Map<Long, VerifyMessage> responses = new HashMap<>();

    /** Null between rounds. */
    private Round round;

    private CompletableFuture<ClientResponse> appended;
    private long calledNanos;
    private long backoffBeganNanos = System.nanoTime();
    private volatile boolean wasUsed;
    private volatile boolean isClosed;

    /** Null while idle. */
    private ScheduledFuture<?> nextTick;

    private Verifier(RaftNode node, LocalReplica replica, MemberMessages messages, String group, Markers markers) {
        this.node = node;
        this.halted = node.halted();
        this.replica = replica;
        this.messages = messages;
        this.topic = "verify/" + group;
        this.markers = markers;
    }

    /** Close the result before the node. */
    public static Verifier start(
            RaftNode node, LocalReplica replica, MemberMessages messages, String group, Markers markers) {
        Verifier verifier = new Verifier(node, replica, messages, group, markers);
        messages.receive(verifier.topic, verifier.new Inbox());
        return verifier;
    }

    /** The call of an application, whose executor completes the future. */
    public CompletableFuture<Verification> verify(Duration timeout, Executor executor) {
        return call(timeout).whenCompleteAsync((result, failure) -> {}, completion -> {
            try {
                executor.execute(completion);
            } catch (RejectedExecutionException hasEnded) {
                completion.run();
            }
        });
    }

    /** Serves the {@link VerifyRequests} of operators, whose permission the caller checks, and passes on all other requests. */
    public RaftService before(RaftService next) {
        return new RaftService() {
            @Override
            public CompletableFuture<ClientResponse> submit(ClientRequest request) {
                if (!VerifyRequests.matches(request)) {
                    return next.submit(request);
                }
                return call(Duration.ofMillis(((ClientRequest.ForPart) request).timeoutMillis()))
                        .handle((result, failure) -> failure == null
                                ? new ClientResponse.Answer(result.index(), VerifyRequests.encode(result))
                                : new ClientResponse.Unavailable(failure.getMessage()));
            }

            @Override
            public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses toCommands) {
                return next.submitAll(commands, toCommands);
            }
        };
    }

    private synchronized CompletableFuture<Verification> call(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("the timeout must be positive, not " + timeout);
        } else if (isClosed) {
            return CompletableFuture.failedFuture(new NotAppliedException(CLOSED));
        } else if (calls.size() >= MAX_CALLS) {
            return CompletableFuture.failedFuture(
                    new BusyException(MAX_CALLS + " verifications already wait on this member; retry later"));
        }
        Call call = new Call(timeout.compareTo(MAX_TIMEOUT) < 0 ? timeout : MAX_TIMEOUT);
        calls.put(new SecureRandom().nextLong(), call);
        execute(this::resetBackoff);
        return call.result;
    }

    private void execute(Runnable task) {
        wasUsed = true;
        schedule(task, 0);
    }

    private ScheduledFuture<?> schedule(Runnable task, long delayNanos) {
        return LOOP.schedule(
                () -> {
                    try {
                        if (!isClosed) {
                            task.run();
                        }
                    } catch (RuntimeException | Error failure) {
                        endTurn();
                        calls.keySet().forEach(id -> fail(id, "the verification failed with " + failure));
                        logger.warn("node {}: a verification failed", node.id(), failure);
                    }
                },
                delayNanos,
                TimeUnit.NANOSECONDS);
    }

    private void resetBackoff() {
        backoffBeganNanos = System.nanoTime();
        if (nextTick != null && nextTick.getDelay(TimeUnit.NANOSECONDS) > MIN_TICK_NANOS) {
            nextTick.cancel(false);
            nextTick = null;
        }
        keepTicking();
    }

    private void keepTicking() {
        if (nextTick == null) {
            long now = System.nanoTime();
            long delayNanos = calls.values().stream()
                    .mapToLong(call -> call.deadlineNanos - now)
                    .reduce(backoffNanos(now - backoffBeganNanos, round != null), Math::min);
            nextTick = schedule(this::tick, delayNanos);
        }
    }

    /** A round backs off slowly, since its last steps must fit in a quarter of its timeout. */
    static long backoffNanos(long elapsedNanos, boolean runsRound) {
        return Math.max(MIN_TICK_NANOS, Math.min(MAX_TICK_NANOS, runsRound ? elapsedNanos / 16 : elapsedNanos));
    }

    private void tick() {
        nextTick = null;
        long now = System.nanoTime();
        calls.forEach((id, call) -> retry(id, call, now));
        if (round != null) {
            lead(now);
        }
        admit();
        if (replica.expire(now) || QUEUE.contains(this) || !calls.isEmpty()) {
            keepTicking();
        }
    }

    private void retry(long id, Call call, long now) {
        Optional<NodeId> leader = node.leader().map(LeaderHint::id);
        boolean isSilent = now - call.heardNanos > 2 * Round.SILENCE_NANOS;
        if (!isSilent && now - call.deadlineNanos < 0) {
            leader.ifPresent(to -> send(new VerifyMessage(
                    Kind.CALL, node.id(), to, id, call.deadlineNanos - now, "", VerifyMessage.NO_DATA)));
        } else if (leader.isEmpty()) {
            fail(id, "a verification needs a leader: " + node.whyNotReady());
        } else if (isSilent) {
            fail(
                    id,
                    "the leader, " + leader.get()
                            + ", does not respond to verifications; upgrade it if it runs an earlier version of Balsa");
        } else {
            fail(id, "the verification did not finish in time; retry with a longer timeout");
        }
    }

    private void fail(long id, String reason) {
        Optional.ofNullable(calls.remove(id))
                .ifPresent(call -> call.result.completeExceptionally(new NotAppliedException(reason)));
    }

    private void handle(VerifyMessage message) {
        long now = System.nanoTime();
        long id = message.id();
        switch (message.kind()) {
            case CALL -> accept(message, now);
            case ACCEPTED -> Optional.ofNullable(calls.get(id)).ifPresent(call -> call.heardNanos = now);
            case RESULT ->
                VerifyRequests.decode(message.data()).ifPresent(result -> Optional.ofNullable(calls.remove(id))
                        .ifPresent(call -> call.result.complete(result)));
            case REJECTED -> fail(id, message.text());
            case PREPARE ->
                send(halted.isDone() ? message.reply(Kind.NO_DIGEST, "it has halted") : replica.prepare(message));
            case POLL -> send(replica.poll(message));
            case RECORD ->
                VerifyRequests.decode(message.data()).ifPresent(result -> {
                    if (replica.record(id, node.id(), result)) {
                        send(message.reply(Kind.RECORDED, ""));
                    }
                });
            default -> {
                if (round != null) {
                    round.received(message, now);
                }
            }
        }
        keepTicking();
    }

    private boolean isLeader() {
        return node.leader().filter(leader -> leader.id().equals(node.id())).isPresent();
    }

    private void accept(VerifyMessage call, long now) {
        if (responses.containsKey(call.id())) {
            send(responses.get(call.id()));
        } else if (isLeader()) {
            if (callers.containsKey(call.id())) {
                calledNanos = now;
            } else {
                waiting.put(call.id(), new Waiter(call.from(), now + call.number(), now));
                admit();
            }
            send(call.reply(Kind.ACCEPTED, ""));
        }
    }

    /** Lets the waiting calls join a round, and starts one if it is this group's turn. */
    private void admit() {
        long now = System.nanoTime();
        waiting.values()
                .removeIf(call -> !isLeader()
                        || now - call.deadlineNanos() >= 0
                        || now - call.heardNanos() > Round.SILENCE_NANOS);
        if (round == null && waiting.isEmpty()) {
            endTurn();
        } else if (round == null) {
            QUEUE.add(this);
            if (firstOfHost().anyMatch(this::equals)) {
                long id = new SecureRandom().nextLong();
                byte[] marker = markers.create(id);
                appended = new CompletableFuture<>();
                round = new Round(
                        id,
                        node.id(),
                        node.members(),
                        marker,
                        this::send,
                        () -> appended = markers.append(marker),
                        now);
                resetBackoff();
            }
        }
        waiting.forEach((id, call) -> {
            if (round != null && round.join(call.deadlineNanos())) {
                callers.put(id, call.member());
                calledNanos = now;
            }
        });
        waiting.keySet().removeAll(callers.keySet());
    }

    /** The groups of this host whose turn it is. The groups of a host share its messages. */
    private Stream<Verifier> firstOfHost() {
        return QUEUE.stream().filter(other -> other.messages.equals(messages)).limit(MAX_ROUNDS_PER_HOST);
    }

    private void endTurn() {
        round = null;
        callers.clear();
        if (QUEUE.remove(this)) {
            firstOfHost().forEach(next -> next.execute(next::admit));
        }
    }

    private void lead(long now) {
        ClientResponse response = appended.getNow(null);
        if (response instanceof ClientResponse.Invalid invalid) {
            finish(Kind.REJECTED, invalid.reason(), VerifyMessage.NO_DATA);
            return;
        }
        // A leader that learns that it differs may hand over, and must still tell the others.
        boolean isWanted = round.hasResult() || (isLeader() && now - calledNanos < Round.SILENCE_NANOS);
        if (isWanted && (response == null || response instanceof ClientResponse.Applied)) {
            round.tick(now).ifPresent(result -> finish(Kind.RESULT, "", result));
        } else {
            endTurn();
        }
    }

    private void finish(Kind kind, String text, byte[] data) {
        responses.clear();
        callers.forEach(
                (id, member) -> responses.put(id, new VerifyMessage(kind, node.id(), member, id, 0, text, data)));
        responses.values().forEach(this::send);
        endTurn();
    }

    private boolean send(VerifyMessage message) {
        NodeId to = message.to();
        if (to.equals(node.id())) {
            execute(() -> handle(message));
            return true;
        }
        byte[] bytes = message.encode();
        // A host of many groups is connected under the name of its replicas.
        return messages.send(topic, to, bytes)
                || (to.isOnNewDisk() && messages.send(topic, NodeId.of(to.name()), bytes));
    }

    private final class Inbox implements MemberMessages.Receiver {
        @Override
        public void received(NodeId from, byte[] bytes) {
            VerifyMessage.decode(bytes)
                    .filter(message -> message.to().equals(node.id())
                            && message.from().name().equals(from.name()))
                    .ifPresent(message -> execute(() -> handle(message)));
        }

        @Override
        public void connected(NodeId to) {}

        @Override
        public void disconnected(NodeId to) {}
    }

    @Override
    public void close() {
        messages.end(topic);
        synchronized (this) {
            isClosed = true;
        }
        // A node that was never verified starts no thread.
        if (wasUsed) {
            LOOP.execute(this::endTurn);
        }
        calls.keySet().forEach(id -> fail(id, CLOSED));
        replica.close();
    }
}
