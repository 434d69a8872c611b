package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.spring.shedlock.BalsaLockProvider;
import io.balsa.spring.shedlock.BalsaShedLockAutoConfiguration;
import io.balsa.statemachine.session.Locks;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.context.annotation.Bean;

/** ShedLock's {@link KeepAliveLockProvider} around Balsa's provider. */
@Timeout(60)
class KeepAliveTest extends OneNodeTest {
    private final AtomicInteger failuresLeft = new AtomicInteger();
    private final AtomicInteger renewals = new AtomicInteger();

    /** Lets the test run the extension, instead of waiting for it. */
    private static final class ManualTimer extends ScheduledThreadPoolExecutor {
        private Runnable extension;

        ManualTimer() {
            super(1);
            setKeepAliveTime(1, TimeUnit.SECONDS);
            allowCoreThreadTimeOut(true);
            setRemoveOnCancelPolicy(true);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            extension = task;
            return super.schedule(() -> {}, 1, TimeUnit.DAYS);
        }
    }

    static class Wrapping {
        @Bean
        LockProvider keepAlive(BalsaLockProvider provider, ExtensibleLockProvider same) {
            assertThat(same).isSameAs(provider);
            return new KeepAliveLockProvider(provider, new ManualTimer());
        }
    }

    private static LockConfiguration task(String name, Duration atMost) {
        return new LockConfiguration(ClockProvider.now(), name, atMost, Duration.ZERO);
    }

    /** A provider whose renewals fail as in an outage. */
    private BalsaLockProvider provider() {
        Locks locks = (Locks) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Locks.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("renew")) {
                        if (failuresLeft.getAndDecrement() > 0) {
                            throw new NotAppliedException("there is no leader");
                        }
                        renewals.incrementAndGet();
                    }
                    return method.invoke(observer.locks(), arguments);
                });
        Session session = (Session) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Session.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "locks" -> locks;
                    case "closeAsync" -> CompletableFuture.completedFuture(null);
                    default -> null;
                });
        return new BalsaLockProvider(options -> session, SessionOptions.defaults());
    }

    @Test
    void declaringItWrapsBalsasProviderAndLeavesShedLockOneBean() {
        TestApplications.plain()
                .withConfiguration(AutoConfigurations.of(BalsaShedLockAutoConfiguration.class))
                .withUserConfiguration(Wrapping.class)
                .withPropertyValues(
                        "balsa.mode=client", "balsa.nodes=" + node.clientAddress(), "balsa.session.request-timeout=30s")
                .run(application -> {
                    assertThat(application.getBeanNamesForType(LockProvider.class))
                            .containsExactly("keepAlive");
                    SimpleLock lock = application
                            .getBean(LockProvider.class)
                            .lock(task("wrapped", Duration.ofHours(1)))
                            .orElseThrow();
                    assertThat(observer.locks().show("shedlock/wrapped").isHeld())
                            .isTrue();
                    lock.unlock();
                    assertThat(observer.locks().show("shedlock/wrapped").isHeld())
                            .isFalse();
                });
    }

    @Test
    void theLockIsKeptThroughAShortOutage() {
        ManualTimer timer = new ManualTimer();
        try (BalsaLockProvider provider = provider()) {
            SimpleLock lock = new KeepAliveLockProvider(provider, timer)
                    .lock(task("outage", Duration.ofHours(1)))
                    .orElseThrow();
            failuresLeft.set(2);
            timer.extension.run();
            timer.extension.run();
            assertThat(renewals).hasValue(2);
            lock.unlock();
            assertThat(observer.locks().show("shedlock/outage").isHeld()).isFalse();
        }
    }

    @Test
    void anOutageThatOutlastsTheLockFailsTheExtension() {
        failuresLeft.set(Integer.MAX_VALUE);
        try (BalsaLockProvider provider = provider()) {
            // A short lock may expire before its grant arrives.
            SimpleLock lock = Awaitility.await()
                    .pollInSameThread()
                    .until(() -> provider.lock(task("long", Duration.ofMillis(300))), Optional::isPresent)
                    .orElseThrow();
            assertThat(lock.extend(Duration.ofHours(1), Duration.ZERO)).isEmpty();
        }
    }

    @Test
    void shutdownEndsTheRetries() {
        failuresLeft.set(Integer.MAX_VALUE);
        try (BalsaLockProvider provider = provider()) {
            SimpleLock lock =
                    provider.lock(task("shutdown", Duration.ofHours(1))).orElseThrow();
            provider.stop();
            assertThatThrownBy(() -> lock.extend(Duration.ofHours(1), Duration.ZERO))
                    .isInstanceOf(NotAppliedException.class);
            lock.unlock();
        }
    }
}
