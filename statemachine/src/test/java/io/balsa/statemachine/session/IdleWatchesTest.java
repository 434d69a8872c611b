package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.client.SessionlessClient;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.OpenSession;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches at a follower that pushes its responses, in virtual time. */
class IdleWatchesTest {
    private static final long MINUTE = 60_000;

    private final VirtualTime time = new VirtualTime();
    private final Server leader = new Server();
    private final Server follower = new Server();
    private final StateClient client = new SessionlessClient(ClientSession.onDemand(
            new RaftClientBuilder()
                    .service("leader:1", leader)
                    .service("follower:1", follower)
                    .timer(time.timer())
                    .preferred("follower:1")
                    .executor(Runnable::run)
                    .seed(1)
                    .build(),
            () -> {},
            SessionOptions.defaults(),
            time));
    private final List<KeyChanges> reported = new ArrayList<>();
    private int messages;
    private int denials;

    private final class Server implements RaftService {
        /** Its history holds 64 KiB. */
        private final CoordinationMachine machine = CoordinationMachine.withinHeap(1 << 20);

        @SuppressWarnings("UndefinedEquals") // Futures are equal only to themselves.
        private final Set<CompletableFuture<ClientResponse>> inFlight = new LinkedHashSet<>();

        private long applied;
        private boolean isReachable = true;
        private boolean isReplicating = true;

        void apply(byte[] command) {
            if (isReplicating) {
                machine.apply(new LogEntry(++applied, 1, EntryType.COMMAND, time.nowMillis(), command));
            }
        }

        void disconnect() {
            isReachable = false;
            List.copyOf(inFlight).forEach(response -> response.complete(new ClientResponse.Unavailable("lost")));
        }

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            messages++;
            LeaderHint hint = new LeaderHint(NodeId.of("n1"), "leader:1", 0);
            if (!isReachable) {
                return CompletableFuture.completedFuture(new ClientResponse.Unavailable("can't connect"));
            } else if (!(request instanceof ClientRequest.Read read)) {
                return CompletableFuture.completedFuture(new ClientResponse.Status(status(hint)));
            } else if (this != leader && read.consistency() == ReadConsistency.LINEARIZABLE) {
                return CompletableFuture.completedFuture(new ClientResponse.NotLeader(Optional.of(hint)));
            } else if (ByteString.copyFrom(read.query()).toStringUtf8().contains("secret/")) {
                denials++;
                return CompletableFuture.completedFuture(new ClientResponse.Denied("no permission"));
            } else {
                return serve(read);
            }
        }

        private NodeStatus status(LeaderHint hint) {
            return new NodeStatus(
                    "test",
                    NodeId.of("n"),
                    this == leader ? Role.LEADER : Role.FOLLOWER,
                    1,
                    Optional.of(hint),
                    Configuration.EMPTY,
                    applied,
                    applied,
                    0,
                    1,
                    applied,
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Map.of(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }

        // Futures are compared by identity.
        @SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"})
        private CompletableFuture<ClientResponse> serve(ClientRequest.Read read) {
            CompletableFuture<ClientResponse> response = new CompletableFuture<>();
            CompletableFuture<byte[]> reply = new CompletableFuture<>();
            Runnable end = () -> response.complete(new ClientResponse.ReadTimedOut());
            inFlight.add(response);
            reply.thenAccept(answer -> response.complete(new ClientResponse.Answer(applied, answer)));
            response.thenRun(() -> {
                inFlight.remove(response);
                reply.complete(new byte[0]);
            });
            read.watcher().whenEnded(end);
            time.schedule(TimeUnit.MILLISECONDS.toNanos(read.timeoutMillis()), end);
            if (read.minIndex() <= applied) {
                machine.watch(
                        read.query(),
                        answer -> {
                            messages++;
                            if (!read.watcher().take(new ClientResponse.Answer(applied, answer, true))) {
                                time.schedule(0, end);
                            }
                        },
                        reply);
            }
            return response;
        }
    }

    private long put(String key, int bytes) {
        byte[] command = Command.newBuilder()
                .setVersion(FormatVersions.WITHOUT_SESSION)
                .setPut(Put.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[bytes])))
                .build()
                .toByteArray();
        leader.apply(command);
        follower.apply(command);
        time.advance(1);
        return leader.applied;
    }

    private void overflowHistory() {
        for (int i = 0; i < 100; i++) {
            put("busy", 10_000);
        }
    }

    private KeyWatch watch(String prefix) {
        return client.keyValues().watch(KeyRange.of(prefix), reported::add);
    }

    private List<KeyWatch> idleWatches(int count) {
        put("first", 1);
        List<KeyWatch> watches = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            watches.add(watch("quiet/" + i + "/"));
        }
        time.advance(MINUTE);
        assertThat(reported).hasSize(count);
        reported.clear();
        messages = 0;
        return watches;
    }

    private void assertReportedOnly(long revision) {
        assertThat(reported).extracting(KeyChanges::kind).containsExactly(KeyChanges.Kind.CHANGES);
        assertThat(reported.get(0).changes()).extracting(KeyChange::revision).containsExactly(revision);
    }

    @Test
    @Tag("slow")
    void tenThousandIdleWatchesCauseTwoRequestsInFiveSeconds() {
        List<KeyWatch> watches = idleWatches(10_000);

        time.advance(10 * MINUTE);

        assertThat(messages).isLessThanOrEqualTo(2 * 120);
        assertReportedOnly(put("quiet/77/a", 1));
        watches.forEach(KeyWatch::close);
        time.advance(MINUTE);
        messages = 0;
        time.advance(MINUTE);
        assertThat(messages).isZero();
        assertThat(follower.inFlight).isEmpty();
    }

    @Test
    void theCursorAdvancesWithWritesElsewhere() {
        KeyWatch watch = idleWatches(1).get(0);

        overflowHistory();
        time.advance(MINUTE);
        long last = put("busy", 1);

        assertThat(watch.revision()).isEqualTo(last);
        assertThat(reported).isEmpty();
    }

    @Test
    void aWatchThatWasAwayWhileOthersFilledTheHistoryMissesNothing() {
        idleWatches(1);
        leader.disconnect();
        follower.disconnect();

        overflowHistory();
        long revision = put("quiet/0/a", 1);
        leader.isReachable = true;
        time.advance(MINUTE);

        assertReportedOnly(revision);
    }

    @Test
    void watchesLeaveAFollowerThatIsCutOff() {
        idleWatches(3);
        follower.isReplicating = false;

        long revision = put("quiet/1/a", 1);
        time.advance(11_000);

        assertReportedOnly(revision);
        assertThat(follower.inFlight).isEmpty();
    }

    @Test
    void duringAnOutageFewWatchesRetry() {
        idleWatches(5_000);
        leader.disconnect();
        follower.disconnect();

        time.advance(5_000);

        assertThat(messages)
                .as("attempts; each watch alone would make about 60")
                .isLessThan(5 * 5_000);
        long revision = put("quiet/4999/a", 1);
        leader.isReachable = true;
        follower.isReachable = true;
        time.advance(2_000);
        assertReportedOnly(revision);
    }

    @Test
    void closedWatchesDoNotDelayTheRetryOfAnother() {
        List<KeyWatch> watches = idleWatches(1_000);
        leader.disconnect();
        follower.disconnect();
        time.advance(1);
        watches.subList(0, 999).forEach(KeyWatch::close);

        long revision = put("quiet/999/a", 1);
        leader.isReachable = true;
        follower.isReachable = true;
        time.advance(1_000);

        assertReportedOnly(revision);
    }

    @Test
    void watchesThatWereClosedBeforeTheirListDoNotDelayAnother() {
        put("first", 1);
        leader.disconnect();
        follower.disconnect();
        List<KeyWatch> watches = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            watches.add(watch("closed/"));
        }
        time.advance(MINUTE);
        watch("quiet/");
        time.advance(11_000);
        watches.forEach(KeyWatch::close);

        leader.isReachable = true;
        time.advance(2_000);

        assertThat(reported).extracting(KeyChanges::kind).containsExactly(KeyChanges.Kind.FIRST_STATE);
    }

    @Test
    void theEventsOfOneWatchDoNotSpeedUpTheRetriesOfAnother() {
        idleWatches(1);
        client.keyValues().watch(KeyRange.of("secret/"), new KeyChangeListener() {
            @Override
            public void onChanges(KeyChanges changes) {}

            @Override
            public boolean waitsForRight() {
                return true;
            }
        });

        for (int i = 0; i < 1_000; i++) {
            put("quiet/0/a", 1);
        }

        assertThat(reported).hasSize(1_000);
        assertThat(denials).isBetween(2, 10);
    }

    @Test
    void theWatchOfAHealthCheckerSkipsInstancesWithoutACheck() {
        commit(Command.newBuilder()
                .setOpenSession(
                        OpenSession.newBuilder().setTtlMillis(MINUTE).setNonce(ByteString.copyFrom(new byte[16]))));
        List<String> ids = new ArrayList<>();
        client.watchServices(Services.ALL, new ServiceListener() {
            @Override
            public boolean needsOnlyCheckedInstances() {
                return true;
            }

            @Override
            public void onList(ServiceList list) {}

            @Override
            public void onEvent(ServiceEvent event) {
                ids.add(event.service().instance().id());
            }
        });
        time.advance(1_000);

        for (String key : List.of("zone", "check")) {
            ServiceInstance instance =
                    ServiceInstance.of("web", "with " + key, "10.0.0.1", 80).withMetadata(Map.of(key, "tcp"));
            commit(Command.newBuilder()
                    .setSession(1)
                    .setSequence(leader.applied)
                    .setRegisterService(RegisterService.newBuilder().setInstance(Wire.toProto(instance))));
        }

        assertThat(ids).containsExactly("with check");
    }

    private void commit(Command.Builder command) {
        byte[] bytes = command.setVersion(1).build().toByteArray();
        leader.apply(bytes);
        follower.apply(bytes);
        time.advance(1);
    }

    @Test
    void aServiceWatchLearnsThatItIsCurrentOnlyWhileThereIsALeader() {
        put("first", 1);
        List<Duration> ages = new ArrayList<>();
        client.watchServices("web", new ServiceListener() {
            @Override
            public void onList(ServiceList list) {}

            @Override
            public void onEvent(ServiceEvent event) {}

            @Override
            public void onUnchanged(Duration ago) {
                ages.add(ago);
            }
        });

        time.advance(5 * MINUTE);
        assertThat(ages).hasSizeBetween(13, 15).containsOnly(Duration.ZERO);

        ages.clear();
        leader.disconnect();
        time.advance(5 * MINUTE);
        assertThat(ages).isEmpty();
    }
}
