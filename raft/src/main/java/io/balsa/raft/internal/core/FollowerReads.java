package io.balsa.raft.internal.core;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Linearizable reads of a follower's clients (thesis, section 6.4). All reads that are waiting share one question to the
 * leader, and {@link ReadPipeline} decides when it is sent.
 *
 * <p>Only the answer to a question that was asked after a read had arrived can confirm that read. Question and answer must
 * belong to the same term and to the same run of this server.
 *
 * <p>If an answer is late, the follower asks again. The answer to any of the questions counts: if only the last one did, a
 * network slower than the interval between them would never confirm a read.
 */
final class FollowerReads {
    private final ServerState server;
    private final ReadPipeline pipeline;

    /** These reads arrived after the last request was sent, so no response in flight may confirm them. */
    private final Deque<Long> waiting = new ArrayDeque<>();

    /** Reads that belong to a question, oldest first. */
    private final Deque<Asked> asked = new ArrayDeque<>();
    /**
     * The number of the last question. Each run of the server begins at a random number, so that no late answer to an
     * earlier run's question matches.
     */
    private long lastQuestion;

    private long askedMillis;

    FollowerReads(ServerState server, long firstQuestion) {
        this.server = server;
        pipeline = new ReadPipeline(server);
        lastQuestion = firstQuestion;
    }

    /** See {@link RaftCore#offsetReadRequests}. */
    void offsetNumbers(long offset) {
        Invariant.check(asked.isEmpty(), "requests in flight keep their numbers");
        lastQuestion += offset;
    }

    void add(long requestId) {
        if (server.leader().isEmpty()) {
            server.outbox.refused(requestId, Ready.Refusal.Reason.NOT_LEADER);
        } else if (waiting.size() + asked.size() >= server.options.maxPendingReads()) {
            server.outbox.refused(requestId, Ready.Refusal.Reason.BUSY);
        } else {
            waiting.addLast(requestId);
            askIfDue();
        }
    }

    /** Sends a request for the waiting reads, or a retry if the last request or its response may be lost. */
    void askIfDue() {
        if (millisUntilTimeout() <= 0) {
            ask();
        }
    }

    private void ask() {
        lastQuestion++;
        // A mere retry takes no slot: an earlier response may confirm all its reads, and nothing would then free the
        // slot.
        if (!waiting.isEmpty()) {
            pipeline.began(lastQuestion);
        }
        waiting.forEach(requestId -> asked.addLast(new Asked(requestId, lastQuestion)));
        waiting.clear();
        askedMillis = server.nowMillis;
        server.outbox.send(
                new Message.ReadIndexRequest(server.self, server.leader().orElseThrow(), server.term(), lastQuestion));
    }

    void handle(Message.ReadIndexResponse response) {
        // The difference is also correct after the numbers have overflowed.
        if (response.requestId() - lastQuestion > 0) {
            return;
        }
        while (!asked.isEmpty() && asked.peekFirst().question - response.requestId() <= 0) {
            server.outbox.confirmed(asked.removeFirst().requestId, response.index());
        }
        pipeline.confirmed(response.requestId());
        askIfDue();
    }

    long millisUntilTimeout() {
        long untilRetry = asked.isEmpty()
                ? Long.MAX_VALUE
                : askedMillis + 2 * server.options.heartbeatMillis() - server.nowMillis;
        return waiting.isEmpty() ? untilRetry : Math.min(untilRetry, pipeline.millisUntilNextRound());
    }

    /** Refuses all reads, because the leader that was asked no longer leads. */
    void refuseAll() {
        asked.forEach(read -> server.outbox.refused(read.requestId, Ready.Refusal.Reason.NOT_LEADER));
        asked.clear();
        pipeline.clear();
        waiting.forEach(requestId -> server.outbox.refused(requestId, Ready.Refusal.Reason.NOT_LEADER));
        waiting.clear();
    }

    private record Asked(long requestId, long question) {}
}
