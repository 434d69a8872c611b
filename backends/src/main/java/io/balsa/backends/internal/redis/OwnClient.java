package io.balsa.backends.internal.redis;

import io.balsa.raft.internal.client.Uninterrupted;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.MaintNotificationsConfig;
import io.lettuce.core.RedisClient;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.DefaultClientResources;
import io.lettuce.core.resource.DefaultEventLoopGroupProvider;
import io.lettuce.core.resource.Delay;
import io.lettuce.core.resource.EventLoopGroupProvider;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutorGroup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A Lettuce client that is opened and closed with locks or a registry. It reconnects quickly, and does not queue requests while it is disconnected. */
public final class OwnClient implements AutoCloseable {
    private static final Duration LONGEST_RECONNECT_PAUSE = Duration.ofMillis(500);
    private static final int MOST_REQUESTS = 65_536;
    private static final long CLOSE_SECONDS = 2;

    /** Netty reads this property once. */
    private static final String FLIGHT_RECORDER = "io.netty.jfr.enabled";

    /** Lettuce would start each loop with its first connection, which never completes if no thread can start then. */
    private final EventLoopGroupProvider loops =
            new DefaultEventLoopGroupProvider(DefaultClientResources.MIN_IO_THREADS) {
                @Override
                public <T extends EventLoopGroup> T allocate(Class<T> type) {
                    return started(super.allocate(type));
                }
            };

    private final ClientResources resources;
    private final RedisClient client;

    private OwnClient(Duration connectTimeout) {
        resources = DefaultClientResources.builder()
                .reconnectDelay(
                        Delay.exponential(Duration.ofMillis(10), LONGEST_RECONNECT_PAUSE, 2, TimeUnit.MILLISECONDS))
                .eventLoopGroupProvider(loops)
                .computationThreadPoolSize(DefaultClientResources.MIN_COMPUTATION_THREADS)
                .build();
        // Lettuce would start them for a reconnect, and never reconnect if the process is at its limit of threads then.
        started(resources.eventExecutorGroup());
        resources.timer().newTimeout(timeout -> {}, 0, TimeUnit.SECONDS);
        client = RedisClient.create(resources);
        ClientOptions.Builder settings = ClientOptions.builder()
                .autoReconnect(true)
                .disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS)
                .requestQueueSize(MOST_REQUESTS)
                .socketOptions(SocketOptions.builder()
                        .connectTimeout(connectTimeout)
                        .keepAlive(true)
                        .build());
        try {
            settings.maintNotificationsConfig(MaintNotificationsConfig.disabled());
        } catch (LinkageError e) {
            // Lettuce 6 has no such notifications.
        }
        client.setOptions(settings.build());
    }

    private static <T extends EventExecutorGroup> T started(T threads) {
        threads.forEach(thread -> thread.execute(() -> {}));
        return threads;
    }

    /**
     * Opens a client on a thread of its own, which then ends. Netty leaves thread locals in the thread that initializes it, and
     * these keep its class loader alive as long as that thread.
     */
    public static OwnClient open(Duration connectTimeout) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            initializeNetty(RedisClient.class.getClassLoader());
                            return new OwnClient(connectTimeout);
                        },
                        task -> new Thread(task, "balsa-redis-open").start())
                .join();
    }

    /**
     * Keeps Netty from registering a listener at the JVM's Flight Recorder. Netty never removes it, so the classes of a
     * redeployed application would stay in memory. A Netty on the class path is never unloaded, so it keeps its events.
     */
    private static void initializeNetty(ClassLoader loader) {
        if (loader == ClassLoader.getSystemClassLoader()) {
            return;
        }
        // Other applications in this JVM may do the same for their own Netty.
        synchronized (System.getProperties()) {
            if (System.getProperty(FLIGHT_RECORDER) != null) {
                return;
            }
            System.setProperty(FLIGHT_RECORDER, "false");
            try {
                Class.forName("io.netty.util.internal.PlatformDependent", true, loader);
            } catch (ClassNotFoundException e) {
                throw new IllegalStateException("Lettuce was found, and not the Netty that it needs", e);
            } finally {
                System.clearProperty(FLIGHT_RECORDER);
            }
        }
    }

    public RedisClient client() {
        return client;
    }

    @Override
    public void close() {
        Uninterrupted.run(
                "balsa-redis-close",
                () -> {
                    client.shutdown(0, CLOSE_SECONDS, TimeUnit.SECONDS);
                    resources
                            .shutdown(0, CLOSE_SECONDS, TimeUnit.SECONDS)
                            .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
                    loops.shutdown(0, CLOSE_SECONDS, TimeUnit.SECONDS)
                            .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
                },
                TimeUnit.SECONDS.toNanos(2 * CLOSE_SECONDS));
    }
}
