package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.LeadershipGainedEvent;
import io.balsa.spring.OnBothKindsOfThread;
import io.balsa.spring.OneNodeTest;
import io.balsa.spring.ReactiveCurrentLock;
import io.balsa.spring.internal.held.Elections;
import io.balsa.spring.internal.held.Term;
import io.balsa.spring.internal.startup.StartFailure;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** {@link LeaderOnly} on methods that return futures and publishers. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@OnBothKindsOfThread
class NonBlockingLeaderTest extends OneNodeTest {
    private final CompletableFuture<LockLease> elected = new CompletableFuture<>();
    private final Elections elections = new Elections(observer, Duration.ofSeconds(10), event -> {
        if (event instanceof LeadershipGainedEvent gained) {
            elected.complete(gained.lease());
        }
    });
    private final LeaderGuardedMethods methods = new LeaderGuardedMethods(new DefaultListableBeanFactory());
    private final Jobs jobs = guarded(new Jobs());

    static class Jobs {
        @LeaderOnly("jobs")
        Mono<Long> token() {
            return ReactiveCurrentLock.lease().map(LockLease::token);
        }

        @LeaderOnly("jobs")
        Flux<String> stream(Flux<String> work) {
            return work;
        }

        @LeaderOnly("jobs")
        CompletableFuture<Optional<String>> later(CompletableFuture<Optional<String>> work) {
            return work;
        }
    }

    static class NeedsAValue {
        @LeaderOnly("jobs")
        CompletableFuture<String> later() {
            return new CompletableFuture<>();
        }
    }

    @LeaderOnly("jobs")
    static class WholeClass {
        Mono<Void> job() {
            return Mono.empty();
        }

        @Scheduled(fixedDelay = 1)
        Flux<String> scheduled() {
            return Flux.empty();
        }

        Mono<String> query() {
            return Mono.empty();
        }
    }

    @AfterEach
    void resign() {
        elections.stop();
    }

    @SuppressWarnings("unchecked")
    private <T> T guarded(T bean) {
        GuardPostProcessor<LeaderGuard> processor = new GuardPostProcessor<>(
                "@LeaderOnly",
                methods,
                new LeaderInterceptor(methods, elections::join),
                guard -> elections.join(guard.election()),
                new AdviceProperties(null, false, true, Duration.ofSeconds(10)),
                0);
        processor.setBeanFactory(new DefaultListableBeanFactory());
        return (T) processor.postProcessAfterInitialization(bean, "bean");
    }

    private LockLease lead() {
        elections.start();
        return elected.join();
    }

    private static boolean isTaken() {
        return observer.locks().show("jobs").isHeld();
    }

    /** Spring's scheduler calls a reactive method once, before the election, and subscribes for each run. */
    @Test
    void eachSubscriptionChecksTheLeadership() {
        Mono<Long> token = jobs.token();
        assertThat(token.blockOptional()).isEmpty();
        assertThat(jobs.later(new CompletableFuture<>())).isCompletedWithValue(Optional.empty());
        LockLease lease = lead();
        assertThat(token.block()).isEqualTo(lease.token());
    }

    @Test
    void theWorkIsCancelledBeforeTheNextLeaderBegins() {
        lead();
        CompletableFuture<Boolean> wasLeading = new CompletableFuture<>();
        CompletableFuture<String> result = jobs.stream(
                        Flux.<String>never().doOnCancel(() -> wasLeading.complete(isTaken())))
                .last()
                .toFuture();
        elections.stop();
        assertThat(wasLeading).isCompletedWithValue(true);
        assertThatThrownBy(result::join).hasCauseInstanceOf(LockLostException.class);
    }

    @Test
    void theNextLeaderWaitsForAFuture() throws InterruptedException {
        lead();
        Term term = elections.join("jobs").term();
        CompletableFuture<Optional<String>> work = new CompletableFuture<>();
        CompletableFuture<Optional<String>> result = jobs.later(work);
        Thread resignation = new Thread(elections::stop);
        resignation.start();
        Awaitility.await().until(term::isOver);
        assertThat(isTaken()).isTrue();
        work.complete(Optional.of("done"));
        resignation.join();
        assertThat(result).isCompletedWithValue(Optional.of("done"));
    }

    @Test
    void aFutureOfAValueCanNotBeSkipped() {
        assertThatThrownBy(() -> methods.of(NeedsAValue.class))
                .isInstanceOf(StartFailure.class)
                .hasMessageContaining("NeedsAValue.later, since the method returns a result");
    }

    @Test
    void onAClassItCoversJobsAndLeavesQueriesToAllInstances() {
        assertThat(methods.of(WholeClass.class).keySet())
                .extracting(Method::getName)
                .containsExactlyInAnyOrder("job", "scheduled");
    }
}
