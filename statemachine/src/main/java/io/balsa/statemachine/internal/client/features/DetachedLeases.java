package io.balsa.statemachine.internal.client.features;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.google.protobuf.ByteString;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.Holders;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.engine.ParkedQuery;
import io.balsa.statemachine.internal.client.engine.SessionOpener;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.LockWire;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.RequestChecks;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.operation.SessionCheck;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.AwaitLock;
import io.balsa.statemachine.internal.proto.CloseSession;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.GetLock;
import io.balsa.statemachine.internal.proto.GetSession;
import io.balsa.statemachine.internal.proto.ListServices;
import io.balsa.statemachine.internal.proto.OpenSession;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.RenewLock;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.SessionState;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionRuntime;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.UnicodeText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Locks and registrations that no process keeps alive by itself. Their client renews them by requests, each through any server.
 *
 * <p>Each lock and each registration has a session of its own at the cluster, whose TTL is that of the lock or registration. No process
 * counts the commands of such a session. So their numbers come from the log: a command has the index after the last entry that its sender
 * has seen. It acknowledges all lower numbers. The command gets a later entry than that, so of two commands that follow each other, the
 * second has the higher number. Each command may be executed again with another number, since that changes nothing. The exceptions are the request
 * for the lock, its release and the end of the session. They have higher numbers, which are never acknowledged.
 */
public final class DetachedLeases {

    private static final long ACQUIRE = Long.MAX_VALUE;

    /** Each release has a number of its own from here on. So only a retry gets the result of an earlier one. */
    private static final long RELEASES = 1L << 62;

    private static final long CLOSE = Long.MAX_VALUE - 2;

    private static final int NONCE_BYTES = 16;

    /** For a session that sends one command. */
    private static final Duration SHORT_TTL = Duration.ofSeconds(15);

    /** How often a command is sent with another number, after other commands of the same session came in between. */
    private static final int MAX_TRIES = 5;

    private final Engine engine;
    private final RaftClient client;
    private final SessionOptions options;
    private final String shownName;
    private final SessionRuntime runtime;
    /** The releases without an answer, also of the others of this client. Compared by identity. */
    private final Set<CompletableFuture<Boolean>> releases;

    /** The answer of a server, and the index of the last entry that it had applied. */
    private record Read(long index, Answer answer) {}

    /** @param shownName the name that the cluster shows with the leases; the others in the options tell the attempts of clients apart */
    public DetachedLeases(Engine engine, RaftClient client, String shownName) {
        this(engine, client, shownName, ConcurrentHashMap.newKeySet());
    }

    private DetachedLeases(
            Engine engine, RaftClient client, String shownName, Set<CompletableFuture<Boolean>> releases) {
        this.engine = engine;
        this.client = client;
        this.options = engine.options();
        this.shownName = shownName;
        this.runtime = engine.runtime();
        this.releases = releases;
    }

    /** See {@link StateClient#shownAs}. */
    public DetachedLeases shownAs(String name) {
        return new DetachedLeases(engine, client, name, releases);
    }

    /** See {@link StateClient#acquireLockAsync}. */
    // The failure of a continuation reaches the future that it completes.
    @SuppressWarnings("FutureReturnValueIgnored")
    public CompletableFuture<Optional<LockGrant>> acquire(LockRequest request, Optional<String> attempt) {
        String what = "acquire lock '" + request.name() + "'";
        Optional<InvalidRequestException> refusal = RequestChecks.command(
                what, command -> command.setAcquireLock(LockWire.acquire(request, Holders.OLDER_DETACHED, 0)));
        if (refusal.isEmpty()) {
            refusal = attempt.flatMap(DetachedLeases::problem)
                    .map(problem -> new InvalidRequestException(what + " was refused: " + problem));
        }
        if (refusal.isPresent()) {
            return failedFuture(refusal.get());
        }
        ByteString nonce = attempt.map(text -> nonceOf("lock", request.name(), millis(request.ttl()), text))
                .orElseGet(() -> ByteString.copyFrom(runtime.nonce(NONCE_BYTES)));
        DetachedAcquisition acquisition =
                new DetachedAcquisition(this, runtime, request, nonce, attempt.isPresent(), options.requestTimeout());
        CompletableFuture<Optional<LockGrant>> external = new CompletableFuture<>();
        external.whenComplete((grant, failure) -> acquisition.cancel());
        acquisition.result().whenComplete((grant, failure) -> runtime.callbacks()
                .execute(() -> {
                    boolean taken = failure == null
                            ? external.complete(grant)
                            : external.completeExceptionally(Failures.unwrap(failure));
                    if (!taken) {
                        acquisition.giveBack();
                    }
                }));
        acquisition.begin();
        return external;
    }

    /** Why a text can't tell the attempts of two clients apart. */
    private static Optional<String> problem(String attempt) {
        return attempt.isEmpty()
                ? Optional.of("the text of the attempt is empty, and other clients could send the same;"
                        + " take a text of your own, such as a UUID")
                : UnicodeText.problem("the attempt", attempt);
    }

    /** See {@link StateClient#renewLockAsync}. */
    public CompletableFuture<Optional<LockGrant>> renew(LockId id) {
        return Holders.isDetached(id)
                ? renew(id, MAX_TRIES)
                : failedFuture(new InvalidRequestException("renew lock '" + id.name() + "' was refused: lease " + id
                        + " belongs to a session, which renews it itself"));
    }

    private CompletableFuture<Optional<LockGrant>> renew(LockId id, int tries) {
        String what = "renew lock '" + id.name() + "'";
        // Before the reads: two renewals that read the same index get the same number, and then the result of the
        // first.
        long sentNanos = runtime.nanoTime();
        GetSession session = GetSession.newBuilder().setSession(id.session()).build();
        GetLock lock = GetLock.newBuilder().setName(id.name()).build();
        return read(ReadConsistency.LINEARIZABLE, 0, query -> query.setGetSession(session), what)
                .thenCompose(first -> {
                    SessionState state = first.answer().getSessionState();
                    if (!state.getOpen()) {
                        return completedFuture(Optional.empty());
                    }
                    // Only the session of such a lock may get a command with such a number. Others count from 1.
                    return read(ReadConsistency.SESSION, first.index(), query -> query.setGetLock(lock), what)
                            .thenCompose(second -> isHeld(id, second.answer(), what)
                                    ? renew(id, Duration.ofMillis(state.getTtlMillis()), second, sentNanos, tries)
                                    : completedFuture(Optional.empty()));
                });
    }

    private static boolean isHeld(LockId id, Answer answer, String what) {
        return LockWire.info(id.name(), answer.getLockState(), what).holders().stream()
                .anyMatch(holder -> holder.id().equals(id));
    }

    private CompletableFuture<Optional<LockGrant>> renew(
            LockId id, Duration ttl, Read seen, long sentNanos, int tries) {
        String what = "renew lock '" + id.name() + "'";
        RenewLock command = RenewLock.newBuilder()
                .setName(id.name())
                .setHolder(id.holder())
                .setToken(id.token())
                .setTtlMillis(Durations.toMillis(ttl))
                .build();
        return send(
                        id.session(),
                        seen.index() + 1,
                        seen.index(),
                        Operation.upkeep(
                                what, builder -> builder.setRenewLock(command).setSessionCheck(Holders.checkOf(id))))
                .thenCompose(outcome -> {
                    Result result = outcome.result();
                    if (wasOvertaken(result) && tries > 1) {
                        return renew(id, tries - 1);
                    }
                    if (result.hasLockGranted()) {
                        return completedFuture(Optional.of(new LockGrant(id, ttl, sentNanos)));
                    }
                    return result.hasNotHolder() || hasExpired(result)
                            ? completedFuture(Optional.empty())
                            : failedFuture(refusal(what, result));
                });
    }

    /** Releases a lock, whichever client holds it. */
    @SuppressWarnings("CollectionUndefinedEquality")
    public CompletableFuture<Boolean> release(LockId id) {
        CompletableFuture<Boolean> release = beginRelease(id);
        releases.add(release);
        return release.whenComplete((released, failure) -> releases.remove(release));
    }

    /** Completed normally when the releases are over that are under way now. They belong to no session whose end would free the locks. */
    public CompletableFuture<Void> released() {
        return CompletableFuture.allOf(releases.toArray(CompletableFuture[]::new))
                .exceptionally(failure -> null);
    }

    private CompletableFuture<Boolean> beginRelease(LockId id) {
        if (!Holders.isDetached(id)) {
            return releaseOfOther(id);
        }
        return release(
                        id,
                        id.session(),
                        Holders.checkOf(id),
                        RELEASES | ByteBuffer.wrap(runtime.nonce(Long.BYTES)).getLong() >>> 2,
                        0)
                // The session of another user takes no command of this one.
                .exceptionallyCompose(failure -> Failures.unwrap(failure) instanceof AccessDeniedException
                        ? releaseOfOther(id)
                        : failedFuture(failure));
    }

    private CompletableFuture<Boolean> releaseOfOther(LockId id) {
        return open(SHORT_TTL, ByteString.copyFrom(runtime.nonce(NONCE_BYTES)))
                .thenCompose(own -> release(id, own.id(), SessionCheck.of(own.nonce()), own.index() + 1, own.index()));
    }

    /** Releases a lock by a session that is then no longer needed. An older cluster needs another command to end it. */
    private CompletableFuture<Boolean> release(LockId id, long session, int check, long number, long acknowledged) {
        String what = "release lock '" + id.name() + "'";
        ReleaseLock.Builder command = ReleaseLock.newBuilder()
                .setName(id.name())
                .setOwnerSession(id.session())
                .setHolder(id.holder())
                .setToken(id.token());
        Function<Boolean, CompletableFuture<Outcome>> release = endsSession ->
                send(session, number, acknowledged, Operation.upkeep(what, builder -> builder.setReleaseLock(
                                command.setEndsSession(endsSession))
                        .setSessionCheck(check)));
        return release.apply(true)
                .exceptionallyCompose(failure -> isTooNew(failure)
                        ? release.apply(false).thenApply(outcome -> {
                            if (outcome.result().hasLockReleased() || session != id.session()) {
                                CompletableFuture<?> unused = close(session, check);
                            }
                            return outcome;
                        })
                        : failedFuture(failure))
                .thenApply(outcome -> {
                    boolean isReleased = outcome.result().hasLockReleased();
                    if (!isReleased && !outcome.result().hasNotHolder() && !hasExpired(outcome.result())) {
                        throw refusal(what, outcome.result());
                    }
                    return isReleased;
                });
    }

    /** See {@link StateClient#registerServiceAsync}. */
    public CompletableFuture<Long> register(ServiceInstance instance, Duration ttl) {
        String what = "register service '" + instance.name() + "/" + instance.id() + "'";
        io.balsa.statemachine.internal.proto.ServiceInstance wanted = Wire.toProto(instance);
        Operation operation = new Operation(
                what,
                builder ->
                        builder.setRegisterService(RegisterService.newBuilder().setInstance(wanted)));
        Optional<InvalidRequestException> refusal = operation.refusal();
        if (refusal.isPresent()) {
            return failedFuture(refusal.get());
        }
        Optional<RequestException> rejection = InstanceAdmission.rejection(engine, instance);
        if (rejection.isEmpty()) {
            return register(operation, wanted, ttl, MAX_TRIES);
        }
        // Each heartbeat is a registration, so a rejection would drop a running instance.
        return isListed(wanted, what)
                .thenCompose(isListed ->
                        isListed ? register(operation, wanted, ttl, MAX_TRIES) : failedFuture(rejection.get()));
    }

    /** Whether the cluster has this instance with the same address and metadata. */
    private CompletableFuture<Boolean> isListed(
            io.balsa.statemachine.internal.proto.ServiceInstance wanted, String what) {
        ListServices list = ListServices.newBuilder()
                .setName(wanted.getName())
                .setOnlyId(wanted.getId())
                .build();
        return engine.read(ReadConsistency.LINEARIZABLE, query -> query.setListServices(list), what)
                .thenApply(answer -> answer.getServiceList().getServicesList().stream()
                        .map(io.balsa.statemachine.internal.proto.RegisteredService::getInstance)
                        .anyMatch(listed -> listed.getId().equals(wanted.getId())
                                && listed.getAddress().equals(wanted.getAddress())
                                && listed.getMetadataMap().equals(wanted.getMetadataMap())));
    }

    /** Opens the session of the instance or renews it. Then it registers the instance, unless the session has done so before. */
    private CompletableFuture<Long> register(
            Operation operation, io.balsa.statemachine.internal.proto.ServiceInstance wanted, Duration ttl, int tries) {
        return open(ttl, nonceOf("service", wanted.getName(), millis(ttl), wanted.getId()))
                .thenCompose(opened -> registration(wanted, opened, operation.what())
                        .thenCompose(known -> known.isPresent()
                                ? completedFuture(known.get())
                                : register(operation, wanted, ttl, opened, tries)));
    }

    private CompletableFuture<Long> register(
            Operation operation,
            io.balsa.statemachine.internal.proto.ServiceInstance wanted,
            Duration ttl,
            SessionOpener.Opened opened,
            int tries) {
        Operation checked = new Operation(
                operation.what(),
                builder -> operation.fill().accept(builder.setSessionCheck(SessionCheck.of(opened.nonce()))));
        return send(opened.id(), opened.index() + 1, opened.index(), checked).thenCompose(outcome -> {
            Result result = outcome.result();
            if ((wasOvertaken(result) || hasExpired(result)) && tries > 1) {
                return register(operation, wanted, ttl, tries - 1);
            }
            return result.hasServiceRegistered()
                    ? completedFuture(result.getServiceRegistered().getRegistrationIndex())
                    : failedFuture(refusal(operation.what(), result));
        });
    }

    /** The registration of the instance. Empty if this session has not registered it, or has done so with other properties. */
    private CompletableFuture<Optional<Long>> registration(
            io.balsa.statemachine.internal.proto.ServiceInstance wanted, SessionOpener.Opened opened, String what) {
        if (isNew(opened)) {
            return completedFuture(Optional.empty());
        }
        ListServices list = ListServices.newBuilder()
                .setName(wanted.getName())
                .setOnlyId(wanted.getId())
                .setInParts(true)
                .build();
        return read(ReadConsistency.SESSION, opened.index(), query -> query.setListServices(list), what)
                .thenApply(read -> read.answer().getServiceList().getServicesList().stream()
                        .filter(registered -> registered.getSession() == opened.id()
                                && registered.getInstance().equals(wanted))
                        .map(io.balsa.statemachine.internal.proto.RegisteredService::getRegistrationIndex)
                        .findFirst());
    }

    // ---- for acquisitions ------------------------------------------------------------------------------------------

    /** Opens a session, or renews the open one with the same nonce. */
    public CompletableFuture<SessionOpener.Opened> open(Duration ttl, ByteString nonce) {
        return opener(ttl).open(nonce);
    }

    private SessionOpener opener(Duration ttl) {
        SessionOptions ofLease = SessionOptions.builder()
                .ttl(ttl)
                .requestTimeout(options.requestTimeout())
                .clientName(shownName)
                .build();
        return new SessionOpener(engine.proposer(), ofLease, runtime, options.requestTimeout());
    }

    /** Whether no other request has used this session before. */
    public static boolean isNew(SessionOpener.Opened opened) {
        return opened.id() == opened.index();
    }

    /** Asks for the lock. A session does this once: a repetition gets the first result. */
    public CompletableFuture<Outcome> ask(SessionOpener.Opened session, LockRequest request, long waitMillis) {
        return send(session.id(), ACQUIRE, 0, asking(request, session.nonce(), waitMillis));
    }

    /**
     * Opens a session and asks for the lock there, with one log entry.
     *
     * @return that the session was open before, perhaps by this request, whose answer was lost; or else the answer to the request for the lock.
     *     Empty if a member of the cluster does not know such a command yet
     */
    public CompletableFuture<Optional<Outcome>> askInNewSession(
            LockRequest request, ByteString nonce, long waitMillis) {
        Operation asking = asking(request, nonce, waitMillis);
        OpenSession session = opener(request.ttl()).request(nonce);
        Operation both =
                new Operation(asking.what(), builder -> asking.fill().accept(builder.setInNewSession(session)));
        return send(0, ACQUIRE, 0, both)
                .thenApply(Optional::of)
                .exceptionallyCompose(
                        failure -> isTooNew(failure) ? completedFuture(Optional.empty()) : failedFuture(failure));
    }

    private static Operation asking(LockRequest request, ByteString nonce, long waitMillis) {
        AcquireLock command = LockWire.acquire(request, Holders.OLDER_DETACHED, waitMillis).toBuilder()
                .setUniqueHolder(Holders.ofDetached(nonce))
                .build();
        return new Operation("acquire lock '" + request.name() + "'", builder -> builder.setAcquireLock(command)
                .setSessionCheck(SessionCheck.of(nonce)));
    }

    /** Whether the leader refused a command before it was in the log, because a member of the cluster may not know its format. */
    private static boolean isTooNew(Throwable failure) {
        return Failures.unwrap(failure) instanceof InvalidRequestException;
    }

    /** Waits until a session no longer waits for a lock; see {@link ParkedQuery#await}. */
    public CompletableFuture<Optional<Answer>> await(
            String name, long session, long holder, long index, Duration poll, Duration total) {
        AwaitLock query = AwaitLock.newBuilder()
                .setName(name)
                .setSession(session)
                .setHolder(holder)
                .build();
        return engine.parked()
                .query("acquire lock '" + name + "'", index)
                .await(builder -> builder.setAwaitLock(query), poll, total);
    }

    /** Ends a session, and does not wait for that. If the request is lost, the session ends by its TTL. */
    @SuppressWarnings("FutureReturnValueIgnored")
    public CompletableFuture<?> close(SessionOpener.Opened session) {
        return close(session.id(), SessionCheck.of(session.nonce()));
    }

    private CompletableFuture<?> close(long session, int check) {
        return send(session, CLOSE, 0, Operation.upkeep("close session " + session, builder -> builder.setCloseSession(
                                CloseSession.getDefaultInstance())
                        .setSessionCheck(check)))
                .handle((outcome, failure) -> null);
    }

    // ---- requests --------------------------------------------------------------------------------------------------

    private CompletableFuture<Outcome> send(long session, long number, long acknowledged, Operation operation) {
        return engine.commands().submitNumbered(operation, session, number, acknowledged);
    }

    private CompletableFuture<Read> read(
            ReadConsistency consistency, long minIndex, Consumer<Query.Builder> query, String what) {
        return client.read(consistency, minIndex, Wire.query(query), options.requestTimeout())
                .handle((answer, failure) -> {
                    if (failure != null) {
                        throw Failures.ofRead(what, failure);
                    }
                    return new Read(answer.appliedIndex(), checked(what, Wire.answer(answer.answer(), what)));
                });
    }

    private static Answer checked(String what, Answer answer) {
        if (answer.hasError()) {
            throw Failures.ofRefusal(what, answer.getError());
        }
        return answer;
    }

    public static boolean hasExpired(Result result) {
        return result.getError().getCode() == Error.Code.SESSION_EXPIRED;
    }

    private static boolean wasOvertaken(Result result) {
        return result.getError().getCode() == Error.Code.ALREADY_ACKNOWLEDGED;
    }

    public static RuntimeException refusal(String what, Result result) {
        if (wasOvertaken(result)) {
            return new NotAppliedException(what + " was not applied: other requests for it came in between; try again");
        }
        return result.hasError()
                ? Failures.ofRefusal(what, result.getError())
                : Wire.unexpected(what, result.getOutcomeCase());
    }

    private static String millis(Duration ttl) {
        return Long.toString(Durations.toMillis(ttl));
    }

    /** Equal for equal texts, so that every server finds the same session. Different for all others. */
    private ByteString nonceOf(String... texts) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(options.clientName().getBytes(StandardCharsets.UTF_8));
            for (String text : texts) {
                digest.update((byte) 0);
                // A zero byte within a text must not count as the end of the text.
                String escaped = text.replace("\1", "\1\2").replace("\0", "\1\1");
                digest.update(escaped.getBytes(StandardCharsets.UTF_8));
            }
            return ByteString.copyFrom(digest.digest(), 0, NONCE_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
