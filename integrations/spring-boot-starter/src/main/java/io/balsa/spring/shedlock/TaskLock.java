package io.balsa.spring.shedlock;

import io.balsa.raft.internal.base.logging.Log;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/** The lock of a running task. */
final class TaskLock extends AbstractSimpleLock {
    private static final Log LOG = Log.of(TaskLock.class);

    private final BalsaLockProvider provider;
    private final EndingLock running;

    TaskLock(BalsaLockProvider provider, LockConfiguration configuration, EndingLock running) {
        super(configuration);
        this.provider = provider;
        this.running = running;
    }

    @Override
    protected void doUnlock() {
        String name = lockConfiguration.getName();
        boolean wasInTime = running.isHeld();
        if (provider.release(name, running)) {
            return;
        }
        if (wasInTime) {
            LOG.warn(
                    "the lock of task '{}' was released by another client, so another instance may have run the task at the same time",
                    name);
        } else {
            LOG.warn(
                    "task '{}' took longer than its lockAtMostFor, {}, so another instance may have run it at the same time; raise"
                            + " lockAtMostFor, or extend the lock while the task runs",
                    name,
                    lockConfiguration.getLockAtMostFor());
        }
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration newConfiguration) {
        provider.check(newConfiguration);
        if (!provider.extend(newConfiguration, running)) {
            // ShedLock does not unlock it any more.
            provider.release(newConfiguration.getName(), running);
            return Optional.empty();
        }
        return Optional.of(new TaskLock(provider, newConfiguration, running));
    }
}
