package io.balsa.raft.internal.client.engine;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Ends the backoff of a client's calls when a leader is elected. The servers that have rejected the calls hold a request for the
 * {@link NextLeader}, and so does an embedded client's own node. Timers remain the fallback, as with servers of earlier
 * versions.
 *
 * <p>In one outage, a server is asked only once about each outgoing leader. So no server can make the client spin, a long outage
 * costs no further requests, and the clients still return from it one by one. Owned by the loop.
 */
final class LeaderNews {
    /** Servers that name ever new leaders must not fill the client's memory. */
    private static final int MAX_QUESTIONS_PER_OUTAGE = 64;

    /** @param outgoing the leader that the server has named; ignored if the server itself is handing over */
    private record Question(String server, Optional<NodeId> outgoing, boolean isHandingOver) {
        ClientRequest request() {
            return isHandingOver ? NextLeader.afterReceiver() : NextLeader.after(outgoing);
        }

        /** The generated methods of a record would take 15 ms to link, during a client's first failover. */
        String key() {
            return String.join(
                    " ",
                    server,
                    isHandingOver ? "*" : outgoing.map(NodeId::value).orElse(""));
        }
    }

    private final Dispatcher dispatcher;
    private final LeaderWatch watch;

    /** What to ask each server if a call backs off. An ordinary redirect needs no question. */
    private final Map<String, Question> due = new LinkedHashMap<>();

    /** The keys of the questions of this outage. */
    private final Set<String> asked = new HashSet<>();

    /** The servers that hold a request. */
    private final Set<String> subscribed = new HashSet<>();

    private Optional<NodeId> lastNamed = Optional.empty();

    LeaderNews(Dispatcher dispatcher, LeaderWatch watch) {
        this.dispatcher = dispatcher;
        this.watch = watch;
    }

    /** Notes the response to a failed attempt. */
    void note(String server, ClientResponse response) {
        if (response instanceof ClientResponse.NotLeader notLeader) {
            lastNamed = notLeader.leader().map(LeaderHint::id);
            due.put(server, new Question(server, lastNamed, false));
        } else if (NextLeader.isHandingOver(response)) {
            due.put(server, new Question(server, Optional.empty(), true));
            // At once, since the command may wait behind earlier ones instead of backing off.
            subscribe();
        }
    }

    /** Notes the response to a forwarded request. A follower that can't reach its leader does not name it. */
    void noteForwarded(String follower, ClientResponse response) {
        if (response instanceof ClientResponse.Unavailable || response instanceof ClientResponse.Unknown) {
            due.put(follower, new Question(follower, lastNamed, false));
        }
    }

    /** Notes that a call has succeeded, which ends an outage. */
    void served() {
        if (!due.isEmpty() || !asked.isEmpty()) {
            due.clear();
            asked.clear();
        }
    }

    /** Forgets the requests that servers hold. */
    void reset() {
        served();
        subscribed.clear();
    }

    /** Asks the servers that have rejected calls. */
    void subscribe() {
        Endpoints endpoints = dispatcher.endpoints();
        if (!endpoints.areAllRemote() && !due.isEmpty()) {
            // An embedded client's own node learns of the successor before an outgoing leader's response could arrive.
            endpoints.configured().forEach(own -> due.putIfAbsent(own, new Question(own, lastNamed, false)));
        }
        due.values().forEach(this::ask);
        due.clear();
    }

    /** Whether a server will report the next leader by itself. */
    boolean isSubscribedAt(String server) {
        return subscribed.contains(server);
    }

    /** Asks a server that still names a silent leader, or none. */
    void subscribeAt(String server, Optional<LeaderHint> outgoing) {
        ask(new Question(server, outgoing.map(LeaderHint::id), false));
    }

    private void ask(Question question) {
        String server = question.server();
        if (subscribed.contains(server) || asked.size() >= MAX_QUESTIONS_PER_OUTAGE || !asked.add(question.key())) {
            return;
        }
        CompletableFuture<ClientResponse> response =
                Futures.begin(() -> dispatcher.endpoints().service(server).submit(question.request()));
        subscribed.add(server);
        dispatcher.loop().when(response, (news, failure) -> {
            subscribed.remove(server);
            if (failure == null) {
                responded(question, news);
            }
        });
    }

    private void responded(Question question, ClientResponse news) {
        String server = question.server();
        boolean isElected = news instanceof ClientResponse.Done || news instanceof ClientResponse.NotLeader;
        // A leader that closes after its handover does not wait for the election, so the calls must ask the others.
        if (!isElected && !(question.isHandingOver() && news instanceof ClientResponse.Unavailable)) {
            return;
        }
        String leader = server;
        if (news instanceof ClientResponse.NotLeader notLeader) {
            lastNamed = notLeader.leader().map(LeaderHint::id);
            leader = notLeader.leader().map(LeaderHint::clientAddress).orElse("");
        }
        if (isElected) {
            watch.elected(server, leader);
        }
        dispatcher.pending().copy().forEach(call -> call.wake(server, news));
    }
}
