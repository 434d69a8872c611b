package io.balsa.backends.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which server is the master after a failover there and back. */
@Tag("slow")
@Tag("full")
class MasterServerTest {
    @Test
    void onlyOneThatRemembersItTriesTheOtherServerAfterItsReturn(@TempDir Path directory) {
        RedisClient client = RedisClient.create();
        try (RedisProcess first = new RedisProcess(directory.resolve("first")).start();
                RedisProcess second = new RedisProcess(directory.resolve("second")).start();
                StatefulRedisConnection<String, String> toFirst = client.connect(first.uri());
                StatefulRedisConnection<String, String> toSecond = client.connect(second.uri())) {
            MasterServer forgetting = MasterServer.following(client, first.uri(), false);
            MasterServer remembering = MasterServer.following(client, first.uri(), true);
            toFirst.sync().replicaof("127.0.0.1", second.port());
            forgetting.follow(toFirst).join();
            remembering.follow(toFirst).join();
            assertThat(forgetting.name()).endsWith(":" + second.port());
            assertThat(forgetting.hasOther()).isTrue();

            toFirst.sync().replicaofNoOne();
            toSecond.sync().replicaof("127.0.0.1", first.port());
            forgetting.follow(toSecond).join();
            remembering.follow(toSecond).join();
            assertThat(forgetting.name()).endsWith(":" + first.port());
            assertThat(forgetting.hasOther()).isFalse();
            assertThat(remembering.hasOther()).isTrue();
        } finally {
            client.shutdown();
        }
    }
}
