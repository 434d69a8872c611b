package io.balsa.discovery.health;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.pools.ThreadShortage;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Checks many instances at once on one thread. It runs on the leader's machine, so its use of resources is limited: it has a
 * limited number of connections, and each ends with the timeout of its check.
 */
final class Prober implements AutoCloseable {
    private static final Log LOG = Log.of(Prober.class);
    private static final int BUFFER_BYTES = 4096;
    private static final long NEVER = Long.MAX_VALUE;

    /**
     * The limits of a prober.
     *
     * @param underWay how many connections may be open at once
     * @param perSecond how many checks may start in a second
     */
    record Limits(int underWay, int perSecond) {
        static final Limits USUAL = new Limits(256, 2_000);
    }

    /** Like {@link SocketChannel#open()}. */
    interface Channels {
        SocketChannel open() throws IOException;
    }

    private final AddressRule rule;
    private final Limits limits;
    private final Channels channels;
    private final Lookups lookups;
    private final Selector selector;

    // Guarded by this.
    /** Checks of instances that answered the last time. They go first, so that they do not wait for silent instances. */
    private final Map<Probe, InetAddress> good = new LinkedHashMap<>();

    private final Map<Probe, InetAddress> doubtful = new LinkedHashMap<>();
    private boolean isClosed;

    // Used by this object's thread only.
    private final Set<Exchange> underWay = new HashSet<>();
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final Pace pace;
    /** Whether file descriptors are short, so that this is logged once. */
    private boolean isShort;

    private Prober(AddressRule rule, Limits limits, Channels channels, Lookups.Resolver resolver) throws IOException {
        this.rule = rule;
        this.limits = limits;
        this.channels = channels;
        this.lookups = new Lookups(resolver, this::found);
        this.selector = Selector.open();
        this.pace = new Pace(limits.perSecond(), System.nanoTime());
    }

    /** @throws IOException if the process has no free file descriptors */
    static Prober start(AddressRule rule) throws IOException {
        return start(rule, Limits.USUAL, SocketChannel::open, InetAddress::getByName);
    }

    static Prober start(AddressRule rule, Limits limits, Channels channels, Lookups.Resolver resolver)
            throws IOException {
        Prober prober = new Prober(rule, limits, channels, resolver);
        ThreadShortage.startThread("balsa-health-check", prober::run);
        return prober;
    }

    /** Checks an instance as soon as there is room. The result may come before this returns. */
    void probe(Probe probe) {
        lookups.find(probe);
    }

    /** Cancels a waiting check. A running check still reports its result. */
    void cancel(Probe probe) {
        lookups.cancel(probe);
        synchronized (this) {
            good.remove(probe);
            doubtful.remove(probe);
        }
    }

    private void found(Probe probe, InetAddress address) {
        Optional<String> refusal = rule.refusal(address);
        if (refusal.isPresent()) {
            probe.done(new ProbeResult(ProbeResult.Kind.REFUSED, refusal.get()));
            return;
        }
        synchronized (this) {
            (probe.wasGood() ? good : doubtful).put(probe, address);
        }
        selector.wakeup();
    }

    private void run() {
        try (selector) {
            long waitNanos = NEVER;
            while (!isClosed()) {
                // Zero waits without a limit.
                long millis = waitNanos == NEVER ? 0 : Math.max(1, TimeUnit.NANOSECONDS.toMillis(waitNanos));
                selector.select(this::advance, millis);
                // End late checks after reading answers, so that an answer counts that came while this process was
                // paused.
                endLate();
                waitNanos = Math.min(beginWaiting(), untilDeadline());
            }
        } catch (IOException | RuntimeException defect) {
            LOG.error(
                    "this node's health checker met an internal error and starts again; this says nothing about the services",
                    defect);
        } finally {
            close();
            List.copyOf(underWay).forEach(this::close);
        }
    }

    /** Whether this prober is closed, also after a failure. */
    synchronized boolean isClosed() {
        return isClosed;
    }

    /** Starts waiting checks. Returns how long the next one must wait. */
    private long beginWaiting() {
        while (underWay.size() < limits.underWay()) {
            long now = System.nanoTime();
            long waitNanos = pace.waitNanos(now);
            Map.Entry<Probe, InetAddress> next;
            synchronized (this) {
                Map<Probe, InetAddress> line = good.isEmpty() ? doubtful : good;
                if (line.isEmpty()) {
                    return NEVER;
                }
                if (waitNanos > 0) {
                    return waitNanos;
                }
                next = line.entrySet().iterator().next();
                line.remove(next.getKey());
            }
            pace.begun(now);
            begin(next.getKey(), next.getValue(), now);
        }
        // Wait until a running check ends.
        return NEVER;
    }

    private void begin(Probe probe, InetAddress address, long nowNanos) {
        SocketChannel channel;
        try {
            channel = channels.open();
        } catch (IOException e) {
            if (!isShort) {
                LOG.warn(
                        "service instances are not checked while this process can open no connection: {}",
                        e.getMessage());
            }
            isShort = true;
            probe.done(ProbeResult.NOT_DONE);
            return;
        }
        isShort = false;
        Exchange exchange = new Exchange(
                probe, channel, address, nowNanos + probe.check().timeout().toNanos());
        underWay.add(exchange);
        try {
            exchange.begin(selector, address);
        } catch (IOException | RuntimeException e) {
            end(exchange, failure(e));
        }
    }

    private void advance(SelectionKey key) {
        Exchange exchange = (Exchange) key.attachment();
        Optional<ProbeResult> result;
        try {
            result = exchange.advance(key, buffer);
        } catch (IOException | RuntimeException e) {
            result = Optional.of(failure(e));
        }
        result.ifPresent(known -> end(exchange, known));
    }

    private static ProbeResult failure(Exception e) {
        return ProbeResult.failed(Objects.requireNonNullElse(e.getMessage(), e.toString()));
    }

    private void endLate() {
        long now = System.nanoTime();
        List<Exchange> late = underWay.stream()
                .filter(exchange -> exchange.deadlineNanos() - now <= 0)
                .toList();
        for (Exchange exchange : late) {
            long millis = exchange.probe().check().timeout().toMillis();
            end(exchange, ProbeResult.failed("it does not answer within " + millis + " ms"));
        }
    }

    private long untilDeadline() {
        long now = System.nanoTime();
        return underWay.stream()
                .mapToLong(exchange -> Math.max(0, exchange.deadlineNanos() - now))
                .min()
                .orElse(NEVER);
    }

    private void end(Exchange exchange, ProbeResult result) {
        close(exchange);
        exchange.probe().done(result);
    }

    private void close(Exchange exchange) {
        underWay.remove(exchange);
        try {
            exchange.close();
        } catch (IOException e) {
            LOG.debug("the connection of a check did not close well", e);
        }
    }

    /** Ends all checks without waiting for them. Running checks report no result. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            good.clear();
            doubtful.clear();
        }
        lookups.close();
        selector.wakeup();
    }
}
