package io.balsa.testrules;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Prints one line for each test class, with the reasons for which tests were skipped. What a test has printed is shown only if the test fails.
 */
public final class TestReport implements TestExecutionListener {
    /** Tests may play tests of their own, which are not reported. The first report of a JVM is that of its tests. */
    private static final AtomicBoolean IS_TAKEN = new AtomicBoolean();

    private final CapturedOutput output;
    private final Set<String> reasons = new LinkedHashSet<>();

    /** Where the report goes. Null if there is none. */
    private PrintStream console;

    private TestPlan plan;
    private long began;
    private int running;
    private int tests;
    private int failures;
    private int skipped;

    /** For JUnit, which finds this class by its name in {@code META-INF/services}. */
    public TestReport() {
        this(new CapturedOutput(), null);
    }

    TestReport(CapturedOutput output, PrintStream console) {
        this.output = output;
        this.console = console;
    }

    @Override
    public synchronized void testPlanExecutionStarted(TestPlan started) {
        plan = started;
        if (console == null && IS_TAKEN.compareAndSet(false, true)) {
            console = System.out;
            PrintStream captured = new PrintStream(output, true, StandardCharsets.UTF_8);
            System.setOut(captured);
            System.setErr(captured);
        }
    }

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        if (isClass(test)) {
            output.reset();
            reasons.clear();
            tests = 0;
            failures = 0;
            skipped = 0;
            began = System.nanoTime();
        } else if (test.isTest() && running++ == 0) {
            output.mark();
        }
    }

    @Override
    public synchronized void executionSkipped(TestIdentifier test, String reason) {
        if (isClass(test)) {
            executionStarted(test);
        }
        tests++;
        skip(reason);
        if (isClass(test)) {
            print(lineOf(test));
        }
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Throwable cause = result.getThrowable().orElse(null);
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            failures++;
            print("FAILED: " + nameOf(test) + ", which had printed:\n" + output.text());
            if (cause != null && console != null) {
                cause.printStackTrace(console);
            }
            if (test.getTags().contains(TestTag.create("random"))) {
                print("The seed, unless the test names its own: -D" + TestSeeds.PROPERTY + "=" + TestSeeds.seed());
            }
        } else if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            skip(result.getThrowable().map(Throwable::getMessage).orElse(""));
        }
        // A set-up that fails or is skipped counts as one test, so that those that passed are the difference.
        if (test.isTest() || result.getStatus() != TestExecutionResult.Status.SUCCESSFUL) {
            tests++;
        }
        if (test.isTest()) {
            running--;
            if (running == 0) {
                output.forget();
            }
        }
        if (isClass(test)) {
            print(lineOf(test));
        }
    }

    private void skip(String reason) {
        skipped++;
        reasons.add(reason.replace("Assumption failed: ", ""));
    }

    /** The parents of classes are the test engines, which have none. */
    private boolean isClass(TestIdentifier test) {
        return plan.getParent(test)
                .filter(engine -> plan.getParent(engine).isEmpty())
                .isPresent();
    }

    private String nameOf(TestIdentifier test) {
        return plan.getParent(test)
                .filter(parent -> !isClass(test))
                .map(parent -> nameOf(parent) + ", " + test.getDisplayName())
                .orElse(test.getLegacyReportingName());
    }

    private String lineOf(TestIdentifier test) {
        double seconds = (System.nanoTime() - began) / 1e9;
        return String.format(Locale.ROOT, "%s: %d run, %.1f s", nameOf(test), tests, seconds)
                + (failures == 0 ? "" : ", " + failures + " FAILED")
                + (skipped == 0 ? "" : ", " + skipped + " skipped: " + String.join("; ", reasons));
    }

    private void print(String text) {
        if (console != null) {
            console.println(text);
        }
    }
}
