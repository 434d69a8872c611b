package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroupClient;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.Seals;
import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.testrules.TestTimeouts;
import io.balsa.typed.Shop.Add;
import io.balsa.typed.Shop.Batch;
import io.balsa.typed.Shop.Note;
import io.balsa.typed.Shop.Reserve;
import io.balsa.typed.Shop.Stock;
import io.balsa.typed.internal.state.SchemaAccess;
import io.balsa.typed.internal.state.TypedState;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls of a typed group, and the features of any group that it keeps. */
class ReplicatedTest {
    @TempDir
    Path directory;

    private TypedMembers members;

    @AfterEach
    void stop() {
        members.close();
    }

    private Replicated<Shop> alone() {
        members = new TypedMembers(directory, 1);
        return members.start(1, Shop.SCHEMA);
    }

    private ReplicatedClient<Shop> client() {
        return Shop.SCHEMA.connect(RaftGroupClient.builder(members.address(1)).open());
    }

    private static long teaIn(Replicated<Shop> shop) {
        return shop.read(state -> state.stock.get("tea"));
    }

    @Test
    void callsReturnResultsAndRejections() {
        Replicated<Shop> shop = alone();

        assertThat(shop.call(new Add("tea", 5))).isEqualTo(5);
        assertThat(shop.propose(new Add("tea", 1)).join()).isEqualTo(6);
        assertThatThrownBy(() -> shop.call(new Add("tea", -7)))
                .isInstanceOf(RejectedException.class)
                .hasMessage("not enough tea");
        assertThat(shop.propose(new Add("tea", -7))
                        .handle((_, failure) -> failure)
                        .join())
                .isInstanceOf(RejectedException.class);
        assertThat(shop.call(new Batch(List.of(new Add("tea", 1), new Add("tea", 1)), null)))
                .isEqualTo(2);
        assertThat(teaIn(shop)).isEqualTo(8);
        assertThat(shop.group().read(state -> state.stock.size()).join()).isEqualTo(1);
    }

    @Test
    void neitherACommandNorItsResultSharesAnObjectWithTheState() {
        Replicated<Shop> shop = alone();
        List<String> notes = new ArrayList<>(List.of("a"));

        shop.call(new Note(notes, false)).add("from the result");
        notes.add("from the command");

        List<String> stored = shop.read(state -> List.copyOf(state.notes));
        assertThat(stored).containsExactly("a");
    }

    @Test
    void aCommandOutsideTheSchemaIsRefusedAtTheCall() {
        Replicated<Shop> shop = alone();

        assertThatThrownBy(() -> shop.call(_ -> 1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("pass it, or its sealed interface, to Schema.of");
    }

    @Test
    void aValueThatNoSnapshotCanHoldIsNamedInTheHealthAndLosesNothing() {
        Replicated<Shop> shop = alone();
        shop.call(new Note(List.of("a"), true));

        assertThatThrownBy(() -> shop.group().snapshotNow().join()).hasMessageContaining("Shop.notes: it holds a");
        await().untilAsserted(() -> assertThat(shop.group().health().toString()).contains("Shop.notes"));
        shop.call(new Add("tea", 5));

        Replicated<Shop> restarted = members.start(1, Shop.SCHEMA);
        assertThat(teaIn(restarted)).isEqualTo(5);
        assertThat((int) restarted.read(state -> state.notes.size())).isEqualTo(1);
    }

    static final class Pages {
        final Map<String, Long> recent = new LinkedHashMap<>(16, 0.75f, true);
    }

    record Visit(String url) implements Command<Pages, Long> {
        @Override
        public Long apply(Pages pages) {
            return pages.recent.merge(url, 1L, Long::sum);
        }
    }

    @Test
    void aNewGroupRefusesItsCommandsWithTheTypeThatItCannotAdopt() {
        members = new TypedMembers(directory, 1);
        Replicated<Pages> pages = members.start(1, Schema.of(Pages::new, Visit.class));

        assertThatThrownBy(() -> pages.call(new Visit("/")))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContainingAll("Pages.recent: a map in access order", "putLast");
        await().untilAsserted(
                        () -> assertThat(pages.group().health().toString()).contains("Pages.recent"));
    }

    @Test
    void aDeadlineSurvivesARestartAndExpiresWithoutACommand() {
        Replicated<Shop> before = alone();
        before.call(new Reserve("cups", Duration.ofDays(1)));
        before.call(new Reserve("tea", Duration.ofMillis(300)));

        Replicated<Shop> shop = members.start(1, Shop.SCHEMA);

        await().until(() ->
                shop.read(state -> Set.copyOf(state.reservedUntil.keySet())).equals(Set.of("cups")));
    }

    @Test
    void aLeaderProposesForItsLeadershipOnly() {
        Replicated<Shop> shop = alone();
        CompletableFuture<Long> token = new CompletableFuture<>();
        shop.group().onLeadership(new LeadershipListener() {
            @Override
            public void started(long fencingToken) {
                token.complete(fencingToken);
            }

            @Override
            public void stopped() {}
        });

        assertThat(shop.proposeAsLeader(token.join(), new Add("tea", 5)).join()).isEqualTo(5);
        assertThatThrownBy(() -> shop.proposeAsLeader(token.join() + 1, new Add("tea", 5))
                        .join())
                .hasCauseInstanceOf(NotAppliedException.class);
    }

    @Test
    void aRemoteClientCallsAndQueries() {
        alone();
        try (ReplicatedClient<Shop> client = client()) {
            assertThat(client.call(new Add("tea", 5))).isEqualTo(5);
            assertThat(client.propose(new Add("tea", 1)).join()).isEqualTo(6);
            assertThat(client.ask(new Stock("tea"))).isEqualTo(6);
            assertThat(client.query(ReadConsistency.SESSION, TestTimeouts.DEFAULT, new Stock("tea"))
                            .join())
                    .isEqualTo(6);
            assertThatThrownBy(() -> client.ask(new Stock("cups")))
                    .isInstanceOf(RejectedException.class)
                    .hasMessage("no cups");
            assertThatThrownBy(() -> client.ask(new Stock(null))).isInstanceOf(MalformedRequestException.class);
        }
    }

    @Test
    void bytesThatAreNoCommandNeverReachTheLog() {
        Replicated<Shop> shop = alone();
        shop.call(new Add("tea", 5));
        byte[] adoption = new TypedState<>(SchemaAccess.buildOf(Shop.SCHEMA), _ -> {})
                .plan()
                .command()
                .orElseThrow();
        try (RaftGroupClient client =
                RaftGroupClient.builder(members.address(1)).open()) {
            client.call(SchemaAccess.buildOf(Shop.SCHEMA).format().encode(new Add("tea", 1)));
            Seals.awaitSeal(shop.group(), shop.group());
            long lastIndex = shop.group().status().lastIndex();

            // A forged receipt would make every member differ.
            byte[] receipt = {2, 0, 0, 0, 0, 0, 0, 0, 3, 1};
            assertThat(shop.group()
                            .client()
                            .propose(SessionCommand.encode(0, 0, 0, 0, receipt), TestTimeouts.DEFAULT, false))
                    .failsWithin(TestTimeouts.DEFAULT)
                    .withThrowableThat()
                    .withCauseInstanceOf(MalformedRequestException.class);
            Stream.concat(Stream.of(adoption), CallFormatTest.malformed().map(it -> (byte[]) it.get()[1]))
                    .forEach(bytes -> {
                        assertThatThrownBy(() -> shop.group().call(bytes))
                                .isInstanceOf(MalformedRequestException.class);
                        assertThatThrownBy(() -> shop.group().propose(bytes).join())
                                .hasCauseInstanceOf(MalformedRequestException.class);
                        assertThatThrownBy(() -> client.call(bytes)).isInstanceOf(MalformedRequestException.class);
                        assertThatThrownBy(() -> client.ask(bytes)).isInstanceOf(MalformedRequestException.class);
                    });

            assertThat(shop.group().status().lastIndex()).isEqualTo(lastIndex);
        }
        assertThat(teaIn(shop)).isEqualTo(6);
    }

    @Test
    void theApplicationsValidatorAndVersionKeepWorking() {
        members = new TypedMembers(directory, 1);
        Replicated<Shop> shop = members.start(
                1, Shop.SCHEMA, members.builder(1).applicationVersion(3).validator(bytes -> {
                    if (bytes.length > 100) {
                        throw new IllegalArgumentException("too long");
                    }
                }));

        assertThat(shop.call(new Add("tea", 5))).isEqualTo(5);
        assertThatThrownBy(() -> shop.call(new Add("t".repeat(100), 5))).hasMessageContaining("too long");
        assertThat(shop.group().lowestApplicationVersion()).isEqualTo(3);
    }

    static final class Counter implements ReplicatedState {
        long count;

        @Override
        public byte[] apply(byte[] command) {
            count++;
            return command;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeLong(count);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            count = input.readLong();
        }
    }

    @Test
    void aStateOfBytesMovesByAnImport() {
        members = new TypedMembers(directory, 1);
        Shop loaded = new Shop();
        try (RaftGroup<Counter> former = members.builder(1).state(Counter::new).start()) {
            former.call(new byte[1]);
            loaded.stock.put("tea", former.readShared(counter -> counter.count));
        }
        assertThatThrownBy(() -> members.start(1, Shop.SCHEMA)).hasMessageContaining("Schema.importState");

        RaftGroup.Builder<?> member = members.builder(1).dataDirectory(directory.resolve("typed"));
        Shop.SCHEMA.importState(member, loaded);

        assertThat(members.start(1, Shop.SCHEMA, member).call(new Add("tea", 5)))
                .isEqualTo(6);
    }

    static final class Seats {
        final long[] owners = new long[2_000_000];
    }

    record Book(int seat) implements Command<Seats, Long> {
        @Override
        public Long apply(Seats seats) {
            return ++seats.owners[seat];
        }
    }

    @Test
    void anInitialStateMayBeLargerThanACommand() {
        members = new TypedMembers(directory, 1);

        assertThat(members.start(1, Schema.of(Seats::new, Book.class)).call(new Book(7), TestTimeouts.DEFAULT))
                .isEqualTo(1);
    }

    @Tag("slow")
    @Test
    void twentyThousandVirtualThreadsCallAndReadAFollower() {
        members = new TypedMembers(directory, 3);
        Replicated<Shop> follower = members.startAll(Shop.SCHEMA).stream()
                .filter(it -> !it.group().isLeader())
                .findFirst()
                .orElseThrow();
        List<Future<Boolean>> sawOwnWrite;

        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            sawOwnWrite = IntStream.range(0, 20_000)
                    .mapToObj(_ -> threads.submit(
                            () -> follower.call(new Add("tea", 1), TestTimeouts.DEFAULT) <= teaIn(follower)))
                    .toList();
        }

        assertThat(sawOwnWrite).allMatch(Future::resultNow);
        assertThat(teaIn(follower)).isEqualTo(20_000);
    }
}
