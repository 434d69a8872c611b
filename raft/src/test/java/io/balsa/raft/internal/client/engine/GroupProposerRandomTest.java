package io.balsa.raft.internal.client.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.FakeTimer;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.state.sessions.GroupSessions;
import io.balsa.raft.port.ClientResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A client's commands over a network that reorders, loses and repeats them, into the sessions of a group. */
class GroupProposerRandomTest {
    private static final int SEEDS = 60;
    private static final int COMMANDS = 150;

    enum Faults {
        /** No command may fail. */
        NETWORK,
        /** Nor here: only commands that are certainly not applied meet an expired session. */
        EXPIRY,
        /** Also rejections and short timeouts. */
        ALL
    }

    private record Sent(ClientRequest.Propose request, CompletableFuture<ClientResponse> response) {}

    private static final class Group implements RaftService {
        final List<Sent> inFlight = new ArrayList<>();
        final List<Integer> executed = new ArrayList<>();
        final GroupSessions sessions = new GroupSessions();
        long index;
        long timeMillis;
        int resultBytes = Integer.BYTES;

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            if (!(request instanceof ClientRequest.Propose command)) {
                return CompletableFuture.completedFuture(new ClientResponse.Invalid("only commands are served"));
            }
            inFlight.add(new Sent(command, new CompletableFuture<>()));
            return inFlight.get(inFlight.size() - 1).response();
        }

        ClientResponse apply(Sent sent) {
            GroupSessions.Step step = sessions.take(new LogEntry(
                    ++index, 1, EntryType.COMMAND, timeMillis, sent.request().command()));
            if (step.entry().type() == EntryType.COMMAND) {
                executed.add(ByteBuffer.wrap(step.entry().payload()).getInt());
            }
            return new ClientResponse.Applied(
                    index, sessions.respond(step, Arrays.copyOf(step.entry().payload(), resultBytes)));
        }

        void step(Faults faults, Random random) {
            Sent sent = inFlight.remove(
                    faults != Faults.EXPIRY && random.nextInt(10) == 0 ? random.nextInt(inFlight.size()) : 0);
            int fault = random.nextInt(50);
            if (fault == 0 && faults != Faults.NETWORK) {
                timeMillis += TimeUnit.DAYS.toMillis(1);
            }
            if (fault == 1 && faults == Faults.ALL && !sent.response().isDone()) {
                sent.response().complete(new ClientResponse.Invalid("planted"));
            } else if (faults == Faults.EXPIRY || fault < 2 || fault > 5) {
                sent.response().complete(apply(sent));
            } else if (fault == 2) {
                sent.response().complete(new ClientResponse.Busy());
            } else if (fault == 3) {
                apply(sent);
                sent.response().complete(new ClientResponse.Unknown("the response is lost"));
            } else {
                sent.response().complete(new ClientResponse.Unknown("it is still on its way"));
                inFlight.add(sent);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void commandsTakeEffectOnceAndInOrderOrNotAtAll(Faults faults) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            FakeTimer time = new FakeTimer();
            Group group = new Group();
            try (RaftClient client = new RaftClientBuilder()
                    .service("a", group)
                    .timer(time)
                    .executor(Runnable::run)
                    .seed(seed)
                    .build()) {
                GroupProposer proposer =
                        new GroupProposer(client, seed % 2 == 0 ? Optional.of("a") : Optional.empty(), index -> {});
                check(run(faults, new Random(seed), proposer, group, time), group.executed, faults, "seed " + seed);
            }
        }
    }

    @ParameterizedTest(name = "results of {0} bytes")
    @CsvSource({"10, 60 60", "1048576, 60 17 17 17 9"})
    void onlyLargeResultsLimitTheCommandsPerRoundTrip(int resultBytes, String expected) {
        Group group = new Group();
        try (RaftClient client = new RaftClientBuilder()
                .service("a", group)
                .timer(new FakeTimer())
                .executor(Runnable::run)
                .build()) {
            GroupProposer proposer = new GroupProposer(client, Optional.empty(), index -> {});
            StringJoiner rounds = new StringJoiner(" ");
            for (int burst = 0; burst < 2; burst++) {
                for (int i = 0; i < 60; i++) {
                    CompletableFuture<?> unused = proposer.propose(bytesOf(i), TimeUnit.HOURS.toNanos(1));
                }
                if (burst == 0) {
                    Sent opening = group.inFlight.remove(0);
                    opening.response().complete(group.apply(opening));
                    group.resultBytes = resultBytes;
                }
                while (!group.inFlight.isEmpty()) {
                    List<Sent> round = List.copyOf(group.inFlight);
                    group.inFlight.clear();
                    rounds.add(String.valueOf(round.size()));
                    round.forEach(sent -> sent.response().complete(group.apply(sent)));
                }
            }
            assertThat(rounds).hasToString(expected);
        }
    }

    private static List<CompletableFuture<byte[]>> run(
            Faults faults, Random random, GroupProposer proposer, Group group, FakeTimer time) {
        List<CompletableFuture<byte[]>> calls = new ArrayList<>();
        CompletableFuture<Void> drained = new CompletableFuture<>();
        for (int step = 0; step < 1_000_000 && !(drained.isDone() && group.inFlight.isEmpty()); step++) {
            if (calls.size() < COMMANDS && random.nextInt(3) == 0) {
                long timeoutMillis = faults == Faults.ALL && random.nextInt(5) == 0 ? random.nextInt(50) : 3_600_000;
                calls.add(proposer.propose(bytesOf(calls.size()), TimeUnit.MILLISECONDS.toNanos(timeoutMillis)));
                drained = calls.size() == COMMANDS ? proposer.drain("closed") : drained;
            } else if (group.inFlight.isEmpty() || random.nextInt(4) == 0) {
                time.advance(5);
            } else {
                group.step(faults, random);
            }
        }
        return calls;
    }

    private static byte[] bytesOf(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static void check(
            List<CompletableFuture<byte[]>> calls, List<Integer> executed, Faults faults, String seed) {
        assertThat(executed).as(seed).isSorted().doesNotHaveDuplicates();
        for (int i = 0; i < calls.size(); i++) {
            assertThat(calls.get(i)).as(seed).isDone();
            Throwable failure = calls.get(i).handle((result, thrown) -> thrown).join();
            if (failure == null) {
                assertThat(calls.get(i).join()).as(seed).isEqualTo(bytesOf(i));
                assertThat(executed.contains(i))
                        .as("%s: %d is applied", seed, i)
                        .isTrue();
            } else {
                assertThat(faults).as("%s: %s", seed, failure).isEqualTo(Faults.ALL);
                assertThat(failure instanceof NotAppliedException && executed.contains(i))
                        .as("%s: %d is applied despite %s", seed, i, failure)
                        .isFalse();
            }
        }
    }
}
