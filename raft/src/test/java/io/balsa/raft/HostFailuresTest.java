package io.balsa.raft;

import static io.balsa.raft.Words.propose;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.port.StorageException;
import io.balsa.raft.port.Verifiable;
import java.io.DataInput;
import java.io.DataOutput;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How an application learns that its host or one of its replicas has failed. */
@Tag("slow")
class HostFailuresTest extends GroupFixture {
    private Members members = new Members("n1");

    /** A state whose digest the test sets. */
    private record Drifting(IntSupplier value) implements ReplicatedState, Verifiable {
        @Override
        public byte[] apply(byte[] command) {
            return command;
        }

        @Override
        public void writeState(DataOutput output) {}

        @Override
        public void readState(DataInput input) {}

        @Override
        public void digest(Digest digest) {
            digest.add(value.getAsInt());
        }
    }

    private RaftGroups.Builder builder(String id) {
        return members.addTo(RaftGroups.builder(id))
                .dataDirectory(data.resolve(id))
                .requestTimeout(TIMEOUT)
                .options(raft -> Members.keepLeader(raft).handoverTimeout(Duration.ZERO));
    }

    private RaftGroups host(String id) {
        RaftGroups host = builder(id).open();
        open.add(host);
        return host;
    }

    @Test
    void aHaltedReplicaDoesNotHaltItsHostButFailsAReplacement() throws Exception {
        RaftGroups host = host("n1");
        RaftGroup<Words> group = host.start("a", Words::new);
        await(() -> host.placement().toString().equals("{a=[n1]}"));
        assertThatThrownBy(propose(group, "fail")::join);
        assertThatThrownBy(group.halted()::join);
        assertThatThrownBy(host.hosts().replace("n1", "n1")::join).hasMessageContaining("[a] don't run");

        host.halted().cancel(true);
        assertThat(host.halted()).isNotDone();
        host.close();
        get(host.halted());
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows renames no directory with open files")
    void aFailedSharedLogHaltsTheHost() throws Exception {
        RaftGroups host = host("n1");
        for (String group : List.of("a", "b")) {
            get(propose(host.start(group, Words::new), "tea=1"));
        }
        // A deletion begins a segment, which now has no directory.
        Files.move(data.resolve("n1/logs/log"), data.resolve("away"));
        CompletableFuture<?> unused = host.delete("b");

        assertThatThrownBy(() -> get(host.halted())).hasCauseInstanceOf(StorageException.class);
        assertThat(host.hosts().problems()).anyMatch(problem -> problem.contains("host n1 has halted"));
        host.close();
        assertThat(host.halted()).isCompletedExceptionally();

        Files.move(data.resolve("away"), data.resolve("n1/logs/log"));
        assertThat(get(propose(host("n1").start("a", Words::new), "tea=2"))).isEqualTo(Words.command("1"));
    }

    @Test
    void intactDataIsNeverToBeDiscarded() throws Exception {
        try (RaftGroups host = builder("n1").encryption("5a".repeat(32)).open()) {
            get(propose(host.start("a", Words::new), "tea=1"));
            assertThatThrownBy(builder("n1")::open)
                    .hasMessageContaining("in use")
                    .hasMessageNotContaining("discard");
        }
        assertThatThrownBy(builder("n1")::open).hasMessageContaining("key").hasMessageNotContaining("discard");
        assertThatThrownBy(builder("n1").clusterId("other")::open).hasMessageNotContaining("balsa data discard --data");
    }

    /** Of two members, neither has a majority. */
    @ParameterizedTest
    @ValueSource(strings = {"n1 n2", "n1 n2 n3"})
    void aDivergedReplicaIsAProblemUntilItAgrees(String ids) throws Exception {
        members = new Members(ids.split(" ", -1));
        AtomicInteger drift = new AtomicInteger(1);
        List<RaftGroups> hosts =
                members.addresses.keySet().stream().map(this::host).toList();
        RaftGroups first = hosts.get(0);
        List<RaftGroup<Drifting>> replicas = hosts.stream()
                .map(host -> host.start("a", () -> new Drifting(() -> host.equals(first) ? drift.get() : 0)))
                .toList();
        replicas.forEach(replica -> replica.awaitReady(TIMEOUT));

        get(replicas.get(1).verify(TIMEOUT));
        await(() -> first.hosts().problems().toString().contains("group 'a' of node n1 has diverged"));
        drift.set(0);
        get(replicas.get(1).verify(TIMEOUT));
        await(() -> first.hosts().problems().isEmpty());
    }
}
