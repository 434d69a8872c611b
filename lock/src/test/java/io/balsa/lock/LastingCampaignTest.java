package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.SessionState;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** A campaign that continues after each leadership, with a fake session and a manual clock. */
class LastingCampaignTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final ManualLeaseTimer time = new ManualLeaseTimer();
    private final FakeSession session = new FakeSession(time);
    private final LeaderElection election =
            new LeaderElection(session, "primary", "one", TTL, Optional.of((LeaseTimer) time));
    private final List<String> told = new ArrayList<>();
    private final List<LockLease> leases = new ArrayList<>();
    /** How many locks had been released when the listener heard of the end of a leadership. */
    private final List<Integer> releasedWhenDeposed = new ArrayList<>();

    /** Records the calls, and runs the actions that a test adds. */
    private class Recorder implements LeadershipListener {
        @Override
        public void onElected(LockLease lease) throws Exception {
            leases.add(lease);
            told.add("elected " + lease.token());
        }

        @Override
        public void onDeposed() {
            told.add("deposed");
            releasedWhenDeposed.add(session.released.size());
            session.remaining(Duration.ofHours(1));
            session.onNextAcquisition(() -> told.add("campaigns"));
        }

        @Override
        public void onEnd(RequestException cause) {
            told.add("end");
        }
    }

    @Test
    void theLossOfTheSessionIsToldAndThenItCampaignsAgain() {
        election.keepCampaigning(new Recorder());
        assertThat(told).containsExactly("elected 1");
        time.advanceMillis(500);
        session.become(SessionState.LOST);
        assertThat(leases.get(0).isValid()).isFalse();
        assertThat(told).containsExactly("elected 1", "deposed", "campaigns", "elected 2");
    }

    @Test
    void aLeaderThatResignsCampaignsAgainAndOneThatClosesItsCampaignDoesNot() {
        Registration campaign = election.keepCampaigning(new Recorder());
        session.holdsAcquisitionsBack();
        time.advanceMillis(500);
        assertThat(leases.get(0).release()).isTrue();
        assertThat(leases.get(0).release()).isFalse();
        assertThat(told).containsExactly("elected 1", "deposed", "campaigns");
        session.grantHeldBack();
        assertThat(told).endsWith("elected 2");

        int before = session.acquisitions();
        campaign.close();
        campaign.close();
        assertThat(told).endsWith("elected 2", "deposed");
        assertThat(session.released).hasSize(2);
        assertThat(releasedWhenDeposed).as("the next leader begins after that").containsExactly(0, 1);
        assertThat(session.acquisitions()).isEqualTo(before);
    }

    @Test
    void aClosedCampaignNeverLeads() {
        session.holdsAcquisitionsBack();
        election.keepCampaigning(new Recorder()).close();
        session.grantHeldBack();
        time.advanceMillis(60_000);
        assertThat(told).isEmpty();
        assertThat(session.acquisitions()).isEqualTo(1);
    }

    @Test
    void closingTheElectionEndsTheCampaign() {
        election.keepCampaigning(new Recorder());
        election.close();
        time.advanceMillis(60_000);
        assertThat(told).containsExactly("elected 1", "deposed");
        assertThat(session.released).hasSize(1);
        assertThat(releasedWhenDeposed).containsExactly(0);
    }

    /** The last node of a cluster gets no answer when it stops. */
    @Test
    void closingTheElectionDoesNotWaitForAnAnswerThatDoesNotCome() {
        session.releases.add(new CompletableFuture<>());
        election.keepCampaigning(new Recorder());
        assertThat(CompletableFuture.runAsync(election::close)).succeedsWithin(TestTimeouts.DEFAULT);
        assertThat(told).containsExactly("elected 1", "deposed");
        assertThat(session.released).hasSize(1);
    }

    /** For programs that close their objects one after the other. */
    @Test
    void theElectionWaitsForTheListenerOfACampaignThatWasClosedBefore() throws InterruptedException {
        CountDownLatch deposed = new CountDownLatch(1);
        CountDownLatch stopped = new CountDownLatch(1);
        Registration campaign = election.keepCampaigning(new Recorder() {
            @Override
            public void onDeposed() {
                deposed.countDown();
                awaitUninterrupted(stopped);
                super.onDeposed();
            }
        });
        Thread closing = new Thread(campaign::close);
        closing.start();
        deposed.await();
        Thread waiting = Thread.currentThread();
        Thread stopping = new Thread(() -> {
            while (waiting.getState() == Thread.State.RUNNABLE || waiting.getState() == Thread.State.BLOCKED) {
                Thread.onSpinWait();
            }
            stopped.countDown();
        });
        stopping.setDaemon(true);
        stopping.start();
        election.close();
        assertThat(told).containsExactly("elected 1", "deposed");
        assertThat(releasedWhenDeposed).containsExactly(0);
        assertThat(session.released).hasSize(1);
        closing.join();
        stopping.join();
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aListenerMayCloseTheElection() {
        election.keepCampaigning(new Recorder() {
            @Override
            public void onElected(LockLease lease) throws Exception {
                super.onElected(lease);
                election.close();
                assertThat(lease.isValid()).isFalse();
                assertThat(session.released).isEmpty();
            }
        });
        assertThat(told).containsExactly("elected 1", "deposed");
        assertThat(session.released).hasSize(1);
    }

    @Test
    void aListenerThatAlwaysResignsAtOnceIsElectedAgainAfterAPause() {
        election.keepCampaigning(new Recorder() {
            @Override
            public void onElected(LockLease lease) throws Exception {
                super.onElected(lease);
                if (lease.token() < 100) {
                    lease.close();
                }
            }
        });
        assertThat(told).containsExactly("elected 1", "deposed");
        time.advanceMillis(500);
        assertThat(told).containsExactly("elected 1", "deposed", "campaigns", "elected 2", "deposed");
    }

    @Test
    void workThatStillRunsWhenTheLeadershipIsLostIsInterrupted() throws Exception {
        Thread loss = new Thread(() -> session.become(SessionState.LOST));
        election.keepCampaigning(new Recorder() {
            @Override
            public void onElected(LockLease lease) throws Exception {
                super.onElected(lease);
                if (lease.token() == 1) {
                    loss.start();
                    new CountDownLatch(1).await();
                }
            }

            @Override
            public void onDeposed() {
                try {
                    loss.join();
                } catch (InterruptedException e) {
                    told.add("the interrupt was not over");
                }
                super.onDeposed();
            }
        });
        time.advanceMillis(500);
        assertThat(told).containsExactly("elected 1", "deposed", "campaigns", "elected 2");
    }

    @Test
    void aLeaderThatCantWorkResignsAndCampaignsAgainAfterAPause() {
        election.keepCampaigning(new Recorder() {
            @Override
            public void onElected(LockLease lease) throws Exception {
                super.onElected(lease);
                if (lease.token() == 1) {
                    throw new IllegalStateException("the disk is not there yet");
                }
            }
        });
        assertThat(session.released).hasSize(1);
        assertThat(told).containsExactly("elected 1", "deposed");
        time.advanceMillis(500);
        assertThat(told).containsExactly("elected 1", "deposed", "campaigns", "elected 2");
    }

    @Test
    void aCampaignThatTheClusterRefusesEndsAndSaysWhy() {
        session.failsAcquisitions(new InvalidRequestException("the candidate's name is too long"));
        election.keepCampaigning(new Recorder());
        time.advanceMillis(60_000);
        assertThat(told).containsExactly("end");
        assertThat(session.acquisitions()).isEqualTo(1);
    }
}
