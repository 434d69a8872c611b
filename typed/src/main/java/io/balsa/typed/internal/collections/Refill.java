package io.balsa.typed.internal.collections;

import io.balsa.typed.internal.base.UnfitValueException;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.IntSupplier;

/**
 * A collection with the items that it must have. The place of a key may depend on other objects, and on other such
 * collections, in ways that only the application's code knows. So they are all filled until each finds its keys. A
 * restore, an adoption and its undo end in this same way. Not thread-safe.
 */
public final class Refill {
    /** The longest chain of collections whose orders depend on each other. */
    private static final int MAX_PASSES = 8;

    private final Object target;

    /** Null if the target can't change, and so is only checked. */
    private final Items items;

    /** The path of the member that holds it, for errors; null if there is none. */
    private final String holder;

    /** How many entries it must keep. It is asked only if some have merged. */
    private final IntSupplier minSize;

    private boolean isFilled;

    public Refill(Object target, Items items, String holder, IntSupplier minSize) {
        this.target = target;
        this.items = items;
        this.holder = holder;
        this.minSize = minSize;
    }

    public static Refill ofImmutable(Object complete, String holder, int minSize) {
        Refill check = new Refill(complete, null, holder, () -> minSize);
        check.isFilled = true;
        return check;
    }

    public Object target() {
        return target;
    }

    /** Fills those that are not right yet, and repeats that for as long as one may depend on another. */
    public static void attemptAll(List<Refill> all) {
        boolean hasFilled = true;
        for (int pass = 0; hasFilled && pass < MAX_PASSES; pass++) {
            hasFilled = false;
            for (Refill refill : all) {
                if (refill.items != null && !refill.isRight()) {
                    refill.attempt();
                    hasFilled = all.size() > 1;
                }
            }
        }
    }

    /**
     * Like {@link #attemptAll}, once nothing else is missing.
     *
     * @throws UnfitValueException if one rejects or loses a key
     */
    public static void completeAll(List<Refill> all) {
        attemptAll(all);
        all.forEach(refill -> refill.naming(refill::fillChecked));
    }

    /** Fills it, although its keys or its comparator may need something that is still missing. */
    public void attempt() {
        // The completion reports what still fails.
        CollectionChecks.attempt(this::fill, target);
    }

    private Object fill() {
        isFilled = false;
        items.copyInto(target);
        isFilled = true;
        return target;
    }

    private boolean isRight() {
        // Several layouts of a heap are valid, and they break ties differently.
        return isFilled
                && CollectionChecks.attempt(
                        () -> (target instanceof PriorityQueue ? items.haveOrderOf(target) : keepsEnough())
                                && CollectionChecks.findsItsKeys(target),
                        false);
    }

    private boolean keepsEnough() {
        int size = Items.sizeOf(target);
        return (items != null && size == items.size()) || size >= minSize.getAsInt();
    }

    public void requireFindsItsKeys() {
        naming(() -> CollectionChecks.requireFindsItsKeys(target));
    }

    private void naming(Runnable check) {
        try {
            check.run();
        } catch (UnfitValueException unfit) {
            throw holder == null ? unfit : unfit.in(holder);
        }
    }

    /** Fills it unless that is done, and requires it to keep its entries. */
    public void fillChecked() {
        if (!isFilled) {
            CollectionChecks.comparingKeys(this::fill);
        }
        if (!keepsEnough()) {
            throw new UnfitValueException("it would keep only " + Items.sizeOf(target) + " of its "
                    + minSize.getAsInt() + " entries. Its keys may differ only by a member that is retired or not"
                    + " stored, or its limit, comparator or equals may have changed");
        }
    }
}
