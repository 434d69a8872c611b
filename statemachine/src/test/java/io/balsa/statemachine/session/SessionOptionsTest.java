package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.port.Credentials;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SessionOptionsTest {
    private static final Duration ONE = Duration.ofSeconds(1);
    private static final Duration TWO = Duration.ofSeconds(2);

    /** So an embedded node can choose a longer timeout for its first session. */
    @Test
    void theOpenTimeoutIsEmptyUnlessATimeoutIsSet() {
        assertThat(SessionOptions.defaults().openTimeout()).isEmpty();
        assertThat(SessionOptions.builder().ttl(TWO).build().openTimeout()).isEmpty();
        assertThat(SessionOptions.builder()
                        .openTimeout(TWO)
                        .requestTimeout(ONE)
                        .build()
                        .openTimeout())
                .contains(TWO);
    }

    /** Programs rely on it that were written before there was an open timeout. */
    @Test
    void theRequestTimeoutIsAlsoTheDefaultForOpening() {
        assertThat(SessionOptions.builder().requestTimeout(ONE).build().openTimeout())
                .contains(ONE);
    }

    @Test
    void theTextOfTheOptionsHasNoSecret() {
        SessionOptions options = SessionOptions.builder()
                .credentials(Credentials.password("alice", "open sesame"))
                .build();
        assertThat(options.toString()).contains("the password of alice").doesNotContain("sesame");
        assertThat(options.withOpenTimeout(ONE).credentials()).isEqualTo(options.credentials());
    }

    @Test
    void theOpenTimeoutMustBePositive() {
        SessionOptions.Builder builder = SessionOptions.builder().openTimeout(Duration.ZERO);
        assertThatThrownBy(builder::build)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("the open timeout must be at least 1 ms, not PT0S");
    }
}
