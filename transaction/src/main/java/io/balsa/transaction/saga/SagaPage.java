package io.balsa.transaction.saga;

import java.util.List;
import java.util.Optional;

/** A page of the sagas that have not ended; see {@link SagaOperator#pageAsync}. Immutable. */
public final class SagaPage {
    private final List<SagaInfo> sagas;
    private final Optional<String> cursor;

    SagaPage(List<SagaInfo> sagas, Optional<String> cursor) {
        this.sagas = List.copyOf(sagas);
        this.cursor = cursor;
    }

    /** The sagas, without their input and data. */
    public List<SagaInfo> sagas() {
        return sagas;
    }

    /** What the next page begins after; empty if this is the last page. */
    public Optional<String> cursor() {
        return cursor;
    }
}
