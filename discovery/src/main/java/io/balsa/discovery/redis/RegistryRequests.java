package io.balsa.discovery.redis;

import io.balsa.backends.internal.redis.RedisFailure;
import io.balsa.backends.internal.redis.RedisRequests;
import io.balsa.backends.internal.redis.RedisRequests.Sender;
import io.balsa.backends.internal.redis.RedisScript;
import io.balsa.discovery.ServiceSelection;
import io.balsa.raft.client.RequestException;
import io.lettuce.core.Limit;
import io.lettuce.core.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The requests of a registry. Their futures fail only with {@link RequestException}. Thread-safe. */
final class RegistryRequests {
    private static final int MOST_AT_ONCE = 20_000;

    /**
     * The server's answer to a request for a list.
     *
     * @param state the answer to {@link RegistryScripts#LOOK} for these services
     * @param entries of the key {@link RegistryKeys#instances}, with the changes that came just after that state
     */
    record Listing(List<Object> state, List<String> entries) {}

    private final RedisRequests requests;
    private final RegistryKeys keys;
    private final Outages outages;

    /** @param outages hears of requests and answers */
    RegistryRequests(RedisRequests requests, RegistryKeys keys, Outages outages) {
        this.requests = requests;
        this.keys = keys;
        this.outages = outages;
    }

    /**
     * Runs a script that writes.
     *
     * @param what the request in words, for the beginning of messages
     */
    <T> CompletableFuture<T> run(String what, RedisScript script, String... arguments) {
        outages.asked();
        return told(what, requests.repeat(request(script, arguments)));
    }

    private <T> Sender<T> request(RedisScript script, String... arguments) {
        return script.with(
                keys.all(),
                Stream.concat(Stream.of(keys.channels()), Stream.of(arguments)).toArray(String[]::new));
    }

    private <T> CompletableFuture<T> read(String what, Sender<T> request) {
        outages.asked();
        return told(what, requests.read(request));
    }

    private <T> CompletableFuture<T> told(String what, CompletableFuture<T> answer) {
        return answer.handle((value, failure) -> {
            RedisFailure cause = failure == null ? null : RedisFailure.from(failure);
            if (cause == null || !cause.isPassing()) {
                // A lasting refusal is an answer too.
                outages.answered();
            }
            if (cause != null) {
                throw cause.toRequestException(what, "the request may have taken effect");
            }
            return value;
        });
    }

    /** Removes expired instances and asks for the indexes of services, see {@link RegistryScripts#LOOK}. */
    CompletableFuture<List<Object>> look(List<String> beginnings) {
        Sender<List<Object>> look = request(RegistryScripts.LOOK, beginnings.toArray(String[]::new));
        return read("look for changes of services", look)
                .thenCompose(answer -> answer.isEmpty() ? look(beginnings) : CompletableFuture.completedFuture(answer));
    }

    /**
     * Lists instances, in one round trip for up to {@value #MOST_AT_ONCE}. Longer lists are requested in parts, so that the
     * server can serve other clients in between. The entries are read without a script, which is four times as fast.
     */
    CompletableFuture<Listing> list(ServiceSelection selection) {
        String what = "list " + selection;
        String beginning = RegistryKeys.beginning(selection);
        Range<String> range = RegistryKeys.range(beginning);
        Sender<List<Object>> look = request(RegistryScripts.LOOK, beginning);
        return read(what, (commands, isWhole) -> {
                    CompletionStage<List<Object>> state = look.send(commands, isWhole);
                    return state.thenCombine(entries(range).send(commands, isWhole), Listing::new);
                })
                .thenCompose(first -> first.state().isEmpty()
                        ? list(selection)
                        : withRest(what, range, first.entries()).thenApply(all -> new Listing(first.state(), all)));
    }

    // Lettuce 6, which Spring Boot 3.5 manages, lacks the replacement.
    @SuppressWarnings("deprecation")
    private Sender<List<String>> entries(Range<String> range) {
        return (commands, isWhole) -> commands.zrangebylex(keys.instances(), range, Limit.create(0, MOST_AT_ONCE));
    }

    private CompletableFuture<List<String>> withRest(String what, Range<String> range, List<String> found) {
        if (found.isEmpty() || found.size() % MOST_AT_ONCE != 0) {
            return CompletableFuture.completedFuture(found);
        }
        Range<String> rest = Range.from(Range.Boundary.excluding(found.get(found.size() - 1)), range.getUpper());
        return read(what, entries(rest)).thenCompose(more -> {
            List<String> all = new ArrayList<>(found);
            all.addAll(more);
            return more.isEmpty() ? CompletableFuture.completedFuture(all) : withRest(what, range, all);
        });
    }
}
