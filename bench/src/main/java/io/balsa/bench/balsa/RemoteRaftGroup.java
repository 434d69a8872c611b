package io.balsa.bench.balsa;

import io.balsa.bench.Writers;
import io.balsa.bench.replication.MemberRole;
import io.balsa.bench.replication.RemoteGroup;
import io.balsa.bench.replication.Setting;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroupClient;
import java.nio.file.Path;
import java.util.List;

/** A {@link RaftGroup} and a {@link RaftGroupClient}, with default options. */
public record RemoteRaftGroup(List<Integer> ports) implements RemoteGroup {
    @Override
    public Member start(int index, Path directory) {
        Setting setting = new Setting(ports.size(), Setting.Durability.FSYNC, Setting.Network.TCP, directory);
        RaftGroup<?> group = EmbeddedGroup.describe(setting, ports, "n" + (index + 1))
                .listenHost("127.0.0.1")
                .start();
        return new Member(() -> MemberRole.of(group.leader().isPresent(), group.isLeader()), group);
    }

    @Override
    public Writers.Client connect() {
        RaftGroupClient client = RaftGroupClient.builder(
                        ports.stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new))
                .open();
        return new Writers.Client() {
            @Override
            public void write() {
                client.propose(new byte[COMMAND_BYTES]).join();
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }
}
