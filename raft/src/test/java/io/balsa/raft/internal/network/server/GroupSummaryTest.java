package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.network.proto.GroupList;
import io.balsa.raft.port.ClientResponse;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupSummaryTest {
    @ParameterizedTest
    @CsvSource({"node a has lost its files, true", "node a can't restart, false"})
    void aReplicaServesIfItsProblemOnlyPreventsARestart(String problem, boolean onlyPreventsRestart)
            throws IOException {
        GroupList.Group.Builder group = GroupList.Group.newBuilder()
                .setLeader("a")
                .setProblem(problem)
                .setOnlyPreventsRestart(onlyPreventsRestart);
        byte[] list = GroupList.newBuilder().addGroups(group).build().toByteArray();

        assertThat(GroupSummary.decode(new ClientResponse.Answer(0, list))
                        .getFirst()
                        .serves())
                .isEqualTo(onlyPreventsRestart);
    }
}
