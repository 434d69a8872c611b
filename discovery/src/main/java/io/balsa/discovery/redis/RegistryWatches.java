package io.balsa.discovery.redis;

import io.balsa.backends.internal.base.Loop;
import io.balsa.backends.internal.redis.RedisChannels;
import io.balsa.backends.internal.redis.RedisChannels.Subscription;
import io.balsa.backends.internal.redis.RedisServers;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * All watches of one client. The registry publishes its changes. A regular request for all watches together finds changes whose
 * messages were lost. It also makes the registry remove expired instances.
 *
 * <p>Only the thread of {@link #loop} uses its state.
 */
// The loop handles every result.
@SuppressWarnings("FutureReturnValueIgnored")
final class RegistryWatches implements RedisChannels.Listener, AutoCloseable {
    private static final Log LOG = Log.of(RegistryWatches.class);
    private static final Duration LONGEST_INTERVAL = Duration.ofSeconds(5);
    /** A message usually arrives within this time, so that no list is needed. */
    private static final long MESSAGE_MILLIS = 100;

    private static final long FIRST_PAUSE_MILLIS = 100;

    /** The interval for comparing watches of many services, which costs the server more. */
    private static final long WIDE_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final RegistryRequests requests;
    private final RegistryKeys keys;
    private final Loop loop;
    private final RedisChannels channels;
    private final Outages outages;
    private final long intervalMillis;

    private final Map<Subscription, Set<RegistryWatch>> watches = new HashMap<>();
    private Runnable nextLook;
    private long nextLookNanos;
    private long askedNanos;
    private boolean isLooking;
    /** Whether a change may have been missed since the last check started. */
    private boolean isDoubtful;
    /** When all watches were compared with the registry. */
    private long comparedNanos;

    private int failures;

    RegistryWatches(
            RedisServers servers,
            RegistryRequests requests,
            RegistryKeys keys,
            Loop loop,
            Outages outages,
            RedisDiscoveryOptions options) {
        this.requests = requests;
        this.keys = keys;
        this.loop = loop;
        this.channels = new RedisChannels(servers, loop, options.requestTimeout(), this);
        this.outages = outages;
        this.intervalMillis = Math.min(options.ttl().toMillis() / 3, LONGEST_INTERVAL.toMillis());
    }

    /** Begins a watch. */
    Registration watch(ServiceSelection selection, RegistryListener listener) {
        RegistryWatch watch = new RegistryWatch(selection, listener, outages);
        loop.execute(() -> begin(watch));
        return () -> {
            watch.close();
            loop.execute(() -> end(watch));
        };
    }

    private static boolean isPattern(RegistryWatch watch) {
        return watch.selection().kind() != ServiceSelection.Kind.SERVICE;
    }

    private Subscription subscription(RegistryWatch watch) {
        return new Subscription(keys.channel(watch.selection()), isPattern(watch));
    }

    private void begin(RegistryWatch watch) {
        Subscription subscription = subscription(watch);
        Set<RegistryWatch> same = watches.computeIfAbsent(subscription, added -> new HashSet<>());
        if (same.isEmpty()) {
            channels.subscribe(subscription);
        }
        same.add(watch);
        list(watch);
        lookWithin(intervalMillis);
    }

    private void end(RegistryWatch watch) {
        Subscription subscription = subscription(watch);
        Set<RegistryWatch> same = watches.get(subscription);
        if (same != null && same.remove(watch) && same.isEmpty()) {
            watches.remove(subscription);
            channels.unsubscribe(subscription);
        }
    }

    private void list(RegistryWatch watch) {
        if (!watch.beginListing()) {
            return;
        }
        requests.list(watch.selection())
                .thenApplyAsync(RegisteredState::of, loop)
                .whenCompleteAsync(
                        (state, failure) -> {
                            if (failure == null) {
                                failures = 0;
                                if (watch.listed(state)) {
                                    list(watch);
                                }
                                // Changes before the subscription were not received, so check soon.
                                lookSoon();
                            } else {
                                watch.endListing();
                                failed(List.of(watch), failure);
                                listLater(watch);
                            }
                        },
                        loop);
    }

    private void listLater(RegistryWatch watch) {
        loop.schedule(TimeUnit.MILLISECONDS.toNanos(pauseMillis()), () -> list(watch));
    }

    private long pauseMillis() {
        return TimeUnit.NANOSECONDS.toMillis(
                Backoff.ofMillis(FIRST_PAUSE_MILLIS, intervalMillis).jitteredNanos(failures));
    }

    @Override
    public void published(Subscription subscription, String channel, String message) {
        Set<RegistryWatch> told = watches.get(subscription);
        if (told == null) {
            return;
        }
        PublishedChange change;
        try {
            change = PublishedChange.parse(keys.serviceOf(channel), message);
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "a message on the channel '{}' is left out, since another program has sent it: {}",
                    channel,
                    e.getMessage());
            return;
        }
        for (RegistryWatch watch : told) {
            if (watch.published(change)) {
                list(watch);
            }
        }
    }

    @Override
    public void subscribed(Subscription subscription) {
        lookSoon();
    }

    private void lookSoon() {
        isDoubtful = true;
        lookWithin(MESSAGE_MILLIS);
    }

    /** Schedules the next check for missed changes within a time. */
    private void lookWithin(long millis) {
        long nanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        if (isLooking || (nextLook != null && nextLookNanos - nanos <= 0)) {
            return;
        }
        if (nextLook != null) {
            nextLook.run();
        }
        nextLookNanos = nanos;
        nextLook = loop.schedule(TimeUnit.MILLISECONDS.toNanos(millis), this::look);
    }

    private void look() {
        nextLook = null;
        if (watches.isEmpty()) {
            return;
        }
        boolean isThorough = isDoubtful || loop.nanoTime() - comparedNanos > WIDE_INTERVAL_NANOS;
        comparedNanos = isThorough ? loop.nanoTime() : comparedNanos;
        isDoubtful = false;
        List<RegistryWatch> looked = watches.values().stream()
                .flatMap(Set::stream)
                .filter(watch -> watch.isFollowing() && (isThorough || !isPattern(watch)))
                .toList();
        List<String> beginnings = looked.stream()
                .map(watch -> RegistryKeys.beginning(watch.selection()))
                .toList();
        isLooking = true;
        askedNanos = loop.nanoTime();
        channels.check();
        requests.look(beginnings)
                .whenCompleteAsync(
                        (answer, failure) -> {
                            isLooking = false;
                            if (failure == null) {
                                failures = 0;
                                looked(looked, answer);
                            } else {
                                failed(looked, failure);
                                isDoubtful = true;
                                lookWithin(pauseMillis());
                            }
                        },
                        loop);
    }

    private void looked(List<RegistryWatch> looked, List<Object> answer) {
        Duration ago = Duration.ofNanos(loop.nanoTime() - askedNanos);
        for (int i = 0; i < looked.size(); i++) {
            RegistryWatch watch = looked.get(i);
            if (!watch.isAt(RegisteredState.indexes(answer.get(i + 3)), ago)) {
                if (watch.suspect()) {
                    list(watch);
                } else {
                    isDoubtful = true;
                }
            }
        }
        watches.values().forEach(same -> same.forEach(RegistryWatch::removeMissing));
        long expiryMillis = (Long) answer.get(2);
        // Random, so that not all clients send their requests at once.
        long jitter = ThreadLocalRandom.current().nextLong(intervalMillis / 10 + 1);
        lookWithin(expiryMillis < 0 ? intervalMillis : Math.min(intervalMillis, expiryMillis + 1 + jitter));
        if (isDoubtful) {
            lookWithin(MESSAGE_MILLIS);
        }
    }

    private void failed(List<RegistryWatch> asked, Throwable failure) {
        failures++;
        Throwable cause = Futures.unwrap(failure);
        if (!(cause instanceof RequestException)) {
            LOG.error("an answer of the registry was not understood", cause);
        }
        RequestException told = cause instanceof RequestException known
                ? known
                : new NotAppliedException("an answer of the registry was not understood: " + cause);
        asked.forEach(watch -> watch.failed(told));
    }

    @Override
    public void close() {
        channels.close();
    }
}
