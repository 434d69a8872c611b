package io.balsa.spring.internal.held;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.lock.LockTimes;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.CurrentLock;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.NotedTransactions;
import io.balsa.spring.OnBothKindsOfThread;
import io.balsa.spring.OneNodeTest;
import io.balsa.spring.TestApplications;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.support.TransactionTemplate;

/** Work that a close has told to stop commits only what it declares to be its position. */
@OnBothKindsOfThread
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class CommitAfterCloseTest extends OneNodeTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final NotedTransactions transactions =
            new NotedTransactions(() -> !observer.locks().listAsync("a").join().isEmpty());
    private final TransactionTemplate transaction = new TransactionTemplate(transactions);

    private ApplicationContext context;
    private DistributedLock locks;
    private Thread closing;

    static class Guarded {
        @BalsaLock("a")
        public void locked(Consumer<LockLease> work) {
            work.accept(CurrentLock.lease());
        }

        @LeaderOnly("a-leader")
        public void leading(Runnable work) {
            work.run();
        }
    }

    /** Other work keeps the close waiting, so the test does not depend on the one second that its own work has. */
    private void inApplication(Runnable test) {
        TestApplications.plain()
                .withPropertyValues("balsa.mode=client", "balsa.nodes=" + node.clientAddress())
                .withBean(NotedTransactions.class, () -> transactions)
                .withBean(Guarded.class)
                .run(application -> {
                    context = application;
                    locks = application.getBean(DistributedLock.class);
                    await().until(() -> term() != null);
                    CompletableFuture<Void> started = new CompletableFuture<>();
                    CompletableFuture<Void> over = new CompletableFuture<>();
                    Thread other = Thread.startVirtualThread(() -> {
                        var _ = catchThrowable(() ->
                                locks.withLock("other", HOUR, _ -> started.complete(null) && over.join() == null));
                    });
                    started.join();
                    try {
                        test.run();
                    } finally {
                        over.complete(null);
                        other.join();
                        if (closing != null) {
                            closing.join();
                        }
                    }
                });
    }

    private Term term() {
        return context.getBean(Elections.class).join("a-leader").term();
    }

    private void under(String guard, Consumer<LockLease> work) {
        switch (guard) {
            case "withLock" ->
                locks.withLock("a", HOUR, held -> {
                    work.accept(held.lease("a"));
                    return null;
                });
            case "annotation" -> context.getBean(Guarded.class).locked(work);
            case "both" ->
                under(
                        "annotation",
                        _ -> locks.withLock("a2", HOUR, held -> {
                            work.accept(held.lease("a2"));
                            return null;
                        }));
            default -> context.getBean(Guarded.class).leading(() -> work.accept(term().lease()));
        }
    }

    /** Returns when the work has been told to stop. */
    private void close(String what, LockLease lease) {
        Runnable close =
                switch (what) {
                    case "locks" -> locks::close;
                    case "session" -> context.getBean(Session.class)::close;
                    default -> context.getBean(Elections.class)::stop;
                };
        closing = Thread.ofPlatform().start(close);
        workWhileValid(lease);
    }

    @SuppressWarnings("ThreadPriorityCheck")
    private static void workWhileValid(LockLease lease) {
        while (lease.isValid()) {
            Thread.yield();
        }
    }

    private void commit() {
        transaction.executeWithoutResult(_ -> {});
    }

    private void save() {
        CurrentLock.savePosition(this::commit);
    }

    @ParameterizedTest
    @CsvSource({
        "withLock, locks",
        "withLock, session",
        "annotation, locks",
        "both, session",
        "leader, elections",
        "leader, session"
    })
    void onlyATransactionThatSavesThePositionCommits(String guard, String closed) {
        inApplication(() -> {
            Map<String, Throwable> rejected = new HashMap<>();
            Throwable failure = catchThrowable(() -> under(guard, lease -> {
                rejected.put("open", catchThrowable(() -> transaction.executeWithoutResult(_ -> close(closed, lease))));
                rejected.put("later", catchThrowable(this::commit));
                rejected.put("joined", catchThrowable(() -> transaction.executeWithoutResult(_ -> save())));
                save();
                rejected.put("after the save", catchThrowable(this::commit));
            }));
            assertThat(rejected)
                    .hasSize(4)
                    .allSatisfy((kind, thrown) -> assertThat(thrown).as(kind).hasCauseInstanceOf(RejectedCommit.class));
            assertThat(transactions.commits).containsExactly(true);
            if (!guard.equals("leader")) {
                assertThat(failure).isInstanceOf(LockLostException.class);
            }
        });
    }

    @Test
    void aCloseDuringTheSaveDoesNotRollItBack() {
        inApplication(() -> assertThatThrownBy(() -> under(
                        "withLock",
                        lease -> CurrentLock.savePosition(
                                () -> transaction.executeWithoutResult(_ -> close("locks", lease)))))
                .isInstanceOf(LockLostException.class)
                .hasNoCause());
        assertThat(transactions.commits).containsExactly(true);
    }

    @Test
    void theSaveDoesNotCoverWorkThatItBegins() {
        inApplication(() -> {
            save();
            assertThatThrownBy(() -> CurrentLock.savePosition(() -> under("withLock", lease -> {
                        close("locks", lease);
                        commit();
                    })))
                    .hasRootCauseInstanceOf(RejectedCommit.class);
        });
        assertThat(transactions.commits).as("the one without a lock").hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"withLock", "annotation"})
    void noneCommitsOnceTheReleaseHasBegun(String guard) {
        inApplication(() -> assertThatThrownBy(() -> under(guard, lease -> {
                    close("locks", lease);
                    CurrentLock.savePosition(() -> transaction.executeWithoutResult(_ -> lease.release()));
                }))
                .hasRootCauseInstanceOf(RejectedCommit.class));
        assertThat(transactions.commits).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void theMaximumHoldTimeIsALoss(boolean isClosing) {
        LockTimes times = LockTimes.waitAtMost(HOUR).holdAtMost(Duration.ofMillis(500));
        inApplication(() -> assertThatThrownBy(() -> locks.withLock(List.of("a"), times, held -> {
                    if (isClosing) {
                        close("locks", held.lease("a"));
                    }
                    // On a virtual thread, only the loss interrupts. On another, only the release shows it.
                    boolean awaitsRelease = isClosing && !Thread.currentThread().isVirtual();
                    while (awaitsRelease
                            ? locks.metrics().held() > 1
                            : !Thread.currentThread().isInterrupted()) {
                        Thread.onSpinWait();
                    }
                    save();
                    return null;
                }))
                .hasRootCauseInstanceOf(RejectedCommit.class));
        assertThat(transactions.commits).isEmpty();
    }

    @Test
    void aLeaderThatHasResignedCommitsNothing() {
        inApplication(() -> assertThatThrownBy(() -> under("leader", lease -> {
                    lease.close();
                    save();
                }))
                .hasCauseInstanceOf(RejectedCommit.class));
        assertThat(transactions.commits).isEmpty();
    }
}
