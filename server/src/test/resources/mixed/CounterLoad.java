import io.balsa.statemachine.session.CounterUpdate;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Pipelines increments of a counter until it gets input, and prints how many were acknowledged. It fails if one is
 * rejected, lost, applied twice or reordered.
 */
public final class CounterLoad {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Arguments: the addresses of the cluster, and the name of a new counter. */
    public static void main(String[] args) throws IOException {
        SessionOptions options = SessionOptions.builder().ttl(TIMEOUT).requestTimeout(TIMEOUT).build();
        try (Session session = Session.connect(args[0], options)) {
            long count = 0;
            while (System.in.available() == 0) {
                List<CompletableFuture<CounterUpdate>> updates =
                        Stream.generate(() -> session.counters().addAsync(args[1], 1)).limit(32).toList();
                for (CompletableFuture<CounterUpdate> update : updates) {
                    if (update.join().after() != ++count) {
                        throw new AssertionError("increment " + count + " gave " + update.join());
                    }
                }
                System.out.println("acknowledged " + count);
            }
        }
    }
}
