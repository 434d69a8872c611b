package io.balsa.statemachine.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.statemachine.CoordinationStateMachine;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.NewerFormatException;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** In an application's groups, no leader checks a command's format, so an older replica must halt and not diverge. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class FormatsInOwnGroupsTest {
    @Test
    void aReplicaHaltsAtANewerFormatWhileAnotherGroupUsesTheNewest(@TempDir Path data) {
        byte[] newer = Command.newBuilder()
                .setVersion(FormatVersions.COMMAND + 1)
                .build()
                .toByteArray();
        try (RaftGroups groups = RaftGroups.builder("n1")
                        .dataDirectory(data)
                        .member("n1", "127.0.0.1:" + LocalPorts.free())
                        .open();
                Session session = Session.over(
                        groups.startMachine("us", new CoordinationStateMachine())
                                .client(),
                        SessionOptions.builder()
                                .requestTimeout(TestTimeouts.DEFAULT)
                                .build())) {
            RaftGroup<CoordinationStateMachine> older = groups.startMachine("eu", new CoordinationStateMachine());
            older.awaitReady(TestTimeouts.DEFAULT);

            assertThatThrownBy(() -> older.call(newer)).isInstanceOf(OutcomeUnknownException.class);
            assertThatThrownBy(() -> older.halted().join()).hasRootCauseInstanceOf(NewerFormatException.class);

            session.keyValues().put("k", "old", Lifetime.of(Duration.ofHours(1)));
            session.keyValues().put("k", "new", Lifetime.keep());
            assertThat(session.keyValues().get("k").orElseThrow().remaining()).isPresent();
        }
    }
}
