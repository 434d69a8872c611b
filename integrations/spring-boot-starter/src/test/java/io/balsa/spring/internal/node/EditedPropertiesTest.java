package io.balsa.spring.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.spring.TestApplications;
import io.balsa.spring.TestPorts;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/**
 * An application that is a node of a founded cluster starts with other nodes in its properties. {@code EditedListTest} of the server has the
 * same for all other ways to start a node.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class EditedPropertiesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Map<String, String> addresses = new TreeMap<>();
    private final List<CoordinationNode> others = new ArrayList<>();
    /** Take the connections to nodes that are only in a list, and never answer. */
    private final List<ServerSocket> silent = new ArrayList<>();

    @TempDir
    private Path data;

    private CoordinationNode start(String id) {
        CoordinationNode.Builder builder = CoordinationNode.builder(id).dataDirectory(data.resolve(id));
        List.of("n1", "n2", "n3").forEach(member -> builder.member(member, addresses.get(member)));
        return builder.electionTimeout(Duration.ofMillis(300)).start();
    }

    /** The first instance stops, and another one takes a lock. */
    @BeforeEach
    void found() throws IOException {
        List.of("n1", "n2", "n3").forEach(id -> addresses.put(id, TestPorts.address()));
        for (String id : List.of("n4", "n9")) {
            ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
            silent.add(socket);
            addresses.put(id, "127.0.0.1:" + socket.getLocalPort());
        }
        try (CoordinationNode first = start("n1")) {
            others.add(start("n2"));
            others.add(start("n3"));
            first.awaitReady(PATIENCE);
        }
        // Not closed, since that would release the lock.
        Session session = others.get(0).openSession();
        assertThat(session.locks().acquire("orders", Duration.ofMinutes(10), Duration.ZERO))
                .isPresent();
    }

    @AfterEach
    void stop() throws IOException {
        others.forEach(CoordinationNode::close);
        for (ServerSocket socket : silent) {
            socket.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n1 n2 n3 n4", "n1 n2 n9", "n3 n1 n2"})
    @Tag("case-95")
    void theDataSayWhoIsAMemberAndNotTheProperties(String names, CapturedOutput output) {
        String nodes = List.of(names.split(" ")).stream()
                .map(name -> name + "=" + addresses.get(name))
                .collect(Collectors.joining(","));
        TestApplications.plain()
                .withPropertyValues(
                        "balsa.node-id=n1",
                        "balsa.data-directory=" + data.resolve("n1"),
                        "balsa.nodes=" + nodes,
                        "balsa.wait-for-cluster=60s")
                .run(application -> {
                    assertThat(application
                                    .getBean(CoordinationNode.class)
                                    .members()
                                    .voters())
                            .extracting(NodeId::value)
                            .containsExactly("n1", "n2", "n3");
                    Session session = application.getBean(Session.class);
                    assertThat(session.locks().acquire("orders", Duration.ofMinutes(10), Duration.ZERO))
                            .isEmpty();
                });
        boolean isEdited = !names.equals("n3 n1 n2");
        assertThat(output.toString().lines().filter(line -> line.contains("node n1 is started with the list")))
                .hasSize(isEdited ? 1 : 0)
                .allSatisfy(line -> assertThat(line).contains("balsa member "));
    }
}
