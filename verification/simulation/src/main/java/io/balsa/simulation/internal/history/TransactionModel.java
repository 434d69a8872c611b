package io.balsa.simulation.internal.history;

import io.balsa.simulation.history.Model;
import io.balsa.simulation.history.Operation;
import io.balsa.simulation.history.Status;
import io.balsa.simulation.internal.history.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Values and counters that change together. A history that fits this model is strictly serializable: each transaction
 * takes effect at one moment between its call and its return. {@link TransactionRequest} has the form of the operations.
 *
 * <p>All keys and counters are one partition. Told revisions make the search short: each write has a larger revision
 * than all before it. They only exclude orders, so a wrong revision is found like any other wrong answer.
 */
public final class TransactionModel implements Model<TransactionState> {
    static final String NAME = "txn";

    @Override
    public String name() {
        return NAME;
    }

    /** All operations depend on each other. */
    @Override
    public String partition(Operation operation) {
        return null;
    }

    @Override
    public TransactionState initialState() {
        return new TransactionState(new TreeMap<>(), new TreeMap<>(), 0);
    }

    @Override
    public List<TransactionState> step(TransactionState state, Operation operation) {
        TransactionRequest request = TransactionRequest.of(operation);
        List<TransactionState> next = new ArrayList<>(2);
        if (!Boolean.FALSE.equals(request.held())) {
            state.after(request, true).ifPresent(next::add);
        }
        if (!Boolean.TRUE.equals(request.held())) {
            state.after(request, false).ifPresent(next::add);
        }
        return next;
    }

    @Override
    public boolean tellsNothing(Operation operation) {
        if (operation.status() == Status.FAIL) {
            return true;
        }
        TransactionRequest request = TransactionRequest.of(operation);
        return operation.isUnknown() && !request.writes(true) && !request.writes(false);
    }

    @Override
    public boolean isReadOnly(Operation operation) {
        TransactionRequest request = TransactionRequest.of(operation);
        return request.held() == null
                ? !request.writes(true) && !request.writes(false)
                : !request.writes(request.held());
    }

    @Override
    public boolean isWithinReach(TransactionState state, Operation later, Upcoming upcoming) {
        TransactionRequest request = TransactionRequest.of(later);
        if (request.revision() != TransactionRequest.NOT_TOLD) {
            return request.revision() > state.revision()
                    || (request.revision() == state.revision() && isReadOnly(later));
        }
        if (!later.op().equals("get")) {
            return true;
        }
        if (Arguments.isRevisioned(later.output()) && (Long) ((List<?>) later.output()).get(1) > state.revision()) {
            return true;
        }
        return !step(state, later).isEmpty()
                || (!Arguments.isRevisioned(later.output())
                        && upcoming.any(other -> mayWrite(TransactionRequest.of(other), later.key())));
    }

    private static boolean mayWrite(TransactionRequest request, String key) {
        return request.steps(true).stream().anyMatch(step -> writes(step, key))
                || request.steps(false).stream().anyMatch(step -> writes(step, key));
    }

    private static boolean writes(Step step, String key) {
        return step.writes() && step.name().equals(key);
    }

    @Override
    public void validate(Operation operation) {
        TransactionRequest.validate(operation);
    }

    @Override
    public String describe(TransactionState state) {
        return state.toString();
    }
}
