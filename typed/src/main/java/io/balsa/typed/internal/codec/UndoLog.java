package io.balsa.typed.internal.codec;

import java.util.ArrayList;
import java.util.List;

/** Takes back the changes of a {@link Conversion}. Not thread-safe. */
final class UndoLog {
    private final List<Runnable> steps = new ArrayList<>();
    private final List<Refill> refills = new ArrayList<>();

    void add(Runnable step) {
        steps.add(step);
    }

    /** Notes the former content of a collection. It is filled last, when its keys have their former fields again. */
    void add(Refill former) {
        refills.add(former);
    }

    void undo() {
        steps.reversed().forEach(Runnable::run);
        Refill.attemptAll(refills);
    }
}
