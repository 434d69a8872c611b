package io.balsa.statemachine.internal.state.collections;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * A queue of consecutively numbered pages, for a history that grows at one end and is dropped at the other. A few dropped pages are reused, so
 * a full history allocates nothing that the collector would have to copy.
 */
public final class PageRing<P> {
    private static final int MAX_SPARE_PAGES = 8;

    private final Supplier<P> newPage;
    private final Deque<P> spare = new ArrayDeque<>(MAX_SPARE_PAGES);

    /** Its length is a power of two. */
    private Object[] pages = new Object[4];

    private long first;
    private long end;

    public PageRing(Supplier<P> newPage) {
        this.newPage = newPage;
    }

    /** The page with this number, which must be in the queue. */
    @SuppressWarnings("unchecked") // Only pages are stored.
    public P get(long number) {
        return (P) pages[(int) number & (pages.length - 1)];
    }

    /** Appends a page, with the next number from 0 on. It may still have the contents of an earlier use. */
    public P append() {
        if (end - first == pages.length) {
            Object[] larger = new Object[2 * pages.length];
            for (long number = first; number < end; number++) {
                larger[(int) number & (larger.length - 1)] = get(number);
            }
            pages = larger;
        }
        P page = spare.isEmpty() ? newPage.get() : spare.pop();
        pages[(int) end & (pages.length - 1)] = page;
        end++;
        return page;
    }

    /** Drops the pages with lower numbers. */
    public void dropBefore(long number) {
        for (; first < number; first++) {
            if (spare.size() < MAX_SPARE_PAGES) {
                spare.push(get(first));
            }
            pages[(int) first & (pages.length - 1)] = null;
        }
    }
}
