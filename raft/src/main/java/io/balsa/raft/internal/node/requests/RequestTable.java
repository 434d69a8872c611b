package io.balsa.raft.internal.node.requests;

import io.balsa.raft.port.ClientResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The unanswered requests of one kind. Their number and bytes are limited here, and no queue behind this table has a limit of its
 * own. When the node stops, the table answers each request, even if the thread that works on it hangs. Requests that are just being
 * answered are left alone ({@link Request#answerAll}). Thread-safe.
 */
public final class RequestTable {
    /** Number of lock stripes, so that threads that add requests and threads that answer them rarely need the same lock. */
    private static final int STRIPES = 16;
    /** 16 consecutive requests share a stripe, so that a processor needs fewer cache lines that another has written. */
    private static final int NEIGHBOUR_BITS = 4;

    private final Budget budget;
    private final Budget upkeepBudget;
    private final Stripe[] stripes = new Stripe[STRIPES];
    private final AtomicLong lastArrival = new AtomicLong();
    private final FailureCounts failures = new FailureCounts();
    private volatile String closedReason;

    public RequestTable(Budget budget) {
        this(budget, budget);
    }

    /** @param upkeepBudget for requests that are {@linkplain Request#isUpkeep upkeep} */
    public RequestTable(Budget budget, Budget upkeepBudget) {
        this.budget = budget;
        this.upkeepBudget = upkeepBudget;
        Arrays.setAll(stripes, stripe -> new Stripe());
    }

    /**
     * Adds a request and passes it on, unless there are too many.
     *
     * @param next takes the request
     * @return the request's future
     */
    public <T extends Request> CompletableFuture<ClientResponse> admit(T request, Consumer<? super T> next) {
        if (tryAdmit(request, next)) {
            return request;
        }
        ClientResponse rejection = closedReason != null
                ? new ClientResponse.Unavailable(closedReason)
                : budgetOf(request).refusal(request.count());
        countFailures(rejection, request.count());
        return CompletableFuture.completedFuture(rejection);
    }

    /** Like {@link #admit}, but returns false instead of a rejection. */
    public <T extends Request> boolean tryAdmit(T request, Consumer<? super T> next) {
        if (closedReason != null || !budgetOf(request).tryTake(request.count(), request.bytes())) {
            return false;
        }
        request.arrivedAs(lastArrival.addAndGet(request.count()));
        stripeOf(request).add(request);
        next.accept(request);
        // The thread that closed the table may have looked before the request was added.
        String reason = closedReason;
        if (reason != null) {
            request.abandon(reason);
        }
        return true;
    }

    /** Counts one more request as a part of one that is here, unless there are too many. */
    public boolean tryAdmitPart() {
        if (!budget.tryTake(1, 0)) {
            return false;
        }
        lastArrival.incrementAndGet();
        return true;
    }

    /** Releases the capacity of some parts of a request that is here. */
    public void releaseParts(int count) {
        budget.giveBack(count, 0);
    }

    /** Counts a request that does not come into this table, and returns its answer. */
    public CompletableFuture<ClientResponse> refused(ClientResponse response) {
        failures.count(response);
        return CompletableFuture.completedFuture(response);
    }

    /** Counts a response to several requests, unless it is a success. */
    void countFailures(ClientResponse response, int requests) {
        if (response instanceof ClientResponse.Applied || response instanceof ClientResponse.Answer) {
            return;
        }
        for (int i = 0; i < requests; i++) {
            failures.count(response);
        }
    }

    public FailureCounts failures() {
        return failures;
    }

    /**
     * Returns the figures of this table, for metrics.
     *
     * @param kind the name of its requests
     */
    public NodeFigures.Requests figures(String kind) {
        int pending = budget.count() + (upkeepBudget == budget ? 0 : upkeepBudget.count());
        return new NodeFigures.Requests(kind, lastArrival.get(), pending, failures);
    }

    /** Called by an answered request. */
    public void remove(Request request) {
        request.seal();
        if (stripeOf(request).remove(request)) {
            budgetOf(request).giveBack(request.count(), request.bytes());
        }
    }

    /** Called for requests that were answered together. Gives their room back in one step, not in one for each. */
    void removeAll(List<? extends Request> requests) {
        int count = 0;
        long bytes = 0;
        for (int i = 0; i < requests.size(); i++) {
            Request request = requests.get(i);
            request.seal();
            if (!stripeOf(request).remove(request)) {
                continue;
            }
            if (request.isUpkeep()) {
                upkeepBudget.giveBack(request.bytes());
            } else {
                count += request.count();
                bytes += request.bytes();
            }
        }
        if (count > 0) {
            budget.giveBack(count, bytes);
        }
    }

    /** Refuses further requests, and answers all that are here, in the order of their arrival. */
    public void close(String reason) {
        if (closedReason == null) {
            closedReason = reason;
        }
        abandon(request -> true, reason);
    }

    /** Answers the requests that meet a condition as if the node had stopped. */
    public void abandon(Predicate<Request> condition, String reason) {
        List<Request> inOrder = new ArrayList<>();
        for (Stripe stripe : stripes) {
            stripe.addAllTo(inOrder);
        }
        inOrder.removeIf(condition.negate());
        inOrder.sort(Comparator.comparingLong(Request::arrival));
        for (Request request : inOrder) {
            request.abandon(reason);
        }
    }

    public int count() {
        return budget.count();
    }

    private Budget budgetOf(Request request) {
        return request.isUpkeep() ? upkeepBudget : budget;
    }

    private Stripe stripeOf(Request request) {
        return stripes[(int) (request.arrival() >>> NEIGHBOUR_BITS) & (STRIPES - 1)];
    }

    /** A linked list whose links are in the requests, so that adding and removing allocate nothing. */
    private static final class Stripe {
        private Request first;

        synchronized void add(Request request) {
            request.next = first;
            if (first != null) {
                first.previous = request;
            }
            first = request;
            request.isListed = true;
        }

        /** False if it was not there. */
        synchronized boolean remove(Request request) {
            if (!request.isListed) {
                return false;
            }
            request.isListed = false;
            if (request.previous == null) {
                first = request.next;
            } else {
                request.previous.next = request.next;
            }
            if (request.next != null) {
                request.next.previous = request.previous;
            }
            request.previous = null;
            request.next = null;
            return true;
        }

        synchronized void addAllTo(List<Request> requests) {
            for (Request request = first; request != null; request = request.next) {
                requests.add(request);
            }
        }
    }
}
