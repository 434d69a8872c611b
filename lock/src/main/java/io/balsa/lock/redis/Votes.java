package io.balsa.lock.redis;

import io.balsa.backends.internal.redis.RedisFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Counts the answers of several servers until they decide. Thread-safe. */
// The continuations count votes and can't fail.
@SuppressWarnings("FutureReturnValueIgnored")
final class Votes {
    /**
     * The result of the count.
     *
     * @param yes how many servers have agreed
     * @param no how many servers have disagreed
     * @param failures the failures of servers without an answer
     * @param needed how many servers must agree
     * @param all how many servers were asked
     */
    record Result(int yes, int no, List<RedisFailure> failures, int needed, int all) {
        Result {
            failures = List.copyOf(failures);
        }

        /** Enough servers agreed. */
        boolean isCarried() {
            return yes >= needed;
        }

        /** Too many servers disagreed for a majority. */
        boolean isRejected() {
            return no > all - needed;
        }

        private boolean isDecided() {
            return isCarried() || isRejected() || yes + no + failures.size() == all;
        }
    }

    private final List<RedisFailure> failures = new ArrayList<>();
    private final CompletableFuture<Result> decided = new CompletableFuture<>();
    private final int needed;
    private final int all;
    private final Runnable onSplit;
    private int yes;
    private int no;

    private Votes(int needed, int all, Runnable onSplit) {
        this.needed = needed;
        this.all = all;
        this.onSplit = onSplit;
    }

    /**
     * Completes as soon as the missing votes can't change the result, or all votes are counted.
     *
     * @param votes fail only with {@link RedisFailure}
     */
    static CompletableFuture<Result> count(List<CompletableFuture<Boolean>> votes, int needed) {
        return count(votes, needed, () -> {});
    }

    /** @param onSplit runs once if as many servers as needed have voted, and the result still depends on the others */
    static CompletableFuture<Result> count(List<CompletableFuture<Boolean>> votes, int needed, Runnable onSplit) {
        Votes count = new Votes(needed, votes.size(), onSplit);
        votes.forEach(vote -> vote.whenComplete(count::add));
        return count.decided;
    }

    private void add(Boolean vote, Throwable failure) {
        Result result;
        synchronized (this) {
            if (failure != null) {
                failures.add(RedisFailure.from(failure));
            } else if (vote) {
                yes++;
            } else {
                no++;
            }
            result = new Result(yes, no, failures, needed, all);
        }
        if (result.isDecided()) {
            decided.complete(result);
        } else if (failure == null && result.yes() + result.no() == needed) {
            onSplit.run();
        }
    }
}
