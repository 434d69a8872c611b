package io.balsa.cap.internal.gossip;

import io.balsa.cap.gossip.Copies;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.internal.gossip.core.MapReplica;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.core.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Requests to a map that wait for other members. Of the driver's thread. */
final class PendingRequests {
    private record Write(String key, long number, CompletableFuture<Void> future, long deadlineNanos) {}

    /** A question to the other members, and what ends the wait for their answers. */
    private static final class Question {
        final long id;
        /** The last write at the time of the question. */
        long lastWrite;

        final Predicate<Question> isAnswered;
        /** Says why the request fails when its time is over. */
        final Function<Question, String> whatIsMissing;

        final CompletableFuture<Void> future;
        final long deadlineNanos;

        Question(
                long id,
                long lastWrite,
                Predicate<Question> isAnswered,
                Function<Question, String> whatIsMissing,
                CompletableFuture<Void> future,
                long deadlineNanos) {
            this.id = id;
            this.lastWrite = lastWrite;
            this.isAnswered = isAnswered;
            this.whatIsMissing = whatIsMissing;
            this.future = future;
            this.deadlineNanos = deadlineNanos;
        }
    }

    /** More requests at a time are refused. */
    private static final int MOST = 16_384;

    private final MapNames names;
    private final MapReplica replica;
    private final Callbacks callbacks;
    /** In the order of their numbers. */
    private final Map<Copies, Deque<Write>> writes = new EnumMap<>(Copies.class);

    private final List<Question> questions = new ArrayList<>();
    private Replica run;
    private int members = 1;

    PendingRequests(MapNames names, MapReplica replica, Callbacks callbacks) {
        this.names = names;
        this.replica = replica;
        this.callbacks = callbacks;
        run = replica.self();
        for (Copies copies : Copies.values()) {
            writes.put(copies, new ArrayDeque<>());
        }
    }

    void setMembers(int number) {
        members = number;
    }

    /** Why a request can't be answered now; null if it may. */
    static String unreachable(Copies copies, GossipDriver node) {
        if (copies == Copies.ONE) {
            return null;
        }
        Set<NodeId> all = node.members();
        Set<NodeId> missing = new TreeSet<>(all);
        missing.remove(node.self());
        missing.removeAll(node.reachable());
        return all.size() - missing.size() >= copies.of(all.size())
                ? null
                : "it asks for " + copies.of(all.size()) + " of " + all.size() + " nodes, and " + names(missing)
                        + " can't be reached";
    }

    void addWrite(String key, Copies copies, CompletableFuture<Void> future, long deadlineNanos) {
        if (copies != Copies.ONE) {
            replica.flush();
        }
        writes.get(copies).add(new Write(key, replica.lastWrite(), future, deadlineNanos));
    }

    void addRead(Optional<String> key, Copies copies, CompletableFuture<Void> future, long deadlineNanos) {
        ask(
                key,
                read -> replica.answered(read.id).size() + 1 >= copies.of(members),
                read -> {
                    Set<NodeId> silent = replica.members();
                    silent.removeAll(replica.answered(read.id));
                    return names.map() + " was not read: " + names(silent)
                            + " did not answer in time; a read of one node is possible";
                },
                future,
                deadlineNanos);
    }

    /** Waits until the map has exchanged all that it has with some members. */
    void addExchange(Set<NodeId> others, CompletableFuture<Void> future, long deadlineNanos) {
        replica.flush();
        ask(
                Optional.empty(),
                exchange -> replica.answered(exchange.id).containsAll(others)
                        && Collections.disjoint(replica.missing(exchange.lastWrite), others),
                exchange -> names.map() + " has not come to the same state on all nodes in time",
                future,
                deadlineNanos);
    }

    private void ask(
            Optional<String> key,
            Predicate<Question> isAnswered,
            Function<Question, String> whatIsMissing,
            CompletableFuture<Void> future,
            long deadlineNanos) {
        questions.add(
                new Question(replica.ask(key), replica.lastWrite(), isAnswered, whatIsMissing, future, deadlineNanos));
    }

    boolean isEmpty() {
        return size() == 0;
    }

    boolean isFull() {
        return size() >= MOST;
    }

    private int size() {
        int size = questions.size();
        for (Deque<Write> waiting : writes.values()) {
            size += waiting.size();
        }
        return size;
    }

    /** Completes the requests that enough members have answered. */
    void answer() {
        followRun();
        writes.forEach((copies, waiting) -> {
            if (!waiting.isEmpty()) {
                long confirmed = replica.confirmed(copies.of(members));
                while (!waiting.isEmpty() && waiting.peek().number() <= confirmed) {
                    complete(waiting.remove().future());
                }
            }
        });
        endQuestions(question -> question.isAnswered.test(question), question -> complete(question.future));
    }

    private void endQuestions(Predicate<Question> isOver, Consumer<Question> action) {
        questions.removeIf(question -> {
            boolean ends = isOver.test(question);
            if (ends) {
                action.accept(question);
                replica.endQuestion(question.id);
            }
            return ends;
        });
    }

    /** The writes of the run before were made anew: each of them is among those that this run has made so far. */
    private void followRun() {
        if (!run.equals(replica.self())) {
            run = replica.self();
            long last = replica.lastWrite();
            writes.replaceAll((copies, waiting) -> waiting.stream()
                    .map(write -> new Write(write.key(), last, write.future(), write.deadlineNanos()))
                    .collect(Collectors.toCollection(ArrayDeque::new)));
            questions.forEach(question -> question.lastWrite = last);
        }
    }

    private void complete(CompletableFuture<Void> future) {
        callbacks.add(() -> future.complete(null));
    }

    private void fail(CompletableFuture<Void> future, RequestException failure) {
        callbacks.add(() -> future.completeExceptionally(failure));
    }

    /** Fails the requests whose time is over. */
    void expire(long nanos) {
        writes.values().forEach(waiting -> {
            while (!waiting.isEmpty() && nanos - waiting.peek().deadlineNanos() >= 0) {
                Write write = waiting.remove();
                fail(
                        write.future(),
                        new OutcomeUnknownException(names.entry().apply(write.key()) + " was changed on this node, but "
                                + names(replica.missing(write.number()))
                                + " did not confirm it in time; the change stays, and the"
                                + " others get it when they can be reached"));
            }
        });
        endQuestions(
                question -> nanos - question.deadlineNanos >= 0,
                question -> fail(question.future, new NotAppliedException(question.whatIsMissing.apply(question))));
    }

    private static String names(Collection<NodeId> nodes) {
        return (nodes.size() == 1 ? "node " : "the nodes ")
                + nodes.stream().map(NodeId::value).collect(Collectors.joining(", "));
    }

    /** Fails all requests. */
    void end(String reason) {
        writes.values().forEach(waiting -> {
            waiting.forEach(write -> fail(
                    write.future(),
                    new OutcomeUnknownException(
                            reason + "; " + names.entry().apply(write.key()) + " may be changed on other nodes")));
            waiting.clear();
        });
        endQuestions(question -> true, question -> fail(question.future, new NotAppliedException(reason)));
    }
}
