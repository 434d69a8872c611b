package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.DistributedLock;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.TestApplications;
import io.balsa.spring.TestPorts;
import io.balsa.spring.shedlock.BalsaShedLockAutoConfiguration;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import reactor.core.publisher.Mono;

/** Guarded work that finishes, fails or is cancelled during an outage leaves no lock behind. */
@Tag("slow")
@Tag("full")
class AnnotationOutageTest {
    static class Guarded {
        @BalsaLock(value = "#{#key}", ttl = "1h")
        public String blocking(String key, CompletableFuture<String> work) {
            return work.join();
        }

        @BalsaLock(value = "#{#key}", ttl = "1h")
        public CompletableFuture<String> future(String key, CompletableFuture<String> work) {
            return work;
        }

        @BalsaLock(value = "#{#key}", ttl = "1h", waitAtMost = "1h")
        public Mono<String> mono(String key, CompletableFuture<String> work) {
            return Mono.fromFuture(work, true);
        }
    }

    @Test
    void allLocksAreFreeAfterTheOutage(@TempDir Path directory) {
        String address = TestPorts.address();
        String clients = TestPorts.address();
        Supplier<CoordinationNode> server = () -> CoordinationNode.builder("n1")
                .member("n1", address)
                .clientPort(Integer.parseInt(clients.substring(clients.indexOf(':') + 1)))
                .dataDirectory(directory)
                .start();
        AtomicReference<CoordinationNode> node = new AtomicReference<>(server.get());
        try {
            TestApplications.plain()
                    .withConfiguration(AutoConfigurations.of(BalsaShedLockAutoConfiguration.class))
                    .withPropertyValues(
                            "balsa.mode=client",
                            "balsa.nodes=" + clients,
                            "balsa.session.ttl=1h",
                            "balsa.wait-for-cluster=1m")
                    .withBean(Guarded.class)
                    .run(context -> {
                        Guarded guarded = context.getBean(Guarded.class);
                        CompletableFuture<String> returns = new CompletableFuture<>();
                        CompletableFuture<String> fails = new CompletableFuture<>();
                        List<CompletableFuture<String>> calls = new ArrayList<>();
                        Map.of("returns", returns, "fails", fails).forEach((name, work) -> {
                            calls.add(CompletableFuture.supplyAsync(
                                    () -> guarded.blocking("blocking-" + name, work), ApplicationThreads.shared()));
                            calls.add(guarded.future("future-" + name, work));
                            calls.add(guarded.mono("mono-" + name, work).toFuture());
                        });
                        // One works, and one waits.
                        CompletableFuture<String> goesOn = new CompletableFuture<>();
                        List<CompletableFuture<String>> cancelled = Stream.generate(
                                        () -> guarded.mono("cancelled", goesOn).toFuture())
                                .limit(2)
                                .toList();
                        SimpleLock task = context.getBean(LockProvider.class)
                                .lock(new LockConfiguration(
                                        ClockProvider.now(), "task", Duration.ofHours(1), Duration.ZERO))
                                .orElseThrow();
                        await().until(() ->
                                context.getBean(DistributedLock.class).metrics().held() == 7);

                        node.get().close();
                        returns.complete("done");
                        fails.completeExceptionally(new IllegalStateException("of the work"));
                        cancelled.forEach(call -> call.cancel(true));
                        goesOn.complete("done");
                        task.unlock();
                        await().until(() -> calls.stream().allMatch(CompletableFuture::isDone));
                        assertThat(calls)
                                .filteredOn(CompletableFuture::isCompletedExceptionally)
                                .hasSize(3);
                        node.set(server.get());

                        try (Session observer = node.get().openSession()) {
                            await().untilAsserted(() ->
                                    assertThat(observer.locks().list("")).isEmpty());
                        }
                    });
        } finally {
            node.get().close();
        }
    }
}
