package io.balsa.cap.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testrules.TestTimeouts;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(TestTimeouts.TEST_SECONDS)
class MapWatchTest {
    @Test
    void aListenerThatKeepsThrowingIsNotCalledAfterItsMapHasEnded() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        CompletableFuture<Void> sawTheEnd = new CompletableFuture<>();
        try (MapWatch watch = new MapWatch(
                "flags",
                Runnable::run,
                key -> {
                    throw new IllegalStateException("call " + calls.incrementAndGet() + " fails");
                },
                closed -> {},
                () -> calls.get() >= 2 && sawTheEnd.complete(null))) {
            watch.accept(List.of("payments"));
            sawTheEnd.get();
            assertThat(calls).hasValue(2);
        }
    }
}
