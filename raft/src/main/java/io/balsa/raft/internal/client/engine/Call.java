package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.CallTracing;
import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.CallTrace;
import io.balsa.raft.internal.client.FailureCode;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.RequestTrace;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One call of a client: attempts at one server after another, a backoff after all servers have been tried, and exactly one result. It knows
 * whether any attempt may have had an effect. {@link TimedCall} has its timeouts, and {@link ChargedCall} its limits.
 * Owned by the loop once it is submitted.
 *
 * @param <T> the type of the result
 */
public abstract class Call<T> extends ChargedCall {
    private static final Runnable NOTHING = Call::doNothing;

    // Of CallList.
    long number;
    Call<?> previous;
    Call<?> next;

    private final String subject;
    private final CallFuture<T> future = new CallFuture<>(this);

    private boolean completesInLoop;

    /** Null for most calls, which are not traced. */
    private CallTrace trace;

    /** Null until the first attempt fails. */
    private FailedAttempts failures;

    private int attempt;

    /** Null between attempts. Read by any thread. */
    private volatile String inFlightTo;

    /** Takes back the request of the last attempt. If it was never sent, {@link #responded} learns that before this returns. */
    private Runnable takeBack = NOTHING;

    /** The number of attempts that may have had an effect. */
    private int doubts;

    /** Whether a server has sent it to the leader, as a diverged one does even with a read that needs none. */
    private boolean wasRedirected;

    /** Cancels a backoff that the next leader may end early; null during all others, and outside of one. */
    private Runnable cancelBackoff;

    /** Follows news of a leader that came amid a round of attempts, in place of the next backoff; null if none came. */
    private Runnable followNews;

    /** The leader that has rejected this call because it hands over; null if none has. */
    private String handingOver;

    private boolean isLastAttempt;
    private boolean ended;
    private T result;
    private RequestException failure;

    /**
     * @param kind decides whose limit the call counts for
     * @param subject the name of the request in messages, such as "the command" or "the read"
     */
    Call(Dispatcher dispatcher, CallRoom.Kind kind, String subject, long bytes, long timeoutNanos) {
        this(dispatcher, kind, subject, bytes, dispatcher.nanoTime(), timeoutNanos);
    }

    /** @param startNanos the start of its timeout */
    Call(Dispatcher dispatcher, CallRoom.Kind kind, String subject, long bytes, long startNanos, long timeoutNanos) {
        super(dispatcher, kind, bytes, startNanos, timeoutNanos);
        this.subject = subject;
    }

    private static void doNothing() {}

    /** The request for the next attempt. */
    abstract ClientRequest request(long remainingNanos);

    /** The result of this call if the response is a success; otherwise empty. */
    abstract Optional<T> success(ClientResponse response);

    /** The servers to try, best first. */
    List<String> candidates() {
        return needsLeader()
                ? dispatcher.endpoints().candidates(true)
                : dispatcher.endpoints().candidatesForAnyRead(dispatcher.nanoTime());
    }

    /** A server to try before the leader; null for none. Its silence says nothing about its use for other calls. */
    String shortcut() {
        return null;
    }

    /** The leadership whose member gets all attempts; null if any server may. */
    LeadershipBinding binding() {
        return null;
    }

    /** Called when a call that can't be retried has had no response for the timeout of an attempt. */
    void onSilence() {}

    /** Whether the call has a shortcut that has not failed or timed out. */
    final boolean isOnShortcut() {
        return failures == null && shortcut() != null;
    }

    /** Whether the request should go to the leader. */
    boolean needsLeader() {
        return hasEffect();
    }

    /**
     * Whether a success shows that the server is the leader. A follower can serve a read after it has asked its leader, and after a request
     * of an administrator another server may lead.
     */
    boolean provesLeader() {
        return false;
    }

    /** Whether it is a keep-alive, a renewal or a release. */
    boolean isUpkeep() {
        return kind() == CallRoom.Kind.UPKEEP;
    }

    /** Whether an attempt without a response may have had an effect. */
    private boolean hasEffect() {
        return kind() == CallRoom.Kind.UPKEEP || kind() == CallRoom.Kind.COMMAND;
    }

    /** Whether the call may be sent again although an earlier attempt may have had its effect. Asked only when the attempt is given up. */
    boolean isRepeatable() {
        return false;
    }

    /** Whether the call fails once each server was tried, instead of backing off. */
    boolean hasOneRound() {
        return false;
    }

    /** What a response means for this call. */
    ClientResponse interpret(String address, ClientResponse response) {
        return response;
    }

    /** The failure of this call after a response that rules out a retry; otherwise empty. */
    Optional<RequestException> rejectionOf(ClientResponse response) {
        return FailedAttempts.rejectionOf(subject, response);
    }

    /**
     * Called after a failed attempt. If true, the call does not retry by itself, and waits until it is {@linkplain #resume resumed}.
     *
     * @param notLeader the server of the attempt if it does not lead or is gone; empty if it is busy or slow
     */
    boolean waitsForItsTurn(Optional<String> notLeader) {
        return false;
    }

    /** Called when an attempt has gone directly to the server that the client believes to lead. */
    void sentToLeader(String address) {}

    /** The backoff before the next attempt; 0 for none. */
    long backoffNanos(int retries) {
        return dispatcher.retryDelays().delayNanos(retries, dispatcher.nanoTime());
    }

    /** Called before an attempt. If true, a queue has taken the call, and decides when to {@link #attemptNow}. */
    boolean queuesAt(String address) {
        return false;
    }

    /** What to do after the backoff from a busy server. It may end the call instead. */
    Runnable retryAfter(String address, ClientResponse.Busy rejection) {
        return () -> attempt(address);
    }

    /** Sends an attempt that is neither forwarded nor part of a run. */
    CompletableFuture<ClientResponse> submitTo(RaftService service, ClientRequest request) {
        return service.submit(request);
    }

    /** Called with the future of each attempt that is not part of a run. */
    void sent(CompletableFuture<ClientResponse> response) {}

    /** Called once when the call has ended. */
    void ended() {}

    final CompletableFuture<T> future() {
        return future;
    }

    /** For a call whose continuations use the state of the loop. */
    final void completeInLoop() {
        completesInLoop = true;
    }

    /** Called on the thread of the caller, whose span it continues. */
    final void traceIfWanted(CallTracing tracing) {
        if (tracing.isWanted() && tracing.here() instanceof CallTrace.Parent parent) {
            trace = parent.begin(request(timeoutNanos));
        }
    }

    /** The trace for the requests of this call. */
    final RequestTrace trace() {
        return trace == null ? RequestTrace.NONE : trace;
    }

    @Override
    final boolean hasEnded() {
        return ended;
    }

    @Override
    final boolean isInFlight() {
        return inFlightTo != null;
    }

    /** Whether an attempt that is over may have had an effect. */
    final boolean isInDoubt() {
        return doubts > 0;
    }

    /** The server that has the call now. May be called from any thread. */
    final Optional<String> server() {
        return Optional.ofNullable(inFlightTo);
    }

    /** What the servers have said so far; null if no attempt has failed. */
    FailedAttempts reasons() {
        return failures;
    }

    /** Whether the last response said that a server has too many requests. */
    final boolean isBusy() {
        return reasons() != null && reasons().isBusy();
    }

    /** Notes a rejection that the server has sent for another call, and that explains why this one waits. */
    final void noteRejection(String address, ClientResponse.Busy rejection) {
        failures().remember(address, rejection);
    }

    // ---- attempts --------------------------------------------------------------------------------------------------

    final void start() {
        if (ended) {
            return;
        }
        if (binding() != null) {
            attempt(binding().address);
        } else if (isOnShortcut()) {
            attempt(shortcut());
        } else if (kind() != CallRoom.Kind.COMMAND
                || !needsLeader()
                || !dispatcher.route().defers(this)) {
            attemptLeader();
        }
    }

    /** Sends a call that has waited for its turn. An attempt from before the wait is replaced if that is safe. */
    final void resume() {
        if (isInFlight() && isRepeatable()) {
            giveUpAttempt();
        }
        if (failures != null) {
            failures.beginRound();
        }
        start();
    }

    /** Tries the server that leads or forwards, or else any. */
    final void attemptLeader() {
        String leader =
                needsLeader() || wasRedirected ? dispatcher.endpoints().leader().orElse(null) : null;
        if (leader == null) {
            attemptNext();
        } else {
            attempt(leader);
        }
    }

    /** Tries the best server that has not failed in this round. If all have, backs off before the next round. */
    private void attemptNext() {
        for (String candidate : candidates()) {
            if (failures == null || !failures.hasTriedInThisRound(candidate)) {
                attempt(candidate);
                return;
            }
        }
        if (hasOneRound()) {
            endUnserved("no server could serve it");
        } else {
            backOff(this::attemptNext, true);
        }
    }

    /** @param lacksLeader whether the next leader ends the backoff; that after a busy server always lasts */
    private void backOff(Runnable retry, boolean lacksLeader) {
        if (ended) {
            return;
        }
        long delayNanos = backoffNanos(failures().pause());
        if (delayNanos == 0) {
            retry.run();
        } else if (lacksLeader && followNews != null) {
            Runnable follow = followNews;
            followNews = null;
            follow.run();
        } else if (lacksLeader) {
            cancelBackoff = dispatcher.loop().schedule(delayNanos, () -> {
                cancelBackoff = null;
                retry.run();
            });
            dispatcher.leaderNews().subscribe();
        } else {
            dispatcher.loop().schedule(delayNanos, retry);
        }
    }

    final void attempt(String address) {
        if (!ended && !isInFlight() && !queuesAt(address)) {
            attemptNow(address);
        }
    }

    final void attemptNow(String address) {
        if (ended || isLastAttempt || isInFlight()) {
            return;
        }
        long remainingNanos = startAttemptClock();
        if (remainingNanos <= 0 && !outlastsTimeout()) {
            return; // The timeout is due and ends the call.
        }
        if (future.isDone()) {
            end(null, new NotAppliedException(subject + " was cancelled"));
            return;
        }
        int current = ++attempt;
        inFlightTo = address;
        takeBack = NOTHING;
        countRequest();
        if (trace != null) {
            trace.sentTo(address);
        }
        RaftService service;
        try {
            service = binding() == null ? dispatcher.endpoints().service(address) : binding().service;
        } catch (RuntimeException noService) {
            responded(current, address, new ClientResponse.Unavailable(String.valueOf(noService.getMessage())));
            return;
        }
        sentOver(service);
        send(current, address, service, request(remainingNanos));
    }

    private void send(int current, String address, RaftService service, ClientRequest request) {
        LeaderRoute route = dispatcher.route();
        boolean isForwarded = route.forwards(this, request);
        if (request instanceof ClientRequest.Propose command && !isForwarded) {
            takeBack = dispatcher.runTo(address, service).add(this, current, command);
            if (address.equals(dispatcher.leaderAddress().orElse(null))) {
                sentToLeader(address);
            }
            return;
        }

        CompletableFuture<ClientResponse> response =
                isForwarded ? route.forward(address, service, request) : submitTo(service, request);
        if (hasEffect()) {
            takeBack = () -> service.takeBack(response);
        }
        sent(response);
        Loop loop = dispatcher.loop();
        loop.follow(
                response,
                (answer, thrown) -> loop.run(() -> {
                    ClientResponse known = thrown == null ? answer : new ClientResponse.Unknown("no answer: " + thrown);
                    if (isForwarded) {
                        route.responded(known);
                        dispatcher.leaderNews().noteForwarded(address, known);
                    }
                    responded(current, address, known);
                }));
    }

    /** Gives up the current attempt. It counts as one that may have had an effect, unless its request was never sent. */
    private void giveUpAttempt() {
        endAttempt();
        doubt();
        takeBack.run();
    }

    /** Takes back the current attempt if its request still waits for a connection. Its response then comes at once. */
    final void takeBackIfUnsent() {
        takeBack.run();
    }

    private void endAttempt() {
        failures().addToRound(inFlightTo);
        inFlightTo = null;
    }

    /** Notes that the last attempt may have had an effect. */
    private void doubt() {
        doubts += hasEffect() ? 1 : 0;
    }

    private FailedAttempts failures() {
        if (failures == null) {
            failures = new FailedAttempts();
        }
        return failures;
    }

    // ---- responses -------------------------------------------------------------------------------------------------

    /** Takes the one response to an attempt. */
    final void responded(int which, String address, ClientResponse response) {
        countResponse();
        Endpoints endpoints = dispatcher.endpoints();
        endpoints.heard(address);
        ClientResponse meaning = ended ? response : interpret(address, response);
        // The connection itself reports the other two, without an answer of the server.
        if (!(meaning instanceof ClientResponse.Unknown || meaning instanceof ClientResponse.Unavailable)) {
            endpoints.answered(address);
        }
        Optional<T> success = success(meaning);
        if (success.isPresent()) {
            dispatcher.retryDelays().served();
            // A late response to an attempt that was given up is a success too.
            if (provesLeader()) {
                endpoints.provedLeader(address);
            } else if (needsLeader()) {
                endpoints.perhapsLeader(address);
            }
            // A status may be the response of another cluster to a probe.
            if (!(this instanceof StatusCall)) {
                dispatcher.servedBy(address);
            }
            end(success.get(), null);
        } else if (!ended) {
            // A probe of the leader's address fails all the time behind a load balancer.
            if (response instanceof ClientResponse.Unavailable && !(this instanceof StatusCall)) {
                dispatcher.foundUnavailable();
            }
            if (response instanceof ClientResponse.NoRoom && provesLeader()) {
                // Only a leader finds the state full.
                endpoints.provedLeader(address);
            }
            attemptFailed(which, address, meaning);
        }
    }

    private void attemptFailed(int which, String address, ClientResponse response) {
        if (trace != null) {
            trace.failedAt(address, FailedAttempts.describe(response));
        }
        boolean isCertain = FailedAttempts.isCertainlyNotApplied(response);
        if (which != attempt || !isInFlight()) {
            // The attempt was given up. If it certainly had no effect, it no longer counts as uncertain.
            if (isCertain) {
                doubts -= hasEffect() ? 1 : 0;
                failures().rememberLate(address, response);
            }
            if (hasEffect() && doubts == 0 && !isInFlight()) {
                // As final as a timely rejection. A retry would wait behind all that has delayed this response.
                FailedAttempts.rejectionOf(subject, response)
                        .ifPresent(rejection -> rejected(FailedAttempts.describe(response), rejection));
            }
            return;
        }
        noteProgress();
        boolean wasReplaced = wasConnectionReplaced();
        endAttempt();
        failures.remember(address, response);
        handingOver = NextLeader.isHandingOver(response) ? address : handingOver;
        dispatcher.leaderNews().note(address, response);
        if (!isCertain) {
            doubt();
        }
        Optional<RequestException> rejection = rejectionOf(response);
        if (rejection.isPresent()) {
            rejected(FailedAttempts.describe(response), rejection.get());
        } else if (!isRepeatable() && (doubts > 0 || !hasEffect())) {
            endUnserved("it can't be tried again");
        } else if (!waitsForItsTurn(isOverload(response) ? Optional.empty() : Optional.of(address))) {
            retry(address, response, wasReplaced);
        }
    }

    private static boolean isOverload(ClientResponse response) {
        return response instanceof ClientResponse.Busy && !NextLeader.isHandingOver(response);
    }

    private void retry(String address, ClientResponse response, boolean wasReplaced) {
        if (binding() != null) {
            backOff(() -> attempt(address), false);
        } else if (response instanceof ClientResponse.NotLeader notLeader) {
            dispatcher.endpoints().notLeader(address);
            redirect(address, notLeader.leader());
        } else if (response instanceof ClientResponse.Busy busy) {
            backOff(retryAfter(address, busy), !isOverload(response));
        } else if (wasReplaced) {
            // The server has just responded on the new connection, while those to the others may be dead too.
            attempt(address);
        } else {
            dispatcher.endpoints().notLeader(address);
            attemptNext();
        }
    }

    private void redirect(String from, Optional<LeaderHint> hint) {
        Endpoints endpoints = dispatcher.endpoints();
        wasRedirected = hint.isPresent();
        if (wasRedirected
                && !needsLeader()
                && endpoints
                        .leader()
                        .filter(known -> !failures.hasTriedInThisRound(known))
                        .isPresent()) {
            attemptLeader();
            return;
        }
        if (hint.isPresent() && endpoints.areAllRemote()) {
            if (!isUpkeep() && dispatcher.route().hasProbablyStopped(hint.get())) {
                // A proxy in front of it could accept the connection, and stay silent.
                failures.addToRound(hint.get().clientAddress());
                attemptNext();
                return;
            } else if (failures.mayForward(from, hint.get(), dispatcher.isOfGroup())) {
                dispatcher.route().follow(from, hint.get(), this);
                return;
            } else if (hint.get().canForward()) {
                attemptNext();
                return;
            }
        }
        String to = hint.map(LeaderHint::clientAddress).orElse("");
        // A hint at a server that has just denied that it leads is worth no more than any other server.
        if (!to.equals(from) && endpoints.mayConnectTo(to) && failures.mayFollowHintTo(to)) {
            endpoints.leader(to);
            attempt(to);
        } else {
            attemptNext();
        }
    }

    // ---- news of a leader ------------------------------------------------------------------------------------------

    /**
     * Ends a wait for a leader.
     *
     * @param news the response of a server to the request for the {@link NextLeader}
     */
    final void wake(String from, ClientResponse news) {
        if (failures == null || ended) {
            return;
        }
        String current = inFlightTo;
        Optional<String> leader = news instanceof ClientResponse.NotLeader notLeader
                ? notLeader.leader().map(LeaderHint::clientAddress)
                : Optional.of(from).filter(any -> news instanceof ClientResponse.Done);
        if (current == null && cancelBackoff != null) {
            cancelBackoff.run();
            cancelBackoff = null;
            follow(from, news);
        } else if (leader.isPresent() && leader.get().equals(current)) {
            // The attempt may have arrived before the election.
            followNews = () -> follow(from, news);
            dispatcher.endpoints().perhapsLeader(current);
            sentToLeader(current);
        } else if (leader.isPresent() && current != null && current.equals(handingOver) && isRepeatable()) {
            handingOver = null;
            giveUpAttempt();
            if (!ended && !waitsForItsTurn(Optional.of(current))) {
                failures.beginRound();
                follow(from, news);
            }
        } else {
            followNews = () -> follow(from, news);
        }
    }

    private void follow(String from, ClientResponse news) {
        if (news instanceof ClientResponse.Done) {
            dispatcher.endpoints().leader(from);
        } else {
            dispatcher.endpoints().notLeader(from);
        }
        if (hasEffect() && needsLeader() && news instanceof ClientResponse.NotLeader notLeader) {
            redirect(from, notLeader.leader());
        } else {
            attemptNext();
        }
    }

    // ---- silence ---------------------------------------------------------------------------------------------------

    /** Whether this call has been waiting for a server since before the given time. */
    final boolean hasWaitedFor(String address, long sinceNanos) {
        return address.equals(inFlightTo) && attemptBeganBy(sinceNanos);
    }

    /** Sends the call to the next leader, because the old one does not respond. */
    void leave(String silent, String successor) {
        if (silent.equals(inFlightTo) && needsLeader() && isRepeatable()) {
            failures().remember(silent, "no answer, and " + successor + " leads now");
            giveUpAttempt();
            if (!ended && !waitsForItsTurn(Optional.of(silent))) {
                attempt(successor);
            }
        }
    }

    /** Tries the next server, because this one takes too long. Its process may be stopped. */
    @Override
    final void onAttemptTimeout() {
        if (hasEffect() && !isRepeatable()) {
            takeBackIfUnsent();
            onSilence();
            return;
        }
        String problem = linkProblem();
        String address = inFlightTo;
        boolean wasOnShortcut = isOnShortcut();
        long waitedNanos = attemptTimeoutNanos();
        failures()
                .remember(address, "no answer for " + inWords(waitedNanos) + (problem.isEmpty() ? "" : ": " + problem));
        giveUpAttempt();
        if (!ended && !waitsForItsTurn(Optional.empty())) {
            if (!wasOnShortcut) {
                dispatcher.endpoints().notLeader(address);
                dispatcher.endpoints().silent(address, dispatcher.nanoTime());
            }
            attemptNext();
        }
    }

    /** Whether the call goes on although its timeout is over. */
    boolean outlastsTimeout() {
        return false;
    }

    @Override
    void onTimeout() {
        if (isBusy() && !isInFlight()) {
            endUnserved(reasons().stillBusyAfter(inWords(timeoutNanos)));
            return;
        }
        endUnserved(
                hasUsedAllTransferTime()
                        ? "the link to the server is too slow: data moved for " + inWords(MAX_TRANSFER_NANOS)
                                + ", which is the limit, and no response came; a retry can succeed with less data in flight"
                        : "no " + (needsLeader() ? "leader" : "server") + " answered within " + inWords(timeoutNanos));
    }

    // ---- the end ---------------------------------------------------------------------------------------------------

    /** Called before the call is abandoned together with others. */
    final void forbidAttempts() {
        isLastAttempt = true;
    }

    /** Ends the call before its timeout. It fails with what is known about its attempts. */
    final void abandon(String reason) {
        if (!ended) {
            endUnserved(reason);
        } else if (number != 0) {
            // A failure has interrupted its end.
            finish();
        }
    }

    /** Ends the call before its first attempt, because the client has too many others. */
    final void rejectAtLimit(String limit) {
        String why = "too many calls are under way: " + limit;
        end(null, Dispatcher.because(FailureCode.CALL_LIMIT.attachTo(new NotAppliedException(notApplied(why))), why));
    }

    private String notApplied(String why) {
        return subject + " was not " + (hasEffect() ? "applied" : "served") + ": " + why;
    }

    /** Ends the call before its first attempt, because the request itself is wrong. */
    final void refuse(String reason) {
        end(null, new MalformedRequestException(subject + " was refused: " + reason));
    }

    /** @param rejection the exception of the call, unless an earlier attempt may have been applied */
    void rejected(String reason, RequestException rejection) {
        if (doubts > 0) {
            endUnserved(reason);
        } else {
            end(null, rejection);
        }
    }

    private void endUnserved(String reason) {
        isLastAttempt = true;
        boolean wasInFlight = isInFlight();
        if (wasInFlight) {
            failures().rememberSilence(inFlightTo, linkProblem());
            giveUpAttempt();
        }
        FailedAttempts reasons = reasons();
        String why = reasons == null ? reason : reason + reasons;
        RequestException exception = doubts > 0
                ? new OutcomeUnknownException(subject + " may or may not have been applied: " + why)
                : isBusy() && !wasInFlight
                        ? new BusyException(notApplied(why))
                        : new NotAppliedException(notApplied(why));
        if (reasons != null && reasons.hasMetConnectionLimit()) {
            FailureCode.CONNECTION_LIMIT.attachTo(exception);
        }
        end(null, Dispatcher.because(exception, why));
    }

    private void end(T value, RequestException exception) {
        if (ended) {
            return;
        }
        ended = true;
        result = value;
        failure = exception;
        inFlightTo = null;
        takeBack = NOTHING;
        stopClocks();
        chargeLeftRequests();
        if (trace != null) {
            trace.ended(Optional.ofNullable(exception));
        }
        ended();
        finish();
    }

    /** The call stays listed until its result is passed on, so that a repair can find it. */
    private void finish() {
        deliver(result, failure);
        dispatcher.pending().remove(this);
    }

    /** Passes on the result, or else the failure. */
    void deliver(T value, RequestException exception) {
        Runnable completion = () -> {
            releaseCharge();
            Futures.complete(future, value, exception);
        };
        if (completesInLoop) {
            completion.run();
        } else {
            dispatcher.complete(completion);
        }
    }
}
