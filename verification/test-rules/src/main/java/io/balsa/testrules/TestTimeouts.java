package io.balsa.testrules;

import java.time.Duration;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/** The timeouts that a test does not examine. They only stop a test that would hang, so they are long enough for an overloaded machine. */
public final class TestTimeouts {
    public static final long DEFAULT_SECONDS = 60;

    /** For one request, future or condition. It is also the default of Awaitility. */
    public static final Duration DEFAULT = Duration.ofSeconds(DEFAULT_SECONDS);

    /** For {@code @Timeout} on a whole test. */
    public static final long TEST_SECONDS = 5 * DEFAULT_SECONDS;

    private TestTimeouts() {}

    /** Sets its default. A separate class, since child JVMs use the constants without JUnit's launcher. */
    public static final class ForAwaitility implements TestExecutionListener {
        @Override
        public void testPlanExecutionStarted(TestPlan plan) {
            configureAwaitility();
        }
    }

    static void configureAwaitility() {
        try {
            Class.forName("org.awaitility.Awaitility")
                    .getMethod("setDefaultTimeout", Duration.class)
                    .invoke(null, DEFAULT);
        } catch (ClassNotFoundException e) {
            // Not every module has Awaitility.
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
