package io.balsa.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ServerSilenceTest {
    private final ServerSilence silence = new ServerSilence(3_000);

    @Test
    void aFrozenServerIsWaitedForOnce() {
        silence.sent(0);
        assertThat(silence.untilSilentFor(250, 10)).isEqualTo(240);
        silence.sent(300);
        assertThat(silence.untilSilentFor(250, 300)).isZero();
    }

    @Test
    void aDistantServerGetsTheTimeThatItNeeds() {
        silence.sent(0);
        silence.responded(0, 400);
        silence.sent(500);
        assertThat(silence.untilSilentFor(250, 500)).isEqualTo(800);
    }

    @Test
    void anOutageLongAgoDoesNotCount() {
        silence.sent(0);
        silence.sent(60_000);
        assertThat(silence.untilSilentFor(250, 60_000)).isEqualTo(250);
    }
}
