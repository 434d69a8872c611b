package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.group.calls.GroupCalls;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Queries of outside clients beside the commands of their group. */
class GroupQueriesTest extends GroupFixture {
    private final Members members = new Members("n1");
    private final CompletableFuture<Store> opened = new CompletableFuture<>();

    /** Sends each request once, so that no retry adds an entry. */
    private NettyRaftService member;

    /** Answers each query with 1 MiB. */
    private final class Store extends WordStore implements Queryable {
        private final boolean isConcurrent;
        private final AtomicInteger queries = new AtomicInteger();
        private volatile int queriesBeforeLastBatch;

        Store(Path directory, boolean isConcurrent) throws IOException {
            super(directory);
            this.isConcurrent = isConcurrent;
            opened.complete(this);
        }

        @Override
        public boolean isConcurrent() {
            return isConcurrent;
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] newPosition) throws Exception {
            queriesBeforeLastBatch = queries.get();
            return super.apply(commands, newPosition);
        }

        @Override
        public byte[] query(byte[] query) {
            queries.incrementAndGet();
            return new byte[1 << 20];
        }
    }

    private RaftGroup<Store> start(boolean isConcurrent) throws Exception {
        RaftGroup<Store> group =
                start(members.builder("n1", data).diskState(directory -> new Store(directory, isConcurrent)));
        group.awaitReady(TIMEOUT);
        member = connect(members);
        get(propose("first"));
        return group;
    }

    private RaftGroup<Store> start(Members group, String id) {
        return start(group.withoutHandover(id, data).diskState(directory -> new Store(directory, true)));
    }

    /** Blocks the store in the next batch. */
    private CountDownLatch holdBatch() {
        Store store = opened.join();
        CountDownLatch gate = newGate();
        store.gate = gate;
        int batches = store.batchSizes.size();
        CompletableFuture<?> unused = propose("held");
        await(() -> store.batchSizes.size() > batches);
        return gate;
    }

    private NettyRaftService connect(Members group) {
        NetworkThreads threads = NetworkThreads.create("test", 1);
        NettyRaftService service = new NettyRaftService(
                HostAndPort.parse(group.addresses.get("n1")),
                "raft-group",
                "only",
                GroupCalls.LIMITS,
                Tls.NONE,
                threads);
        open.addAll(List.of(service, threads));
        return service;
    }

    private CompletableFuture<ClientResponse> propose(String word) {
        return member.submit(new ClientRequest.Propose(command(word)));
    }

    private static ClientRequest.Read query() {
        return new ClientRequest.Read(ReadConsistency.LOCAL, 0, new byte[1], TIMEOUT.toMillis());
    }

    @Test
    void largeAnswersAreBuiltInTurnsBetweenCommands() throws Exception {
        RaftGroup<Store> group = start(false);
        CountDownLatch gate = holdBatch();
        List<CompletableFuture<ClientResponse>> answers =
                Stream.generate(() -> member.submit(query())).limit(3).toList();
        // A connection passes its requests on in order, so the queries are queued once this is answered.
        get(member.submit(new ClientRequest.Status()));
        long committed = group.status().commitIndex();
        CompletableFuture<ClientResponse> behind = propose("behind");
        await(() -> group.status().commitIndex() > committed);
        // The driver takes this in a later turn, and so has queued the command for the state.
        get(group.transferLeadership(group.id()).handle((done, failure) -> true));

        gate.countDown();
        get(behind);
        assertThat(opened.join().queriesBeforeLastBatch).isEqualTo(1);
        assertThat(answers).allSatisfy(answer -> assertThat(get(answer)).isInstanceOf(ClientResponse.Answer.class));
    }

    @Test
    void anAnswerNamesTheBatchThatAConcurrentStoreMayHaveShown() throws Exception {
        RaftGroup<Store> group = start(true);
        holdBatch();
        ClientResponse.Answer answer = (ClientResponse.Answer) get(member.submit(query()));
        assertThat(answer.appliedIndex()).isEqualTo(group.status().commitIndex());
    }

    @Test
    void anAnswerDoesNotWaitForTheExecutorOfTheApplication() throws Exception {
        ExecutorService executor = Executors.newSingleThreadExecutor();
        start(members.builder("n1", data).executor(executor).diskState(directory -> new Store(directory, true)))
                .awaitReady(TIMEOUT);
        member = connect(members);
        open.add(executor::shutdown);
        CountDownLatch gate = newGate();
        Future<?> unused = executor.submit(() -> gate.await(1, TimeUnit.DAYS));

        assertThat(get(member.submit(query()))).isInstanceOf(ClientResponse.Answer.class);
    }

    @Test
    void aRestartedMemberServesTheIndexOfItsStoreWithoutALeader() throws Exception {
        Members pair = new Members("n1", "n2");
        RaftGroup<Store> first = start(pair, "n1");
        get(opened);
        RaftGroup<Store> second = start(pair, "n2");
        first.awaitReady(TIMEOUT);
        get(first.propose(command("first")));
        await(() -> opened.join().words.contains("first"));
        second.close();
        first.close();
        opened.join().sync();

        start(pair, "n1");
        member = connect(pair);
        long index = ((ClientResponse.Answer) get(member.submit(query()))).appliedIndex();
        assertThat(index).isPositive();
        assertThat(get(member.submit(
                        new ClientRequest.Read(ReadConsistency.SESSION, index, new byte[1], TIMEOUT.toMillis()))))
                .isInstanceOf(ClientResponse.Answer.class);
    }
}
