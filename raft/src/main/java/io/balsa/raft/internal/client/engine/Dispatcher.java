package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.CallTracing;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.SharedState;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.internal.client.loop.Turns;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * The calls of one client, and what they share. The public methods may be called from any thread, and enqueue; everything else belongs to the
 * {@link Loop}.
 *
 * <p>The commands that one turn of the loop sends to a server leave together, as a {@link CommandRun}. Nothing waits for a run to fill.
 */
public final class Dispatcher {
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Relieves callers of loops that stay busy. It runs no application code, and its threads exit when they are idle. */
    private static final Executor RELIEF = new ApplicationThreads("balsa-client-loop");

    private static volatile Access access;

    /** What this package needs of the public one, whose own methods can't name a type that is not exported. */
    public interface Access {
        RaftClient clientOver(Dispatcher dispatcher);

        Dispatcher dispatcherOf(RaftClient client);

        /** Sets {@link RequestException#reason}. */
        void setReason(RequestException failure, String reason);
    }

    /**
     * The values of {@code RaftClientBuilder}.
     *
     * @param thread the preferred thread of the loop; empty for the one that finds it idle
     */
    public record Settings(
            Timer timer,
            Optional<Executor> thread,
            Executor completions,
            CallTracing tracing,
            long attemptNanos,
            Backoff backoff,
            int maxCalls,
            long maxBytes,
            Random random) {}

    private final Settings settings;
    private final Endpoints endpoints;
    private final Turns turns;
    private final Loop loop;
    private final CallList pending = new CallList();
    private final CallTimeouts timeouts;
    private final RetryDelays retryDelays;
    private final LeaderRoute route;
    private final LeaderWatch leaderWatch;
    private final LeaderNews leaderNews;
    private final RateLimitedReads rateLimitedReads = new RateLimitedReads();
    private final Map<CallRoom.Kind, CallRoom> rooms = new EnumMap<>(CallRoom.Kind.class);

    /**
     * Ended calls with a request that a server has not answered. Without a limit they could pile up at a server that hangs. They
     * take no capacity from the calls in flight, which have moved to another server.
     */
    private final Map<CallRoom.Kind, CallRoom> leftRequests = new EnumMap<>(CallRoom.Kind.class);

    /** The run that is being filled; null if there is none. */
    private CommandRun run;

    /** Null unless the client follows the members. */
    private MemberPoller poller;

    /** Null unless the client is embedded in a node. */
    private volatile OwnNode ownNode;

    private volatile Optional<SharedState> sharedState = Optional.empty();

    /** Whether the servers are members of an application's group, which forward in no version. */
    private volatile boolean isOfGroup;

    private volatile BooleanSupplier isInVoter = () -> false;

    /** Why calls fail; null while the client is open. */
    private volatile String whyClosed;

    public Dispatcher(Endpoints endpoints, Settings settings) {
        this.settings = settings;
        this.endpoints = endpoints;
        Executor thread = settings.thread().orElse(Runnable::run);
        turns = new Turns(thread, settings.thread().orElse(RELIEF), settings.timer(), this::sendRuns);
        loop = new Loop(turns, settings.timer()::schedule);
        timeouts = new CallTimeouts(this);
        retryDelays = new RetryDelays(settings.backoff(), settings.random());
        route = new LeaderRoute(this);
        leaderWatch = new LeaderWatch(this);
        leaderNews = new LeaderNews(this, leaderWatch);
        for (CallRoom.Kind kind : CallRoom.Kind.values()) {
            rooms.put(kind, new CallRoom(settings.maxCalls(), settings.maxBytes()));
            leftRequests.put(kind, new CallRoom(settings.maxCalls(), settings.maxBytes()));
        }
        turns.repairs().add(this::repair);
    }

    /** Called once by {@link RaftClient}. */
    public static void install(Access installed) {
        access = installed;
    }

    /** Creates the front of this dispatcher. */
    public RaftClient newClient() {
        try {
            MethodHandles.lookup().ensureInitialized(RaftClient.class);
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
        return access.clientOver(this);
    }

    static RequestException because(RequestException failure, String reason) {
        access.setReason(failure, reason);
        return failure;
    }

    /** The inside of a client. */
    public static Dispatcher of(RaftClient client) {
        return access.dispatcherOf(client);
    }

    /** The loop of this client, which its sessions share. */
    public Loop loop() {
        return loop;
    }

    // ---- any thread ------------------------------------------------------------------------------------------------

    /** Tells a new client that the server at this address runs in its process. */
    public void embedIn(String address, Optional<SharedState> state) {
        ownNode = new OwnNode(address);
        sharedState = state;
    }

    /** Tells a new client how to find out whether the server in its process is a voter. */
    public void askForVoter(BooleanSupplier isVoter) {
        isInVoter = isVoter;
    }

    /** Whether the client is embedded in a voter, which may become the leader. */
    public boolean isInVoter() {
        return isInVoter.getAsBoolean();
    }

    /** Tells a new client that its servers are members of an application's group. */
    public void setOfGroup() {
        isOfGroup = true;
    }

    boolean isOfGroup() {
        return isOfGroup;
    }

    /** Lets a new client learn the members' addresses. Its connector must return a new service for each call. */
    public void followMembers(MemberPoller.Servers servers) {
        loop.run(() -> {
            poller = new MemberPoller(this, servers, settings.random());
            poller.reset();
        });
    }

    /** The state of the client's own node, if callers may read it directly. */
    public Optional<SharedState> sharedState() {
        return sharedState;
    }

    /**
     * Asks a part of the servers that needs no leader. The client tries each known server once, in their order, and
     * begins with the last one that served such a request.
     *
     * @param isIdempotent whether a change may go to the next server although this one may have made it
     * @param interpreter maps each response to what it means: to {@link ClientResponse.Unavailable} if the next server
     *     shall be tried. Called on a thread of the network, so it must not block
     */
    public CompletableFuture<ClientResponse.Answer> askAny(
            ClientRequest.ForPart request,
            boolean isIdempotent,
            Duration timeout,
            UnaryOperator<ClientResponse> interpreter) {
        return submit(new PartCall(this, request, isIdempotent, Durations.toNanos(timeout), interpreter));
    }

    /** Starts a call of a direct user, within the limits of its kind. */
    public <T> CompletableFuture<T> submit(Call<T> call) {
        return submit(call, rooms.get(call.kind()));
    }

    /** Starts a call within the given limit. */
    <T> CompletableFuture<T> submit(Call<T> call, CallRoom room) {
        boolean fits = call.charge(room);
        Optional<String> limit =
                fits ? leftRequests.get(call.kind()).limitFor(call.bytes()) : Optional.of(room.limitMet());
        if (limit.isEmpty() || whyClosed != null) {
            return submitUncharged(call);
        }
        // On the caller's thread, since no other one knows the call, and the queue of the loop must stay bounded.
        call.traceIfWanted(settings.tracing());
        if (room.canEverHold(call.bytes())) {
            call.rejectAtLimit(limit.get());
        } else {
            call.refuse(call.bytes() + " bytes exceed the client's limit for all calls under way; split the request");
        }
        return call.future();
    }

    /** Starts a call that its session has charged to a limit of its own. */
    public <T> CompletableFuture<T> submitUncharged(Call<T> call) {
        call.traceIfWanted(settings.tracing());
        loop.run(() -> {
            if (accept(call)) {
                call.start();
            }
        });
        return call.future();
    }

    /** See {@link RaftClient#giveUp}. */
    public void giveUp(CompletableFuture<?> future, String reason) {
        Call<?> call = CallFuture.callOf(future);
        loop.run(() -> call.abandon(reason));
    }

    /** See {@link RaftClient#serverOf}. */
    public Optional<String> serverOf(CompletableFuture<?> future) {
        return CallFuture.callOf(future).server();
    }

    /** See {@link RaftClient#tryFirstAsLeader}. */
    public void tryFirstAsLeader(String address) {
        loop.run(() -> endpoints.perhapsLeader(address));
    }

    /** See {@link RaftClient#leaderAddress}. */
    public Optional<String> leaderAddress() {
        return endpoints.leader();
    }

    /** See {@link RaftClient#close(String)}. */
    public void close(String reason) {
        if (whyClosed == null) {
            whyClosed = reason;
        }
        CompletableFuture<Runnable> disconnect = loop.call(() -> {
            resetPoller();
            abandonAll(whyClosed);
            return CompletableFuture.completedFuture(endpoints.close());
        });
        // The caller may be the preferred thread, or be about to stop it.
        turns.turn();
        Uninterrupted.await(disconnect, CLOSE_NANOS);
        // Outside the loop if possible, since it waits for the network.
        CompletableFuture<?> unused = disconnect.thenAccept(Runnable::run);
        settings.timer().close();
    }

    // ---- in the loop -----------------------------------------------------------------------------------------------

    /** Starts the timeouts of a call. Returns false if it has ended instead. */
    boolean accept(Call<?> call) {
        if (call.hasEnded()) {
            return false;
        }
        pending.add(call);
        if (whyClosed != null) {
            call.abandon(whyClosed);
            return false;
        }
        call.startClocks();
        if (call.needsLeader()) {
            leaderWatch.begin();
        }
        return true;
    }

    CompletableFuture<NodeStatus> status(String address, Duration timeout) {
        StatusCall call = new StatusCall(this, address, Durations.toNanos(timeout));
        call.completeInLoop();
        return submit(call);
    }

    /** Notes a successful call. */
    void servedBy(String address) {
        leaderNews.served();
        if (poller != null) {
            poller.served(address);
        }
    }

    /** Notes that a call found a server unavailable. */
    void foundUnavailable() {
        if (poller != null) {
            poller.unavailable();
        }
    }

    private void resetPoller() {
        if (poller != null) {
            poller.reset();
        }
    }

    /** The run to which the next command for a server is added. */
    CommandRun runTo(String address, RaftService service) {
        while (run != null && !run.takesMoreFor(address, service)) {
            sendRun();
        }
        if (run == null) {
            run = new CommandRun(this, address, service);
        }
        return run;
    }

    /** Sends the commands that are gathered. A response that comes at once may gather further ones. */
    private void sendRuns() {
        while (run != null) {
            sendRun();
        }
    }

    private void sendRun() {
        CommandRun full = run;
        run = null;
        full.send();
    }

    /** The limit of the calls of a kind. It may be used from any thread. */
    CallRoom room(CallRoom.Kind kind) {
        return rooms.get(kind);
    }

    /** The limit of the requests that ended calls of a kind have left at servers. */
    CallRoom leftRequests(CallRoom.Kind kind) {
        return leftRequests.get(kind);
    }

    /** Runs the completion of a caller's future on the executor of the application. */
    void complete(Runnable completion) {
        try {
            settings.completions().execute(completion);
        } catch (RejectedExecutionException rejected) {
            // A continuation may wait for another call, which needs the loop.
            ApplicationThreads.shared().execute(completion);
        }
    }

    private void abandonAll(String reason) {
        List<Call<?>> calls = pending.copy();
        // Or the end of one command would send the next.
        calls.forEach(Call::forbidAttempts);
        calls.forEach(call -> call.abandon(reason));
    }

    /** Fails all calls, and forgets everything that waits for an event. */
    private void repair(Throwable failure) {
        timeouts.reset();
        leaderWatch.reset();
        leaderNews.reset();
        route.reset();
        resetPoller();
        abandonAll("a task of the client has failed with " + failure);
    }

    /** Why calls fail; null while the client is open. */
    String whyClosed() {
        return whyClosed;
    }

    Endpoints endpoints() {
        return endpoints;
    }

    /** The client's own node if the next linearizable read should try it before the leader; otherwise null. */
    OwnNode ownNodeForRead() {
        OwnNode own = ownNode;
        boolean isFollower =
                own != null && !endpoints.leader().orElse(own.address()).equals(own.address());
        return isFollower && own.takesRead(nanoTime()) ? own : null;
    }

    LeaderRoute route() {
        return route;
    }

    LeaderNews leaderNews() {
        return leaderNews;
    }

    RateLimitedReads rateLimitedReads() {
        return rateLimitedReads;
    }

    CallList pending() {
        return pending;
    }

    CallTimeouts timeouts() {
        return timeouts;
    }

    RetryDelays retryDelays() {
        return retryDelays;
    }

    CallTracing tracing() {
        return settings.tracing();
    }

    /** How long to wait for one server before another is tried. */
    long attemptNanos() {
        return settings.attemptNanos();
    }

    /** The clock of the timeouts. */
    public long nanoTime() {
        return settings.timer().nanoTime();
    }
}
