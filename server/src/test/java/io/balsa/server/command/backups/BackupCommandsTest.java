package io.balsa.server.command.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.server.Balsa;
import io.balsa.server.base.ExitCode;
import io.balsa.server.node.NodePlace;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.LockListener;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionExpiredException;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster is saved while it runs, and a new cluster begins with the backup. */
class BackupCommandsTest {
    @TempDir
    Path temporary;

    private final NodePlace place = new NodePlace();

    private Path backup() {
        return temporary.resolve("orders.backup");
    }

    @Test
    void aNewClusterBeginsWithTheValuesOfTheFormerOne() throws IOException {
        try (ServedNode former = start("orders")) {
            former.run("kv", "put", "city", "Lisbon").succeeded();
            former.run("counter", "add", "visits", "7").succeeded();
            assertThat(former.run("backup", "save", backup().toString()).succeeded())
                    .contains("Saved the state of cluster 'orders' up to entry ", "from node n1");
            former.run("kv", "put", "city", "Porto").succeeded();
        }
        assertThat(Cli.run("backup", "inspect", backup().toString(), "--output", "json")
                        .json())
                .containsEntry("cluster", "orders")
                .containsEntry("members", "n1")
                .containsEntry("keys", 1)
                .containsEntry("counters", 1);
        Files.move(temporary.resolve("n1"), temporary.resolve("former"));
        assertThat(Cli.run("backup", "restore", backup().toString(), "--config", config("orders-2"))
                        .succeeded())
                .contains("only member of the new cluster 'orders-2'", "balsa serve --config");
        try (ServedNode restored = start("orders-2")) {
            assertThat(restored.run("kv", "get", "city").out()).isEqualTo("Lisbon\n");
            assertThat(restored.run("counter", "get", "visits").out()).isEqualTo("7\n");
            restored.run("kv", "put", "city", "Faro").succeeded();
        }
    }

    @Test
    void aBackupOfTheSameClusterIsReplacedInSilence() {
        try (ServedNode node = start("orders")) {
            assertThat(save(node)).isEmpty();
            assertThat(save(node)).as("nothing has changed").isEmpty();
            node.run("kv", "put", "city", "Lisbon").succeeded();
            assertThat(save(node))
                    .as("the first command has named the generation")
                    .isEmpty();
        }
        try (ServedNode restarted = start("orders")) {
            restarted.run("kv", "put", "river", "Tejo").succeeded();
            assertThat(save(restarted)).isEmpty();
        }
        assertThat(kept(1)).doesNotExist();
        assertThat(inspect(backup())).containsEntry("keys", 2);
    }

    @Test
    void aBackupFromBeforeALossOfDataOrOfAnotherClusterIsKept() throws IOException {
        try (ServedNode former = start("orders")) {
            former.run("kv", "put", "city", "Lisbon").succeeded();
            save(former);
        }
        byte[] good = Files.readAllBytes(backup());
        long goodMillis = clockOf(backup());
        try (ServedNode empty = place.start("orders", temporary.resolve("empty"))) {
            assertThat(save(empty)).contains("as " + kept(1) + ", since it is from another generation");
            assertThat(save(empty)).isEmpty();

            // Once the new log is ahead in every respect, only the generation differs.
            await().until(() -> {
                empty.run("kv", "put", "city", "Porto").succeeded();
                empty.run("kv", "put", "river", "Douro").succeeded();
                return save(empty).isEmpty() && clockOf(backup()) > goodMillis;
            });
            Files.write(backup(), good);
            assertThat(save(empty)).contains("as " + kept(2) + ", since it is from another generation");
        }
        try (ServedNode other = place.start("stock", temporary.resolve("stock"))) {
            assertThat(save(other)).contains("as " + kept(3) + ", since it is a backup of cluster 'orders'");
        }
        assertThat(List.of(kept(1), kept(2)))
                .allSatisfy(file -> assertThat(file).hasBinaryContent(good));
        assertThat(inspect(kept(3))).containsEntry("keys", 2);
        assertThat(inspect(backup())).containsEntry("cluster", "stock");
    }

    @Test
    void aBackupThatCannotBeReadIsKept() throws IOException {
        String older = "--key-file=" + Files.writeString(temporary.resolve("older.key"), "1".repeat(64));
        String newer = "--key-file=" + Files.writeString(temporary.resolve("newer.key"), "2".repeat(64));
        try (ServedNode node = start("orders")) {
            node.run("kv", "put", "city", "Lisbon").succeeded();
            save(node);
            assertThat(save(node, older)).as("plaintext needs no key").isEmpty();
            assertThat(save(node, older)).isEmpty();
            assertThat(save(node, newer)).contains("as " + kept(1) + ", since it can't be read");
            assertThat(save(node)).contains("as " + kept(2) + ", since it can't be read");

            byte[] whole = Files.readAllBytes(backup());
            Files.write(backup(), Arrays.copyOf(whole, whole.length - 1));
            assertThat(save(node)).contains("as " + kept(3) + ", since it can't be read");
        }
        Cli.run("backup", "inspect", kept(1).toString(), older).succeeded();
    }

    /** Returns what the command has written to standard error. */
    private String save(ServedNode node, String... options) {
        List<String> arguments = new ArrayList<>(List.of("backup", "save", backup().toString()));
        arguments.addAll(List.of(options));
        Cli.Result result = node.run(arguments.toArray(String[]::new));
        result.succeeded();
        return result.err();
    }

    private Path kept(int number) {
        return temporary.resolve("orders.backup.kept-" + number);
    }

    private static Map<String, Object> inspect(Path file) {
        return Cli.run("backup", "inspect", file.toString(), "--output", "json").json();
    }

    private static long clockOf(Path file) throws IOException {
        try {
            return BackupFile.open(file).metadata().timeMillis();
        } catch (DamagedRecordException e) {
            throw new IOException(e);
        }
    }

    private String config(String clusterId) {
        return place.configure(clusterId, temporary.resolve("n1")).toString();
    }

    private ServedNode start(String clusterId) {
        return place.start(clusterId, temporary.resolve("n1"));
    }

    private static ProcessBuilder process(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                JarProcess.java(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Balsa.class.getName()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command);
    }

    @Test
    void aBackupGoesThroughAPipe() throws Exception {
        Path err = temporary.resolve("save.err");
        try (ServedNode former = start("orders")) {
            former.run("kv", "put", "city", "Lisbon").succeeded();
            List<Process> pipe = ProcessBuilder.startPipeline(List.of(
                    process("backup", "save", "-", "--cluster=" + former.node().clientAddress())
                            .redirectError(err.toFile()),
                    process(
                                    "backup",
                                    "restore",
                                    "-",
                                    "--config",
                                    place.configure("orders-2", temporary.resolve("n2"))
                                            .toString())
                            .redirectOutput(temporary.resolve("restore.out").toFile())
                            .redirectError(temporary.resolve("restore.err").toFile())));
            for (Process process : pipe) {
                assertThat(process.waitFor())
                        .as(Files.readString(temporary.resolve("restore.err")))
                        .isZero();
            }
        }
        assertThat(Files.readString(err)).startsWith("balsa: Saved the state of cluster 'orders'");
        Files.move(temporary.resolve("n1"), temporary.resolve("former"));
        Files.move(temporary.resolve("n2"), temporary.resolve("n1"));
        try (ServedNode restored = start("orders-2")) {
            assertThat(restored.run("kv", "get", "city").out()).isEqualTo("Lisbon\n");
        }
    }

    /** Nothing comes out, so that the reader has no half backup. */
    @Test
    void aBackupThatFailsWritesNothingIntoThePipe() throws Exception {
        Path out = temporary.resolve("out");
        Process process = process("backup", "save", "-", "--cluster=127.0.0.1:" + LocalPorts.free(), "--timeout=1s")
                .redirectOutput(out.toFile())
                .redirectError(temporary.resolve("err").toFile())
                .start();
        assertThat(process.waitFor()).isEqualTo(ExitCode.NOT_APPLIED.code());
        assertThat(out).isEmptyFile();
    }

    private void moveDataAway() throws IOException {
        Files.move(temporary.resolve("n1"), temporary.resolve("former"));
    }

    private Cli.Result restore(String clusterId) throws IOException {
        return Cli.run("backup", "restore", backup().toString(), "--config", config(clusterId));
    }

    /** The sessions of the former cluster reach the new one at the same address. */
    @Test
    @Tag("case-67")
    @Tag("slow")
    void aHolderOfTheFormerClusterIsRefusedAndTokensGrow() throws Exception {
        SessionOptions options =
                SessionOptions.builder().ttl(Duration.ofMinutes(10)).build();
        ServedNode former = start("orders");
        try (Session old = Session.connect(former.node().clientAddress(), options)) {
            LockGrant before = acquire(old, "before");
            former.run("backup", "save", backup().toString()).succeeded();
            LockGrant after = acquire(old, "after");
            long revision = old.keyValues().put("k", new byte[1]);
            BlockingQueue<List<Long>> watched = new LinkedBlockingQueue<>();
            old.locks().watch("after", new LockListener() {
                @Override
                public void onHolders(LockInfo info) {
                    watched.add(info.holders().stream()
                            .map(holder -> holder.id().token())
                            .toList());
                }
            });
            assertThat(watched.take()).containsExactly(after.token());
            former.close();
            moveDataAway();
            restore("orders-2").succeeded();
            try (ServedNode restored = start("orders-2");
                    Session young = Session.connect(restored.node().clientAddress(), options)) {
                assertThat(isRenewed(old, before)).isFalse();
                assertThat(old.locks().release(after.id())).isFalse();
                assertThat(old.remaining(before.id())).isZero();
                LockGrant next = acquire(young, "after");
                assertThat(next.token()).isGreaterThan(after.token());
                assertThat(acquire(young, "before").token()).isGreaterThan(before.token());
                assertThat(young.keyValues().put("k", new byte[1])).isGreaterThan(revision);
                List<Long> holders = watched.take();
                while (!holders.equals(List.of(next.token()))) {
                    assertThat(holders).isEmpty();
                    holders = watched.take();
                }
            }
        }
    }

    /** A session learns of its end from the answer to its request, from the new cluster before it sends one, or between two attempts. */
    private static boolean isRenewed(Session session, LockGrant grant) {
        try {
            return session.locks().renew(grant.id(), Duration.ofMinutes(1)).isPresent();
        } catch (SessionExpiredException ended) {
            return false;
        } catch (NotAppliedException ended) {
            assertThat(ended).hasMessageContaining("was lost");
            return false;
        }
    }

    private static LockGrant acquire(Session session, String name) {
        return session.locks()
                .acquire(name, Duration.ofMinutes(5), Duration.ofSeconds(10))
                .orElseThrow();
    }

    @Test
    void aNewClusterBeginsWithTheDataOfOneNodeThatIsLeft() throws IOException {
        try (ServedNode former = start("orders")) {
            former.run("kv", "put", "city", "Lisbon").succeeded();
            Cli.Result running = Cli.run(
                    "recover", "--yes", "--from", temporary.resolve("n1").toString(), "--config", config("orders-2"));
            assertThat(running.exitCode()).isEqualTo(83);
            assertThat(running.err()).contains("stop the node first");
        }
        moveDataAway();
        List<String> recover = new ArrayList<>(
                List.of("recover", "--from", temporary.resolve("former").toString(), "--config", config("orders-2")));
        Cli.Result unconfirmed = Cli.run(recover);
        assertThat(unconfirmed.exitCode()).isEqualTo(2);
        assertThat(unconfirmed.err()).contains("node n1 of cluster 'orders' has the entries up to", "--yes");
        assertThat(temporary.resolve("n1")).doesNotExist();
        recover.add("--yes");
        Cli.run(recover).succeeded();
        try (ServedNode recovered = start("orders-2")) {
            assertThat(recovered.run("kv", "get", "city").out()).isEqualTo("Lisbon\n");
        }
        assertThat(temporary.toFile().list())
                .containsExactlyInAnyOrder("former", "n1", "orders-n1.yaml", "orders-2-n1.yaml");
    }

    @Test
    void whatWouldConfuseTheClustersIsRefused() throws IOException {
        try (ServedNode former = start("orders")) {
            former.run("backup", "save", backup().toString()).succeeded();
            assertThat(restore("orders-2").err()).contains("n1 is not empty; stop its node");
        }
        moveDataAway();
        Cli.Result sameId = restore("orders");
        assertThat(sameId.exitCode()).isEqualTo(80);
        assertThat(sameId.err()).contains("cluster.id is 'orders'", "choose a new one, such as 'orders-2'");
        assertThat(temporary.resolve("n1")).doesNotExist();
    }

    @Test
    void filesThatAreNoWholeBackupAreRefused() throws IOException {
        try (ServedNode former = start("orders")) {
            former.run("backup", "save", backup().toString()).succeeded();
            Path other = Files.writeString(temporary.resolve("notes.txt"), "do not overwrite");
            assertThat(former.run("backup", "save", other.toString()).err()).contains("exists and is not a backup");
            assertThat(other).hasContent("do not overwrite");
            Path nowhere = temporary.resolve("missing").resolve("file");
            assertThat(former.run("backup", "save", nowhere.toString()).err())
                    .contains(nowhere + " cannot be written: ");
        }
        moveDataAway();
        byte[] whole = Files.readAllBytes(backup());
        for (int at = 0; at < whole.length; at += 7) {
            byte[] damaged = whole.clone();
            damaged[at] ^= 1;
            Files.write(backup(), damaged);
            Cli.Result result = restore("orders-2");
            assertThat(result.exitCode()).as("byte %d", at).isEqualTo(88);
            assertThat(result.err()).contains(backup() + " cannot be used: ");
        }
        byte[] newer = whole.clone();
        newer[9]++;
        Files.write(backup(), newer);
        assertThat(restore("orders-2").err()).contains("the backup has format 2", "use a newer version");
        assertThat(Cli.run("backup", "inspect", temporary.resolve("notes.txt").toString())
                        .err())
                .contains("it is not a backup");
        Files.write(backup(), Arrays.copyOf(whole, whole.length - 1));
        assertThat(Cli.run("backup", "inspect", backup().toString()).exitCode()).isEqualTo(88);
        assertThat(temporary.resolve("n1")).doesNotExist();
    }

    /** Without this, two nodes with the former list of nodes would found an empty cluster beside the restored one. */
    @Test
    @Tag("case-38")
    void nodesThatDoNotJoinFoundNoSecondCluster() throws IOException {
        try (ServedNode former = start("orders")) {
            former.run("backup", "save", backup().toString()).succeeded();
        }
        moveDataAway();
        restore("orders-2").succeeded();
        CoordinationNode.Builder n2 = CoordinationNode.builder("n2");
        CoordinationNode.Builder n3 = CoordinationNode.builder("n3");
        String second = "127.0.0.1:" + LocalPorts.free();
        String third = "127.0.0.1:" + LocalPorts.free();
        for (CoordinationNode.Builder founder : List.of(n2, n3)) {
            founder.clusterId("orders-2")
                    .inMemory()
                    .member("n1", place.address())
                    .member("n2", second)
                    .member("n3", third);
        }
        try (ServedNode restored = start("orders-2");
                CoordinationNode startedSecond = n2.start();
                CoordinationNode startedThird = n3.start()) {
            for (CoordinationNode node : List.of(startedSecond, startedThird)) {
                await().atMost(JarProcess.PATIENCE)
                        .untilAsserted(() -> assertThat(node.status().exclusion())
                                .hasValueSatisfying(why -> assertThat(why.detail())
                                        .contains("cluster 'orders-2' exists already", "cluster.join")));
                assertThat(node.status().leader()).isEmpty();
            }
            assertThat(restored.node().status().leader()).isPresent();
        }
    }
}
