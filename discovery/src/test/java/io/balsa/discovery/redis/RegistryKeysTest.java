package io.balsa.discovery.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.discovery.ServiceSelection;
import io.lettuce.core.cluster.SlotHash;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("full")
class RegistryKeysTest {
    private static String end(String beginning) {
        return RegistryKeys.range(beginning).getUpper().getValue();
    }

    @Test
    void areInOneSlotWhateverThePrefix() {
        for (String prefix : new String[] {"balsa:", "{shop}:", "a{", "}b{c", "{{x}}"}) {
            assertThat(Arrays.stream(new RegistryKeys(prefix).all())
                            .mapToInt(SlotHash::getSlot)
                            .distinct())
                    .as(prefix)
                    .hasSize(1);
        }
        assertThatThrownBy(() -> RedisDiscoveryOptions.defaults().withKeyPrefix("a{}b"))
                .hasMessageContaining("'a{}b'");
    }

    @Test
    void endBehindAllThatBeginWithAText() {
        assertThat(end("ab")).isEqualTo("ac");
        assertThat(end("a\0")).isEqualTo("a\1");
        assertThat(end("a\uD7FF")).isEqualTo("a\uE000");
        assertThat(end("a" + Character.toString(Character.MAX_CODE_POINT))).isEqualTo("b");
        assertThat(RegistryKeys.range("").getUpper().isUnbounded()).isTrue();
    }

    @Test
    void havePatternsThatMeanNothingButTheirText() {
        assertThat(new RegistryKeys("p:").channel(ServiceSelection.prefix("a*?[b]\\")))
                .endsWith("changed:a\\*\\?\\[b\\]\\\\*");
        assertThat(new RegistryKeys("p*:").channel(ServiceSelection.all())).startsWith("p\\*:");
    }
}
