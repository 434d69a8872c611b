package io.balsa.raft.internal.node.reads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.node.gate.SharedReaders;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test begins with as many barriers in flight as there may be. */
class ReadBarriersTest {
    private static final long ENDLESS = Long.MAX_VALUE;
    private static final int SHARED = ReadBarriers.MAX_IN_FLIGHT;

    private record Sent(ClientRequest.Read request, CompletableFuture<ClientResponse> response) {}

    private record Caller(Thread thread, FutureTask<ClientResponse> result) {
        boolean waits() {
            return thread.getState() == Thread.State.WAITING || thread.getState() == Thread.State.TIMED_WAITING;
        }
    }

    private final List<Sent> sent = new CopyOnWriteArrayList<>();
    private final List<Caller> callers = new ArrayList<>();
    private final AtomicInteger unseen = new AtomicInteger();
    private final AtomicReference<Error> failureOfSubmit = new AtomicReference<>();
    private final SharedReaders readers = new SharedReaders(() -> {});
    private final ReadBarriers barriers = new ReadBarriers(
            request -> {
                Error failure = failureOfSubmit.get();
                if (failure != null) {
                    throw failure;
                }
                Sent barrier = new Sent((ClientRequest.Read) request, new CompletableFuture<>());
                sent.add(barrier);
                return barrier.response();
            },
            readers,
            ReadConsistency.SESSION,
            unseen::addAndGet);

    @BeforeEach
    void takeAllPlaces() {
        call(ReadBarriers.MAX_IN_FLIGHT, 1);
        assertThat(sent).hasSize(ReadBarriers.MAX_IN_FLIGHT);
    }

    @AfterEach
    void endCallers() throws InterruptedException {
        for (Caller caller : callers) {
            caller.thread().interrupt();
            caller.thread().join();
        }
    }

    /** Returns once they wait. */
    private List<Caller> call(int count, long minIndex) {
        List<Caller> started = IntStream.range(0, count)
                .mapToObj(_ -> new FutureTask<>(() -> barriers.await(minIndex, System.nanoTime(), ENDLESS)))
                .map(task -> new Caller(Thread.startVirtualThread(task), task))
                .toList();
        callers.addAll(started);
        await().pollInterval(Duration.ofMillis(1)).until(() -> started.stream().allMatch(Caller::waits));
        return started;
    }

    private ClientResponse answer(int barrier) {
        ClientResponse response = new ClientResponse.Answer(barrier, new byte[0]);
        sent.get(barrier).response().complete(response);
        return response;
    }

    private static void assertAllGet(List<Caller> waiting, ClientResponse response) throws Exception {
        for (Caller caller : waiting) {
            assertThat(caller.result().get()).isSameAs(response);
        }
    }

    @Test
    void furtherCallersShareABarrierThatIsSentAfterTheyBegan() throws Exception {
        List<Caller> early = new ArrayList<>(call(3 * SharedBarrier.WAVE_SIZE, 5));
        early.addAll(call(1, 7));
        early.addAll(call(1, 6));
        assertThat(sent).hasSize(SHARED);

        answer(0);
        assertThat(sent).hasSize(SHARED + 1);
        assertThat(sent.getLast().request().minIndex()).isEqualTo(7);
        assertThat(unseen).hasValue(early.size() - 1);
        List<Caller> late = call(2, 1);

        assertAllGet(early, answer(SHARED));
        assertAllGet(late, answer(SHARED + 1));
    }

    @Test
    void aCallerSendsItsOwnBarrierOnceAPlaceIsFree() throws Exception {
        answer(0);

        assertAllGet(call(1, 1), answer(SHARED));
    }

    @Test
    void theOthersGoOnWaitingIfTheFirstCallerIsInterrupted() throws Exception {
        Caller first = call(1, 1).getFirst();
        Caller second = call(1, 1).getFirst();
        List<Caller> others = call(2 * SharedBarrier.WAVE_SIZE, 1);

        for (Caller caller : List.of(second, first)) {
            caller.thread().interrupt();
            assertThatThrownBy(caller.result()::get).hasCauseInstanceOf(InterruptedException.class);
        }

        answer(0);
        assertAllGet(others, answer(SHARED));
    }

    @Test
    void eachCallerKeepsItsOwnTimeout() throws Exception {
        assertThatThrownBy(() -> barriers.await(1, System.nanoTime(), 1)).isInstanceOf(TimeoutException.class);
        List<Caller> patient = call(SharedBarrier.WAVE_SIZE, 1);
        assertThatThrownBy(() -> barriers.await(1, System.nanoTime(), 1)).isInstanceOf(TimeoutException.class);

        answer(0);
        assertAllGet(patient, answer(SHARED));
    }

    @Test
    void aCommandThatHangsKeepsNoWaveFromItsResponse() throws Exception {
        List<Caller> waiting = call(3 * SharedBarrier.WAVE_SIZE, 1);
        assertThat(readers.excludeOrDrain(0)).isTrue();

        answer(0);

        assertAllGet(waiting, answer(SHARED));
        assertThat(readers.isEmpty()).isTrue();
    }

    @Test
    void aFailureReachesAllCallers() {
        List<Caller> waiting = call(2 * SharedBarrier.WAVE_SIZE, 1);
        answer(0);
        RuntimeException planted = new IllegalStateException("planted");

        sent.getLast().response().completeExceptionally(planted);

        waiting.forEach(caller -> assertThatThrownBy(caller.result()::get).hasRootCause(planted));
    }

    @Test
    void aBarrierThatCannotBeSentFailsItsCallersAndFreesItsPlace() throws Exception {
        List<Caller> waiting = call(2 * SharedBarrier.WAVE_SIZE, 1);
        Error planted = new OutOfMemoryError("planted");
        failureOfSubmit.set(planted);

        answer(0);

        await().until(() -> waiting.stream().allMatch(caller -> caller.result().isDone()));
        waiting.forEach(caller -> assertThatThrownBy(caller.result()::get).hasRootCause(planted));
        failureOfSubmit.set(null);
        assertAllGet(call(1, 1), answer(SHARED));
    }
}
