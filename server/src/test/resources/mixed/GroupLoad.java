import io.balsa.raft.RaftGroupClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Like {@code CounterLoad}, for a counter of {@code GroupMember}. It also checks that each query sees all increments. */
public final class GroupLoad {
    /** Arguments: the addresses of the members, and the number of a new counter. */
    public static void main(String[] args) throws IOException {
        byte[] counter = {Byte.parseByte(args[1])};
        try (RaftGroupClient client =
                RaftGroupClient.builder(args[0].split(",")).requestTimeout(Duration.ofMinutes(3)).open()) {
            long count = 0;
            while (System.in.available() == 0) {
                List<CompletableFuture<byte[]>> results =
                        Stream.generate(() -> client.propose(counter)).limit(32).toList();
                for (CompletableFuture<byte[]> result : results) {
                    expect(++count, result);
                }
                expect(count, client.query(counter));
                System.out.println("acknowledged " + count);
            }
        }
    }

    private static void expect(long count, CompletableFuture<byte[]> result) {
        long found = ByteBuffer.wrap(result.join()).getLong();
        if (found != count) {
            throw new AssertionError("expected " + count + ", found " + found);
        }
    }
}
