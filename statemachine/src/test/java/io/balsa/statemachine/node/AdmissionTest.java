package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.transport.PeerDirectory;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.machine.RandomLogs;
import io.balsa.statemachine.internal.node.CommandCost;
import io.balsa.statemachine.internal.node.CommandGate;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.CompareAndSet;
import io.balsa.statemachine.internal.proto.Delete;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.KeepAlive;
import io.balsa.statemachine.internal.proto.OpenSession;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.proto.ServiceInstance;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.HeapUse;
import io.balsa.testrules.TestTimeouts;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader's gate before a log that is applied only when the test says so, which makes all admitted commands concurrent. */
// Most responses are only looked at through Attempt.isApplied.
@SuppressWarnings("FutureReturnValueIgnored")
class AdmissionTest {
    private static final int MIB = 1 << 20;
    private static final long MAX_STATE_BYTES = 8 * MIB;
    private static final long RESULT_BYTES = MemoryBudget.resultBytes(MAX_STATE_BYTES);

    /** Gives the gate its role and term, and gets no commands. */
    private static TestCluster leader;

    private final CoordinationMachine machine = new CoordinationMachine();
    private final MemoryBudget memory = new MemoryBudget(256 * MIB, 256 * MIB, MAX_STATE_BYTES);
    private final Queue<Runnable> unapplied = new ArrayDeque<>();
    private final CommandGate gate;
    private long lastIndex;
    private long maxResults;

    AdmissionTest() {
        CoordinationNode node = leader.node("n1");
        gate = new CommandGate(node.id(), this::append, machine, memory, UnaryOperator.identity());
        gate.join(CoordinationNodeAccess.running(node).raft(), PeerDirectory.UNKNOWN);
    }

    @BeforeAll
    static void electLeader() {
        leader = TestCluster.inMemory(1);
        leader.node("n1").awaitReady(TestTimeouts.DEFAULT);
        assertThat(leader.node("n1").status().role()).isEqualTo(Role.LEADER);
    }

    @AfterAll
    static void close() {
        leader.close();
    }

    /** Retries have the bytes of the first attempt, and arrive in any order. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void largeResultsOfManySessionsStayWithinTheirReserveAndAllCommandsFinish(boolean isTransaction) {
        new Client().run(put("large", MIB));
        List<Client> clients =
                IntStream.range(0, 20).mapToObj(i -> new Client()).toList();
        List<Attempt> waiting = new ArrayList<>();
        for (Client client : clients) {
            for (int i = 0; i < 4; i++) {
                waiting.add(client.number(isTransaction ? read("large") : mismatch("large")));
            }
        }

        Random random = new Random(1);
        for (int round = 0; round < 80 && !waiting.isEmpty(); round++) {
            Collections.shuffle(waiting, random);
            waiting.forEach(Attempt::send);
            applyAll();
            waiting.removeIf(Attempt::isApplied);
            clients.forEach(client -> client.run(keepAlive()));
        }

        assertThat(waiting).isEmpty();
        assertThat(maxResults).isBetween((long) MIB, RESULT_BYTES);
    }

    @Test
    void runsInFlightCountForTheLimitUntilTheyAreApplied() {
        new Client().run(put("small", 1_000));
        List<ClientResponse> responses = new ArrayList<>();
        List<ClientRequest.Propose> run = Collections.nCopies(
                100,
                new ClientRequest.Propose(put("small", 1_000)
                        .setVersion(FormatVersions.KNOWN_EVERYWHERE)
                        .build()
                        .toByteArray()));
        List<Integer> admitted = new ArrayList<>();
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < 40; i++) {
                gate.submitAll(run, (first, some) -> responses.addAll(some));
            }
            assertThat(responses).isNotEmpty().hasOnlyElementsOfType(ClientResponse.Busy.class);
            admitted.add(4_000 - responses.size());
            applyAll();
            assertThat(responses).hasSize(4_000);
            responses.clear();
        }
        assertThat(admitted.get(0)).isGreaterThan(2_000).isEqualTo(admitted.get(1));
    }

    @Test
    void aValueThatIsStillInFlightCountsForTheResultsThatReadIt() {
        List<Client> clients =
                IntStream.range(0, 20).mapToObj(i -> new Client()).toList();
        new Client().number(put("large", MIB - 1_000)).send();

        List<CompletableFuture<ClientResponse>> responses = clients.stream()
                .map(client -> client.number(read("large")).send())
                .toList();
        applyAll();

        assertThat(maxResults).isLessThanOrEqualTo(RESULT_BYTES);
        assertThat(responses.get(19).join())
                .isInstanceOfSatisfying(ClientResponse.Busy.class, busy -> assertThat(busy.reason())
                        .contains("results", "3.0 MiB", "a retry can succeed"));
    }

    /** Sessions take turns at the log, so the write may be applied before the reads that were admitted earlier. */
    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void aLargeValueCountsForTheReadsInFlightThatItMayOvertake(boolean isTransaction, boolean isRun) {
        Client reader = new Client();
        Client writer = new Client();
        for (String key : List.of("a", "b")) {
            List<Attempt> reads = IntStream.range(0, 6)
                    .mapToObj(i -> reader.number(isTransaction ? read(key) : mismatch(key)))
                    .toList();
            if (isRun) {
                gate.submitAll(
                        reads.stream()
                                .map(read -> new ClientRequest.Propose(read.command))
                                .toList(),
                        (first, some) -> {});
            } else {
                reads.forEach(Attempt::send);
            }
        }

        // The results of one key fit, but not those of both.
        assertThat(writer.number(put("a", MIB)).send()).isNotDone();
        Attempt second = writer.number(put("b", MIB));
        assertThat(second.send().getNow(null))
                .isInstanceOfSatisfying(ClientResponse.Busy.class, busy -> assertThat(busy.reason())
                        .contains("their results would fill", "a retry can succeed"));
        applyAll();

        // This fills the state, so nothing of the reads may still count.
        assertThat(second.send()).isNotDone();
        for (int i = 0; i < 5; i++) {
            assertThat(writer.number(put("other" + i, MIB)).send()).isNotDone();
        }
    }

    @Test
    void aLargeValueDoesNotLimitCommandsOnOtherKeys() {
        Client client = new Client();
        client.run(put("large", MIB));
        client.number(put("in flight", MIB)).send();

        List<Attempt> attempts = IntStream.range(0, 500)
                .mapToObj(i -> client.number(mismatch("small")))
                .toList();
        attempts.forEach(Attempt::send);
        applyAll();

        assertThat(attempts).allMatch(Attempt::isApplied);
    }

    @Test
    void smallTransactionsThatCreateManyKeysCountAsTheseKeys() {
        Client client = new Client();
        for (int i = 0; i < 500; i++) {
            Transact.Builder puts = Transact.newBuilder();
            for (int key = 0; key < 300; key++) {
                puts.addThen(Action.newBuilder().setPut(Put.newBuilder().setKey(i + "/" + key)));
            }
            client.number(Command.newBuilder().setTransact(puts)).send();
        }
        applyAll();

        assertThat(machine.heapUse().all()).isBetween((long) MIB, MAX_STATE_BYTES + MAX_STATE_BYTES / 16);
    }

    @Test
    @Tag("slow")
    void clientsThatNeverAcknowledgeAreStoppedAndOthersKeepTheirSessions() {
        Client bystander = new Client();
        floodWith(Command.newBuilder().setDelete(Delete.newBuilder().setKey("k")));

        assertThat(machine.heapUse().all())
                .isLessThan(MAX_STATE_BYTES + MemoryBudget.reserveBytes(MAX_STATE_BYTES) + MIB / 8);
        // With this one unanswered, its keep-alives acknowledge nothing either.
        assertThat(bystander.number(put("key", 1)).send().getNow(null)).isNotInstanceOf(ClientResponse.Applied.class);
        bystander.run(keepAlive());
        bystander.run(keepAlive());
    }

    @Test
    @Tag("slow")
    void keepAlivesThatAreNeverAcknowledgedAreStoppedToo() {
        Client bystander = new Client();
        floodWith(keepAlive());

        assertThat(machine.heapUse().all())
                .isLessThan(MAX_STATE_BYTES + MemoryBudget.reserveBytes(MAX_STATE_BYTES) + 3 * MIB);
        bystander.run(keepAlive());
    }

    @Test
    void smallResultsOfIdleSessionsDoNotKeepLargeOnesOut() {
        Client client = new Client();
        client.run(put("large", MIB));
        client.run(put("small", 4_000));
        for (int i = 0; i < 1_000; i++) {
            new Client().run(read("small"));
        }

        assertThat(machine.heapUse().results()).isGreaterThan(RESULT_BYTES);
        client.run(read("large"));
    }

    /** Lets many sessions send a command a thousand times, without acknowledging a result. */
    private void floodWith(Command.Builder command) {
        for (Client careless :
                IntStream.range(0, 150).mapToObj(i -> new Client()).toList()) {
            // Never sent, so nothing after it is acknowledged.
            careless.number(keepAlive());
            for (int i = 0; i < 1_000; i++) {
                careless.number(command).send();
                applyAll();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("io.balsa.statemachine.Seeds#all")
    // The first holder with data joins many that have none.
    @ValueSource(longs = 10_153_444_728_120L)
    @Tag("slow")
    @Tag("random")
    void noCommandTakesMoreThanItsCost(long seed) {
        for (LogEntry entry : RandomLogs.of(seed, 1_000)) {
            CommandCost cost = CommandCost.of(entry.payload(), machine::maxValueBytesOf);
            long before = admittedBytes();
            boolean endsSomething = machine.nextDeadlineMillis() <= entry.timeMillis();

            machine.apply(entry);

            if (!endsSomething) {
                assertThat(admittedBytes() - before)
                        .as("entry %d", entry.index())
                        .isLessThanOrEqualTo(cost.stateBytes() + cost.resultBytes());
            }
        }
    }

    @Test
    void theHistoryOfOneServiceThatKeepsChangingStaysWithinTheReserve() {
        Client client = new Client();
        for (int i = 0; i < 300; i++) {
            ServiceInstance.Builder instance =
                    ServiceInstance.newBuilder().setName("web").setId("1").setAddress("x".repeat(60_000) + i);
            client.number(Command.newBuilder()
                            .setRegisterService(RegisterService.newBuilder().setInstance(instance)))
                    .send();
            applyAll();
        }

        assertThat(machine.heapUse().all())
                .isBetween(MAX_STATE_BYTES, MAX_STATE_BYTES + MemoryBudget.reserveBytes(MAX_STATE_BYTES));
    }

    @Test
    void aLeaderThatHasNotAppliedItsOwnTermAdmitsLittle() {
        Attempt first = new Attempt(null, 0, put("a", MIB).setVersion(FormatVersions.WITHOUT_SESSION));
        Attempt second = new Attempt(null, 0, put("b", MIB).setVersion(FormatVersions.WITHOUT_SESSION));

        assertThat(first.send()).isNotDone();
        assertThat(second.send().getNow(null)).isInstanceOf(ClientResponse.Busy.class);

        applyAll();
        assertThat(first.send()).isNotDone();
        assertThat(second.send()).isNotDone();
    }

    @Test
    void mapsOfTheAvailableSideCountAsState() {
        Client client = new Client();
        memory.share(MemoryBudget.Use.MAPS).charge(MAX_STATE_BYTES - MIB / 2);

        assertThat(client.number(put("large", MIB)).send().getNow(null)).isInstanceOf(ClientResponse.NoRoom.class);
    }

    /** The state without the history of services and the users, which have fixed limits. */
    private long admittedBytes() {
        HeapUse use = machine.heapUse();
        return use.sessions()
                + use.locks()
                + use.counters()
                + use.services()
                + use.keys()
                + use.results()
                + use.prepared();
    }

    private CompletableFuture<ClientResponse> append(ClientRequest request) {
        long index = ++lastIndex;
        long term = leader.node("n1").status().term();
        CompletableFuture<ClientResponse> response = new CompletableFuture<>();
        unapplied.add(() -> {
            byte[] command = ((ClientRequest.Propose) request).command();
            byte[] result = machine.apply(new LogEntry(index, term, EntryType.COMMAND, 1_000, command));
            maxResults = Math.max(maxResults, machine.heapUse().largeResults());
            response.complete(new ClientResponse.Applied(index, result));
        });
        return response;
    }

    private void applyAll() {
        while (!unapplied.isEmpty()) {
            unapplied.remove().run();
        }
    }

    private static Command.Builder put(String key, int bytes) {
        return Command.newBuilder().setPut(Put.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[bytes])));
    }

    private static Command.Builder read(String key) {
        return Command.newBuilder()
                .setTransact(Transact.newBuilder()
                        .addThen(Action.newBuilder()
                                .setGetKey(GetKey.newBuilder().setKey(key))));
    }

    private static Command.Builder mismatch(String key) {
        return Command.newBuilder()
                .setCompareAndSet(CompareAndSet.newBuilder().setKey(key).setRevision(1));
    }

    private static Command.Builder keepAlive() {
        return Command.newBuilder().setKeepAlive(KeepAlive.getDefaultInstance());
    }

    /** A session, which acknowledges the results before its oldest unanswered command. */
    private final class Client {
        private final long id;
        private final TreeSet<Long> unanswered = new TreeSet<>();
        private long lastSequence;

        Client() {
            OpenSession.Builder open = OpenSession.newBuilder()
                    .setTtlMillis(60_000)
                    .setNonce(ByteString.copyFrom(
                            ByteBuffer.allocate(16).putLong(lastIndex).array()));
            CompletableFuture<ClientResponse> opened =
                    new Attempt(null, 0, Command.newBuilder().setVersion(1).setOpenSession(open)).send();
            applyAll();
            id = ((ClientResponse.Applied) opened.join()).index();
        }

        Attempt number(Command.Builder command) {
            unanswered.add(++lastSequence);
            command.setSession(id).setSequence(lastSequence).setAcknowledged(unanswered.first() - 1);
            return new Attempt(this, lastSequence, command.setVersion(FormatVersions.neededBy(command)));
        }

        void run(Command.Builder command) {
            Attempt attempt = number(command);
            attempt.send();
            applyAll();
            assertThat(attempt.isApplied()).isTrue();
        }
    }

    private final class Attempt {
        private final Client client;
        private final long sequence;
        private final byte[] command;
        private boolean isApplied;

        /** @param client null for a command without a session */
        Attempt(Client client, long sequence, Command.Builder command) {
            this.client = client;
            this.sequence = sequence;
            this.command = command.build().toByteArray();
        }

        CompletableFuture<ClientResponse> send() {
            return gate.submit(new ClientRequest.Propose(command)).whenComplete((response, failure) -> {
                isApplied = response instanceof ClientResponse.Applied;
                if (isApplied && client != null) {
                    client.unanswered.remove(sequence);
                }
            });
        }

        boolean isApplied() {
            return isApplied;
        }
    }
}
