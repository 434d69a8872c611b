package io.balsa.examples.sqlite;

import static io.balsa.examples.StoreCalls.apply;
import static io.balsa.examples.StoreCalls.digest;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.examples.Sandbox;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.DiskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The SQLite recipe of the manual. */
class SqliteStoreTest {
    @TempDir
    Path data;

    @Test
    void theManualShowsThisStore() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/balsa/examples/sqlite/SqliteStore.java"));
        assertThat(Files.readString(Path.of("../docs/reference/disk-state.md")))
                .contains(source.substring(source.indexOf("class SqliteStore")));
    }

    @Test
    void aViewAndADigestDoNotSeeLaterCommands() throws Exception {
        SqliteStore store = new SqliteStore(data);
        apply(store, "tea=1");
        DiskState.View view = store.checkpointView().orElseThrow();
        assertThat(digest(store, () -> apply(store, "milk=2"))).containsExactly("tea=1");
        assertThat(apply(store, "milk")).asString(UTF_8).isEqualTo("rejected");
        assertThat(store.priceOf("milk")).isEqualTo("2");
        store.sync();
        Path checkpoint = data.resolve("a copy");
        view.checkpoint(checkpoint);
        view.close();
        store.verifyCheckpoint(checkpoint);
        store.close();
        assertThat(checkpoint.toFile().list()).containsExactly("db");

        SqliteStore copy = new SqliteStore(checkpoint);
        assertThat(copy.position()).asString(UTF_8).isEqualTo("tea=1");
        assertThat(digest(copy, () -> {})).containsExactly("tea=1");
        copy.close();
    }

    @Test
    void aFlippedBitInAKeyFailsTheVerification() throws Exception {
        SqliteStore store = new SqliteStore(data);
        apply(store, "tea=1");
        Path file = data.resolve("copy/db");
        store.checkpoint(file.getParent());
        Files.writeString(file, Files.readString(file, ISO_8859_1).replace("tea1", "uea1"), ISO_8859_1);
        assertThatThrownBy(() -> store.verifyCheckpoint(file.getParent())).hasMessageContaining("integrity_check");
        store.close();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    @Tag("slow")
    @Tag("full")
    void aCopyThatDoesNotFitHaltsNothingAndSucceedsOnceItDoes(boolean hasView, boolean statesItsSize) throws Exception {
        Path disk = Files.createDirectory(data.resolve("disk"));
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=1g", "tmpfs", disk.toString()) == 0,
                "a small file system to fill can only be mounted by root");
        List<String> outcomes = new CopyOnWriteArrayList<>();
        DiskState.Opener<SqliteStore> opener = directory -> new SqliteStore(directory) {
            @Override
            public OptionalLong checkpointBytes() throws SQLException {
                return statesItsSize ? super.checkpointBytes() : OptionalLong.empty();
            }

            @Override
            public Optional<View> checkpointView() throws SQLException {
                if (!hasView) {
                    return Optional.empty();
                }
                View view = super.checkpointView().orElseThrow();
                return Optional.of(new View() {
                    @Override
                    public void checkpoint(Path target) throws IOException {
                        observe(view, target);
                    }

                    @Override
                    public void close() throws Exception {
                        view.close();
                    }
                });
            }

            @Override
            public void checkpoint(Path target) throws IOException {
                observe(super::checkpoint, target);
            }

            private void observe(View copy, Path target) throws IOException {
                try {
                    copy.checkpoint(target);
                    outcomes.add("returned");
                } catch (Exception e) {
                    outcomes.add(e.toString());
                    throw new IOException(e);
                }
            }
        };
        List<String> addresses = Sandbox.freeAddresses(2);
        String first = addresses.get(0);
        String second = addresses.get(1);
        try (RaftGroup<SqliteStore> leader = member("n1", first, disk.resolve("n1"))
                        .diskState(opener)
                        .start();
                RaftGroup<SqliteStore> learner = member("n2", second, data.resolve("n2"))
                        .member("n1", first)
                        .join()
                        .diskState(SqliteStore::new)
                        .start()) {
            for (int i = 0; i < 200; i++) {
                leader.propose((i + "=" + "9".repeat(500_000)).getBytes(UTF_8)).join();
            }
            leader.snapshotNow().join();
            Awaitility.await().until(() -> leader.status().firstIndex() > 1);
            long used = disk.toFile().getTotalSpace() - disk.toFile().getUsableSpace();
            assertThat(run("mount", "-o", "remount,size=" + (used + 70_000_000), disk.toString()))
                    .isZero();

            leader.changeMembers(new MembershipChange.AddLearner(learner.id(), second))
                    .join();
            Awaitility.await().until(() -> {
                leader.propose("tea=1".getBytes(UTF_8)).join();
                return leader.health().findingsOf(leader.id()).stream()
                        .anyMatch(finding -> finding.part().equals("checkpoint"));
            });
            assertThat(outcomes).as("copies that have begun").hasSize(statesItsSize ? 0 : 1);
            assertThat(learner.status().lastApplied()).isZero();

            assertThat(run("mount", "-o", "remount,size=1g", disk.toString())).isZero();
            assertThat(learner.read(store -> store.priceOf("tea")).join()).isEqualTo("1");
            assertThat(leader.halted()).isNotDone();
        } finally {
            run("umount", disk.toString());
        }
    }

    private static RaftGroup.Builder<Void> member(String id, String address, Path directory) {
        return RaftGroup.builder(id)
                .member(id, address)
                .dataDirectory(directory)
                .requestTimeout(Duration.ofMinutes(1))
                .options(raft -> raft.compaction(new CompactionPolicy(1 << 20, 1 << 20, 0)));
    }

    private static int run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command).start().waitFor();
    }
}
