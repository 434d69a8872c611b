package io.balsa.raft.internal.group.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.group.verify.VerifyMessage.Kind;
import io.balsa.raft.port.Verification;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rounds in virtual time, over a network that loses every other request. */
class RoundTest {
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final List<String> NAMES = List.of("n1", "n2", "n3", "learner");

    private final List<VerifyMessage> sent = new ArrayList<>();
    private final Set<NodeId> recorded = new HashSet<>();
    private int markers;

    /** A letter is a member's digest. A fourth member is a learner, which comes first in the result. */
    @ParameterizedTest
    @CsvSource({
        "a, AGREES",
        "a a a, AGREES AGREES AGREES",
        "b a a, DIFFERS AGREES AGREES",
        "a b c, NO_MAJORITY NO_MAJORITY NO_MAJORITY",
        "a b, NO_MAJORITY NO_MAJORITY",
        "a b down, NO_MAJORITY NO_MAJORITY UNREACHABLE",
        "a a down, AGREES AGREES UNREACHABLE",
        "a a freezes, AGREES AGREES UNREACHABLE",
        "a a old, AGREES AGREES NOT_COMPARED",
        "a a slow, AGREES AGREES NOT_COMPARED",
        "a a otherIndex, AGREES AGREES NOT_COMPARED",
        "otherVersion a a, NOT_COMPARED AGREES AGREES",
        "a fails fails, NOT_COMPARED NOT_COMPARED NOT_COMPARED",
        "a a b b, DIFFERS AGREES AGREES DIFFERS",
        "otherVersion a a otherVersion, NOT_COMPARED NOT_COMPARED AGREES AGREES",
        "fails fails fails a, NOT_COMPARED NOT_COMPARED NOT_COMPARED NOT_COMPARED",
        "a b c c, NO_MAJORITY NO_MAJORITY NO_MAJORITY NO_MAJORITY"
    })
    void judges(String members, String statuses) {
        Verification result = run(List.of(members.split(" ", -1)));

        assertThat(result.members()).map(member -> member.status().name()).containsExactly(statuses.split(" ", -1));
        assertThat(recorded).containsAll(result.differing());
        assertThat(markers).isEqualTo(1);
    }

    @Test
    void pollsBackOffButNeverLookLikeSilence() {
        for (boolean runsRound : List.of(true, false)) {
            assertThat(Verifier.backoffNanos(TIMEOUT_NANOS, runsRound))
                    .isBetween(10 * Verifier.backoffNanos(0, runsRound), Round.SILENCE_NANOS / 5);
        }
    }

    private Verification run(List<String> behaviors) {
        List<NodeId> ids =
                NAMES.stream().limit(behaviors.size()).map(NodeId::of).toList();
        Function<VerifyMessage, String> behavior = request -> behaviors.get(ids.indexOf(request.to()));
        Configuration members = new Configuration(
                ids.stream().limit(3).toList(), List.of(), ids.stream().skip(3).toList(), List.of(), Map.of());
        Round round = new Round(
                7,
                ids.get(0),
                members,
                new byte[1],
                request -> !behavior.apply(request).equals("down") && sent.add(request),
                () -> markers++,
                0);
        for (long tick = 0; tick * TICK_NANOS < TIMEOUT_NANOS; tick++) {
            long now = tick * TICK_NANOS;
            assertThat(round.join(TIMEOUT_NANOS)).isEqualTo(markers == 0);
            sent.clear();
            Optional<byte[]> result = round.tick(now);
            if (result.isPresent()) {
                return VerifyRequests.decode(result.get()).orElseThrow();
            } else if (tick % 2 == 1) {
                sent.forEach(request ->
                        respond(request, behavior.apply(request)).ifPresent(response -> round.received(response, now)));
            }
        }
        throw new AssertionError("no result before the timeout");
    }

    private Optional<VerifyMessage> respond(VerifyMessage request, String behavior) {
        if (behavior.equals("old") || (behavior.equals("freezes") && markers > 0)) {
            return Optional.empty();
        } else if (request.kind() == Kind.PREPARE) {
            return Optional.of(request.reply(Kind.PREPARED, behavior.equals("otherVersion") ? "2" : "1"));
        } else if (request.kind() == Kind.RECORD) {
            recorded.add(request.to());
            return Optional.of(request.reply(Kind.RECORDED, ""));
        }
        Kind kind = Map.of("slow", Kind.PENDING, "fails", Kind.NO_DIGEST).getOrDefault(behavior, Kind.DIGEST);
        return Optional.of(request.reply(kind, behavior.equals("otherIndex") ? 6 : 5, behavior));
    }
}
