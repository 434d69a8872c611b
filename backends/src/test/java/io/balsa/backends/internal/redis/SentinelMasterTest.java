package io.balsa.backends.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.backends.internal.redis.Sentinel.View;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SentinelMasterTest {
    /** A view is the master's host and the epoch, with "!" during a promotion. There are three sentinels. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the newest epoch wins,                 a1 a1 b2,  a1,  b2",
        "one promotion stops requests,          a1 a1 a1!, a1,  a1!",
        "an outdated promotion does not,        a1! b2 a1, a1!, b2",
        "nor does that of a silent sentinel,    '',        a1!, a1",
        "a minority announces the next one,     b2!,       b2,  b2!",
        "a minority does not lower the epoch,   a1,        b2,  b2",
        "a majority does,                       a0 a0,     b2,  a0",
        "without epochs most sentinels win,     a0 b0 b0,  a0,  b0",
        "or the only one,                       b0,        a0,  b0",
        "a tie does not lead to the old master, a0 b0,     b0,  b0",
        "nor does silence,                      '',        b0,  b0"
    })
    void choosesTheMaster(String rule, String responses, String last, String expected) {
        List<View> views = Stream.of(responses.split(" ", -1))
                .filter(response -> !response.isEmpty())
                .map(SentinelMasterTest::view)
                .toList();
        assertThat(SentinelMaster.choose(views, views.size() >= 2, view(last)))
                .as(rule)
                .isEqualTo(view(expected));
    }

    private static View view(String text) {
        return new View(text.substring(0, 1), 6379, text.charAt(1) - '0', text.endsWith("!"));
    }
}
