import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;

/** Lettuce gets as far as the answer that there is no server. */
public class Library {
    public static void main(String[] arguments) {
        try (RedisClient client = RedisClient.create("redis://127.0.0.1:" + arguments[1])) {
            client.connect();
        } catch (RedisConnectionException e) {
            System.out.println("works");
        }
    }
}
