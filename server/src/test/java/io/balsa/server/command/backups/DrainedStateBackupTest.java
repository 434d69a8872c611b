package io.balsa.server.command.backups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.CopyOnWriteState;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.ReplicatedStateMachine;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.hosts.backup.HostBackups;
import io.balsa.raft.port.StateMachine;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.testrules.TestTimeouts;
import io.balsa.typed.Command;
import io.balsa.typed.Replicated;
import io.balsa.typed.Schema;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** A correct state whose trial restore only looks wrong keeps its log, and still has its backups. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class DrainedStateBackupTest extends BackupsOfGroups {
    private static final List<String> ONE = List.of("n1");
    private static final String KEY = "5a".repeat(32);
    private static final String SUSPICION = "still writes the empty state";

    /** Writes a drained queue too, but reads a queue only with its first item. */
    private static class Queues implements ReplicatedState {
        final Map<String, Integer> lengths = new TreeMap<>();

        @Override
        public byte[] apply(byte[] command) {
            String topic = new String(command, 1, command.length - 1, UTF_8);
            return new byte[] {
                lengths.merge(topic, command[0] == '+' ? 1 : -1, Integer::sum).byteValue()
            };
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            write(lengths, output);
        }

        static void write(Map<String, Integer> lengths, DataOutput output) throws IOException {
            output.writeInt(lengths.size());
            for (Map.Entry<String, Integer> queue : lengths.entrySet()) {
                output.writeUTF(queue.getKey());
                output.writeInt(queue.getValue());
            }
        }

        @Override
        public void readState(DataInput input) throws IOException {
            for (int queues = input.readInt(); queues > 0; queues--) {
                String topic = input.readUTF();
                for (int items = input.readInt(); items > 0; items--) {
                    lengths.merge(topic, 1, Integer::sum);
                }
            }
        }
    }

    private static final class FrozenQueues extends Queues implements CopyOnWriteState {
        @Override
        public View freeze() {
            Map<String, Integer> copy = new TreeMap<>(lengths);
            return output -> write(copy, output);
        }
    }

    private static final class UnreadableQueues extends Queues {
        @Override
        public void readState(DataInput input) throws IOException {
            throw new IOException("not implemented");
        }
    }

    /** Writes a byte of its own on each side of the state, which it may buffer during the cut. */
    private record Framed(StateMachine inner, boolean buffers) implements StateMachine {
        @Override
        public byte[] apply(LogEntry entry) {
            return inner.apply(entry);
        }

        @Override
        public void read(byte[] query, CompletableFuture<byte[]> reply) {
            inner.read(query, reply);
        }

        @Override
        public long nextDeadlineMillis() {
            return inner.nextDeadlineMillis();
        }

        @Override
        public Snapshot cutSnapshot() {
            Snapshot state = inner.cutSnapshot();
            ByteArrayOutputStream buffer = new ByteArrayOutputStream();
            try {
                if (buffers) {
                    state.writeTo(buffer);
                }
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
            return new Snapshot() {
                @Override
                public long index() {
                    return state.index();
                }

                @Override
                public void writeTo(OutputStream output) throws IOException {
                    output.write('<');
                    if (buffers) {
                        buffer.writeTo(output);
                    } else {
                        state.writeTo(output);
                    }
                    output.write('>');
                }

                @Override
                public void close() {
                    state.close();
                }
            };
        }

        @Override
        public void restore(InputStream input) throws IOException {
            byte[] bytes = input.readAllBytes();
            assertThat(bytes).startsWith('<').endsWith('>');
            inner.restore(new ByteArrayInputStream(bytes, 1, bytes.length - 2));
        }
    }

    enum State {
        PLAIN,
        COPY_ON_WRITE,
        WRAPPED,
        WRAPPED_COPY_ON_WRITE,
        WRAPPED_AND_BUFFERED;

        RaftGroup<?> start(RaftGroup.Builder<Void> member) {
            RaftGroup.Builder<?> described =
                    switch (this) {
                        case PLAIN -> member.state(Queues::new);
                        case COPY_ON_WRITE -> member.state(FrozenQueues::new);
                        case WRAPPED ->
                            member.stateMachine(new Framed(new ReplicatedStateMachine<>(Queues::new), false));
                        case WRAPPED_COPY_ON_WRITE ->
                            member.stateMachine(new Framed(new ReplicatedStateMachine<>(FrozenQueues::new), false));
                        case WRAPPED_AND_BUFFERED ->
                            member.stateMachine(new Framed(new ReplicatedStateMachine<>(Queues::new), true));
                    };
            return described.start();
        }
    }

    private static int send(RaftGroup<?> group, String command) {
        return group.call(command.getBytes(UTF_8))[0];
    }

    /** @param topics 30 of these need several chunks */
    private static void fillAndDrain(RaftGroup<?> group, int topics) {
        for (int i = 0; i < topics; i++) {
            send(group, "+" + "t".repeat(50_000) + i);
            send(group, "-" + "t".repeat(50_000) + i);
        }
    }

    private List<String> snapshotFiles() throws IOException {
        try (Stream<Path> files = Files.walk(temporary)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".snapshot") || name.endsWith(".writing"))
                    .toList();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "PLAIN, disk, 30",
        "PLAIN, '', 30",
        "COPY_ON_WRITE, disk, 1",
        "WRAPPED, disk, 1",
        "WRAPPED_COPY_ON_WRITE, disk, 1",
        "WRAPPED_AND_BUFFERED, disk, 1"
    })
    void theCommandSavesItWithAWarning(State state, String disks, int topics) throws Exception {
        RaftGroup.Builder<Void> member = member(disks, "n1", ONE);
        RaftGroup<?> group = keep(state.start(disks.isEmpty() ? member : member.encryption(KEY)));
        fillAndDrain(group, topics);
        assertThatThrownBy(() -> group.snapshotNow().join()).hasMessageContainingAll("the log is kept", SUSPICION);
        Path backup = temporary.resolve("backup");

        Cli.Result saved = save(backup, ONE, "--plaintext");

        saved.succeeded();
        assertThat(saved.err()).contains("warning", SUSPICION);
        assertThat(save(backup, ONE, "--plaintext", "--output=json").json().get("warning"))
                .asString()
                .contains(SUSPICION);
        assertThat(Cli.run("backup", "inspect", backup.toString()).succeeded()).contains("warning", SUSPICION);
        assertThat(group.status().snapshotIndex()).isZero();
        await().untilAsserted(() -> assertThat(group.health().toString()).contains("its backups carry a warning"));
        closeAll();
        assertThat(snapshotFiles()).isEmpty();

        Path config = Files.writeString(
                temporary.resolve("n1.yaml"),
                "cluster: {id: shop-2}\nnode: {id: n1, data_directory: '" + temporary.resolve("restored-n1") + "'}\n"
                        + "nodes: [{id: n1, address: 127.0.0.1, port: "
                        + address("n1").substring("127.0.0.1:".length()) + "}]\n");
        Cli.run("backup", "restore", backup.toString(), "--config=" + config).succeeded();
        RaftGroup<?> restored = keep(state.start(member("restored", "n1", ONE).clusterId("shop-2")));
        assertThat(send(restored, "+tea")).isEqualTo(1);
        assertThat(restored.status().snapshotIndex()).isPositive();
    }

    @Test
    void theWarningEndsOnceTheStateHasData() {
        RaftGroup<?> group = keep(State.PLAIN.start(member("disk", "n1", ONE)));
        fillAndDrain(group, 1);
        Path backup = temporary.resolve("backup");
        assertThat(save(backup, ONE).err()).contains(SUSPICION);

        send(group, "+tea");

        assertThat(save(backup, ONE).err()).isEmpty();
        await().until(() -> group.status().snapshotIndex() > 0);
    }

    @Test
    void aHostSavesItAndLogsTheWarning() throws Exception {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(HostBackups.class);
        lines.start();
        logger.addAppender(lines);
        keep(() -> logger.detachAppender(lines));
        RaftGroups host = host("disk", "n1", ONE, replica -> replica.state(Queues::new));
        host.create("teas", ONE).join();
        fillAndDrain(replica(host, "teas", Queues.class), 1);
        Path backups = Files.createDirectory(temporary.resolve("backups"));

        host.backup(backups).join();

        assertThat(lines.list).singleElement().asString().contains("WARN", "teas.backup", SUSPICION);
        assertThat(save(backups, ONE, "--all-groups").err()).contains("teas.backup", SUSPICION);
        assertThat(send(replica(host, "teas", Queues.class), "+tea")).isEqualTo(1);
        host.restore("teas", backups.resolve("teas.backup")).join();
        assertThat(send(replica(host, "teas", Queues.class), "+tea")).isEqualTo(1);
    }

    private static final class Topics {
        final Map<String, List<String>> queues = new TreeMap<>();
    }

    private record Drain(String topic) implements Command<Topics, Integer> {
        @Override
        public Integer apply(Topics topics) {
            topics.queues.put(topic, new ArrayList<>());
            return topics.queues.size();
        }
    }

    @Test
    void aTypedStateComesBackExactlyAndNeedsNoWarning() {
        Replicated<Topics> topics = keep(Schema.of(Topics::new, Drain.class).start(member("disk", "n1", ONE)));
        topics.call(new Drain("tea"));

        Cli.Result saved = save(temporary.resolve("backup"), ONE);

        saved.succeeded();
        assertThat(saved.err()).isEmpty();
    }

    /** The member gives up only after a second attempt, 12 s later. */
    @Test
    @Tag("full")
    void aReadStateThatThrowsStillFailsTheBackup() {
        send(keep(member("disk", "n1", ONE).state(UnreadableQueues::new).start()), "+tea");
        Path backup = temporary.resolve("backup");

        Cli.Result failed = save(backup, ONE);

        assertThat(failed.exitCode()).isEqualTo(ExitCode.NOT_APPLIED.code());
        assertThat(failed.err()).contains("can't write a snapshot");
        assertThat(backup).doesNotExist();
    }
}
