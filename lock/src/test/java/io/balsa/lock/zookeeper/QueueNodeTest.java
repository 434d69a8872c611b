package io.balsa.lock.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.backends.internal.zookeeper.Failures;
import io.balsa.lock.zookeeper.FakeRequests.Fate;
import io.balsa.lock.zookeeper.QueueNode.Created;
import io.balsa.statemachine.ManualTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.KeeperException.SessionExpiredException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

// Futures are looked at where they matter.
@SuppressWarnings("FutureReturnValueIgnored")
@Tag("slow")
@Tag("full")
class QueueNodeTest {
    private static final String CONTAINER = "/balsa/locks/orders";
    private static final long BACKOFF_MILLIS = 5_000;

    private final ManualTime time = new ManualTime(false);
    private final FakeRequests requests = new FakeRequests();
    private final QueueNode node = newNode();

    private QueueNode newNode() {
        return new QueueNode(requests, time, CONTAINER, new byte[] {1});
    }

    private List<String> inQueue() {
        return requests.nodes().keySet().stream()
                .filter(path -> path.startsWith(CONTAINER + "/"))
                .toList();
    }

    @Test
    void isCreatedWithAllThatIsAboveIt() {
        Created created = node.create().join();
        assertThat(inQueue()).containsExactly(created.path());
        assertThat(created.path()).isEqualTo(CONTAINER + "/" + node.id() + "-0000000000");
        assertThat(created.token())
                .isEqualTo(requests.nodes().get(created.path()).zxid());
        assertThat(created.listed().join()).containsExactly(created.name());
        assertThat(node.remove()).isCompletedWithValue(true);
        assertThat(inQueue()).isEmpty();
    }

    @Test
    void isFoundAgainWhenItsAnswerWasLost() {
        requests.createContainer(CONTAINER);
        requests.creations(Fate.APPLIED_UNANSWERED);
        CompletableFuture<Created> created = node.create();
        assertThat(created).as("the result is still unknown").isNotDone();
        time.advanceMillis(BACKOFF_MILLIS);
        assertThat(inQueue()).containsExactly(created.join().path());
        assertThat(requests.log()).as("looked for behind a transaction").containsExactly("create", "confirm");
    }

    @Test
    void isCreatedAgainWhenItDidNotArrive() {
        requests.creations(Fate.LOST, Fate.LOST);
        CompletableFuture<Created> created = node.create();
        time.advanceMillis(BACKOFF_MILLIS);
        assertThat(inQueue()).containsExactly(created.join().path());
    }

    @Test
    void isDeletedWhenItIsRemovedBeforeItsAnswerComes() {
        node.create();
        QueueNode late = newNode();
        requests.creations(Fate.HELD_BACK);
        CompletableFuture<Created> created = late.create();
        CompletableFuture<Boolean> removed = late.remove();
        assertThat(removed).isNotDone();
        requests.letThrough();
        assertThat(created).isCompleted();
        assertThat(removed).isCompletedWithValue(true);
        assertThat(inQueue()).hasSize(1).allMatch(path -> path.contains(node.id()));
    }

    @Test
    void isFoundAndDeletedWhenItIsRemovedAndItsAnswerWasLost() {
        node.create().join();
        QueueNode late = newNode();
        requests.creations(Fate.APPLIED_UNANSWERED);
        late.create();
        CompletableFuture<Boolean> removed = late.remove();
        assertThat(inQueue()).hasSize(2);
        requests.silence(true);
        time.advanceMillis(BACKOFF_MILLIS);
        assertThat(removed).as("while no server answers").isNotDone();
        requests.silence(false);
        time.advanceMillis(BACKOFF_MILLIS);
        assertThat(removed).isCompletedWithValue(true);
        assertThat(inQueue()).hasSize(1).allMatch(path -> path.contains(node.id()));
        assertThat(time.pending()).isZero();
    }

    @Test
    void isFoundAndDeletedThoughAServerThatIsBehindDoesNotKnowIt() {
        node.create().join();
        for (boolean wanted : new boolean[] {true, false}) {
            QueueNode late = newNode();
            requests.creations(Fate.APPLIED_ELSEWHERE);
            CompletableFuture<Created> created = late.create();
            if (wanted) {
                time.advanceMillis(BACKOFF_MILLIS);
                assertThat(inQueue())
                        .as("created once")
                        .hasSize(2)
                        .contains(created.join().path());
            }
            CompletableFuture<Boolean> removed = late.remove();
            time.advanceMillis(BACKOFF_MILLIS);
            requests.catchUp();
            assertThat(removed).isCompletedWithValue(true);
            assertThat(inQueue()).hasSize(1).allMatch(path -> path.contains(node.id()));
        }
    }

    @Test
    void saysThatTheServersAreTooOld() {
        requests.creations(Fate.UNIMPLEMENTED);
        Throwable failure = node.create().handle((created, refusal) -> refusal).join();
        assertThat(Failures.message(failure)).contains("older than 3.5.3");
    }

    @Test
    void isDeletedUntilThatIsCertain() {
        node.create().join();
        requests.deletions(Fate.LOST, Fate.LOST, Fate.APPLIED_UNANSWERED);
        CompletableFuture<Boolean> removed = node.remove();
        assertThat(node.remove()).as("again").isSameAs(removed);
        assertThat(removed).isNotDone();
        time.advanceMillis(BACKOFF_MILLIS);
        assertThat(removed).as("by one of its own deletions").isCompletedWithValue(true);
        assertThat(inQueue()).isEmpty();
        assertThat(requests.log()).filteredOn("delete"::equals).hasSize(4);
    }

    @Test
    void aDeletionByAnotherClientIsNotItsOwn() {
        requests.nodes().remove(node.create().join().path());
        assertThat(node.remove()).isCompletedWithValue(false);
    }

    @Test
    void goesWithItsSession() {
        node.create().join();
        requests.deletions(Fate.LOST);
        CompletableFuture<Boolean> removed = node.remove();
        requests.expire();
        time.advanceMillis(BACKOFF_MILLIS);
        assertThat(removed).isCompletedWithValue(false);
        QueueNode late = newNode();
        assertThat(late.create()).isCompletedExceptionally();
        assertThat(late.create().handle((created, failure) -> failure).join())
                .isInstanceOf(SessionExpiredException.class);
        assertThat(late.remove()).isCompletedWithValue(false);
        assertThat(time.pending()).isZero();
    }
}
