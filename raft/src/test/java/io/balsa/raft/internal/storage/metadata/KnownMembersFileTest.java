package io.balsa.raft.internal.storage.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The members of a group, beside a data directory that may get lost. */
@Tag("case-96")
class KnownMembersFileTest {
    private static final Configuration BOTH =
            Configuration.of(Map.of(NodeId.of("n1"), "10.0.0.1:7101", NodeId.of("n2"), "10.0.0.2:7101"));

    @TempDir
    private Path parent;

    private Path file() {
        return parent.resolve("data.members");
    }

    private KnownMembersFile open(String clusterId, String... listed) {
        List<NodeId> nodes = Arrays.stream(listed).map(NodeId::of).toList();
        return KnownMembersFile.beside(parent.resolve("data"), clusterId, nodes);
    }

    @Test
    void theFileExistsOnlyWhileTheListLacksAMember() throws IOException {
        assertThat(open("orders", "n1").load()).isEqualTo(Configuration.EMPTY);
        open("orders", "n1", "n2", "n3").save(BOTH);
        assertThat(file()).doesNotExist();
        KnownMembersFile incomplete = open("orders", "n1");
        incomplete.save(BOTH);
        incomplete.save(Configuration.EMPTY);
        assertThat(open("orders", "n1").load()).isEqualTo(BOTH);
        open("orders", "n1", "n2").save(BOTH);
        assertThat(parent).isEmptyDirectory();
    }

    /** A node that came back without its data has another id than the list says. */
    @Test
    void theListNamesANodeOnItsNewDisk() {
        open("orders", "n1").save(Configuration.of(List.of(NodeId.of("n1.disk-0123abcd"))));
        assertThat(file()).doesNotExist();
    }

    @Test
    void anotherClusterAndAnotherGroupHaveOtherMembers() {
        open("orders", "n1").save(BOTH);
        assertThat(open("stock", "n1").load()).isEqualTo(Configuration.EMPTY);
        KnownMembersFile ofGroup =
                KnownMembersFile.beside(parent.resolve("data"), "prices", "orders", List.of(NodeId.of("n1")));
        assertThat(ofGroup.load()).isEqualTo(Configuration.EMPTY);
        ofGroup.save(BOTH);
        assertThat(ofGroup.where())
                .isEqualTo(parent.resolve("data.group-prices.members").toString());
    }

    @Test
    void aDamagedFileIsRefusedWithTheWayOutAndReplacedByANodeWithData() throws IOException {
        open("orders", "n1").save(BOTH);
        byte[] saved = Files.readAllBytes(file());
        saved[saved.length / 2] ^= 1;
        Files.write(file(), saved);
        assertThatThrownBy(open("orders", "n1")::load)
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(file().toString())
                .hasMessageContaining("name all members in its list of nodes, and delete the file");
        open("orders", "n1").save(BOTH);
        assertThat(open("orders", "n1").load()).isEqualTo(BOTH);
    }

    @Test
    void aFileThatCantBeWrittenCausesOneWarning() throws IOException {
        // Not even an administrator can replace this directory by a file.
        Files.createDirectories(file().resolve("content"));
        Logger logger = (Logger) LoggerFactory.getLogger(KnownMembersFile.class);
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.setContext(logger.getLoggerContext());
        appender.start();
        logger.addAppender(appender);
        try {
            KnownMembersFile file = open("orders", "n1");
            file.save(BOTH);
            file.save(Configuration.of(List.of(NodeId.of("n1"), NodeId.of("n3"))));
        } finally {
            logger.detachAppender(appender);
        }
        assertThat(appender.list).singleElement().satisfies(event -> assertThat(event.getFormattedMessage())
                .contains(file().toString())
                .contains("name all members in the list"));
    }
}
