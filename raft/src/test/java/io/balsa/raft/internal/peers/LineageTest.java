package io.balsa.raft.internal.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How copies of a data directory are told apart. */
class LineageTest {
    private final Lineage first = Lineage.NONE.next(11);

    @Test
    @Tag("case-91")
    void aDirectoryContinuesItsEarlierStates() {
        Lineage later = first.next(22).next(33);
        assertThat(later.continues(first)).isTrue();
        assertThat(later.continues(later)).isTrue();
        assertThat(first.continues(later)).isFalse();
    }

    @Test
    @Tag("case-91")
    void ofTwoCopiesNeitherContinuesTheOther() {
        Lineage one = first.next(22);
        Lineage other = first.next(23).next(33).next(44);
        assertThat(one.continues(other)).isFalse();
        assertThat(other.continues(one)).isFalse();
    }

    @Test
    void onlyARemainingMarkIsAProof() {
        Lineage later = first.next(22).next(33);
        assertThat(later.includes(first)).isTrue();
        assertThat(later.includes(Lineage.NONE.next(12))).isFalse();
        assertThat(later.latest().includes(first)).isFalse();
        assertThat(later.latest().includes(later)).isTrue();
        assertThat(first.includes(later)).isFalse();
        assertThat(first.includes(Lineage.NONE)).isFalse();
        assertThat(Lineage.NONE.includes(first)).isFalse();
    }

    @Test
    void tooOldOrUnknownMarksAreAccepted() {
        Lineage old = first;
        for (int i = 0; i < Lineage.MAX_MARKS; i++) {
            old = old.next(i);
        }
        assertThat(old.marks()).hasSize(Lineage.MAX_MARKS);
        assertThat(old.continues(Lineage.NONE.next(99))).isTrue();
        assertThat(old.continues(Lineage.NONE.next(98).next(99))).isFalse();
        assertThat(Lineage.NONE.continues(first))
                .as("an older version says nothing")
                .isTrue();
        assertThat(first.continues(Lineage.NONE)).isTrue();
    }

    @Test
    void isWrittenAsOneWord() {
        Lineage lineage = first.next(-1);
        assertThat(lineage.encode()).isEqualTo("2,000000000000000b,ffffffffffffffff");
        assertThat(Lineage.decode(lineage.encode())).isEqualTo(lineage);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "0,0000000000000001", "1,0000000000000001,0000000000000002", "x,01", "-1", "2,g"})
    void invalidTextIsRefused(String word) {
        assertThatThrownBy(() -> Lineage.decode(word)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void marksFitTheirNumber() {
        assertThatThrownBy(() -> new Lineage(0, List.of(1L))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Lineage(5, List.of())).isInstanceOf(IllegalArgumentException.class);
    }
}
