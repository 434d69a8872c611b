package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftGroupClient;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The members of a group are upgraded one at a time, while a client of each version pipelines commands. */
@Tag("processes")
class GroupClientsDuringUpgradeIT {
    private final String addresses =
            LocalPorts.free(3).stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    private final List<MixedProgram> members = new ArrayList<>();

    /** The position of a client is the number of its counter. */
    private final List<MixedProgram> clients = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void closeAll() {
        clients.forEach(MixedProgram::close);
        members.forEach(MixedProgram::close);
    }

    @Test
    void eachCommandAppliesOnceAndInOrder() throws IOException {
        upgrade("GroupMember", "GroupLoad");

        try (RaftGroupClient reader = RaftGroupClient.builder(addresses.split(","))
                .requestTimeout(JarProcess.PATIENCE)
                .open()) {
            for (int i = 0; i < clients.size(); i++) {
                byte[] count = reader.query(new byte[] {(byte) i}).join();
                assertThat(ByteBuffer.wrap(count).getLong())
                        .isEqualTo(clients.get(i).acknowledged());
            }
        }
    }

    /** Each upgraded member starts from the snapshot that the last release has taken at its close. */
    @Test
    void eachTypedCommandAppliesOnceAndInOrder() throws IOException {
        upgrade("TypedMember", "TypedLoad");
    }

    /** Fails if a client gets a wrong count from a command or a query. The members keep running. */
    private void upgrade(String member, String load) throws IOException {
        for (int i = 1; i <= 3; i++) {
            members.add(MixedProgram.ofLastRelease(directory, member, addresses, "n" + i));
        }
        members.forEach(started -> started.process().awaitLine("ready"::equals));
        clients.add(MixedProgram.ofLastRelease(directory, load, addresses, "0"));
        clients.add(MixedProgram.ofThisVersion(directory, load, addresses, "1"));
        clients.forEach(MixedProgram::awaitProgress);

        for (int i = 0; i < members.size(); i++) {
            members.get(i).stop();
            members.set(i, MixedProgram.ofThisVersion(directory, member, addresses, "n" + (i + 1)));
            members.get(i).process().awaitLine("ready"::equals);
            clients.forEach(MixedProgram::awaitProgress);
        }
        // This client of the last release opens its session with upgraded members.
        clients.add(MixedProgram.ofLastRelease(directory, load, addresses, "2"));
        for (MixedProgram client : clients) {
            client.awaitProgress();
            client.stop();
        }
    }
}
