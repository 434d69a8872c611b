package io.balsa.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.cap.internal.service.CapStart;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.config.ServerConfig;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.access.AccessObserver;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * A node of a founded cluster starts with another list of nodes. Each way to start a node is a row, and each kind of edited list a column.
 * {@code EditedPropertiesTest} of the Spring Boot starter has the row of an application with Spring.
 */
@Tag("slow")
class EditedListTest {
    private static final List<String> FOUNDERS = List.of("n1", "n2", "n3");

    /** Otherwise late heartbeats on a busy machine could end the leadership, and a command have an unknown outcome. */
    private static RaftOptions.Builder withPatience(RaftOptions.Builder options) {
        return options.electionTimeout(Duration.ofSeconds(3));
    }

    /** What was done to the list. */
    private enum Column {
        SHORTER("n1", "remove n2,remove n3"),
        LONGER("n1,n2,n3,n4", "add n4"),
        RENAMED("n1,n2,n9", "add n9,remove n3"),
        REORDERED("n3,n1,n2", "");

        private final String names;
        /** The changes of members for which a warning names the commands. */
        private final String changes;

        Column(String names, String changes) {
            this.names = names;
            this.changes = changes;
        }

        List<String> names() {
            return List.of(names.split(",", -1));
        }

        List<String> changes() {
            return List.of(changes.split(",", -1));
        }
    }

    /** A way to start a node. */
    private enum Row {
        SERVE("balsa member ") {
            @Override
            Member start(String id, List<String> names, Map<String, Integer> ports, Path data) throws IOException {
                StringBuilder text = new StringBuilder(
                        "cluster: {id: test}\nnode: {id: %s, data_directory: '%s', client_port: 0}\nnodes:\n"
                                .formatted(id, data.resolve(id)));
                names.forEach(name ->
                        text.append("  - {id: %s, address: 127.0.0.1, port: %d}\n".formatted(name, ports.get(name))));
                ServerConfig config = ServerConfig.read(Files.writeString(data.resolve(id + ".yaml"), text));
                return ofCluster(NodeStart.start(
                        config, List.of(), new CapStart(config.cap()), AccessObserver.NONE, Optional.empty()));
            }
        },
        COORDINATION_NODE("balsa member ") {
            @Override
            Member start(String id, List<String> names, Map<String, Integer> ports, Path data) {
                CoordinationNode.Builder builder = CoordinationNode.builder(id).dataDirectory(data.resolve(id));
                names.forEach(name -> builder.member(name, "127.0.0.1:" + ports.get(name)));
                return ofCluster(builder.start());
            }
        },
        RAFT_GROUP("changeMembers(") {
            @Override
            Member start(String id, List<String> names, Map<String, Integer> ports, Path data) {
                RaftGroup.Builder<Void> builder =
                        RaftGroup.builder(id).dataDirectory(data.resolve(id)).options(EditedListTest::withPatience);
                names.forEach(name -> builder.member(name, "127.0.0.1:" + ports.get(name)));
                RaftGroup<Count> group = builder.state(Count::new).start();
                return ofGroup(group, group);
            }
        },
        RAFT_GROUPS("changeMembers(") {
            @Override
            Member start(String id, List<String> names, Map<String, Integer> ports, Path data) {
                RaftGroups.Builder builder =
                        RaftGroups.builder(id).dataDirectory(data.resolve(id)).options(EditedListTest::withPatience);
                names.forEach(name -> builder.member(name, "127.0.0.1:" + ports.get(name)));
                RaftGroups groups = builder.open();
                return ofGroup(groups.start("orders", Count::new), groups);
            }
        };

        private final String command;

        Row(String command) {
            this.command = command;
        }

        abstract Member start(String id, List<String> names, Map<String, Integer> ports, Path data) throws IOException;
    }

    /**
     * A running node.
     *
     * @param use takes the only lock, or counts to the next number; returns what it got
     */
    private record Member(Supplier<NodeStatus> status, Supplier<String> use, AutoCloseable node) {}

    private static Member ofCluster(CoordinationNode node) {
        return new Member(
                node::status,
                () -> {
                    Session session = node.openSession();
                    if (session.locks()
                            .acquire("only", Duration.ofMinutes(10), Duration.ZERO)
                            .isPresent()) {
                        // The session stays open, and so the lock stays held.
                        return "granted";
                    }
                    session.close();
                    return "held";
                },
                node);
    }

    private static Member ofGroup(RaftGroup<Count> group, AutoCloseable all) {
        return new Member(
                group::status, () -> new String(group.propose(new byte[0]).join(), UTF_8), all);
    }

    /** Counts its commands. */
    private static final class Count implements ReplicatedState {
        private int value;

        @Override
        public byte[] apply(byte[] command) {
            return (value++ == 0 ? "granted" : "held").getBytes(UTF_8);
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeInt(value);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            value = input.readInt();
        }
    }

    @TempDir
    private Path data;

    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, Member> running = new TreeMap<>();
    /** Take the connections to nodes that are only in a list, and never answer. */
    private final List<ServerSocket> silent = new ArrayList<>();

    @AfterEach
    void stopAll() throws Exception {
        for (Member member : running.values()) {
            member.node().close();
        }
        for (ServerSocket socket : silent) {
            socket.close();
        }
    }

    /** Founds a cluster, and stops its first node. Then another one takes the lock. */
    private void foundAndStopTheFirst(Row row) throws Exception {
        for (String name : List.of("n4", "n9")) {
            ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
            silent.add(socket);
            ports.put(name, socket.getLocalPort());
        }
        FOUNDERS.forEach(name -> ports.put(name, LocalPorts.free()));
        for (String id : FOUNDERS) {
            running.put(id, row.start(id, FOUNDERS, ports, data));
        }
        await().atMost(JarProcess.PATIENCE)
                .until(() -> running.get("n1").status().get().leader().isPresent());
        running.remove("n1").node().close();
        assertThat(running.get("n2").use().get()).isEqualTo("granted");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("case-95")
    void theDataSayWhoIsAMemberAndNotTheList(Row row) throws Exception {
        foundAndStopTheFirst(row);
        for (Column column : Column.values()) {
            List<String> warnings =
                    warningsWhile(() -> running.put("n1", row.start("n1", column.names(), ports, data)));
            assertThat(members("n1")).as("%s", column).isEqualTo(FOUNDERS);
            assertThat(running.get("n1").use().get()).as("%s", column).isEqualTo("held");
            assertThat(warnings).as("%s", column).hasSize(column.changes.isEmpty() ? 0 : 1);
            assertThat(warnings)
                    .allSatisfy(warning ->
                            assertThat(warning).contains(column.changes()).contains(row.command));
            running.remove("n1").node().close();
        }
    }

    /** Versions of Balsa before this rule did not write the file {@code founders}. */
    @ParameterizedTest
    @EnumSource(names = "RAFT_GROUPS", mode = EnumSource.Mode.EXCLUDE)
    @Tag("case-95")
    void theDataOfAFormerVersionAlsoKnowTheOthers(Row row) throws Exception {
        foundAndStopTheFirst(row);
        Files.delete(data.resolve("n1").resolve("founders"));
        running.put("n1", row.start("n1", Column.SHORTER.names(), ports, data));
        assertThat(members("n1")).isEqualTo(FOUNDERS);
        assertThat(running.get("n1").use().get()).isEqualTo("held");
    }

    private List<String> members(String id) {
        return running.get(id).status().get().configuration().voters().stream()
                .map(NodeId::name)
                .toList();
    }

    private interface Action {
        void run() throws Exception;
    }

    /** The warnings about lists of nodes. */
    private static List<String> warningsWhile(Action action) throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.raft");
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.setContext(logger.getLoggerContext());
        appender.start();
        logger.addAppender(appender);
        try {
            action.run();
        } finally {
            logger.detachAppender(appender);
        }
        return appender.list.stream()
                .filter(event ->
                        event.getLevel() == Level.WARN && event.getLoggerName().contains(".node."))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }
}
