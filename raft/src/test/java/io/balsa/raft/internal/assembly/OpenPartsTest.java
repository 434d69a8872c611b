package io.balsa.raft.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.testrules.TestTimeouts;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Parts are closed in order, no matter which thread closes them and when. */
@Timeout(TestTimeouts.TEST_SECONDS)
class OpenPartsTest {
    private final OpenParts parts = new OpenParts("node n1");
    private final List<String> closed = new CopyOnWriteArrayList<>();

    /** For example, a shutdown hook may run at the same time as a try-with-resources. */
    @Test
    void aSecondCallOfCloseWaitsForTheFirst() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        parts.keep("directory", () -> closed.add("directory"));
        parts.keep("node", () -> {
            begun.countDown();
            mayEnd.await();
            closed.add("node");
        });
        Thread first = new Thread(parts::close);
        first.start();
        begun.await();
        Thread second = new Thread(parts::close);
        second.start();
        Awaitility.await().until(() -> second.getState() != Thread.State.RUNNABLE);
        assertThat(closed).isEmpty();
        assertThat(second.isAlive()).isTrue();
        mayEnd.countDown();
        first.join();
        second.join();
        assertThat(closed).containsExactly("node", "directory");
    }

    @Test
    void anErrorOfOnePartLeavesNoOtherOpen() {
        parts.keep("directory", () -> closed.add("directory"));
        parts.keep("log", () -> {
            throw new NoSuchMethodError("close");
        });

        assertThatThrownBy(parts::close).isInstanceOf(NoSuchMethodError.class);
        assertThat(closed).containsExactly("directory");
    }

    /** If another thread closes everything during a start, nothing may stay open. */
    @Test
    void aPartIsClosedAtOnceIfItIsAddedAfterTheEnd() {
        parts.close();
        assertThatThrownBy(() -> parts.keep("log", () -> closed.add("log")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("node n1 is closed");
        assertThat(closed).containsExactly("log");
    }
}
