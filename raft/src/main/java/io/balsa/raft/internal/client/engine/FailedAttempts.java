package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.client.StateFullException;
import io.balsa.raft.internal.client.FailureCode;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The attempts of one call that failed: which servers it has tried since its last pause, and what each server said. Most calls succeed at
 * once and never have one.
 */
final class FailedAttempts {
    /**
     * How many hints about the leader a call follows without a pause. Servers that send a client in circles can't keep it
     * busy.
     */
    private static final int MAX_REDIRECTS_AT_ONCE = 3;

    private static final int MAX_REMEMBERED = 16;

    private static final String NOT_LEADER = "is not the leader";
    private static final String NO_FORWARDING_IN_GROUP =
            ", and a group's members don't forward requests: make the leader reachable";

    /** By server, in the order of their first failures. */
    private final Map<String, String> reasons = new LinkedHashMap<>();

    /** The response with which a server's entry in {@link #reasons} begins, if it has one. */
    private final Map<String, ClientResponse> responses = new HashMap<>();

    private final List<String> thisRound = new ArrayList<>();
    private int redirectsThisRound;
    private int pauses;

    /** Whether the last response said that a server has too many requests. */
    private boolean isBusy;

    private boolean isRateLimited;

    /** Notes that a server can't be tried again before the next pause. */
    void addToRound(String address) {
        thisRound.add(address);
    }

    boolean hasTriedInThisRound(String address) {
        return thisRound.contains(address);
    }

    /** Counts a hint that names a server. Returns whether the call may follow it at once. */
    boolean mayFollowHintTo(String address) {
        return redirectsThisRound++ < MAX_REDIRECTS_AT_ONCE && !hasTriedInThisRound(address);
    }

    /**
     * Counts the hint of a server that can forward, and returns whether the call may follow it at once. Notes if a
     * group's client can't reach the leader.
     */
    boolean mayForward(String server, LeaderHint hint, boolean isOfGroup) {
        if (hint.canForward()) {
            return redirectsThisRound++ < MAX_REDIRECTS_AT_ONCE;
        }
        String leader = hint.clientAddress();
        boolean isUnreachable =
                reasons.containsKey(leader) && !(responses.get(leader) instanceof ClientResponse.NotLeader);
        if (isOfGroup && (server.equals(leader) || isUnreachable)) {
            reasons.computeIfPresent(server, (same, reason) -> reason + NO_FORWARDING_IN_GROUP);
        }
        return false;
    }

    /** Begins the next round. Returns how many pauses there were before this one. */
    int pause() {
        beginRound();
        return pauses++;
    }

    void beginRound() {
        thisRound.clear();
        redirectsThisRound = 0;
    }

    boolean isBusy() {
        return isBusy;
    }

    /** Why a call timed out whose last response was that of a {@linkplain #isBusy busy} server. */
    String stillBusyAfter(String timeout) {
        return (isRateLimited ? "the rate limit was still exceeded" : "the server was still busy") + " after "
                + timeout;
    }

    /** Whether the last response of some server said that it is at its limit of connections. */
    boolean hasMetConnectionLimit() {
        return responses.values().stream()
                .anyMatch(response -> response instanceof ClientResponse.Unavailable unavailable
                        && unavailable.code() == ClientResponse.Code.CONNECTION_LIMIT);
    }

    /** Notes the response to the current attempt. */
    void remember(String address, ClientResponse response) {
        isBusy = response instanceof ClientResponse.Busy;
        isRateLimited = response instanceof ClientResponse.Busy busy && busy.code() == ClientResponse.Code.RATE_LIMIT;
        rememberLate(address, response);
    }

    /** Notes the response to an attempt that was given up. */
    void rememberLate(String address, ClientResponse response) {
        note(address, describe(response));
        if (reasons.containsKey(address)) {
            responses.put(address, response);
        }
    }

    /** Notes that a server gave no response. */
    void remember(String address, String reason) {
        responses.remove(address);
        note(address, reason);
    }

    private void note(String address, String reason) {
        if (reasons.containsKey(address) || reasons.size() < MAX_REMEMBERED) {
            // The message of a connection begins with its address too, for callers with many connections.
            String prefix = address + ": ";
            reasons.put(address, reason.startsWith(prefix) ? reason.substring(prefix.length()) : reason);
        }
    }

    /**
     * Notes that a server did not answer the last attempt. It may have answered an earlier one, and said why it failed.
     *
     * @param problem of the link to it; may be empty
     */
    void rememberSilence(String address, String problem) {
        String earlier = reasons.get(address);
        String silence = earlier == null ? "no answer" : earlier + ", then no answer";
        note(address, problem.isEmpty() || silence.contains(problem) ? silence : silence + ": " + problem);
    }

    /** What each server said, for the end of a message; empty if none is remembered. */
    @Override
    public String toString() {
        return reasons.isEmpty()
                ? ""
                : reasons.entrySet().stream()
                        .map(failure -> failure.getKey() + " (" + failure.getValue() + ")")
                        .collect(Collectors.joining(", ", ", tried ", ""));
    }

    /** The failure of a call after a response that a retry would only get again; otherwise empty. */
    static Optional<RequestException> rejectionOf(String subject, ClientResponse response) {
        if (response instanceof ClientResponse.Invalid invalid) {
            return Optional.of(new MalformedRequestException(subject + " was refused: " + invalid.reason()));
        } else if (response instanceof ClientResponse.NoRoom noRoom) {
            return Optional.of(new StateFullException(noRoom.reason()));
        } else if (response instanceof ClientResponse.Denied denied) {
            AccessDeniedException failure = new AccessDeniedException(denied.reason());
            return Optional.of(
                    denied.code() == ClientResponse.Code.UNKNOWN_QUERY
                            ? FailureCode.UNKNOWN_QUERY.attachTo(failure)
                            : failure);
        }
        return Optional.empty();
    }

    static boolean isCertainlyNotApplied(ClientResponse response) {
        return response instanceof ClientResponse.NotLeader
                || response instanceof ClientResponse.Busy
                || response instanceof ClientResponse.Unavailable
                || response instanceof ClientResponse.Invalid
                || response instanceof ClientResponse.NoRoom
                || response instanceof ClientResponse.Denied;
    }

    static String describe(ClientResponse response) {
        if (response instanceof ClientResponse.NotLeader notLeader) {
            return notLeader
                    .leader()
                    .map(leader -> NOT_LEADER + "; it names " + leader.id())
                    .orElse(NOT_LEADER + " and knows none");
        } else if (response instanceof ClientResponse.Unavailable unavailable) {
            return unavailable.reason();
        } else if (response instanceof ClientResponse.Unknown unknown) {
            return unknown.reason();
        } else if (response instanceof ClientResponse.Invalid invalid) {
            return invalid.reason();
        } else if (response instanceof ClientResponse.NoRoom noRoom) {
            return noRoom.reason();
        } else if (response instanceof ClientResponse.Denied denied) {
            return denied.reason();
        } else if (response instanceof ClientResponse.Busy busy) {
            return busy.reason().isEmpty() ? "busy" : "busy: " + busy.reason();
        } else if (response instanceof ClientResponse.ReadTimedOut) {
            return "did not serve the read in time";
        }
        return "answered with " + response.getClass().getSimpleName();
    }
}
