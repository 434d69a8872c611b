package io.balsa.server.command.backups;

import static org.awaitility.Awaitility.await;

import io.balsa.raft.GroupSetup;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Cli;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Starts an application's members and hosts, and runs {@code backup save} against them. */
abstract class BackupsOfGroups {
    @TempDir
    Path temporary;

    private final Map<String, String> addresses = new HashMap<>();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    @AfterEach
    final void closeAll() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    final <T extends AutoCloseable> T keep(T part) {
        open.push(part);
        return part;
    }

    final String address(String id) {
        return addresses.computeIfAbsent(id, _ -> "127.0.0.1:" + LocalPorts.free());
    }

    /** @param disks names the data directories, so another name stands for their loss; empty for none */
    final RaftGroup.Builder<Void> member(String disks, String id, List<String> members) {
        RaftGroup.Builder<Void> builder =
                RaftGroup.builder(id).clusterId("shop").requestTimeout(TestTimeouts.DEFAULT);
        members.forEach(each -> builder.member(each, address(each)));
        return disks.isEmpty() ? builder.inMemory() : builder.dataDirectory(temporary.resolve(disks + "-" + id));
    }

    final RaftGroups host(String disks, String id, List<String> hosts, Consumer<GroupSetup> eachGroup) {
        RaftGroups.Builder builder = RaftGroups.builder(id)
                .clusterId("shop")
                .requestTimeout(TestTimeouts.DEFAULT)
                .dataDirectory(temporary.resolve(disks + "-" + id))
                .eachGroup(eachGroup);
        hosts.forEach(each -> builder.member(each, address(each)));
        return keep(builder.open());
    }

    static <M> RaftGroup<M> replica(RaftGroups host, String group, Class<M> state) {
        await().until(() -> host.group(group, state).isPresent());
        return host.group(group, state).orElseThrow();
    }

    final Cli.Result save(Path file, List<String> members, String... options) {
        List<String> words = new ArrayList<>(List.of("backup", "save", file.toString(), "--timeout=1m"));
        words.add(members.stream().map(this::address).collect(Collectors.joining(",", "--cluster=", "")));
        words.addAll(List.of(options));
        return Cli.run(words);
    }
}
