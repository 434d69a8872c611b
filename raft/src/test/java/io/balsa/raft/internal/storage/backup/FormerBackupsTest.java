package io.balsa.raft.internal.storage.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormerBackupsTest {
    private static final Configuration MEMBERS = Configuration.of(List.of(NodeId.of("n1")));
    private static final SnapshotMetadata FORMER = new SnapshotMetadata(100, 3, 5_000, MEMBERS);

    @ParameterizedTest
    @CsvSource({
        "100, 3, 5000, true",
        "101, 3, 5000, true",
        "900000000, 700, 604800000, true",
        "99, 3, 9000, false",
        "200, 2, 9000, false",
        "200, 4, 4999, false",
        "100, 4, 5000, false",
        "100, 3, 5001, false"
    })
    void aLogThatHasGoneBackInAnyRespectIsAnother(long index, long term, long timeMillis, boolean continues) {
        assertThat(FormerBackups.mayContinue(FORMER, new SnapshotMetadata(index, term, timeMillis, MEMBERS)))
                .isEqualTo(continues);
    }

    @ParameterizedTest
    @CsvSource({
        "n1 n2, '', n1 n2, '', true",
        "n1, '', n1 n2, '', true",
        "n1, '', n2, n1, true",
        "n2, n1, n3, n1 n2, true",
        "n1, '', n2, '', false",
        "n1 n2, '', n1, '', false",
        "n2, n1, n2, '', false",
        "n2, n1, n1 n2, '', false"
    })
    void aMemberLeavesOnlyByBeingRemoved(
            String members, String removed, String laterMembers, String laterRemoved, boolean continues) {
        assertThat(FormerBackups.mayContinue(group(members, removed), group(laterMembers, laterRemoved)))
                .isEqualTo(continues);
    }

    private static Configuration group(String members, String removed) {
        return new Configuration(
                words(members).map(NodeId::of).toList(),
                List.of(),
                List.of(),
                words(removed).map(NodeId::of).toList(),
                Map.of());
    }

    @ParameterizedTest
    @CsvSource({
        "store.n1=a store.n2=b, store.n1=a store.n2=b, false",
        "store.n1=a store.n2=b, store.n1=c store.n2=d, true",
        "store.n1=a store.n2=b, store.n2=d store.n3=e, true",
        // A host has lost its disk, and its replica is not yet replaced.
        "store.n1=a store.n2=b, store.n1=c store.n2=b, false",
        "store.n1=a, store.n2=b, false",
        "store.n1=a incarnation=0, store.n1=a incarnation=0, false",
        "store.n1=a incarnation=0, store.n1=a incarnation=1, true",
        // An earlier version has saved one of them.
        "'', store.n1=a incarnation=1, false",
        "store.n1=a incarnation=1, '', false"
    })
    void onlyFactsOfBothBackupsProveAnotherGroup(String former, String saved, boolean isOther) {
        assertThat(notes(former).isOfOtherGroupThan(notes(saved))).isEqualTo(isOther);
    }

    private static MemberNotes notes(String lines) {
        return MemberNotes.decode(lines.replace(' ', '\n').getBytes(StandardCharsets.UTF_8));
    }

    private static Stream<String> words(String text) {
        return Stream.of(text.split(" ")).filter(word -> !word.isEmpty());
    }

    @Test
    void eachRestoreBeginsAnotherGeneration() {
        long nowMicros = 1_800_000_000_000_000L;
        SnapshotMetadata first = GenerationStart.after(FORMER, MEMBERS, nowMicros, 1);
        SnapshotMetadata second = GenerationStart.after(FORMER, MEMBERS, nowMicros + 1_000_000, 1);
        assertThat(FormerBackups.mayContinue(FORMER, first)).isFalse();
        assertThat(FormerBackups.mayContinue(first, second)).isFalse();
        assertThat(FormerBackups.mayContinue(FORMER, GenerationStart.after(FORMER, MEMBERS, 0, 1)))
                .isFalse();
    }
}
