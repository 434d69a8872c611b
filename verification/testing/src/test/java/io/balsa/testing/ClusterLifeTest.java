package io.balsa.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.balsa.lock.DistributedLock;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs small test classes in parallel, and checks which of them shared a cluster, and when it ended. */
class ClusterLifeTest {
    private static final Map<String, Object> MET = new ConcurrentHashMap<>();

    private static TestExecutionSummary play(Class<?>... tests) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(Stream.of(tests)
                                        .map(test -> selectClass(test))
                                        .toList())
                                .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
                                .configurationParameter("junit.jupiter.execution.parallel.mode.default", "concurrent")
                                .build(),
                        listener);
        return listener.getSummary();
    }

    private static void assertSucceeded(TestExecutionSummary summary) {
        summary.getFailures().forEach(failure -> {
            throw new AssertionError(failure.getTestIdentifier().getDisplayName(), failure.getException());
        });
    }

    private static Set<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("balsa"))
                .collect(Collectors.toSet());
    }

    @Test
    void eachClassHasAClusterOfItsOwnUnlessItSharesOneAndAllEndWithTheTests() {
        // Other tests of this JVM may have left an application open, as Spring does.
        Set<Thread> before = threads();
        assertSucceeded(play(Orders.class, Invoices.class, OneHalf.class, OtherHalf.class, Fields.class));

        assertThat(MET.get("orders 1")).isSameAs(MET.get("orders 2")).isNotSameAs(MET.get("invoices"));
        assertThat(MET.get("one half")).isSameAs(MET.get("other half"));
        assertThat(MET.get("field 1")).isNotSameAs(MET.get("field 2"));
        await("all threads to end").atMost(TestTimeouts.DEFAULT).until(() -> before.containsAll(threads()));
    }

    @Test
    void aTestWithoutAClusterIsToldHowToGetOne() {
        assertThat(play(NoCluster.class).getFailures()).singleElement().satisfies(failure -> assertThat(
                        failure.getException())
                .hasMessageContaining("put @BalsaCluster on the class, or on a static field"));
    }

    @Test
    void aSharedClusterHasOneSize() {
        assertThat(play(One.class, Two.class).getFailures()).singleElement().satisfies(failure -> assertThat(
                        failure.getException())
                .hasMessageContaining("the shared cluster 'sizes' has")
                .hasMessageContaining("give it another name, or the same number"));
    }

    @BalsaCluster
    static class Orders {
        @Test
        void one(TestCluster cluster, DistributedLock locks) {
            MET.put("orders 1", cluster);
            // Released at the end of the test, with the session.
            locks.acquire("a", Duration.ofSeconds(10), Duration.ofSeconds(30));
        }

        @Test
        void two(TestCluster cluster, DistributedLock locks) {
            MET.put("orders 2", cluster);
            locks.acquire("a", Duration.ofSeconds(10), Duration.ofSeconds(30));
        }
    }

    @BalsaCluster
    static class Invoices {
        @Test
        void one(TestCluster cluster) {
            MET.put("invoices", cluster);
        }
    }

    @BalsaCluster(shared = "halves")
    static class OneHalf {
        @Test
        void one(TestCluster cluster) {
            MET.put("one half", cluster);
        }
    }

    @BalsaCluster(shared = "halves")
    static class OtherHalf {
        @Test
        void one(TestCluster cluster) {
            MET.put("other half", cluster);
        }
    }

    static class Fields {
        @BalsaCluster
        private TestCluster cluster;

        @Test
        void one(Session session) {
            MET.put("field 1", cluster);
            session.keyValues().put("a", new byte[1]);
        }

        @Test
        void two(Session session) {
            MET.put("field 2", cluster);
            session.keyValues().put("a", new byte[1]);
        }
    }

    static class NoCluster {
        @BalsaCluster
        private TestCluster cluster;

        NoCluster(Session session) {
            throw new AssertionError("there is no cluster yet for " + session + ", and " + (cluster != null));
        }

        @Test
        void one() {}
    }

    @BalsaCluster(shared = "sizes")
    static class One {
        @Test
        void one() {}
    }

    @BalsaCluster(shared = "sizes", nodes = 2)
    static class Two {
        @Test
        void one() {}
    }
}
