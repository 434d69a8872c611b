package io.balsa.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import java.nio.file.Path;

/** The example of many groups in docs/library.md. It only has to compile. */
final class ManyGroupsExample {
    private ManyGroupsExample() {}

    static void embed() {
        // The example begins here.
        try (RaftGroups groups = RaftGroups.builder("n1")
                .member("n1", "10.0.0.1:7101")
                .member("n2", "10.0.0.2:7101")
                .member("n3", "10.0.0.3:7101")
                .dataDirectory(Path.of("data/n1"))
                .open()) {
            RaftGroup<Prices> teas = groups.start("teas", Prices::new);
            RaftGroup<Prices> coffees = groups.start("coffees", Prices::new);
            teas.propose("assam=3.20".getBytes(UTF_8)).join();
            coffees.close(); // the other groups don't notice
        }
        // The example ends here.
    }
}
