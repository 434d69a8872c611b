package io.balsa.statemachine.internal.client.reads;

import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.proto.KeyList;
import io.balsa.statemachine.session.CompactedException;
import io.balsa.statemachine.session.KeyRange;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Reads keys page by page, at one revision. An answer of a server has room for one page.
 *
 * <p>The first page decides the revision, unless the caller names one. If so much is written meanwhile that the servers no longer have it, the
 * list begins again.
 *
 * @param <T> the result of all pages
 */
public abstract class RevisionPages<T> {
    /** A list that begins again more often would perhaps never end. */
    private static final int MAX_BEGINNINGS = 10;

    final Engine engine;
    final KeyRange range;
    private int beginnings = 1;

    RevisionPages(Engine engine, KeyRange range) {
        this.engine = engine;
        this.range = range;
    }

    /** Names the request in messages. */
    abstract String what();

    abstract CompletableFuture<KeyList> readNext();

    /** Returns whether this was the last page. */
    abstract boolean take(KeyList list);

    /** Discards the pages so far. */
    abstract void reset();

    abstract T result();

    /** Reads all pages. Each has the request timeout for itself, so the caller waits as long as there is progress. */
    public final T await() {
        boolean isThrough = false;
        while (!isThrough) {
            isThrough = engine.commands().await(next(), what());
        }
        return result();
    }

    public final CompletableFuture<T> all() {
        CompletableFuture<Boolean> page = next();
        // A server in this process answers at once. Without this loop, each page would take further room on the stack.
        while (page.isDone() && !page.isCompletedExceptionally() && !page.join()) {
            page = next();
        }
        return page.thenCompose(isThrough -> isThrough ? CompletableFuture.completedFuture(result()) : all());
    }

    /** Completes with whether this was the last page. */
    private CompletableFuture<Boolean> next() {
        return readNext().handle((list, failure) -> {
            if (failure == null) {
                return take(list);
            }
            if (Failures.unwrap(failure) instanceof CompactedException
                    && range.revision() == 0
                    && beginnings < MAX_BEGINNINGS) {
                beginnings++;
                reset();
                return false;
            }
            throw new CompletionException(Failures.unwrap(failure));
        });
    }
}
