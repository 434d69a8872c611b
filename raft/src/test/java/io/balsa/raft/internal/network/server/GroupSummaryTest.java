package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.network.proto.GroupList;
import io.balsa.raft.port.ClientResponse;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupSummaryTest {
    /** A host of protocol version 2 sends no field. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "node a has lost its files | true  | true",
                "node a can't restart      | false | false",
                "node a can't restart      |       | true",
                "node a has halted         |       | false"
            })
    void aReplicaServesIfItsProblemOnlyPreventsARestart(String problem, Boolean field, boolean serves)
            throws IOException {
        GroupList.Group.Builder group =
                GroupList.Group.newBuilder().setLeader("a").setProblem(problem);
        if (field != null) {
            group.setOnlyPreventsRestart(field);
        }
        byte[] list = GroupList.newBuilder().addGroups(group).build().toByteArray();

        assertThat(GroupSummary.decode(new ClientResponse.Answer(0, list))
                        .getFirst()
                        .serves())
                .isEqualTo(serves);
    }
}
