package io.balsa.examples.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.examples.Sandbox;
import io.balsa.lock.LeaderElection;
import io.balsa.lock.LeadershipListener;
import io.balsa.lock.LockLease;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Expected;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs what docs/reference/migrating.md offers for Curator's {@code takeLeadership} and Redisson's {@code leaseTime}.
 */
@Tag("slow")
class PortedRecipesTest {
    private static CoordinationNode node;

    @BeforeAll
    static void start() throws IOException {
        node = CoordinationNode.builder("n1")
                .member("n1", Sandbox.freeAddresses(1).get(0))
                .inMemory()
                .start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private record Selector(Runnable job) implements LeadershipListener {
        @Override
        public void onElected(LockLease lease) {
            try (lease) {
                job.run();
            }
        }

        @Override
        public void onDeposed() {}
    }

    @Test
    void aJobThatClosesItsLeaseRunsAgain() throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(2);
        try (Session session = node.openSession();
                LeaderElection election = LeaderElection.of(session, "job", "n1", Duration.ofHours(1))) {
            election.keepCampaigning(new Selector(runs::countDown));
            assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
        }
    }

    private static void runHourly(KeyValues keys, Runnable job) {
        Lifetime hour = Lifetime.of(Duration.ofHours(1));
        if (keys.compareAndSet("ran/report", Expected.absent(), new byte[0], hour)
                .isSet()) {
            job.run();
        }
    }

    @Test
    void aKeyWithATtlOutlivesItsSession() {
        AtomicInteger runs = new AtomicInteger();
        for (int i = 0; i < 2; i++) {
            try (Session session = node.openSession()) {
                runHourly(session.keyValues(), runs::incrementAndGet);
                assertThat(session.keyValues().get("ran/report").orElseThrow().remaining())
                        .isPresent();
            }
        }
        assertThat(runs).hasValue(1);
    }
}
