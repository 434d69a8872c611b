package io.balsa.backends.internal.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.backends.internal.consul.ConsulClients;
import io.balsa.backends.internal.redis.RedisAddresses;
import io.lettuce.core.RedisURI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsInAddressesTest {
    @ParameterizedTest
    @ValueSource(strings = {"^", " ", "%", "/", "#", "?", "|", "["})
    void aMalformedAddressIsQuotedWithoutItsPassword(String character) {
        String rest = "://user:open" + character + "sesame@localhost:1";
        for (Runnable parser :
                new Runnable[] {() -> RedisAddresses.parse("redis" + rest), () -> ConsulClients.url("http" + rest)}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(parser::run)
                    .withMessageContaining("is not the address of")
                    .withMessageNotContainingAny("open", "sesame")
                    .withNoCause();
        }
    }

    @Test
    void wellFormedAddressesOfRedisAreAccepted() {
        assertThat(RedisAddresses.parse("redis://user:open%5Esesame@localhost:1/2"))
                .extracting(RedisURI::getHost, RedisURI::getPort, RedisURI::getDatabase)
                .containsExactly("localhost", 1, 2);
        assertThat(RedisAddresses.parse("redis://:a@[::1]:1").getPort()).isEqualTo(1);
        assertThat(RedisAddresses.parse("redis://:a@redis_1:1").getHost()).startsWith("redis_1");
        assertThat(RedisAddresses.parse("redis-sentinel://:a@one:1,two:2#main").getSentinels())
                .hasSize(2);
    }
}
