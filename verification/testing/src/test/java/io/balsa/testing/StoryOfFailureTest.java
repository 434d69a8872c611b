package io.balsa.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** A test that fails shows what happened in its cluster and its group. */
class StoryOfFailureTest {
    @BalsaCluster
    static class Failing {
        @Test
        void fails(TestCluster cluster) {
            cluster.client("shop-1").locks().acquire("nightly", Duration.ofSeconds(10));
            cluster.kill(cluster.client("shop-1"));
            cluster.advance(Duration.ofSeconds(10));
            throw new AssertionError("on purpose");
        }
    }

    @BalsaCluster
    static class FailingAfterTheTest {
        @Test
        void disturbs(TestGroup<GroupFaultsTest.Reservations> group) {
            group.kill("n1");
        }

        @AfterEach
        void fails() {
            throw new AssertionError("on purpose");
        }
    }

    private static String failureOf(Class<?> test) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(test))
                                .build(),
                        listener);
        StringWriter shown = new StringWriter();
        listener.getSummary().getFailures().get(0).getException().printStackTrace(new PrintWriter(shown));
        return shown.toString();
    }

    @Test
    void theFailureHasTheStoryOfItsCluster() {
        assertThat(failureOf(Failing.class))
                .startsWith("java.lang.AssertionError: on purpose")
                .containsSubsequence(
                        "the test 'fails(TestCluster)' begins; n1 leads",
                        "shop-1 holds lock 'nightly' with token ",
                        "shop-1 is killed",
                        "10 s pass",
                        "shop-1 has lost lock 'nightly' (token ",
                        "its time was over");
    }

    @Test
    void theFailureHasTheStoryOfItsGroup() {
        assertThat(failureOf(FailingAfterTheTest.class))
                .startsWith("java.lang.AssertionError: on purpose")
                .containsSubsequence("n1 leads", "n1 is stopped, and leads no more");
    }
}
