package io.balsa.testrules;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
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
 */
public final class TestSlots implements TestExecutionListener {
    static final String SLOTS = "balsa.test.slots";

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Path file;

    /** Open while a plan runs; closing it releases the slot. */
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
        plan.getConfigurationParameters()
                .get(SLOTS, setting -> count(setting, Runtime.getRuntime().availableProcessors()))
                .ifPresent(slots -> {
                    while (!tryAcquire(needed(plan), slots)) {
                        LockSupport.parkNanos(POLL_NANOS);
                    }
                });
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

    /** Takes all needed slots or none, since classes that each waited with a part of theirs could deadlock. */
    boolean tryAcquire(int needed, int slots) {
        try {
            if (channel == null) {
                channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            }
            int missing = Math.min(needed, slots);
            for (int slot = 0; slot < slots; slot++) {
                if (tryLock(slot) && --missing == 0) {
                    return true;
                }
            }
            release();
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean tryLock(int slot) throws IOException {
        try {
            return channel.tryLock(slot, 1, false) != null;
        } catch (OverlappingFileLockException heldInThisJvm) {
            return false;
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
