package io.balsa.raft.verify;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.logging.Log;
import io.balsa.raft.node.RaftNode;
import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.DaemonThreads;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.port.RaftService;
import io.balsa.raft.port.Responses;
import io.balsa.raft.port.Verification;
import io.balsa.raft.verify.VerifyMessage.Kind;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * Runs the verifications of one member. It passes calls to the leader, which runs one {@link Round} at a time for all of them, and passes the
 * leader's requests to the {@link LocalReplica}. Its state belongs to one thread, which never blocks and exits when it is idle. Thread-safe.
 */
// Tasks catch their failures, and continuations only enqueue tasks or complete futures.
@SuppressWarnings("FutureReturnValueIgnored")
public final class Verifier implements AutoCloseable {
    private static final Log LOG = Log.of(Verifier.class);
    private static final int MAX_CALLS = 16;
    private static final long TICK_MILLIS = 25;
    private static final Duration MAX_TIMEOUT = Duration.ofDays(7);
    private static final String CLOSED = "the node was closed";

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

    private final RaftNode node;
    private final CompletableFuture<Void> halted;
    private final LocalReplica replica;
    private final MemberMessages messages;
    private final String topic;
    private final Markers markers;
    private final ScheduledThreadPoolExecutor loop;
    private final Map<Long, Call> calls = new ConcurrentHashMap<>();

    /** The calls that share the current round, with their members. */
    private final Map<Long, NodeId> callers = new HashMap<>();

    /** The responses to the calls of the last round, so that a retry starts no other. */
    private final Map<Long, VerifyMessage> responses = new HashMap<>();

    /** Null between rounds. */
    private Round round;

    private CompletableFuture<ClientResponse> appended;
    private long calledNanos;
    private boolean isTicking;

    private Verifier(RaftNode node, LocalReplica replica, MemberMessages messages, String group, Markers markers) {
        this.node = node;
        this.halted = node.halted();
        this.replica = replica;
        this.messages = messages;
        this.topic = "verify/" + group;
        this.markers = markers;
        this.loop = new ScheduledThreadPoolExecutor(
                1, DaemonThreads.named("balsa-verify-" + node.id()), new ThreadPoolExecutor.DiscardPolicy());
        loop.setKeepAliveTime(10, TimeUnit.SECONDS);
        loop.allowCoreThreadTimeOut(true);
        loop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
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
        } else if (loop.isShutdown()) {
            return CompletableFuture.failedFuture(new NotAppliedException(CLOSED));
        } else if (calls.size() >= MAX_CALLS) {
            return CompletableFuture.failedFuture(
                    new BusyException(MAX_CALLS + " verifications already wait on this member; retry later"));
        }
        Call call = new Call(timeout.compareTo(MAX_TIMEOUT) < 0 ? timeout : MAX_TIMEOUT);
        calls.put(new SecureRandom().nextLong(), call);
        execute(this::keepTicking);
        return call.result;
    }

    private void execute(Runnable task) {
        schedule(task, 0);
    }

    private void schedule(Runnable task, long delayMillis) {
        loop.schedule(
                () -> {
                    try {
                        task.run();
                    } catch (RuntimeException | Error failure) {
                        round = null;
                        calls.keySet().forEach(id -> fail(id, "the verification failed with " + failure));
                        LOG.warn("node {}: a verification failed", node.id(), failure);
                    }
                },
                delayMillis,
                TimeUnit.MILLISECONDS);
    }

    private void keepTicking() {
        if (!isTicking) {
            schedule(this::tick, TICK_MILLIS);
            isTicking = true;
        }
    }

    private void tick() {
        isTicking = false;
        long now = System.nanoTime();
        calls.forEach((id, call) -> retry(id, call, now));
        if (round != null) {
            lead(now);
        }
        if (replica.expire(now) || round != null || !calls.isEmpty()) {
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
            if (round == null) {
                long id = new SecureRandom().nextLong();
                byte[] marker = markers.create(id);
                callers.clear();
                appended = new CompletableFuture<>();
                round = new Round(
                        id,
                        node.id(),
                        node.members(),
                        marker,
                        this::send,
                        () -> appended = markers.append(marker),
                        now);
            }
            if (callers.containsKey(call.id()) || round.join(now + call.number())) {
                callers.put(call.id(), call.from());
                calledNanos = now;
            }
            send(call.reply(Kind.ACCEPTED, ""));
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
            round = null;
        }
    }

    private void finish(Kind kind, String text, byte[] data) {
        round = null;
        responses.clear();
        callers.forEach(
                (id, member) -> responses.put(id, new VerifyMessage(kind, node.id(), member, id, 0, text, data)));
        responses.values().forEach(this::send);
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
            loop.shutdown();
        }
        calls.keySet().forEach(id -> fail(id, CLOSED));
        replica.close();
    }
}
