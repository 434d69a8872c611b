package io.balsa.testrules;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Limits how many test classes run at once in the whole build, so that building modules in parallel does not take CPU time from tests with
 * timeouts. Surefire's own limit is per module.
 *
 * <p>Surefire runs each class as a test plan of its own. A slot is a lock on one byte of a file, so a JVM that crashes releases its slot. Plans
 * without the configuration parameter {@value #SLOTS}, such as those of an IDE or those that a test runs itself, take none.
 *
 * <p>A class with the tag {@code processes} runs a cluster of JVMs, and takes two slots.
 *
 * <p>Many slow tests mostly wait for timers. So up to {@value #IDLE_SLOTS} slots may be taken, but those beyond the
 * usual number only after the CPUs were {@linkplain IdleCpus idle}. A slow or busy machine keeps the usual number.
 */
public final class TestSlots implements TestExecutionListener {
    static final String SLOTS = "balsa.test.slots";
    static final String IDLE_SLOTS = "balsa.test.idle.slots";

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Path file;

    /** Open while a plan waits or runs; closing it releases the slot. */
    private FileChannel channel;

    /** For JUnit, which finds this class by its name in {@code META-INF/services}. */
    public TestSlots() throws URISyntaxException {
        // All modules of a build load this class from the same directory.
        this(Path.of(TestSlots.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .resolveSibling("test-slots.lock"));
    }

    TestSlots(Path file) {
        this.file = file;
    }

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        int cpus = Runtime.getRuntime().availableProcessors();
        ConfigurationParameters parameters = plan.getConfigurationParameters();
        parameters.get(SLOTS, setting -> count(setting, cpus)).ifPresent(slots -> {
            int idleSlots = parameters
                    .get(IDLE_SLOTS, setting -> Math.max(slots, count(setting, cpus)))
                    .orElse(slots);
            acquire(needed(plan), slots, idleSlots, cpus);
        });
    }

    /** One waiting class at a time watches the CPUs, so that it sees the load of the class that began before it. */
    private void acquire(int needed, int slots, int idleSlots, int cpus) {
        FileLock watch = null;
        IdleCpus idle = null;
        try {
            while (!tryAcquire(needed, idle != null && idle.wereIdle() ? idleSlots : slots, idleSlots)) {
                if (watch == null && idleSlots > slots) {
                    watch = tryLock(idleSlots);
                    idle = watch == null ? null : new IdleCpus(cpus);
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
            if (watch != null) {
                watch.release();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        release();
    }

    /** Reads a number of slots as Surefire reads a number of forks: {@code 3}, or {@code 1.5C} per CPU. */
    static int count(String setting, int cpus) {
        if (!setting.endsWith("C")) {
            return Integer.parseInt(setting);
        }
        return Math.max(1, (int) (Double.parseDouble(setting.substring(0, setting.length() - 1)) * cpus));
    }

    static int needed(TestPlan plan) {
        return plan.countTestIdentifiers(test -> test.getTags().contains(TestTag.create("processes"))) > 0 ? 2 : 1;
    }

    /**
     * Takes all needed slots or none, since classes that each waited with a part of theirs could deadlock.
     *
     * @param limit how many slots may be taken afterwards, by all classes together
     * @param existing the number of slots, which is the highest limit
     */
    boolean tryAcquire(int needed, int limit, int existing) throws IOException {
        if (channel == null) {
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        }
        List<FileLock> free = new ArrayList<>();
        for (int slot = 0; slot < existing; slot++) {
            FileLock lock = tryLock(slot);
            if (lock != null) {
                free.add(lock);
            }
        }
        int wanted = Math.min(needed, limit);
        boolean fits = existing - free.size() + wanted <= limit;
        for (FileLock surplus : free.subList(fits ? wanted : 0, free.size())) {
            surplus.release();
        }
        return fits;
    }

    /** Returns null if another class has the lock. */
    private FileLock tryLock(int position) throws IOException {
        try {
            return channel.tryLock(position, 1, false);
        } catch (OverlappingFileLockException heldInThisJvm) {
            return null;
        }
    }

    void release() {
        try {
            if (channel != null) {
                channel.close();
                channel = null;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
