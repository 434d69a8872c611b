package io.balsa.server.http;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.client.StateFullException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.raft.port.Credentials;
import io.balsa.server.json.KeyJson;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.session.CompactedException;
import io.balsa.statemachine.session.CounterOverflowException;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.NoSuchKeyException;
import io.balsa.statemachine.session.UnicodeText;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Lets the users of the cluster in, and says in an answer why a request has failed. While the cluster has no users, it
 * lets in whom the {@link PortPolicy} allows. Thread-safe.
 */
final class Gate implements AutoCloseable {
    private static final Log LOG = Log.of(Gate.class);

    private static final String BASIC = "Basic ";
    private static final String BEARER = "Bearer ";

    /** Requests that may take long: watches, and those that wait for a lock. */
    static final int MOST_WAITING = 200;

    /** They hold their bodies for long. The largest request for a lock fits, also if all its characters are escaped. */
    static final int MAX_WAITING_BODY_BYTES = 16 << 10;

    private final PortPolicy policy;
    private final Semaphore waiting = new Semaphore(MOST_WAITING);
    private volatile Optional<Users> users = Optional.empty();

    /** Makes a gate that is closed until {@link #open}. */
    Gate(PortPolicy policy) {
        this.policy = policy;
    }

    /** Called once, when the node has started. */
    void open(Users ofNode) {
        users = Optional.of(ofNode);
    }

    boolean isOpen() {
        return users.isPresent();
    }

    /**
     * Answers a request of a user.
     *
     * @param operation what the request does, in a few words
     * @param page makes the answer; may wait
     * @return never fails
     */
    CompletableFuture<Page> answer(Call call, String operation, Function<Users.User, CompletableFuture<Page>> page) {
        return enter(call, operation, page).exceptionally(failure -> pageOf(call, failure));
    }

    /** Like {@link #answer}, for a request that may take long. There is a limited number of them. */
    CompletableFuture<Page> answerLater(
            Call call, String operation, Function<Users.User, CompletableFuture<Page>> page) {
        return rejectWaiting(call)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> answer(call, operation, page));
    }

    /** Begins a watch for a user. */
    CompletableFuture<AutoCloseable> watch(Call call, HttpEvents events, Api.Watched route) {
        Optional<Page> rejection = rejectWaiting(call);
        if (rejection.isPresent()) {
            events.end(rejection.get());
            return CompletableFuture.completedFuture(() -> {});
        }
        if (call.headers().contains(HttpHeaderNames.AUTHORIZATION)) {
            events.checkWithHeartbeats(() -> checkAgain(call, events));
        }
        return this.<AutoCloseable>enter(
                        call,
                        "watch",
                        user -> CompletableFuture.completedFuture(
                                route.source().watch(user.client(), ApiRequest.of(call, route.inputs()), events)))
                .exceptionally(failure -> {
                    events.fail(failure);
                    return () -> {};
                });
    }

    /** Ends a watch whose password was changed or whose token was revoked. */
    private void checkAgain(Call call, EventStream stream) {
        try {
            call.makers().execute(() -> checkNow(call, stream));
        } catch (RejectedExecutionException busy) {
            // The next heartbeat checks again.
        }
    }

    private void checkNow(Call call, EventStream stream) {
        try {
            CompletableFuture<Users.User> unused = users.orElseThrow()
                    .of(identity(call), CompletableFuture.completedFuture(null))
                    .whenComplete((user, failure) -> {
                        // If they can't be checked now, the next heartbeat checks again.
                        if (failure != null && !isTemporary(failure)) {
                            stream.fail(failure);
                        }
                    });
        } catch (ApiException busy) {
            // The next heartbeat checks again.
        }
    }

    /** Counts and charges a request that may take long, until it ends. Returns the error if it is beyond a limit. */
    private Optional<Page> rejectWaiting(Call call) {
        if (call.content().length > MAX_WAITING_BODY_BYTES) {
            return Optional.of(RequestBodies.tooLarge(MAX_WAITING_BODY_BYTES));
        }
        if (!waiting.tryAcquire()) {
            return Optional.of(Page.error(
                    503,
                    "busy",
                    "there are " + MOST_WAITING + " watches and requests for locks already; try again later"));
        }
        Allowance memory = call.memory().watches();
        Optional<Allowance.Hold> hold = memory.tryReserve(PortMemory.WATCH_BYTES);
        CompletableFuture<Void> unused = call.left().thenRun(() -> {
            hold.ifPresent(Allowance.Hold::release);
            waiting.release();
        });
        return hold.isPresent()
                ? Optional.empty()
                : Optional.of(memory.exhausted().page());
    }

    private <T> CompletableFuture<T> enter(
            Call call, String operation, Function<Users.User, CompletableFuture<T>> action) {
        CompletableFuture<Users.User> found;
        try {
            Users ofNode = users.orElseThrow(
                    () -> new ApiException(503, "starting", "the node is starting, and reads its log"));
            found = ofNode.of(identity(call), call.left());
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
        if (found.isDone()) {
            return found.thenCompose(user -> admitted(call, operation, user, action));
        }
        // The check of a password ends on another thread, which must not wait for the cluster.
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<Users.User> unused = found.whenComplete((user, failure) -> {
            try {
                call.makers()
                        .execute(() ->
                                pass(found.thenCompose(known -> admitted(call, operation, known, action)), result));
            } catch (RejectedExecutionException tooMany) {
                result.completeExceptionally(tooMany);
            }
        });
        return result;
    }

    private static <T> void pass(CompletableFuture<T> from, CompletableFuture<T> to) {
        CompletableFuture<T> unused = from.whenComplete((value, failure) -> {
            if (failure == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(failure);
            }
        });
    }

    private <T> CompletableFuture<T> admitted(
            Call call, String operation, Users.User user, Function<Users.User, CompletableFuture<T>> action) {
        try {
            user.rights().require(new Demand(operation, "", Set.of()));
        } catch (AccessDeniedException noUser) {
            // Each user may do this, so the client is none.
            if (isAnonymous(call) && call.headers().contains(Responses.CONSOLE_HEADER)) {
                // For the console this is no fault but a first visit, which it greets with its form.
                throw new ApiException(401, "unauthenticated", noUser.getMessage(), Map.of("anonymous", true));
            }
            throw new ClientRefusedException(noUser.getMessage());
        }
        if (policy.needsUser(call.protection()) && user.rights().name().isEmpty()) {
            throw new ClientRefusedException("this port needs a client certificate of the cluster's CA, since the"
                    + " cluster has no users; to admit passwords and tokens, run: balsa user add NAME --role admin");
        }
        return action.apply(user);
    }

    private static boolean isAnonymous(Call call) {
        return call.protection() != Protection.CERTIFICATE && !call.headers().contains(HttpHeaderNames.AUTHORIZATION);
    }

    /** The client of the connection, with the credentials of the request. */
    private static ClientIdentity identity(Call call) {
        String header = call.headers().get(HttpHeaderNames.AUTHORIZATION, "").strip();
        if (header.isEmpty()) {
            return call.client();
        }
        return new ClientIdentity(
                call.client().host(), call.client().certificateName(), false, Optional.of(credentials(header)));
    }

    private static Credentials credentials(String header) {
        try {
            if (header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
                return Credentials.token(header.substring(BEARER.length()).strip());
            }
            if (header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
                String pair = UnicodeText.decode(
                        "the header",
                        Base64.getDecoder()
                                .decode(header.substring(BASIC.length()).strip()));
                int colon = pair.indexOf(':');
                if (colon > 0) {
                    return Credentials.password(pair.substring(0, colon), pair.substring(colon + 1));
                }
            }
        } catch (IllegalArgumentException malformed) {
            // The exception below names the expected form.
        }
        throw new ClientRefusedException(
                "the header Authorization must be 'Basic' with name and password in UTF-8 and base64, or 'Bearer' with a token");
    }

    /** Whether the node can't check the credentials now, for example because it has no leader yet. */
    static boolean isTemporary(Throwable failure) {
        return Futures.unwrap(failure) instanceof ClientRefusedException refusal && refusal.tryAgain();
    }

    /** A closed node opens no client for a user, so nothing was sent. Only the message tells this from a bug. */
    private static boolean isOfClosedNode(Throwable cause) {
        return cause instanceof IllegalStateException
                && String.valueOf(cause.getMessage()).matches("node .+ is closed");
    }

    /** The answer to a request that has failed. */
    static Page pageOf(Call call, Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        if (cause instanceof ApiException error) {
            return error.page();
        } else if (isTemporary(cause) || isOfClosedNode(cause)) {
            return Page.error(503, "unavailable", cause.getMessage());
        } else if (cause instanceof ClientRefusedException) {
            return Page.error(401, "unauthenticated", cause.getMessage());
        } else if (cause instanceof AccessDeniedException) {
            return isAnonymous(call)
                    ? Page.error(401, "unauthenticated", cause.getMessage())
                    : Page.error(403, "denied", cause.getMessage());
        } else if (cause instanceof NoSuchKeyException absent) {
            return new ApiException(404, "not_found", absent.getMessage(), KeyJson.of(absent.key(), Optional.empty()))
                    .page();
        } else if (cause instanceof CompactedException) {
            return Page.error(410, "compacted", cause.getMessage());
        } else if (cause instanceof CounterOverflowException) {
            return Page.error(409, "out_of_range", cause.getMessage());
        } else if (cause instanceof InvalidRequestException || cause instanceof IllegalArgumentException) {
            return Page.error(400, "invalid", cause.getMessage());
        } else if (cause instanceof StateFullException) {
            return Page.error(507, "no_room", cause.getMessage());
        } else if (cause instanceof NotAppliedException) {
            return Page.error(503, "unavailable", cause.getMessage());
        } else if (cause instanceof RequestException) {
            return Page.error(504, "unknown", cause.getMessage());
        } else if (cause instanceof CancellationException) {
            return Page.error(503, "unavailable", "the client has closed its connection");
        } else if (cause instanceof RejectedExecutionException) {
            return Page.error(503, "busy", "too many requests wait for an answer; try again later");
        }
        LOG.warn("a request to the HTTP port failed", cause);
        return Page.error(500, "failed", "the request failed; the node's log says why");
    }

    @Override
    public void close() {
        users.ifPresent(Users::close);
    }
}
