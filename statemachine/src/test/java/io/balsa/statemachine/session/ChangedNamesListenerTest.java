package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The test's thread runs each turn of the retries, so it decides what happens between them. */
class ChangedNamesListenerTest {
    private record Turn(Runnable task, CompletableFuture<Void> done) {}

    private final BlockingQueue<Turn> turns = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> testEnded = new CompletableFuture<>();
    private final Set<String> bad = new HashSet<>();
    private final List<Set<String>> calls = new ArrayList<>();
    private final ChangedNamesListener listener =
            new ChangedNamesListener("the test", this::onChange, Thread::startVirtualThread, this::inTurn);

    private boolean isDown;

    private void onChange(Set<String> names) {
        calls.add(names);
        if (isDown || !Collections.disjoint(names, bad)) {
            throw new AssertionError("a mistyped value");
        }
    }

    private void inTurn(Runnable task) {
        Turn turn = new Turn(task, new CompletableFuture<>());
        turns.add(turn);
        CompletableFuture.anyOf(turn.done(), testEnded).join();
    }

    @AfterEach
    void stopRetries() {
        listener.close();
        testEnded.complete(null);
    }

    private void change(String... names) {
        listener.accept(new TreeSet<>(List.of(names)));
    }

    private void runTurn() throws InterruptedException {
        Turn turn = turns.take();
        turn.task().run();
        turn.done().complete(null);
    }

    private Set<String> nextRetry() throws InterruptedException {
        calls.clear();
        while (calls.isEmpty()) {
            runTurn();
        }
        return calls.removeFirst();
    }

    /** Each call as one string of its names. */
    private List<String> nextRetries(int count) throws InterruptedException {
        List<String> retries = new ArrayList<>();
        while (retries.size() < count) {
            retries.add(String.join("", nextRetry()));
        }
        return retries;
    }

    @Test
    void aListenerThatIsDownGetsOneCallPerRoundAndAFewNamesInTurn() throws InterruptedException {
        isDown = true;
        change("a", "b", "c", "d", "e");
        assertThat(nextRetries(11)).containsExactly("a", "b", "c", "abcde", "d", "e", "a", "abcde", "b", "c", "d");

        isDown = false;
        assertThat(nextRetries(1)).containsExactly("abcde");
        change("a", "f");
        assertThat(calls).as("no name counts as failed").containsExactly(Set.of("a", "f"));
    }

    @Test
    void aListenerThatRecoversDuringARoundGetsTheRestTogether() throws InterruptedException {
        isDown = true;
        change("a", "b", "c", "d", "e");
        assertThat(nextRetries(1)).containsExactly("a");
        isDown = false;
        assertThat(nextRetries(3)).containsExactly("b", "cde", "a");
    }

    @Test
    void failedNamesThatChangeAgainArriveTogether() {
        isDown = true;
        change("a", "b", "c");
        change("a", "b", "d");
        assertThat(calls).containsExactly(Set.of("a", "b", "c"), Set.of("d"), Set.of("a", "b"));
    }

    @Test
    void manyBadValuesDoNotBlockAGoodOneForGood() throws InterruptedException {
        bad.addAll(List.of("a", "b", "c", "d"));
        change("a", "b", "c", "d", "e");
        assertThat(nextRetries(6)).containsExactly("a", "b", "c", "abcde", "d", "e");
    }

    @Test
    void aRoundGoesOnWhileTheListenerAcceptsSomeNames() throws InterruptedException {
        bad.addAll(List.of("a", "c", "e", "g"));
        change("a", "b", "c", "d", "e", "f", "g", "h");
        assertThat(nextRetries(9)).containsExactly("a", "b", "cdefgh", "c", "d", "e", "f", "g", "h");
    }

    @Test
    void newNamesArriveTogetherAndWithoutTheFailedOnes() {
        bad.add("bad");
        change("bad");
        change("a", "b");
        assertThat(calls).containsExactly(Set.of("bad"), Set.of("a", "b"));
    }

    @Test
    void aFailedNameThatChangesArrivesAtOnceAndAlone() {
        bad.add("bad");
        change("bad");
        change("a", "bad", "c");
        assertThat(calls).containsExactly(Set.of("bad"), Set.of("a", "c"), Set.of("bad"));

        calls.clear();
        bad.clear();
        change("bad");
        change("a", "bad");
        assertThat(calls).containsExactly(Set.of("bad"), Set.of("a", "bad"));
    }

    @Test
    void aBadValueIsRetriedWithoutTheNamesThatWereAccepted() throws InterruptedException {
        bad.add("b");
        change("a", "b", "c");
        assertThat(nextRetries(6)).containsExactly("a", "bc", "b", "c", "b", "b");
    }

    @Test
    void theNamesOfAFailedSetDoNotWaitForTheBackoff() {
        Thread test = Thread.currentThread();
        Queue<Runnable> tasks = new ArrayDeque<>();
        // The end of a backoff asks for its turn on another thread, and never gets it.
        ChangedNamesListener inBackoff = new ChangedNamesListener("the test", this::onChange, tasks::add, turn -> {
            if (Thread.currentThread().equals(test)) {
                turn.run();
            }
        });
        bad.addAll(List.of("old", "b"));
        inBackoff.accept(Set.of("old"));
        inBackoff.accept(Set.of("a", "b", "c"));
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        inBackoff.close();

        assertThat(calls).map(names -> String.join("", names)).containsExactly("old", "abc", "a", "bc", "b", "c");
    }

    @Test
    void theNamesOfANewFailedSetOvertakeARoundOfRetries() throws InterruptedException {
        bad.addAll(List.of("a", "b", "y"));
        change("a", "b");
        assertThat(nextRetry()).containsExactly("a");
        change("x", "y");
        assertThat(nextRetries(4)).containsExactly("x", "by", "y", "b");
    }

    @Test
    void aChangeBetweenTwoRetriesReplacesTheRetryOfItsName() throws InterruptedException {
        bad.add("b");
        change("a", "b", "c");
        assertThat(nextRetry()).containsExactly("a");
        bad.clear();
        change("b", "d");
        assertThat(calls).containsExactly(Set.of("d"), Set.of("b"));
        assertThat(nextRetry()).containsExactly("c");
    }

    @Test
    void closingEndsARoundOfRetries() throws InterruptedException {
        bad.add("b");
        change("a", "b");
        assertThat(nextRetry()).containsExactly("a");
        listener.close();
        runTurn();
        assertThat(calls).isEmpty();
    }
}
