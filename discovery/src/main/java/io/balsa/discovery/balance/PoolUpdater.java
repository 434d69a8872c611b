package io.balsa.discovery.balance;

import io.balsa.discovery.DiscoveryClosedException;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceUpdate;
import io.balsa.discovery.UpdateListener;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.statemachine.session.ServiceWatch;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a {@link Pool} up to date by a watch. If the registry ends the watch, for example because of an expired token, the last
 * known instances stay and the watch is started again, because the service may still work.
 */
final class PoolUpdater implements UpdateListener, AutoCloseable {
    private static final Log LOG = Log.of(PoolUpdater.class);

    private static final Backoff BACKOFF = Backoff.ofMillis(1_000, 30_000);

    private final ServiceDiscovery discovery;
    private final String service;
    private final Pool pool;
    private final Timer timer;
    // Guarded by this. The watch is null after its end.
    private ServiceWatch watch;
    private int restarts;
    private boolean isClosed;

    private PoolUpdater(ServiceDiscovery discovery, String service, Pool pool, Timer timer) {
        this.discovery = discovery;
        this.service = service;
        this.pool = pool;
        this.timer = timer;
    }

    /** @throws RequestException if the discovery is closed */
    static PoolUpdater begin(ServiceDiscovery discovery, String service, Pool pool, Timer timer) {
        PoolUpdater updater = new PoolUpdater(discovery, service, pool, timer);
        updater.watch();
        return updater;
    }

    private synchronized void watch() {
        if (watch == null && !isClosed) {
            watch = discovery.watch(service, this);
        }
    }

    @Override
    public void onUpdate(ServiceUpdate update) {
        synchronized (this) {
            restarts = 0;
        }
        pool.update(update);
    }

    @Override
    public void onEnd(RequestException cause) {
        long pause;
        synchronized (this) {
            watch = null;
            if (isClosed) {
                return;
            }
            pause = restarts == 0 ? 0 : BACKOFF.delayNanos(restarts - 1);
            restarts++;
        }
        LOG.warn(
                "service '{}': the registry ended the watch, which begins again in {} s; until then the last known instances get the"
                        + " calls: {}",
                service,
                TimeUnit.NANOSECONDS.toSeconds(pause),
                cause.getMessage());
        if (pause == 0) {
            watchAgain();
        } else {
            timer.schedule(pause, this::watchAgain);
        }
    }

    private void watchAgain() {
        try {
            watch();
        } catch (DiscoveryClosedException closed) {
            // The list can no longer be updated. The next choice fails with the reason.
            LOG.warn("service '{}' is not watched any more: {}", service, closed.getMessage());
            pool.forget();
        } catch (RequestException refused) {
            onEnd(refused);
        }
    }

    /**
     * Waits for the first list.
     *
     * @throws RequestException if the registry can't be reached, or the discovery is closed
     */
    void await() {
        watch();
        pool.listFirst(discovery.discover(service).instances());
    }

    /** Like {@link #await}. */
    CompletableFuture<Void> awaitAsync() {
        try {
            watch();
        } catch (RequestException closed) {
            return CompletableFuture.failedFuture(closed);
        }
        return discovery.discoverAsync(service).thenAccept(list -> pool.listFirst(list.instances()));
    }

    @Override
    public void close() {
        ServiceWatch open;
        synchronized (this) {
            isClosed = true;
            open = watch;
            watch = null;
        }
        if (open != null) {
            open.close();
        }
    }
}
