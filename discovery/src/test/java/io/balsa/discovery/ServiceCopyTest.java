package io.balsa.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.discovery.ServiceUpdate.Kind;
import io.balsa.discovery.ServiceUpdate.Listed;
import io.balsa.discovery.ServiceUpdate.Reason;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The listeners of a copy share one task per update, and still don't depend on each other. */
class ServiceCopyTest {
    private static final ServiceInstance INSTANCE = ServiceInstance.of("orders", "o1", "10.0.0.1", 80);
    private static final int CHANGES = 200;

    private final ThreadTimer timer = new ThreadTimer("test-timer");
    private final ApplicationThreads balsasThreads = new ApplicationThreads("test-listeners");
    private final ExecutorService twoThreads = Executors.newFixedThreadPool(2);
    private final ExecutorService applicationsThread = Executors.newSingleThreadExecutor();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private Executor threads;
    private ServiceCopy copy;

    @AfterEach
    void close() {
        release.complete(null);
        twoThreads.shutdown();
        applicationsThread.shutdown();
        balsasThreads.close();
        timer.close();
    }

    private void open(Executor executor) {
        threads = executor;
        SavedLists none = SavedLists.open(Optional.empty(), timer, balsasThreads);
        copy = new ServiceCopy(ServiceSelection.service("orders"), "test", none, threads);
    }

    /** Returns the updates with which the listener has been called. */
    private Queue<ServiceUpdate> watch(UpdateListener listener) {
        Queue<ServiceUpdate> updates = new ConcurrentLinkedQueue<>();
        UpdateListener recording = update -> {
            updates.add(update);
            listener.onUpdate(update);
        };
        copy.add(new Receiver(copy, recording, threads, timer, CHANGES + 1, Receiver.UNLIMITED));
        return updates;
    }

    private List<Queue<ServiceUpdate>> watchMany() {
        return Stream.generate(() -> watch(update -> {})).limit(20).toList();
    }

    private void list() {
        copy.listed(InstanceList.of(List.of(), 0));
    }

    private void change(long index) {
        copy.changed(new Changed(Kind.UPDATED, INSTANCE, index));
    }

    private void listAndChange() {
        list();
        LongStream.rangeClosed(1, CHANGES).forEach(this::change);
    }

    private static void awaitAllInOrder(List<Queue<ServiceUpdate>> listeners) {
        await().until(() -> listeners.stream().allMatch(updates -> updates.size() > CHANGES));
        List<Long> indexes = LongStream.rangeClosed(0, CHANGES).boxed().toList();
        assertThat(listeners)
                .allSatisfy(updates ->
                        assertThat(updates).extracting(ServiceUpdate::index).containsExactlyElementsOf(indexes));
    }

    @Test
    void anUpdateIsOneTaskForAllListeners() {
        Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
        Thread test = Thread.currentThread();
        // A split, after a stall of this thread, passes further tasks from Balsa's threads.
        open(task -> (Thread.currentThread() == test ? (Executor) tasks::add : balsasThreads).execute(task));
        List<Queue<ServiceUpdate>> listeners = watchMany();

        list();

        assertThat(tasks).hasSize(1);
        runAll(tasks);
        await().until(() -> listeners.stream().allMatch(updates -> updates.size() == 1));
    }

    private static void runAll(Queue<Runnable> tasks) {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    @Test
    void listenersThatWereSlowGetATaskEach() {
        Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
        open(tasks::add);
        list();
        for (int i = 0; i < 3; i++) {
            watch(update -> awaitTimer());
            runAll(tasks);
        }

        change(1);

        assertThat(tasks).hasSize(3);
    }

    private void awaitTimer() {
        CompletableFuture<Void> due = new CompletableFuture<>();
        timer.schedule(TimeUnit.MILLISECONDS.toNanos(2), () -> due.complete(null));
        due.join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aListenerThatBlocksHoldsUpNoOther(boolean isPoolFixed) {
        open(isPoolFixed ? twoThreads : balsasThreads);
        List<Queue<ServiceUpdate>> others = new ArrayList<>(watchMany());
        Queue<ServiceUpdate> blocked = watch(update -> release.join());
        others.addAll(watchMany());

        listAndChange();

        awaitAllInOrder(others);
        assertThat(blocked).hasSizeLessThan(2);
        release.complete(null);
        awaitAllInOrder(List.of(blocked));
    }

    /** No later update comes, whose task would take over the rest of the batch. */
    @Test
    void theLastUpdatePassesMoreBlockedListenersThanThereAreThreads() {
        open(balsasThreads);
        for (int i = 0; i < 10; i++) {
            watch(update -> release.join());
        }
        Queue<ServiceUpdate> last = watch(update -> {});

        list();

        await().until(() -> last.size() == 1);
    }

    /** The registry reports on the application's only thread, and a listener waits for that thread. */
    @Test
    void aListenerThatWaitsForTheApplicationsExecutorHoldsUpNoOther() {
        open(balsasThreads);
        Queue<ServiceUpdate> waiting = watch(update ->
                CompletableFuture.runAsync(() -> {}, applicationsThread).join());
        List<Queue<ServiceUpdate>> others = watchMany();

        applicationsThread.execute(() -> {
            listAndChange();
            release.join();
        });

        awaitAllInOrder(others);
        assertThat(waiting).hasSize(1);
        release.complete(null);
        awaitAllInOrder(List.of(waiting));
    }

    @Test
    void onlyTheListenerThatThrowsGetsTheListAgain() {
        open(balsasThreads);
        Queue<ServiceUpdate> failing = watch(update -> {
            if (update instanceof Changed) {
                throw new AssertionError("a defect");
            }
        });
        List<Queue<ServiceUpdate>> others = watchMany();

        listAndChange();

        awaitAllInOrder(others);
        await().untilAsserted(() -> assertThat(failing).last().isInstanceOfSatisfying(Listed.class, listed -> {
            assertThat(listed.reason()).isEqualTo(Reason.RELISTED);
            assertThat(listed.index()).isEqualTo(CHANGES);
        }));
    }

    @Test
    void anInterruptThatAListenerLeavesReachesNoOther() {
        open(balsasThreads);
        CompletableFuture<Boolean> isInterrupted = new CompletableFuture<>();
        watch(update -> Thread.currentThread().interrupt());
        watch(update -> isInterrupted.complete(Thread.currentThread().isInterrupted()));

        list();

        assertThat(isInterrupted.join()).isFalse();
    }
}
