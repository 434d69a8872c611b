package io.balsa.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.testrules.TestSeeds;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Any metadata comes back from Consul, and stays within what Consul takes. */
@Tag("slow")
@Tag("full")
class ConsulMetaTest {
    private static final int ROUNDS = 2_000;
    private static final String[] PARTS = {
        "a", "Z", "7", "_", "-", ".", "/", "\"", "\\", "\n", "ü", "😀", "version", "consul-", "balsa-metadata-0", "{}"
    };

    private static String text(Random random, int longest) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(longest); i > 0; i--) {
            text.append(PARTS[random.nextInt(PARTS.length)]);
        }
        return text.toString();
    }

    @Test
    @Tag("random")
    void bringsBackWhatItWrites() {
        long seed = TestSeeds.seed();
        Random random = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            Map<String, String> metadata = new TreeMap<>();
            for (int i = random.nextInt(80); i > 0; i--) {
                metadata.put(text(random, 4), text(random, i == 1 ? 400 : 5));
            }
            String version = random.nextBoolean() ? "" : text(random, 5);
            ServiceInstance instance = ServiceInstance.of("s", "i", "h", 1).withVersion(version);
            Map<String, String> meta = ConsulMeta.write(instance, metadata);
            assertThat(ConsulMeta.read(meta))
                    .as("seed %d, round %d", seed, round)
                    .isEqualTo(new ConsulMeta.Content(metadata, version));
            assertThat(meta).as("seed %d, round %d", seed, round).hasSizeLessThanOrEqualTo(64);
            assertThat(meta).allSatisfy((key, value) -> {
                assertThat(key).matches("[a-zA-Z0-9_-]{1,128}").doesNotStartWith("consul-");
                assertThat(value.getBytes(StandardCharsets.UTF_8)).hasSizeBetween(1, 512);
            });
        }
    }

    @Test
    void leavesTheMetaOfOthersAsItIs() {
        for (String text : new String[] {"x", "", "{", "[1]", "{\"a\":", "1"}) {
            Map<String, String> meta = Map.of("balsa-metadata-0", text, "a.b", "");
            assertThat(ConsulMeta.read(meta)).isEqualTo(new ConsulMeta.Content(meta, ""));
        }
    }
}
