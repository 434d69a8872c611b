package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.port.ReadConsistency;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits of reads and results that docs/reference/library-reference.md states. */
class GroupReadLimitsTest extends GroupFixture {
    /** Counts commands, and returns as many MiB as each asks for. */
    private static final class Results implements ReplicatedState {
        int count;

        @Override
        public byte[] apply(byte[] command) {
            count++;
            return new byte[command[0] << 20];
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeInt(count);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            count = input.readInt();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFullHeapInAReadFailsOnlyThatRead(boolean isQuick) throws Exception {
        RaftGroup.Builder<Results> builder =
                new Members("n1").builder("n1", data).state(Results::new);
        RaftGroup<Results> group = start(isQuick ? builder.quickState() : builder);
        for (ReadConsistency consistency : ReadConsistency.values()) {
            assertThatThrownBy(() -> get(group.read(consistency, state -> {
                        throw new OutOfMemoryError("planted");
                    })))
                    .hasCauseInstanceOf(OutOfMemoryError.class);
            get(group.propose(new byte[1]));
        }
        assertThat(group.halted()).isNotDone();
    }

    @Test
    @Tag("slow")
    void aFollowerGetsNoHugeResultAndARestartedMemberIsStale() throws Exception {
        Members members = new Members("n1", "n2");
        Function<String, RaftGroup<Results>> start = id ->
                start(members.withoutHandover(id, data).withoutSnapshotOnClose().state(Results::new));
        List<RaftGroup<Results>> both = Stream.of("n1", "n2").map(start).toList();
        RaftGroup<Results> leader = leaderOf(both);
        RaftGroup<Results> follower = both.get(1 - both.indexOf(leader));

        assertThat(get(leader.propose(new byte[] {9})).length).isEqualTo(9 << 20);
        assertThatThrownBy(() -> get(follower.propose(new byte[] {9})))
                .hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(get(follower.<Integer>read(state -> state.count))).isEqualTo(2);

        both.forEach(RaftGroup::close);
        assertThat(get(start.apply("n1").<Integer>read(ReadConsistency.LOCAL, state -> state.count)))
                .isZero();
    }
}
