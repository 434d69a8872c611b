package io.balsa.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.tls.TlsOptions;
import java.nio.file.Path;
import java.util.List;

/** The example of many groups in docs/reference/many-groups.md. It only has to compile. */
final class ManyGroupsExample {
    private ManyGroupsExample() {}

    static void embed() {
        // The example begins here.
        try (RaftGroups groups = RaftGroups.builder("n1")
                .member("n1", "10.0.0.1:7101")
                .member("n2", "10.0.0.2:7101")
                .member("n3", "10.0.0.3:7101")
                .member("n4", "10.0.0.4:7101")
                .tls(TlsOptions.clusterKey(Path.of("cluster.key")))
                .dataDirectory(Path.of("data/n1"))
                .eachGroup(group -> group.state(Prices::new))
                .open()) { // starts the replicas that this host has
            groups.create("teas", List.of("n1", "n2", "n3")).join();
            RaftGroup<Prices> teas = groups.group("teas", Prices.class).orElseThrow();
            teas.propose("assam=3.20".getBytes(UTF_8)).join();
            groups.move("teas", "n3", "n4").join();
            groups.delete("teas").join();
        }
        // The example ends here.
    }
}
