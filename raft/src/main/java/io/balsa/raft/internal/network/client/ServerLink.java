package io.balsa.raft.internal.network.client;

import io.balsa.raft.internal.base.heap.CoalescedTask;
import io.balsa.raft.internal.network.client.PendingRequest.Copy;
import io.balsa.raft.internal.network.wire.ClientCodec;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.LinkObserver;
import io.balsa.raft.internal.port.LinkStatus;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Watcher;
import io.balsa.raft.port.ClientResponse;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client's link to one server: its requests, and the connections that carry them. It has no socket, thread or clock of its own, so the
 * simulator runs it too. It connects for the first request, and again for the next request after a failure.
 *
 * <p>It normally has one connection. A second one, the spare, exists only while {@link LinkMonitor} finds the first slow or silent:
 *
 * <ul>
 *   <li><b>Slow:</b> timeouts stand still while data moves, and the spare carries copies of keep-alives and releases.
 *   <li><b>Silent:</b> if the server responds on the spare, the first connection is dead, and the spare replaces it. If it does not, the
 *       server is paused or unreachable, and closing the first connection would only lose the responses that may still come.
 * </ul>
 *
 * <p>A handshake that is overdue releases its requests, but goes on. It probably waits in a queue of the server, where
 * a new one would come last.
 *
 * <p>The methods of {@link RaftService} are thread-safe. Everything else runs on the loop.
 */
public final class ServerLink implements RaftService {
    /** A link that closes when idle does so after this many keep-alives without a request between them. */
    private static final int MAX_IDLE_KEEP_ALIVES = 12;

    /** A connection that nothing can replace is closed when it has been silent for this many keep-alive intervals. */
    private static final int MAX_SILENT_KEEP_ALIVES = 3;

    /** The spare is opened when the link has been slow for this many ticks, and closed when it has been clear for {@link LinkTimes#TICKS}. */
    private static final int SLOW_TICKS = 2;

    /** A standby connection pings after this many keep-alive intervals, well within the idle timeouts of servers. */
    private static final int STANDBY_KEEP_ALIVES = 3;

    private static final String CLOSED = "the connection is closed";
    private static final String CONNECTING = "not connected yet";
    private static final String QUEUED = "it waited behind other requests";

    private final String address;
    private final ServiceConnectionLimits limits;
    private final boolean closesWhenIdle;
    private final LinkLoop loop;
    private final LinkConnection.Factory dialer;
    private final LinkTimes times;

    // Used by any thread.
    private final AtomicLong lastId = new AtomicLong();
    /** Requests on their way to the loop, and whether it has a task to send them. */
    private final Queue<PendingRequest> submitted = new ConcurrentLinkedQueue<>();

    private final CoalescedTask sending = new CoalescedTask(this::executeOrReject, this::sendSubmitted);
    private volatile boolean isClosed;
    /** Why a request can't be sent now. */
    private volatile String whyNotSent = CONNECTING;
    /** The code of {@link #whyNotSent}. A reader that races with a change may get the advice for the other reason. */
    private volatile ClientResponse.Code codeOfNotSent = ClientResponse.Code.OTHER;

    private volatile LinkStatus status = LinkStatus.CLEAR;

    // Used on the loop only.
    private final PendingRequests pending;
    /** The pending requests that wait for a connection or for its window, by their ids. */
    private final Map<Long, PendingRequest> backlog = new LinkedHashMap<>();

    /** Null without a connection, and so is the spare. */
    private Lane main;

    private Lane spare;
    /** A connection whose handshake is overdue, and for which no request waits; null if there is none. */
    private Lane queued;

    private LinkObserver observer = LinkObserver.NONE;
    /** Whether the observer knows of an open connection. */
    private boolean isReportedOpen;
    /** Whether the connection is kept only for a failover. The next request ends that. */
    private boolean isStandby;
    /** Whether a request has come since the client last offered the connection as a standby. */
    private boolean wasUsed;

    private boolean isDenied;
    private long retryNanos;
    private long spareRetryNanos;
    private String spareFailure = "";
    /** The ping on the spare whose response shows that the silent connection is dead; 0 if there is none. */
    private long probe;

    private Runnable cancelTick = () -> {};
    /** False while the next tick is only due for a keep-alive. */
    private boolean isTicking;

    private long lastTickNanos;
    private int slowTicks;
    private int clearTicks;
    private int idleKeepAlives;

    /**
     * @param address of the server, for messages
     * @param closesWhenIdle whether to close the connection after a time without requests
     */
    public ServerLink(
            String address,
            ServiceConnectionLimits limits,
            boolean closesWhenIdle,
            LinkLoop loop,
            LinkConnection.Factory dialer) {
        this.address = address;
        this.limits = limits;
        this.closesWhenIdle = closesWhenIdle;
        this.loop = loop;
        this.dialer = dialer;
        times = new LinkTimes(limits);
        pending = new PendingRequests(loop, () -> loop.nanoTime() - status.transferNanos(), this::timeOut);
        retryNanos = loop.nanoTime();
        spareRetryNanos = retryNanos;
    }

    // ---- any thread ------------------------------------------------------------------------------------------------

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        return submit("", request);
    }

    /** @param group empty unless groups share this link */
    CompletableFuture<ClientResponse> submit(String group, ClientRequest request) {
        Optional<String> malformed = ClientCodec.whyMalformed(request);
        if (malformed.isPresent()) {
            return CompletableFuture.completedFuture(new ClientResponse.Invalid(malformed.get()));
        }
        PendingRequest sent = new PendingRequest(lastId.incrementAndGet(), request, times.timeoutMillis(request));
        sent.setGroup(group);
        if (sent.size() > limits.maxFrameBytes()) {
            return CompletableFuture.completedFuture(new ClientResponse.Invalid("the request has " + sent.size()
                    + " bytes, more than the " + limits.maxFrameBytes() + " that are allowed"));
        }
        if (isClosed) {
            return CompletableFuture.completedFuture(notSent(CLOSED));
        }
        submitted.offer(sent);
        sending.schedule();
        return sent;
    }

    private void executeOrReject(Runnable task) {
        if (!loop.execute(task)) {
            rejectSubmitted("the network threads have ended");
        }
    }

    @Override
    public void takeBack(CompletableFuture<ClientResponse> request) {
        if (request instanceof PendingRequest waiting && waiting.withdraw()) {
            String problem = status.problem();
            waiting.complete(notSent(problem.isEmpty() ? whyNotSent : problem));
            // At once, not when the attempt to connect ends: the client may submit other requests in its place.
            loop.execute(() -> forget(waiting));
        }
    }

    @Override
    public LinkStatus linkStatus() {
        return status;
    }

    @Override
    public void observeLink(LinkObserver newObserver) {
        loop.execute(() -> {
            observer = newObserver;
            isReportedOpen = false;
            reportOpen();
        });
    }

    @Override
    public void keepConnected(boolean asStandby) {
        loop.execute(() -> {
            if (isClosed) {
                return;
            }
            if (main == null && queued == null) {
                isStandby = asStandby;
                dial();
            } else if (!asStandby) {
                isStandby &= isOpen(main);
            } else if (isOpen(main)) {
                offerAsStandby();
            }
        });
    }

    /** Rejects all further requests. {@link #close} must follow. */
    void rejectRequests() {
        isClosed = true;
    }

    private void rejectSubmitted(String reason) {
        sending.rearm();
        for (PendingRequest request = submitted.poll(); request != null; request = submitted.poll()) {
            request.complete(notSent(reason));
        }
    }

    private ClientResponse notSent(String reason) {
        return new ClientResponse.Unavailable(address + ": " + reason, codeOfNotSent);
    }

    // ---- sending ---------------------------------------------------------------------------------------------------

    /** Sends all submitted requests in as few writes as possible. */
    private void sendSubmitted() {
        // Before the queue is read, so that a request that is submitted from now on schedules this task again.
        sending.rearm();
        boolean hasUpkeep = false;
        for (PendingRequest request = submitted.poll(); request != null; request = submitted.poll()) {
            hasUpkeep |= request.isUpkeep();
            accept(request);
        }
        if (isOpen(main)) {
            main.connection.flush();
            if (hasUpkeep) {
                copyUpkeep();
            }
            tickSoon();
        }
    }

    private void accept(PendingRequest request) {
        if (isClosed) {
            request.complete(notSent(CLOSED));
            return;
        }
        if (main == null && loop.nanoTime() - retryNanos < 0) {
            // Without this backoff, each of many requests would cause an attempt to connect.
            request.complete(lost(request, whyNotSent));
            return;
        }
        idleKeepAlives = 0;
        isStandby = false;
        wasUsed = true;
        pending.add(request);
        if (request.watcher() != Watcher.NONE) {
            request.watcher().whenEnded(() -> loop.execute(() -> endWatch(request)));
        }
        if (isOpen(main) && (request.isUpkeep() || (backlog.isEmpty() && main.takesMore()))) {
            write(request);
            return;
        }
        backlog.put(request.id(), request);
        if (main == null) {
            dial();
        }
    }

    private void dial() {
        isDenied = false;
        whyNotSent = whyNotSent.equals(QUEUED) ? CONNECTING : whyNotSent;
        if (queued == null || queued.connection.needsAlternative()) {
            main = new Lane(false);
        } else {
            main = queued;
            queued = null;
        }
    }

    /** Tells the server that it may close the connection, if no request has come since the last offer. */
    private void offerAsStandby() {
        if (!isStandby && !wasUsed && pending.isEmpty()) {
            isStandby = true;
            main.ping(0);
            main.connection.flush();
            tickSoon();
        }
        wasUsed = false;
    }

    private void reportOpen() {
        if (isOpen(main) != isReportedOpen) {
            isReportedOpen = !isReportedOpen;
            if (isReportedOpen) {
                observer.opened();
            } else {
                observer.closed();
            }
        }
    }

    private void write(PendingRequest request) {
        if (request.markSent()) {
            main.send(request);
        } else {
            forget(request);
        }
    }

    /** @param allUpkeep whether to search the whole backlog for upkeep, which never waits for the window */
    private void sendBacklog(boolean allUpkeep) {
        Iterator<PendingRequest> waiting = backlog.values().iterator();
        while (waiting.hasNext() && (allUpkeep || main.takesMore())) {
            PendingRequest request = waiting.next();
            if (main.takesMore() || request.isUpkeep()) {
                waiting.remove();
                write(request);
            }
        }
        main.connection.flush();
    }

    /** Sends waiting keep-alives and releases over the spare too. The state machine recognizes the one that comes second. */
    private void copyUpkeep() {
        if (isOpen(spare) && clearTicks == 0) {
            for (PendingRequest request : pending.toCopy()) {
                request.setCopy(Copy.IN_FLIGHT);
                spare.send(request);
            }
            spare.connection.flush();
        }
    }

    // ---- the end of a request --------------------------------------------------------------------------------------

    private void responded(Lane lane, long id, ClientResponse response) {
        if (id < 0) {
            progressed(pending.find(-id));
            return;
        }
        if (response instanceof ClientResponse.Answer answer && answer.hasMore()) {
            pass(id, answer);
            return;
        }
        boolean isApplied = response instanceof ClientResponse.Applied;
        // The first connection may need a long time to report the same.
        boolean hasLostLeader =
                (response instanceof ClientResponse.NotLeader || response instanceof ClientResponse.Unknown)
                        && lane != main
                        && lane.connection.hasServerOf(main.connection);
        PendingRequest request = lane == main || isApplied || hasLostLeader ? pending.remove(id) : pending.find(id);
        if (request == null) {
            return;
        }
        if (isApplied || (lane == main && !request.mayCopyBeApplied())) {
            request.complete(response);
        } else if (lane == main || hasLostLeader) {
            request.complete(lost(request, "it failed on one connection, but may be applied on another"));
        } else {
            // Behind a load balancer, the spare may lead to another server. So the first connection decides.
            request.setCopy(response instanceof ClientResponse.Unknown ? Copy.IN_DOUBT : Copy.REJECTED);
        }
    }

    /** The server is still executing a request, which is null if it has timed out here. */
    private void progressed(PendingRequest request) {
        if (request != null) {
            pending.restartTimeout(request);
            request.reportProgress();
        }
    }

    /** Passes on an answer after which others follow. */
    private void pass(long id, ClientResponse.Answer answer) {
        PendingRequest request = pending.find(id);
        if (request == null) {
            return;
        }
        if (request.watcher().take(answer)) {
            pending.restartTimeout(request);
        } else {
            endWatch(request);
        }
    }

    private void endWatch(PendingRequest request) {
        if (!forget(request)) {
            return;
        }
        if (request.isSent() && isOpen(main)) {
            main.ping(request.id());
            main.connection.flush();
            tickSoon();
        }
        request.complete(new ClientResponse.ReadTimedOut());
    }

    private boolean forget(PendingRequest request) {
        backlog.remove(request.id());
        return pending.remove(request.id()) != null;
    }

    private void timeOut(PendingRequest request) {
        backlog.remove(request.id());
        String problem = status.problem().isEmpty() ? "" : ": " + status.problem();
        request.complete(
                request.isSent() && request.mayWait() && !request.isChange()
                        ? new ClientResponse.ReadTimedOut()
                        : lost(request, "no answer within " + request.timeoutMillis() + " ms" + problem));
    }

    /** The response to a request that the server will not answer any more. */
    private ClientResponse lost(PendingRequest request, String reason) {
        if (request.isSent() && request.isChange()) {
            return new ClientResponse.Unknown(address + ": " + reason);
        }
        return isDenied ? new ClientResponse.Denied(whyNotSent) : notSent(reason);
    }

    // ---- watching the connection -----------------------------------------------------------------------------------

    private void tickSoon() {
        if (!isTicking) {
            lastTickNanos = loop.nanoTime();
            scheduleTick(times.tickNanos, true);
        }
    }

    private void scheduleTick(long delayNanos, boolean isSoon) {
        cancelTick.run();
        isTicking = isSoon;
        cancelTick = loop.schedule(delayNanos, this::tick);
    }

    private void tick() {
        isTicking = false;
        if (!isOpen(main)) {
            return;
        }
        long now = loop.nanoTime();
        main.monitor.tick(now);
        boolean isSlow = main.monitor.isSlow(!backlog.isEmpty());
        boolean isSilent = main.monitor.isSilent();
        slowTicks = isSlow ? slowTicks + 1 : 0;
        clearTicks = isSlow || isSilent ? 0 : clearTicks + 1;
        probe = isSilent ? probe : 0;
        report(isSlow ? now - lastTickNanos : 0, problem(isSlow, isSilent));
        lastTickNanos = now;

        if (probe != 0 && spare.monitor.hasAnswered(probe)) {
            status = new LinkStatus(status.transferNanos(), status.replacements() + 1, "");
            loseMain("the link dropped the connection, or stalled; a new connection has replaced it");
        } else if (main.monitor.isSilentFor(MAX_SILENT_KEEP_ALIVES * times.keepAliveNanos)) {
            loseMain("the server is silent");
        } else {
            tendSpare(now, isSilent);
            pingIfDue(now);
        }
    }

    private String problem(boolean isSlow, boolean isSilent) {
        if (isSilent) {
            return "the connection is silent"
                    + (spareFailure.isEmpty() ? "" : ", and a new one fails: " + spareFailure);
        }
        spareFailure = "";
        return isSlow ? "the link is slow, and busy with other data" : "";
    }

    private void report(long moreTransferNanos, String problem) {
        if (moreTransferNanos > 0 || !problem.equals(status.problem())) {
            status = new LinkStatus(status.transferNanos() + moreTransferNanos, status.replacements(), problem);
        }
    }

    /**
     * Whether a silent connection is worth the handshake of a spare. A client that observes its links has standby
     * connections, over which it has sent again what it has given up here.
     */
    private boolean isAwaited() {
        return LinkObserver.NONE.equals(observer) ? !pending.isEmpty() : pending.isAnyAwaited();
    }

    private void tendSpare(long now, boolean isSilent) {
        if (spare == null) {
            boolean isNeeded = isSilent
                    ? isAwaited()
                    : slowTicks >= SLOW_TICKS && !pending.toCopy().isEmpty();
            if (isNeeded && now - spareRetryNanos >= 0) {
                spare = new Lane(true);
            }
        } else if (clearTicks >= LinkTimes.TICKS) {
            closeSpare();
        } else if (isOpen(spare)) {
            spare.monitor.tick(now);
            if (spare.monitor.isSilent()) {
                closeSpare();
            } else {
                useSpare(now);
            }
        }
    }

    private void useSpare(long now) {
        copyUpkeep();
        if (probe == 0 && main.monitor.isSilent()) {
            probe = spare.ping(0);
        } else if (spare.monitor.wantsPing() || spare.monitor.nanosSincePing(now) >= times.probeNanos) {
            spare.ping(0);
        }
        spare.connection.flush();
    }

    /** Pings if necessary, and schedules the next tick. An idle link sleeps until its next keep-alive. */
    private void pingIfDue(long now) {
        LinkMonitor monitor = main.monitor;
        boolean isIdle = pending.isEmpty();
        if (isIdle) {
            monitor.allAnswered();
        }
        long interval = isIdle ? times.keepAliveNanos : monitor.probeIntervalNanos(times.probeNanos);
        long untilPing = (isStandby ? STANDBY_KEEP_ALIVES * interval : interval) - monitor.nanosSincePing(now);
        if (untilPing <= 0 && isIdle && closesWhenIdle && idleKeepAlives++ == MAX_IDLE_KEEP_ALIVES) {
            closeSpare();
            loseMain(CLOSED);
            return;
        }
        if (untilPing <= 0 || (!isIdle && monitor.wantsPing())) {
            main.ping(0);
        }
        sendBacklog(false);
        boolean isBusy = monitor.awaitsPong() || spare != null;
        scheduleTick(isBusy ? times.tickNanos : Math.max(1, untilPing), isBusy);
    }

    // ---- the end of a connection -----------------------------------------------------------------------------------

    private void closeSpare() {
        if (spare != null) {
            spare.connection.close();
            spare = null;
            probe = 0;
            pending.inOrder(PendingRequest::isCopyInFlight).forEach(request -> request.setCopy(Copy.IN_DOUBT));
        }
    }

    /** Closes the first connection, and fails its requests. The spare takes its place, with the copies that it carries. */
    private void loseMain(String reason) {
        main.connection.close();
        releaseMain(reason);
    }

    private void closeQueued() {
        if (queued != null) {
            queued.connection.close();
            queued = null;
        }
    }

    private void releaseMain(String reason) {
        main = spare;
        spare = null;
        probe = 0;
        slowTicks = 0;
        report(0, "");
        backlog.clear();
        cancelTick.run();
        isTicking = false;
        for (PendingRequest request : pending.inOrder(request -> true)) {
            if (request.isCopyInFlight()) {
                request.setCopy(Copy.IN_DOUBT);
            } else {
                forget(request);
                request.complete(lost(request, reason));
            }
        }
        if (isOpen(main)) {
            tickSoon();
        }
        reportOpen();
    }

    /** Closes the connections, and completes the requests that still wait. Called on the loop. */
    public void close() {
        isClosed = true;
        closeSpare();
        closeQueued();
        if (main != null) {
            loseMain("the connection was closed by this side");
        }
        pending.cancelTimer();
        rejectSubmitted(CLOSED);
    }

    private static boolean isOpen(Lane lane) {
        return lane != null && lane.monitor != null;
    }

    /** A connection, and what is known about it. Its events are ignored once the link has let go of it. */
    private final class Lane implements LinkConnection.Events {
        private final LinkConnection connection;
        /** Null until the connection is open. */
        private LinkMonitor monitor;

        Lane(boolean isSpare) {
            connection = dialer.dial(this, isSpare);
        }

        /** A request that waits while the connection is silent is certainly not applied, so it can go elsewhere. */
        boolean takesMore() {
            return monitor.isWindowOpen() && !monitor.isSilent();
        }

        void send(PendingRequest request) {
            if (monitor.wantsPingBefore(request.size())) {
                ping(0);
            }
            connection.send(request);
            monitor.sent(request.size());
            if (monitor.isSegmentFull()) {
                ping(0);
            }
        }

        long ping(long endedWatch) {
            if (isStandby) {
                connection.pingAsStandby();
            } else {
                connection.ping(endedWatch);
            }
            return monitor.pinged();
        }

        @Override
        public void opened() {
            monitor = new LinkMonitor(loop, times.tickNanos, times.silenceNanos);
            if (this == queued) {
                // The alternative has not opened, or it would have closed this connection.
                if (main != null) {
                    main.connection.close();
                }
                main = this;
                queued = null;
                isDenied = false;
            }
            if (this == main) {
                closeQueued();
                whyNotSent = QUEUED;
                codeOfNotSent = ClientResponse.Code.OTHER;
                sendBacklog(true);
                tickSoon();
                reportOpen();
            } else if (this == spare) {
                useSpare(loop.nanoTime());
            }
        }

        @Override
        public void overdue(String reason) {
            if (this == main && queued == null) {
                queued = this;
                whyNotSent = reason;
                codeOfNotSent = ClientResponse.Code.OTHER;
                retryNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limits.retryMillis());
                releaseMain(reason);
            } else if (this == spare && !connection.needsAlternative()) {
                spareFailure = reason;
            } else if (this != queued) {
                end(reason, limits.retryMillis(), false);
            }
        }

        @Override
        public boolean isStandby() {
            return isStandby;
        }

        @Override
        public void received(int bytes) {
            monitor.received(bytes);
            if (this == main && monitor.hasBulkMoved()) {
                tickSoon();
            }
        }

        @Override
        public void pong() {
            monitor.pong();
            if (this == main && !backlog.isEmpty()) {
                sendBacklog(false);
            }
        }

        @Override
        public void responded(long id, ClientResponse response) {
            if (this == main || this == spare) {
                ServerLink.this.responded(this, id, response);
            }
            if (this == main && dialer.wantsReconnectAfter(response)) {
                // After the other responses that have arrived, which would otherwise become unknown outcomes.
                loop.execute(() -> failed("the node there reaches no leader; trying another one", 0, false));
            }
        }

        @Override
        public void failed(String reason, long retryMillis, boolean isUserDenied) {
            boolean wasAwaited = monitor == null && (this == main || (this == queued && main == null));
            end(reason, retryMillis, isUserDenied);
            if (wasAwaited) {
                observer.failed(connection.failure(), dialer.hosts());
            }
        }

        private void end(String reason, long retryMillis, boolean isUserDenied) {
            long delayNanos = TimeUnit.MILLISECONDS.toNanos(retryMillis);
            if (this == queued) {
                closeQueued();
            } else if (this == spare) {
                spareFailure = reason;
                spareRetryNanos = loop.nanoTime() + Math.max(delayNanos, times.silenceNanos / 2);
                closeSpare();
            } else if (this == main) {
                if (retryMillis > 0 || monitor == null) {
                    // The server does not want this client now, on any connection.
                    closeSpare();
                    whyNotSent = reason;
                    codeOfNotSent = connection.isServerFull()
                            ? ClientResponse.Code.CONNECTION_LIMIT
                            : ClientResponse.Code.OTHER;
                    isDenied = isUserDenied;
                    retryNanos = loop.nanoTime() + delayNanos;
                }
                loseMain(reason);
            }
        }
    }
}
