package io.balsa.lock.internal.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.session.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CountVoteTest {
    private final GroupKeys keys = new GroupKeys("work");
    private final GroupState state = new GroupState(keys);

    /**
     * A step has a digit per instance: the count that it asks for. Or it is a wait, or a resize to 9. After
     * {@code old}, the plan is stored without its vote.
     */
    @ParameterizedTest
    @CsvSource({
        "canary first after an outage, 884 4 48 488, 8 8 8 8",
        "larger canary, 448 8 844, 4 4 4",
        "sessions expire in turn, 884 84 4 488, 8 8 8 8",
        "canary starts in the outage, 88 4 488, 8 8 8",
        "two canaries, 888844 44 448888, 8 8 8",
        "long outage, 884 4 wait 48, 8 8 4 8",
        "canary stops first, 884 88 8 4 48, 8 8 8 4 8",
        "outage after a resize, 884 resize 4 wait 488, 8 9 9 4 9",
        "outage after an upgrade, old884 4, 8 8",
        "a plan that is newer than its vote, 888 old444 488, 8 4 4",
        "rollout and rollback, 888 884 844 44 444 488 888, 8 8 8 4 4 4 8",
        "all restart, 888 4 44, 8 8 4",
        "one instance, 8 4 46 6 8, 8 4 4 6 8",
        "scale down, 8888 44 wait, 8 8 4",
        "resize ends the wait, 888 4 resize wait 44, 8 8 9 9 9"
    })
    void decidesTheCount(String story, String steps, String expected) {
        List<String> counts = new ArrayList<>();
        for (String step : steps.split(" ", -1)) {
            String asked = step.replaceAll("\\D", "");
            if (!asked.isEmpty()) {
                List.copyOf(state.members().keySet())
                        .forEach(name -> state.set(keys.members() + name, Optional.empty()));
                for (int i = 0; i < asked.length(); i++) {
                    set(keys.members() + i, new Member("id" + i, asked.charAt(i) - '0', 0, false).text());
                }
            }
            set(keys.resize(), step.equals("resize") ? "9" : "");
            if (step.startsWith("old")) {
                boolean decides = asked.chars().distinct().count() == 1 || state.count() == 0;
                int count = decides ? asked.charAt(0) - '0' : state.count();
                set(
                        keys.plan(),
                        Plan.next(state, new CountVote(count, count, 0, 0)).text());
            }
            if (step.equals("wait")) {
                store(CountVote.next(state, true));
            }
            for (int updates = 0; !step.startsWith("old") && Plan.isOutdated(state); updates++) {
                assertThat(updates).isLessThan(2);
                store(CountVote.next(state, false));
            }
            counts.add(String.valueOf(state.count()));
        }
        assertThat(String.join(" ", counts)).as(story).isEqualTo(expected);
    }

    private void store(CountVote vote) {
        set(keys.plan(), Plan.next(state, vote).text());
        set(keys.vote(), vote.text());
        set(keys.resize(), "");
    }

    private void set(String key, String text) {
        state.set(
                key,
                Optional.of(new KeyValue(key, text.getBytes(StandardCharsets.UTF_8), 1, 1, 1, 0, Optional.empty())));
    }
}
