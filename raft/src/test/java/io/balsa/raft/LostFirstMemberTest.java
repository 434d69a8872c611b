package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Exclusion;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A member that began its group alone loses its data while the member that was added later is down. */
@Timeout(TestTimeouts.TEST_SECONDS)
class LostFirstMemberTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;

    @TempDir
    private Path data;

    private enum Row {
        GROUP {
            @Override
            Started start(Members listed, Path directory) {
                RaftGroup<Words> group = listed.addTo(RaftGroup.builder("n1"))
                        .dataDirectory(directory)
                        .state(Words::new)
                        .start();
                return new Started(group, group::close);
            }
        },
        GROUPS {
            @Override
            Started start(Members listed, Path directory) {
                RaftGroups groups = listed.addTo(RaftGroups.builder("n1"))
                        .dataDirectory(directory)
                        .open();
                return new Started(groups.start("words", Words::new), groups::close);
            }
        };

        abstract Started start(Members listed, Path directory);
    }

    private record Started(RaftGroup<Words> group, Runnable closing) implements AutoCloseable {
        @Override
        public void close() {
            closing.run();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("case-96")
    void itFoundsNoSecondGroup(Row row) throws Exception {
        Path directory = data.resolve("n1");
        Members listed = new Members("n1");
        // Takes the connections to the member that is down.
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            itFoundsNoSecondGroup(row, listed, directory, "127.0.0.1:" + silent.getLocalPort());
        }
    }

    private void itFoundsNoSecondGroup(Row row, Members listed, Path directory, String later) throws Exception {
        try (Started first = row.start(listed, directory)) {
            first.group().propose(command("tea=3")).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            first.group()
                    .changeMembers(new MembershipChange.AddLearner(NodeId.of("n2"), later))
                    .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
        delete(directory);
        try (Started again = row.start(listed, directory)) {
            assertThat(again.group().status().exclusion()).hasValueSatisfying(waits -> {
                assertThat(waits.reason()).isEqualTo(Exclusion.Reason.WAITING);
                assertThat(waits.detail())
                        .startsWith("node n1 waits for n2")
                        .contains(data.resolve("n1").toString())
                        .contains("changeMembers(");
            });
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder()).forEach(file -> {
                try {
                    Files.delete(file);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }
}
