package io.balsa.statemachine.internal.machine;

import static io.balsa.statemachine.internal.machine.TestReplica.answer;
import static io.balsa.statemachine.internal.machine.TestReplica.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.OpenSession;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.WatchServices;
import io.balsa.testrules.TestSeeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new cluster begins with the state of a former one. */
class FormerStateTest {
    private static final long INDEX = 1_000_000_000_000L;

    private final TestReplica former = new TestReplica();
    private TestSession alice;

    @BeforeEach
    void fill() {
        alice = former.open("alice");
        alice.puts("key", "value");
        alice.adds("jobs", 5);
        alice.tries("orders");
        alice.registers("shop", "a", "10.0.0.1");
        alice.arrives("start", 2);
    }

    private CoordinationMachine begin() throws IOException {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        FormerState.writeForNewCluster(new ByteArrayInputStream(former.snapshot()), INDEX, state);
        CoordinationMachine machine = new CoordinationMachine();
        machine.restore(new ByteArrayInputStream(state.toByteArray()));
        assertThat(FormerState.count(new ByteArrayInputStream(state.toByteArray())))
                .isEqualTo(new FormerState.Content(machine.generation(), 1, 1, 0, 0, 0, 0));
        return machine;
    }

    private static Answer ask(CoordinationMachine machine, Query.Builder query) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        machine.read(query.build().toByteArray(), reply);
        return answer(reply);
    }

    @Test
    void valuesStayAndWhatBelongsToSessionsEnds() throws IOException {
        assertThat(FormerState.count(new ByteArrayInputStream(former.snapshot())))
                .usingRecursiveComparison()
                .ignoringFields("generation")
                .isEqualTo(new FormerState.Content(0, 1, 1, 1, 1, 1, 1));
        CoordinationMachine machine = begin();
        assertThat(machine.cutSnapshot().index()).isEqualTo(INDEX);
        assertThat(machine.nextDeadlineMillis()).isEqualTo(Long.MAX_VALUE);
        assertThat(ask(machine, query().setGetKey(GetKey.newBuilder().setKey("key")))
                        .getKeyState())
                .isEqualTo(former.key("key").getKeyState().toBuilder()
                        .setShownRevision(INDEX)
                        .build());
    }

    @Test
    void aLifetimeGoesOnUnlessItIsThatOfASession() throws IOException {
        alice.putsFor(5_000, "key", "value");
        alice.putsWithSession("mine", "value");
        former.passes(2_000);
        CoordinationMachine machine = begin();
        assertThat(ask(machine, query().setGetKey(GetKey.newBuilder().setKey("key")))
                        .getKeyState()
                        .getRemainingMillis())
                .isEqualTo(3_000);
        assertThat(machine.nextDeadlineMillis()).isEqualTo(former.nowMillis() + 3_000);
    }

    /** The client may have seen changes that came after the backup. */
    @Test
    void aWatchOfServicesBeginsWithAListAgain() throws IOException {
        Query.Builder watch = query().setWatchServices(
                        WatchServices.newBuilder().setName("shop").setAfterIndex(former.lastIndex() + 1_000));
        assertThat(ask(begin(), watch).getCompacted().getFirstAvailableIndex()).isEqualTo(INDEX + 1);
    }

    @Test
    void damageIsFound() {
        byte[] damaged = former.snapshot();
        damaged[damaged.length / 2] ^= 1;
        assertThatThrownBy(() -> FormerState.writeForNewCluster(
                        new ByteArrayInputStream(damaged), INDEX, new ByteArrayOutputStream()))
                .isInstanceOf(IOException.class);
    }

    private static final Configuration MEMBERS = Configuration.of(List.of(NodeId.of("n1")));

    private static SnapshotMetadata begin(long formerIndex, Instant now, RandomGenerator random) {
        return FormerState.beginning(
                new SnapshotMetadata(formerIndex, 3, 5, MEMBERS),
                MEMBERS,
                now.getEpochSecond() * 1_000_000,
                random.nextLong());
    }

    /** Clusters begin with states of earlier ones, also of restored ones, and several with the same state. */
    @Test
    @Tag("case-97")
    @Tag("random")
    void eachClusterBeginsBeyondAllEarlierOnes() {
        long seed = TestSeeds.seed();
        Random random = new Random(seed);
        Instant now = Instant.parse("2026-12-20T08:00:00Z");
        List<Long> states = new ArrayList<>(List.of(5_000L));
        long last = 5_000;
        for (int i = 0; i < 1_000; i++) {
            long state = states.get(random.nextInt(states.size()));
            SnapshotMetadata first = begin(state, now, random);
            assertThat(first.index()).as("seed %d, cluster %d", seed, i).isGreaterThan(last);
            assertThat(first.term()).isEqualTo(first.index());
            long seconds = random.nextLong(1, 10_000);
            now = now.plusSeconds(seconds);
            last = first.index() + random.nextLong(seconds * 900_000);
            states.add(random.nextLong(first.index(), last + 1));
        }
        assertThat((long) (double) last).isEqualTo(last);
    }

    @Test
    @Tag("case-97")
    @Tag("random")
    void clustersWithTheSameStateDifferAlthoughTheClockIsWrong() {
        long seed = TestSeeds.seed();
        Random random = new Random(seed);
        long former =
                begin(5_000, Instant.parse("2026-12-20T08:00:00Z"), random).index();
        for (Instant wrong :
                List.of(Instant.EPOCH, Instant.parse("2026-12-19T08:00:00Z"), Instant.parse("2400-01-01T00:00:00Z"))) {
            long one = begin(former, wrong, random).index();
            long other = begin(former, wrong, random).index();
            assertThat(Math.abs(one - other)).as("seed %d", seed).isGreaterThan(1_000);
            assertThat(List.of(one, other)).allMatch(index -> index > former + 1_000_000_000 && index < 1L << 53);
        }
    }

    /** Small machines without a battery begin at such a time. The former cluster was founded, so its indexes are small. */
    @Test
    @Tag("case-97")
    @Tag("random")
    void aClockThatBeganWithTheMachineIsNotUsed() {
        long seed = TestSeeds.seed();
        Random random = new Random(seed);
        for (Instant start : List.of(Instant.parse("1970-01-01T00:01:00Z"), Instant.parse("2000-01-01T00:01:00Z"))) {
            long one = begin(5_000, start, random).index();
            long other = begin(5_000, start, random).index();
            assertThat(Math.abs(one - other)).as("seed %d", seed).isGreaterThan(1_000);
            assertThat(List.of(one, other)).allMatch(index -> index > 1_000_000_000_000L && index < 1L << 53);
        }
    }

    /** Many applications write messages of Protocol Buffers that begin with the kind of the command, as a small number. */
    @Test
    void aCommandOfAnApplicationIsNotTakenForOneOfBalsa() {
        byte[] kindAlone = {8, 1};
        byte[] kindAndText = {8, 1, 18, 3, 't', 'e', 'a'};
        byte[] kindAndLaterText = {8, 1, 82, 3, 't', 'e', 'a'};
        assertThat(List.of(new byte[0], new byte[1000], kindAlone, kindAndText, kindAndLaterText))
                .noneMatch(FormerState::isCommandOfBalsa);
        Command open = Command.newBuilder()
                .setVersion(1)
                .setOpenSession(OpenSession.newBuilder().setTtlMillis(1_000))
                .build();
        assertThat(FormerState.isCommandOfBalsa(open.toByteArray())).isTrue();
    }
}
