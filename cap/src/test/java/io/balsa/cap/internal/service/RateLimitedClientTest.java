package io.balsa.cap.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.CapOptions;
import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client does above a rate limit of ten requests per second, in virtual time. */
class RateLimitedClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final VirtualTimer timer = new VirtualTimer();
    private RaftService server;

    @AutoClose
    private final RaftClient client = new RaftClientBuilder()
            .connector(address -> request -> server.submit(request))
            .timer(timer)
            .addresses(List.of("a"))
            .seed(7)
            .executor(Runnable::run)
            .build();

    private static final class VirtualTimer implements Timer {
        private final TreeMap<Long, Runnable> tasks = new TreeMap<>();
        private long nowNanos;

        void advance(long millis) {
            long endNanos = nowNanos + Duration.ofMillis(millis).toNanos();
            // Tasks with the same deadline are a nanosecond apart.
            while (!tasks.isEmpty() && tasks.firstKey() <= endNanos + 1_000) {
                nowNanos = Math.max(nowNanos, tasks.firstKey());
                tasks.pollFirstEntry().getValue().run();
            }
            nowNanos = Math.max(nowNanos, endNanos);
        }

        @Override
        public long nanoTime() {
            return nowNanos;
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            long free = nowNanos + delayNanos;
            while (tasks.putIfAbsent(free, task) != null) {
                free++;
            }
            long atNanos = free;
            return () -> tasks.remove(atNanos, task);
        }

        @Override
        public void close() {}
    }

    private void limit(String strategy) {
        RaftService node = request -> CompletableFuture.completedFuture(
                request instanceof ClientRequest.Propose
                        ? new ClientResponse.Applied(1, new byte[0])
                        : new ClientResponse.Answer(1, new byte[0]));
        CapOptions options = CapOptions.read(Map.of(
                "cap.availability.rate_limit.strategy", strategy,
                "cap.availability.rate_limit.requests_per_second", "1000",
                "cap.availability.rate_limit.client_requests_per_second", "10"));
        server = new CapService(node, options, timer::nanoTime);
    }

    private CompletableFuture<?> read() {
        return client.read(ReadConsistency.LINEARIZABLE, 0, new byte[] {1}, TIMEOUT);
    }

    private List<CompletableFuture<?>> burst(int count) {
        return Stream.<CompletableFuture<?>>generate(this::read).limit(count).toList();
    }

    private static void assertBusy(CompletableFuture<?> call, String message) {
        assertThat(call)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(BusyException.class)
                .withMessageContaining(message)
                .withMessageNotContaining("answered");
    }

    @ParameterizedTest
    @ValueSource(strings = {"token_bucket", "sliding_window"})
    void aShortBurstWaitsAndSucceeds(String strategy) {
        limit(strategy);
        List<CompletableFuture<?>> reads = burst(40);
        timer.advance(5_000);

        assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
    }

    @ParameterizedTest
    @ValueSource(strings = {"token_bucket", "sliding_window"})
    void theExcessOfALongBurstFailsAtOnce(String strategy) {
        limit(strategy);
        List<CompletableFuture<?>> reads = burst(200);

        assertThat(reads.subList(0, 50)).noneMatch(CompletableFuture::isCompletedExceptionally);
        reads.subList(53, 200).forEach(read -> assertBusy(read, "the rate limit can't admit it within 5s"));
        assertBusy(reads.get(199), "cap.availability.rate_limit from 10 per second");
        timer.advance(6_000);
        assertThat(read()).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"token_bucket", "sliding_window"})
    void underSustainedOverloadFewReadsWaitInVain(String strategy) {
        limit(strategy);
        List<CompletableFuture<?>> admitted = new ArrayList<>();
        // For one timeout, the overload can't be told from a burst.
        for (int i = 0; i < 250; i++) {
            CompletableFuture<?> unused = read();
            timer.advance(20);
        }
        for (int i = 0; i < 1_000; i++) {
            CompletableFuture<?> read = read();
            if (!read.isCompletedExceptionally()) {
                admitted.add(read);
            }
            timer.advance(20);
        }
        timer.advance(5_000);

        assertThat(admitted).hasSizeGreaterThan(185).allMatch(CompletableFuture::isDone);
        // Each time the overload begins again, it overtakes reads that were admitted before.
        assertThat(admitted)
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .hasSizeLessThan(admitted.size() / 8);
    }

    /** Reads at a fixed rate. Each result says whether that read succeeded within a second. */
    private List<CompletableFuture<Boolean>> readSteadily(int perSecond, int seconds) {
        List<CompletableFuture<Boolean>> reads = new ArrayList<>();
        for (int i = 0; i < perSecond * seconds; i++) {
            long deadlineNanos = timer.nanoTime() + Duration.ofSeconds(1).toNanos();
            reads.add(read().thenApply(unused -> timer.nanoTime() <= deadlineNanos));
            timer.advance(1_000 / perSecond);
        }
        return reads;
    }

    @ParameterizedTest
    @CsvSource({
        "token_bucket, 11, 10",
        "token_bucket, 13, 25",
        "token_bucket, 50, 90",
        "sliding_window, 13, 25",
        "sliding_window, 50, 90"
    })
    void underSustainedOverloadSomeReadsMeetAShortDeadline(String strategy, int perSecond, int inTime) {
        limit(strategy);
        // At 11 per second, the queue takes most of a minute to overflow.
        readSteadily(perSecond, 60);
        List<CompletableFuture<Boolean>> reads = readSteadily(perSecond, 30);
        timer.advance(5_000);

        assertThat(reads)
                .filteredOn(read -> !read.isCompletedExceptionally())
                .hasSizeGreaterThan(270)
                .filteredOn(read -> read.getNow(false))
                .hasSizeGreaterThan(inTime);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void aBurstThatDrainsSlowlyKeepsItsOrder(int secondsOfEarlierOverload) {
        limit("token_bucket");
        readSteadily(20, secondsOfEarlierOverload);
        timer.advance(6_000);
        List<CompletableFuture<?>> reads = new ArrayList<>(burst(40));
        reads.addAll(readSteadily(8, 20));
        timer.advance(5_000);

        assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
    }

    @Test
    void aBurstFitsBehindAShortStandingQueue() {
        limit("token_bucket");
        List<CompletableFuture<?>> reads = new ArrayList<>(burst(15));
        reads.addAll(readSteadily(10, 10));
        reads.addAll(burst(30));
        timer.advance(5_000);

        assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
    }

    @Test
    void aFixedNumberOfCallersIsOnlySlowedDown() {
        limit("token_bucket");
        List<CompletableFuture<?>> callers = new ArrayList<>(burst(35));
        for (int i = 0; i < 10; i++) {
            callers.replaceAll(caller -> caller.thenCompose(unused -> read()));
        }
        timer.advance(60_000);

        assertThat(callers).allSatisfy(caller -> assertThat(caller).isCompleted());
    }

    @Test
    void aJobWithAFixedNumberOfReadsInFlightRecoversFromABurst() {
        limit("token_bucket");
        List<CompletableFuture<?>> inFlight = new ArrayList<>(burst(30));
        runJob(inFlight, 10);
        assertThat(burst(30)).anyMatch(CompletableFuture::isCompletedExceptionally);
        runJob(inFlight, 10);

        assertThat(runJob(inFlight, 30)).isZero();
    }

    /** Replaces each read that has ended, and returns how many have failed. */
    private long runJob(List<CompletableFuture<?>> inFlight, int seconds) {
        long failures = 0;
        for (int millis = 0; millis < seconds * 1_000; millis += 50) {
            timer.advance(50);
            failures += inFlight.stream()
                    .filter(CompletableFuture::isCompletedExceptionally)
                    .count();
            inFlight.replaceAll(read -> read.isDone() ? read() : read);
        }
        return failures;
    }

    @Test
    void aTimeoutNamesTheLimitAlsoForAServerThatNamesNoRate() {
        server = request -> CompletableFuture.completedFuture(new ClientResponse.Busy(
                "RateLimited: too many requests; come back in 57 ms, or raise cap.availability.rate_limit",
                ClientResponse.Code.RATE_LIMIT));
        List<CompletableFuture<?>> calls = new ArrayList<>(burst(100));
        calls.add(client.propose(new byte[] {1}, TIMEOUT, false));

        assertThat(calls).noneMatch(CompletableFuture::isDone);
        timer.advance(5_000);
        calls.forEach(call -> assertBusy(call, "the rate limit was still exceeded after 5s"));
    }

    @Test
    void cancelledReadsLeaveTheirPlacesToLaterOnes() {
        limit("token_bucket");
        List<CompletableFuture<?>> reads = burst(200);
        reads.subList(15, 200).forEach(read -> read.cancel(false));
        timer.advance(1);
        List<CompletableFuture<?>> later = burst(20);
        timer.advance(5_000);

        assertThat(later).allSatisfy(read -> assertThat(read).isCompleted());
    }

    @Test
    void waitingReadsGoOnOnceTheLimitIsLifted() {
        limit("token_bucket");
        List<CompletableFuture<?>> reads = burst(40);
        reads.get(1).cancel(false);
        server = request -> CompletableFuture.completedFuture(new ClientResponse.Answer(1, new byte[0]));
        timer.advance(250);

        assertThat(reads.subList(2, 40)).allSatisfy(read -> assertThat(read).isCompleted());
    }
}
