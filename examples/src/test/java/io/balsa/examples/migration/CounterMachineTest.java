package io.balsa.examples.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.examples.Sandbox;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroupClient;
import io.balsa.raft.client.MalformedRequestException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the machine of docs/reference/migrating.md in a group, where each member keeps one store through its restarts.
 */
@Tag("slow")
class CounterMachineTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<CounterStore> stores = List.of(new CounterStore(), new CounterStore(), new CounterStore());
    private final Map<Integer, RaftGroup<CounterMachine>> members = new HashMap<>();
    private List<String> addresses;

    @TempDir
    Path data;

    @BeforeEach
    void choosePorts() throws IOException {
        addresses = Sandbox.freeAddresses(stores.size());
    }

    @AfterEach
    void stopAll() {
        members.values().forEach(RaftGroup::close);
    }

    private RaftGroup.Builder<Void> builder(int member) {
        RaftGroup.Builder<Void> builder = RaftGroup.builder("n" + member)
                .dataDirectory(data.resolve("n" + member))
                .followMemberList()
                .withoutSnapshotOnClose()
                .requestTimeout(TIMEOUT)
                .validator(CounterMachine::validate);
        for (int i = 0; i < addresses.size(); i++) {
            builder.member("n" + i, addresses.get(i));
        }
        return builder;
    }

    private CounterMachine machine(int member) throws IOException {
        return new CounterMachine(stores.get(member), data.resolve("scratch-" + member));
    }

    private void start(int... some) throws IOException {
        for (int member : some) {
            members.put(member, builder(member).stateMachine(machine(member)).start());
        }
        members.values().forEach(group -> group.awaitReady(TIMEOUT));
    }

    private String propose(int member, String command) {
        return new String(members.get(member).propose(command.getBytes(UTF_8)).join(), UTF_8);
    }

    private long teas(int member) {
        return members.get(member).readShared(machine -> stores.get(member).get("tea"));
    }

    @Test
    void aRetryIsAppliedOnceAtAnyMemberAndAfterRestartsAndSnapshots() throws IOException {
        start(0, 1, 2);
        assertThat(propose(0, "a tea")).isEqualTo("1");
        members.remove(0).close();
        assertThat(propose(1, "a tea")).as("a retry at another member").isEqualTo("1");
        assertThat(propose(1, "b tea")).isEqualTo("2");

        // Without a snapshot, the member replays its log into the store that it had before.
        members.remove(2).close();
        start(2);
        assertThat(teas(2)).isEqualTo(2);

        assertThat(teas(1)).isEqualTo(2);
        members.values().forEach(group -> group.snapshotNow().join());
        stopAll();
        members.clear();
        start(0, 1, 2);
        for (int member = 0; member < stores.size(); member++) {
            assertThat(propose(member, "b tea")).as("a retry after a snapshot").isEqualTo("2");
            assertThat(teas(member)).isEqualTo(2);
        }

        assertThatThrownBy(() -> propose(0, "tea")).hasCauseInstanceOf(MalformedRequestException.class);
        try (RaftGroupClient client =
                RaftGroupClient.builder(addresses.toArray(String[]::new)).open()) {
            assertThat(client.query("tea".getBytes(UTF_8)).join())
                    .asString(UTF_8)
                    .isEqualTo("2");
        }
    }

    @Test
    void aQueryOnAPoolSeesEarlierWritesAndHoldsUpNoLaterOnes() throws IOException {
        start(0, 1, 2);
        propose(0, "a tea");
        CompletableFuture<Long> seen = new CompletableFuture<>();
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        Function<CounterMachine, Void> query = machine -> {
            seen.complete(stores.get(1).get("tea"));
            return mayReturn.join();
        };
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try {
            CompletableFuture<Void> result = members.get(1).read(m -> m).thenApplyAsync(query, pool);
            assertThat(seen.join()).isEqualTo(1);
            propose(1, "b tea");
            assertThat(teas(1)).isEqualTo(2);
            assertThat(result).isNotDone();
        } finally {
            mayReturn.complete(null);
            pool.shutdown();
        }
    }

    private RaftGroup<CounterMachine> startFirst(boolean importing, Path oldSnapshot) throws IOException {
        CounterStore store = stores.get(0);
        CounterMachine machine = machine(0);
        RaftGroup.Builder<CounterMachine> builder = builder(0).stateMachine(machine);
        if (importing) {
            store.load(oldSnapshot);
            builder.importState(machine);
        }
        return builder.start();
    }

    @Test
    void anImportedStoreReachesAnotherMemberAndSurvivesARestart(@TempDir Path oldSnapshot) throws IOException {
        CounterStore old = new CounterStore();
        old.increment("tea");
        old.save(oldSnapshot);

        members.put(0, startFirst(true, oldSnapshot));
        start(1, 2);
        assertThat(propose(0, "a tea")).isEqualTo("2");
        members.remove(0).close();
        members.put(0, startFirst(false, oldSnapshot));

        assertThat(propose(1, "a tea")).as("a retry").isEqualTo("2");
        assertThat(teas(1)).isEqualTo(2);
    }
}
