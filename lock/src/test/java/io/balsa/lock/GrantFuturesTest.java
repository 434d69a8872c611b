package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.AbandonedWaitTest.Source;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestSeeds;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the same programs on each future that grants something, and on a plain {@link CompletableFuture}. */
@SuppressWarnings("FutureReturnValueIgnored")
class GrantFuturesTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private int keys;

    /** The futures besides those of {@link Source}. Other backends get theirs from {@link LeasingLock} too. */
    enum Clustered {
        PERMIT,
        READ,
        WRITE,
        WITH_LOCK,
        SESSION_LOCK,
        BARRIER,
        LATCH
    }

    /** What a program does after its first call, while it waits for the grant. */
    enum Then {
        NOTHING,
        CANCEL("cancel"),
        TIMEOUT("completeExceptionally"),
        FALLBACK("complete"),
        GET("get"),
        COPY_TIMES_OUT("copy", "completeExceptionally"),
        REPLY_FALLS_BACK("thenApply", "complete"),
        GET_OF_WORK("thenApply", "get");

        private final String methods;

        Then(String... methods) {
            this.methods = String.join("\n", methods);
        }
    }

    /** @param grant grants the request, and returns whether the grant was released at once */
    private record Waiting(CompletableFuture<?> future, BooleanSupplier grant) {}

    private static Waiting waiting(Source source) {
        ManualLeaseTimer time = new ManualLeaseTimer();
        FakeSession session = new FakeSession(time);
        LeasingLock locks = new LeasingLock(new NativeBackend(session), LockOptions.defaults(), time);
        CompletableFuture<?> future = source.waiting(session, locks, time);
        return new Waiting(future, () -> {
            session.grantHeldBack();
            return !session.released.isEmpty();
        });
    }

    /** Unlike {@code isDone}, shows no interest in the grant. */
    private static boolean isComplete(CompletableFuture<?> future) {
        return future instanceof LeaseFuture<?> lease ? lease.isComplete() : future.isDone();
    }

    private record Run(FutureProgram plain, boolean isReleased) {}

    private static Run compare(String name, Waiting waiting, Consumer<FutureProgram> program) {
        CompletableFuture<Object> reference = new CompletableFuture<>();
        FutureProgram plain = new FutureProgram(reference);
        program.accept(plain);
        reference.complete(new Object());
        plain.completeSeconds();
        List<String> outcomes = plain.outcomes();

        FutureProgram balsa = new FutureProgram(waiting.future);
        program.accept(balsa);
        assertThat(balsa.steps).as(name).isEqualTo(plain.steps);
        boolean isReleased = waiting.grant.getAsBoolean();
        boolean isWithheld = !isComplete(balsa.source);
        balsa.completeSeconds();
        if (isWithheld) {
            assertThat(balsa.calls()).as("%s, without a reader", name).isEqualTo(plain.calls());
        }
        assertThat(balsa.outcomes()).as(name).isEqualTo(outcomes);
        assertThat(balsa.calls()).as(name).isEqualTo(plain.calls());
        return new Run(plain, isReleased);
    }

    private static void compareAll(Enum<?> source, List<Method> methods, Supplier<Waiting> requests) {
        for (Method method : methods) {
            for (Then then : Then.values()) {
                String name = method + ", then " + then;
                Waiting waiting = requests.get();
                Run run = compare(name, waiting, program -> {
                    program.call(method, program.source, program.other);
                    then.methods.lines().forEach(program::chain);
                });
                if (waiting.future instanceof LeaseFuture
                        && method.getName().matches("(then|run|apply|accept|handle|when|exceptionally|copy).*")) {
                    boolean hasGivenUp = then != Then.NOTHING && !(then == Then.GET && source == Source.CAMPAIGN);
                    assertThat(run.isReleased)
                            .as("%s: released", name)
                            .isEqualTo(hasGivenUp && run.plain.calls().isEmpty());
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyMethodBehavesAsInTheJdk(Source source) {
        compareAll(source, FutureProgram.METHODS, () -> waiting(source));
    }

    @ParameterizedTest
    @EnumSource
    void aCancelledFunctionIsSkippedHoweverTheRequestCompletes(Source source) {
        for (Method method : FutureProgram.METHODS) {
            compare(method.toString(), waiting(source), program -> {
                program.chain("handle", "cancel");
                program.call(method, program.source, program.other);
            });
        }
    }

    @ParameterizedTest
    @EnumSource
    void aStageThatTheOtherFutureHasWonHidesNoReader(Source source) {
        for (String either : List.of("applyToEither", "acceptEither", "runAfterEither")) {
            compare(either, waiting(source), program -> {
                program.chain(either);
                program.other.complete("other");
                program.call(FutureProgram.method("allOf"), program.source, program.other);
                program.chain("thenRun");
            });
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLongChainRuns(Source source) {
        for (boolean copies : List.of(false, true)) {
            compare("copies: " + copies, waiting(source), program -> {
                CompletableFuture<?> chain = program.source;
                for (int i = 0; i < 50_000; i++) {
                    chain = copies ? chain.copy() : chain.thenApply(Function.identity());
                }
                program.call(FutureProgram.method("thenAccept"), chain, program.other);
            });
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("random")
    void randomProgramsBehaveAsInTheJdk(Source source) {
        List<Method> methods = FutureProgram.METHODS.stream()
                .filter(method -> !FutureProgram.usesDefaultExecutor(method))
                .toList();
        List<Method> givingUp =
                Stream.of("get", "cancel", "copy").map(FutureProgram::method).toList();
        new Random(TestSeeds.seed())
                .longs(1_000)
                .forEach(seed -> compare("program " + seed, waiting(source), program -> {
                    Random random = new Random(seed);
                    for (int left = 2 + random.nextInt(7); left > 0; left--) {
                        Method method = pick(random.nextBoolean() ? methods : givingUp, random);
                        CompletableFuture<?> stage =
                                random.nextBoolean() ? program.last() : pick(program.stages, random);
                        // A future of its own for each step: the JDK does not say which of two related futures wins.
                        CompletableFuture<Object> second = new CompletableFuture<>();
                        program.seconds.add(second);
                        if (List.of(method.getParameterTypes()).contains(CompletionStage.class)
                                && random.nextBoolean()) {
                            program.call(method, second, stage);
                        } else {
                            program.call(method, stage, second);
                        }
                        if (random.nextBoolean()) {
                            pick(program.seconds, random).complete("early");
                        }
                    }
                }));
    }

    private static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void commonMethodsBehaveAsInTheJdkOnACluster(Clustered source) {
        compareOnCluster(
                source,
                Stream.of("toCompletableFuture", "copy", "thenCompose", "thenCombine")
                        .map(FutureProgram::method)
                        .toList());
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    @Tag("full")
    void everyMethodBehavesAsInTheJdkOnACluster(Clustered source) {
        compareOnCluster(source, FutureProgram.METHODS);
    }

    private void compareOnCluster(Clustered source, List<Method> methods) {
        try (TestCluster cluster = TestCluster.inMemory(1);
                Session session = cluster.node("n1").openSession();
                NativeSemaphore semaphore = NativeSemaphore.on(session, 1);
                NativeReadWriteLock readWrite = NativeReadWriteLock.on(session);
                DistributedLock locks = NativeLock.on(session)) {
            DistributedLock permit = semaphore.permits(1);
            DistributedLock write = readWrite.writeLock();
            compareAll(source, methods, () -> {
                String key = "key-" + ++keys;
                return switch (source) {
                    case PERMIT -> behind(permit.acquire(key, HOUR), permit.acquireAsync(key, HOUR, HOUR), session);
                    case READ ->
                        behind(write.acquire(key, HOUR), readWrite.readLock().acquireAsync(key, HOUR, HOUR), session);
                    case WRITE -> behind(write.acquire(key, HOUR), write.acquireAsync(key, HOUR, HOUR), session);
                    case WITH_LOCK ->
                        behind(
                                locks.acquire(key, HOUR),
                                locks.withLockAsync(key, HOUR, CompletableFuture::completedFuture),
                                session);
                    case SESSION_LOCK ->
                        behind(locks.acquire(key, HOUR), session.locks().acquireAsync(key, HOUR, HOUR), session);
                    case BARRIER -> {
                        DistributedBarrier barrier = DistributedBarrier.on(session, key, 2);
                        yield openedBy(barrier.awaitAsync(HOUR), () -> barrier.awaitAsync(HOUR));
                    }
                    case LATCH -> {
                        DistributedCountDownLatch latch = DistributedCountDownLatch.on(session, key);
                        latch.trySetCount(1);
                        yield openedBy(latch.awaitAsync(HOUR), latch::countDown);
                    }
                };
            });
        }
    }

    private static Waiting behind(LockLease holder, CompletableFuture<?> future, Session session) {
        until(() -> session.locks().show(holder.key()).waiterCount() == 1);
        if (!(future instanceof LeaseFuture)) {
            return openedBy(future, holder::release);
        }
        return new Waiting(future, () -> {
            holder.release();
            until(() ->
                    isComplete(future) || !session.locks().show(holder.key()).isHeld());
            return !isComplete(future);
        });
    }

    private static Waiting openedBy(CompletableFuture<?> future, Runnable open) {
        return new Waiting(future, () -> {
            open.run();
            until(future::isDone);
            return false;
        });
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(condition);
    }
}
