package io.balsa.spring.shedlock;

import io.balsa.spring.LockingThreads;
import org.springframework.context.SmartLifecycle;

/**
 * Owns a provider that the application wraps in its own, such as ShedLock's {@code KeepAliveLockProvider}. That provider can be injected but is
 * not a bean: with two provider beans, even with a primary one, ShedLock fails each task that lacks {@code @LockProviderToUse}.
 */
final class WrappedProvider implements SmartLifecycle, LockingThreads.Owner, AutoCloseable {
    private final BalsaLockProvider provider;

    WrappedProvider(BalsaLockProvider provider) {
        this.provider = provider;
    }

    BalsaLockProvider provider() {
        return provider;
    }

    @Override
    public LockingThreads lockingThreads() {
        return provider;
    }

    @Override
    public void start() {
        provider.start();
    }

    @Override
    public void stop() {
        provider.stop();
    }

    @Override
    public boolean isRunning() {
        return provider.isRunning();
    }

    @Override
    public int getPhase() {
        return provider.getPhase();
    }

    @Override
    public void close() {
        provider.close();
    }
}
