package io.balsa.discovery.health;

import io.balsa.raft.internal.platform.pools.QueuingPool;
import io.balsa.raft.internal.port.DaemonThreads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** Finds the addresses of instances. Host names are looked up on a few threads, so a slow name server holds up only names. */
final class Lookups implements AutoCloseable {
    private static final int THREADS = 8;
    private static final String BYTE = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    /** Addresses that {@link InetAddress#getByName} parses without a lookup. */
    private static final Pattern IP_ADDRESS =
            Pattern.compile(BYTE + "(\\." + BYTE + "){3}|[0-9A-Fa-f:]*:[0-9A-Fa-f:.]*");

    /** Like {@link InetAddress#getByName}. */
    interface Resolver {
        InetAddress find(String host) throws UnknownHostException;
    }

    private final Resolver resolver;
    private final BiConsumer<Probe, InetAddress> found;
    private final ExecutorService threads = new QueuingPool(
            THREADS, Duration.ofMinutes(1), new LinkedBlockingQueue<>(), DaemonThreads.named("balsa-health-lookup"));
    // Guarded by this.
    private final Set<Probe> waiting = new LinkedHashSet<>();
    private int busy;

    /** @param found called with an address, on any thread */
    Lookups(Resolver resolver, BiConsumer<Probe, InetAddress> found) {
        this.resolver = resolver;
        this.found = found;
    }

    void find(Probe probe) {
        if (IP_ADDRESS.matcher(probe.instance().address()).matches()) {
            lookUp(probe);
            return;
        }
        synchronized (this) {
            waiting.add(probe);
            if (busy < THREADS && !threads.isShutdown()) {
                busy++;
                threads.execute(this::lookUpAll);
            }
        }
    }

    synchronized void cancel(Probe probe) {
        waiting.remove(probe);
    }

    private void lookUpAll() {
        for (Probe next = next(); next != null; next = next()) {
            lookUp(next);
        }
    }

    /** Returns the next waiting check; null to end the thread. */
    private synchronized Probe next() {
        Iterator<Probe> all = waiting.iterator();
        if (threads.isShutdown() || !all.hasNext()) {
            busy--;
            return null;
        }
        Probe next = all.next();
        all.remove();
        return next;
    }

    private void lookUp(Probe probe) {
        InetAddress address;
        try {
            address = resolver.find(probe.instance().address());
        } catch (UnknownHostException | RuntimeException e) {
            probe.done(ProbeResult.failed(
                    "its address is not found: " + Objects.requireNonNullElse(e.getMessage(), e.toString())));
            return;
        }
        found.accept(probe, address);
    }

    /** Does not wait for running lookups. */
    @Override
    public synchronized void close() {
        waiting.clear();
        threads.shutdownNow();
    }
}
