package io.balsa.typed.internal.collections;

import java.util.ArrayList;
import java.util.List;

/** Takes back the changes of an adoption. Not thread-safe. */
public final class UndoLog {
    private final List<Runnable> steps = new ArrayList<>();
    private final List<Refill> refills = new ArrayList<>();

    public void add(Runnable step) {
        steps.add(step);
    }

    /** Notes the former content of a collection. It is filled last, when its keys have their former fields again. */
    public void add(Refill former) {
        refills.add(former);
    }

    public void undo() {
        steps.reversed().forEach(Runnable::run);
        Refill.attemptAll(refills);
    }
}
