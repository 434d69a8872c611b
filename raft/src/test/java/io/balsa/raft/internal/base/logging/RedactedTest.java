package io.balsa.raft.internal.base.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.internal.peers.HostAndPort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RedactedTest {
    @ParameterizedTest
    @CsvSource({
        "host:1, host:1",
        "https://host:1/path, https://host:1/path",
        "https://user:a^b@host:1/path, https://***@host:1/path",
        "redis://:a@b/c#d@host, redis://***@host",
        "user:a://b@host, ***@host",
        "http://user:a@host/?token=b, http://***@host/?***",
        "http://user:a?b@host, http://***",
        "http://host?token=a@b, http://***"
    })
    void anAddressLosesItsCredentials(String address, String shown) {
        assertThat(Redacted.address(address)).isEqualTo(shown);
    }

    @Test
    void aMessageLosesKeysAndKeepsPaths() {
        String key = "0a".repeat(32);
        assertThat(Redacted.keys("key:" + key + ": unknown")).isEqualTo("key:***: unknown");
        assertThat(Redacted.keys("no file -----BEGIN EC PRIVATE KEY-----\nMHc\n-----END EC PRIVATE KEY-----; see"))
                .isEqualTo("no file ***; see");
        assertThat(Redacted.keys("/volumes/" + key + "/data")).contains(key);
    }

    @ParameterizedTest
    @ValueSource(strings = {"balsa://user:sesame@host:1", "user:sesame@host:1", "user:sesame@host", "sesame@host"})
    void aMalformedAddressOfANodeIsQuotedWithoutItsPassword(String address) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HostAndPort.parse(address))
                .withMessageContaining("***@host")
                .withMessageNotContaining("sesame");
    }
}
