package io.balsa.server.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.RequestException;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.session.KeyChangeListener;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValueCache;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client with a heap of 32 MiB asks for more than fits. The call fails with the reason, and no thread runs out of memory. */
@Tag("processes")
class SmallClientHeapIT {
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final int BATCH = 100;

    @TempDir
    private Path directory;

    @Test
    void keys() {
        check(
                "G1",
                400,
                (session, i) -> session.keyValues().putAsync("large/" + i, new byte[100_000]),
                "watch",
                "cache",
                "list");
    }

    @Test
    @Tag("full")
    void services() {
        Map<String, String> metadata = Map.of("data", "x".repeat(50_000));
        check(
                "Serial",
                800,
                (session, i) -> session.services()
                        .registerAsync(ServiceInstance.of("large", "i" + i, "127.0.0.1", 80)
                                .withMetadata(metadata)),
                "services");
    }

    @Test
    @Tag("full")
    void locks() {
        String data = "x".repeat(1_000);
        check(
                "Serial",
                30_000,
                (session, i) -> session.locks()
                        .acquireAsync(LockRequest.exclusive("large/" + i, TTL).showing(data)),
                "locks");
    }

    /** The node runs in this JVM, whose heap allows a history of that size. */
    @Test
    @Tag("full")
    void aWatchRestartsWithAListIfOneChangeDoesNotFit() {
        try (LocalCluster cluster = LocalCluster.start(1);
                Session session = Application.connect(cluster.clientAddresses())) {
            IntStream.range(0, 160).forEach(i -> session.keyValues().put("large/" + i, new byte[100_000]));

            assertThat(run("Serial", cluster.clientAddresses(), "deletion")).contains("HISTORY_TOO_SHORT");
        }
    }

    private void check(
            String collector, int count, BiFunction<Session, Integer, CompletableFuture<?>> write, String... calls) {
        try (JarCluster cluster = JarCluster.start(directory, 1);
                Session session = Application.connect(cluster.addresses())) {
            for (int first = 0; first < count; first += BATCH) {
                IntStream.range(first, first + BATCH)
                        .mapToObj(i -> write.apply(session, i))
                        .toList()
                        .forEach(CompletableFuture::join);
            }

            assertThat(run(collector, cluster.addresses(), calls).lines().filter(line -> line.startsWith("failed")))
                    .hasSameSizeAs(calls)
                    .allSatisfy(line -> assertThat(line).contains("InvalidRequestException", "large", "-Xmx"));
        }
    }

    /** Runs the application, requires its warning, and returns its output. */
    private String run(String collector, String addresses, String... calls) {
        List<String> options = List.of(
                "-Xmx32m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:-UseSerialGC",
                "-XX:+Use" + collector + "GC",
                "-Dbalsa.log.direct=true");
        List<String> arguments =
                Stream.concat(Stream.of(addresses), Stream.of(calls)).toList();
        try (JarProcess application = JarProcess.startClass(directory, options, Application.class, arguments)) {
            Cli.Result ended = application.awaitEnd();
            assertThat(ended.succeeded() + ended.err()).containsPattern("WARN.*does not fit");
            return ended.out();
        }
    }

    /** Makes the calls that its arguments name after the cluster, and prints their failures. */
    public static final class Application {
        private Application() {}

        static Session connect(String addresses) {
            return Session.connect(
                    addresses,
                    SessionOptions.builder()
                            .ttl(TTL)
                            .openTimeout(JarProcess.PATIENCE)
                            .requestTimeout(JarProcess.PATIENCE)
                            .build());
        }

        public static void main(String[] arguments) {
            try (Session session = connect(arguments[0])) {
                for (String call : List.of(arguments).subList(1, arguments.length)) {
                    try {
                        call(session, call);
                    } catch (RequestException failure) {
                        System.out.println("failed: " + failure);
                    }
                }
                // HotSpot clears soft references early if its last collection left the heap full, even of garbage.
                System.gc();
                // Several pages that do fit.
                session.keyValues().list(KeyRange.of("large/").withValues().first(40));
            }
        }

        private static void call(Session session, String call) {
            KeyValues values = session.keyValues();
            switch (call) {
                case "watch" -> throw endOfWatch(values);
                case "cache" ->
                    KeyValueCache.open(values, "large/", JarProcess.PATIENCE).close();
                case "list" -> values.list(KeyRange.of("large/").withValues());
                case "services" -> session.services().discover("large");
                case "locks" -> session.locks().list("large/");
                case "deletion" -> System.out.println(watchDeletion(values).kind());
                default -> throw new IllegalArgumentException(call);
            }
        }

        private static KeyChanges watchDeletion(KeyValues values) {
            byte[][] ballast = new byte[120][100_000];
            CompletableFuture<KeyChanges> first = new CompletableFuture<>();
            values.watchFrom(KeyRange.of("large/").withPrevious(), values.put("other", ""), first::complete);
            values.deletePrefix("large/");
            try {
                return first.join();
            } finally {
                Reference.reachabilityFence(ballast);
            }
        }

        private static RequestException endOfWatch(KeyValues values) {
            CompletableFuture<RequestException> end = new CompletableFuture<>();
            values.watch(KeyRange.of("large/"), new KeyChangeListener() {
                @Override
                public void onChanges(KeyChanges changes) {
                    end.completeExceptionally(new AssertionError("the list has fitted"));
                }

                @Override
                public void onEnd(RequestException cause) {
                    end.complete(cause);
                }
            });
            return end.join();
        }
    }
}
