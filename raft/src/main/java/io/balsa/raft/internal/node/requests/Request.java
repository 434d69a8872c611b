package io.balsa.raft.internal.node.requests;

import io.balsa.raft.port.ClientResponse;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A request on its way through the node. It is answered exactly once, by the first thread that tries. Until then it is in a {@link
 * RequestTable} and takes room in its {@link Budget}. It is also the future that the client gets. The client may complete or cancel
 * that future, which does not change how the node treats the request.
 */
public abstract class Request extends CompletableFuture<ClientResponse> {
    // Numbers instead of an enum, and the first one is the default of a field: so a new request costs no memory fence.
    private static final int ARRIVED = 0;
    private static final int HANDED_OVER = 1;
    private static final int ANSWERED = 2;

    private static final VarHandle STAGE;

    static {
        try {
            STAGE = MethodHandles.lookup().findVarHandle(Request.class, "stage", int.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final long bytes;
    private final RequestTable table;
    private volatile int stage;
    private long arrival;
    /** The neighbours in a list of {@link RequestTable}, which alone uses these three fields. */
    Request previous;

    Request next;
    boolean isListed;

    public Request(long bytes, RequestTable table) {
        this.bytes = bytes;
        this.table = table;
    }

    public long bytes() {
        return bytes;
    }

    /** How many requests it counts as. */
    public int count() {
        return 1;
    }

    /** How many requests they count as together. */
    public static int countAll(List<? extends Request> requests) {
        int count = 0;
        for (int i = 0; i < requests.size(); i++) {
            count += requests.get(i).count();
        }
        return count;
    }

    /** Lets no further request join it, so that its {@link #count} can no longer grow. */
    public void seal() {}

    public RequestTable table() {
        return table;
    }

    /** Whether it keeps a session or lock alive, or releases one. Such requests have a limit of their own. */
    protected boolean isUpkeep() {
        return false;
    }

    /** Sets its place in the order of arrival, before other threads know the request. */
    public void arrivedAs(long number) {
        arrival = number;
    }

    public long arrival() {
        return arrival;
    }

    public boolean isAnswered() {
        return stage == ANSWERED;
    }

    /** Marks the moment from which the request may have an effect; false if it was answered before. */
    public boolean handOver() {
        return STAGE.compareAndSet(this, ARRIVED, HANDED_OVER);
    }

    /** Answers the request, unless it was answered before. */
    public void answer(ClientResponse response) {
        if ((int) STAGE.getAndSet(this, ANSWERED) != ANSWERED) {
            finish(response);
        }
    }

    /**
     * Answers many requests of one table, except those that were answered before. All are marked as answered first. If a continuation of
     * the first future blocks the thread, the others wait for it.
     *
     * @param responses one for each request, in the same order
     */
    public static void answerAll(List<? extends Request> requests, List<ClientResponse> responses) {
        List<Request> unanswered = new ArrayList<>(requests.size());
        List<ClientResponse> theirs = new ArrayList<>(requests.size());
        for (int i = 0; i < requests.size(); i++) {
            Request request = requests.get(i);
            if ((int) STAGE.getAndSet(request, ANSWERED) != ANSWERED) {
                unanswered.add(request);
                theirs.add(responses.get(i));
            }
        }
        if (unanswered.isEmpty()) {
            return;
        }
        unanswered.get(0).table.removeAll(unanswered);
        for (int i = 0; i < unanswered.size(); i++) {
            unanswered
                    .get(i)
                    .table
                    .countFailures(theirs.get(i), unanswered.get(i).count());
            unanswered.get(i).complete(theirs.get(i));
        }
    }

    /** Answers a request because the node stops. It was certainly not applied if it was never handed over. */
    public void abandon(String reason) {
        if (STAGE.compareAndSet(this, ARRIVED, ANSWERED)) {
            finish(new ClientResponse.Unavailable(reason));
        } else {
            answer(abandonedInFlight(reason));
        }
    }

    /** The answer when the node stops after the request was handed over. */
    protected abstract ClientResponse abandonedInFlight(String reason);

    private void finish(ClientResponse response) {
        table.remove(this);
        respond(response);
    }

    /** Passes the answer to the client. Called once. */
    public void respond(ClientResponse response) {
        table.countFailures(response, count());
        complete(response);
    }
}
