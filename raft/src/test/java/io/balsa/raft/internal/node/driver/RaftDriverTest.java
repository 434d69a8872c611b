package io.balsa.raft.internal.node.driver;

import static io.balsa.raft.internal.node.TestMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Records;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.Vitals;
import io.balsa.raft.internal.node.RecordingTransport;
import io.balsa.raft.internal.node.TestHardState;
import io.balsa.raft.internal.node.TestLog;
import io.balsa.raft.internal.node.TestMachine;
import io.balsa.raft.internal.node.TestSnapshots;
import io.balsa.raft.internal.node.apply.Applier;
import io.balsa.raft.internal.node.commands.AppendedProposals;
import io.balsa.raft.internal.node.commands.Proposal;
import io.balsa.raft.internal.node.commands.ProposalQueue;
import io.balsa.raft.internal.node.durability.LogWriter;
import io.balsa.raft.internal.node.handoff.ReadLease;
import io.balsa.raft.internal.node.handoff.Reports;
import io.balsa.raft.internal.node.membership.MembershipWatch;
import io.balsa.raft.internal.node.reads.ReadRequest;
import io.balsa.raft.internal.node.requests.AdminRequest;
import io.balsa.raft.internal.node.requests.Budget;
import io.balsa.raft.internal.node.requests.RequestTable;
import io.balsa.raft.internal.node.snapshots.LogRetention;
import io.balsa.raft.internal.node.snapshots.SnapshotTaker;
import io.balsa.raft.internal.node.snapshots.SnapshotTransfer;
import io.balsa.raft.internal.node.snapshots.SnapshotWriter;
import io.balsa.raft.internal.node.snapshots.TestFreshSnapshots;
import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.CommandTrace;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.StorageException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The driver, the log writer and the applier in turns on one thread, under a clock that only the test moves. */
public class RaftDriverTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");

    private final TestLog log = new TestLog();
    private final TestSnapshots snapshots = new TestSnapshots();
    private final TestMachine machine = new TestMachine();
    private final List<Message> sent = new ArrayList<>();
    private final List<HealthReport> sentReports = new ArrayList<>();
    private final RequestTable table = new RequestTable(new Budget("requests", 1_000, 1 << 20));
    private long nowNanos = 12_345;
    /** What the core takes. */
    private long maxUncommittedBytes = 64 << 20;
    /** How long everything stands still after the driver has next looked at the clock. */
    private long pauseNanos;

    /** What clients could read by the lease, without asking the driver, as each message left. */
    private final List<Long> leaseIndexes = new ArrayList<>();

    /** When the machine woke up last, by its own clock, and for how long it was suspended. */
    private long wokenNanos;

    private long suspendedNanos;
    private final ReadLease lease = new ReadLease(suspendable(() -> nowNanos));
    private final TestHardState hardState = new TestHardState();
    private Executor hardStateThreads = Runnable::run;
    private RaftDriver driver;
    private long queuedDrivers;
    private LogWriter logWriter;
    private Applier applier;
    private SnapshotWriter snapshotWriter;
    private SnapshotTransfer transfer;

    private void start(RaftOptions options, NodeId... voters) {
        Signal wakeup = () -> {};
        AppendedProposals pending = new AppendedProposals(Optional::empty);
        Reports reports = new Reports(wakeup);
        CoreOptions coreOptions = coreOptions(voters);
        logWriter = new LogWriter(log, options.maxUncommittedBytes(), () -> nowNanos, wakeup, wakeup);
        snapshotWriter = new SnapshotWriter(
                snapshots,
                new LogRetention(options.compaction(), log, snapshots),
                Long.MAX_VALUE,
                () -> nowNanos,
                wakeup,
                reports);
        Transport transport = new LookingTransport();
        transfer = new SnapshotTransfer(
                N1,
                snapshots,
                transport,
                () -> nowNanos,
                options,
                Long.MAX_VALUE,
                index -> false,
                wakeup,
                reports,
                new TestFreshSnapshots());
        SnapshotTaker taker =
                new SnapshotTaker(coreOptions.initialConfiguration(), Optional.empty(), Optional.of(snapshotWriter));
        applier = new Applier(machine, 0, taker, pending, () -> nowNanos, wakeup, wakeup);
        RaftCore core = new RaftCore(coreOptions, new TestHardState().load(), Optional.empty(), log);
        driver = new RaftDriver(
                new RaftDriver.Parts(
                        N1,
                        core,
                        hardState,
                        hardStateThreads,
                        transport,
                        logWriter,
                        applier,
                        Optional.of(snapshotWriter),
                        Optional.of(transfer),
                        reports,
                        pending,
                        suspendable(this::lookAtClock),
                        lease,
                        new MembershipWatch(N1, "test", Optional.empty(), exclusion -> {}, MemberCommands.TOOL),
                        Optional.empty(),
                        new Vitals(N1, options.electionTimeout(), applier.activities(), List::of),
                        new DriverWatch(options.electionTimeout(), change -> {}),
                        ProposalQueue::envelopeOf),
                options,
                options.inboxBytes(),
                wakeup,
                () -> queuedDrivers,
                () -> new ClientResponse.NotLeader(Optional.empty()),
                change -> {},
                sender -> {});
        driver.onStart();
    }

    private static RaftOptions.Builder littleRoom() {
        return RaftOptions.builder().maxCommandBytes(1_000).maxUncommittedBytes(2_000);
    }

    private CoreOptions coreOptions(NodeId... voters) {
        return Records.with(
                CoreOptions.of(N1, List.of(voters), 100, 500, 1), Map.of("maxUncommittedBytes", maxUncommittedBytes));
    }

    private Clock suspendable(LongSupplier awakeNanos) {
        return new Clock() {
            @Override
            public long nanoTime() {
                return awakeNanos.getAsLong();
            }

            @Override
            public long elapsedNanos(long earlier, long later) {
                return later - earlier + (earlier < wokenNanos && wokenNanos <= later ? suspendedNanos : 0);
            }
        };
    }

    private void suspend(long millis) {
        wokenNanos = ++nowNanos;
        suspendedNanos = TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private long lookAtClock() {
        long seen = nowNanos;
        nowNanos += pauseNanos;
        pauseNanos = 0;
        return seen;
    }

    /** Gives all tasks turns until none has work. */
    private void settle() {
        int work;
        do {
            work = driver.doWork()
                    + logWriter.doWork()
                    + applier.doWork()
                    + snapshotWriter.doWork()
                    + transfer.doWork();
        } while (work > 0);
    }

    /** Sleeps as the threads would, for at most this time, and counts how often the driver woke up. */
    private int live(long millis) {
        long end = nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
        int wakeups = 0;
        while (nowNanos < end) {
            settle();
            long sleep = Math.min(driver.idleNanos(), Math.min(applier.idleNanos(), transfer.idleNanos()));
            nowNanos += Math.min(sleep, end - nowNanos);
            wakeups++;
        }
        settle();
        return wakeups;
    }

    private CompletableFuture<ClientResponse> propose(String command) {
        CompletableFuture<ClientResponse> future = submit(bytes(command));
        settle();
        return future;
    }

    /** Proposes a command that the driver has not taken yet. */
    private CompletableFuture<ClientResponse> submit(byte[] command) {
        return table.admit(new Proposal(command, table), driver::request);
    }

    /** Leads a group of three that has committed the first entry of its leader. */
    private void lead() {
        start(RaftOptions.DEFAULT, N1, N2, N3);
        becomeLeaderOfThree();
        acknowledge();
    }

    /** Leads a group whose followers have confirmed it since. */
    private void leadWithLease() {
        lead();
        live(100);
        acknowledge();
    }

    /** Hears from the leader of a later term. */
    private void followAnother() {
        hearFrom(driver.observed().term() + 1, 1);
    }

    /** Receives a heartbeat of the second server. */
    private void hearFrom(long term, long round) {
        driver.receive(new Message.AppendEntries(N2, N1, term, 0, 0, List.of(), 0, 0, round));
        settle();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"idle host, 0, 1", "busy host, 16, 16", "overloaded host, 500, 100"})
    void aBatchWaitsForTheLastCommitAsLongAsTheHostIsBusy(String host, long queued, long waitMillis) {
        lead();
        queuedDrivers = queued;
        CompletableFuture<ClientResponse> first = propose("add a");
        long index = log.lastIndex();
        CompletableFuture<ClientResponse> second = propose("add b");

        live(waitMillis - 1);
        assertThat(log.lastIndex()).as(host).isEqualTo(index);
        live(1);
        assertThat(log.lastIndex()).as(host).isEqualTo(index + 1);
        acknowledgeAll();
        assertThat(List.of(first, second)).allMatch(CompletableFuture::isDone);
    }

    @Test
    void aBusyHostDelaysTheNoticeOfACommitButNotItsResult() {
        lead();
        queuedDrivers = 16;
        CompletableFuture<ClientResponse> result = propose("add a");
        long index = log.lastIndex();
        acknowledge();
        assertThat(result).isCompleted();
        Predicate<Message> isNotice =
                message -> message instanceof Message.AppendEntries append && append.leaderCommit() == index;

        live(15);
        assertThat(sent).noneMatch(isNotice);
        live(1);
        assertThat(sent).anyMatch(isNotice);
    }

    @Test
    void aFollowerAsksForNoticesAsSoonAndAsLongAsAReadWaits() {
        start(RaftOptions.DEFAULT, N1, N2, N3);
        followAnother();
        ReadRequest read = new ReadRequest(bytes("list"), 5, false, nowNanos + TimeUnit.HOURS.toNanos(1), table);
        assertThat(table.admit(read, any -> applier.serve(read))).isNotDone();
        settle();
        assertThat(sentReports).extracting(HealthReport::awaitsCommits).containsExactly(true);

        hearReport(false);
        applier.forget(read);
        settle();
        hearReport(false);
        hearReport(false);
        assertThat(sentReports)
                .extracting(HealthReport::awaitsCommits)
                .startsWith(true, true)
                .endsWith(false)
                .hasSize(4);
    }

    @Test
    void aLeaderAnnouncesItsLastCommitAsSoonAsAFollowerAsks() {
        lead();
        CompletableFuture<ClientResponse> result = propose("add a");
        acknowledge();
        assertThat(result).isCompleted();
        Predicate<Message> isNotice =
                message -> message instanceof Message.AppendEntries append && append.leaderCommit() == log.lastIndex();

        hearReport(false);
        assertThat(sent).noneMatch(isNotice);
        hearReport(true);
        assertThat(sent).filteredOn(isNotice).extracting(Message::to).containsExactly(N2);
    }

    private void hearReport(boolean awaitsCommits) {
        Vitals other = new Vitals(N2, RaftOptions.DEFAULT.electionTimeout(), applier.activities(), List::of);
        driver.report(N2, other.report(0, false, awaitsCommits, List.of()).encode());
        settle();
    }

    @Test
    void anIdleNodeWakesUpForItsHeartbeatsOnlyAndWritesNothing() {
        start(RaftOptions.DEFAULT, N1);
        live(2_000);
        assertThat(driver.observed().role()).isEqualTo(Role.LEADER);
        long lastIndex = log.lastIndex();
        assertThat(live(60_000)).isLessThanOrEqualTo(601);
        assertThat(log.lastIndex()).isEqualTo(lastIndex);
        assertThat(logWriter.idleNanos()).isEqualTo(Long.MAX_VALUE);
        assertThat(applier.idleNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    @Tag("case-70")
    void aDeadlineGetsOneClockEntryPerSecondUntilItIsDue() {
        start(RaftOptions.DEFAULT, N1);
        live(2_000);
        assertThat(propose("alarm 10000")).isCompleted();
        live(9_999);
        assertThat(machine.words()).isEmpty();
        live(2);
        assertThat(machine.words()).containsExactly("rang");
        live(60_000);
        assertThat(machine.applied(EntryType.CLOCK)).isEqualTo(10);
    }

    @Test
    @Tag("case-71")
    void aCommandIsNotStampedFromBeforeAStallInsideTheTurn() {
        start(RaftOptions.DEFAULT, N1);
        live(2_000);
        // The driver can't tell whether a command in its queue was sent before this stall or at its end.
        pauseNanos = TimeUnit.MILLISECONDS.toNanos(300);
        assertThat(propose("alarm 500")).isCompleted();
        live(499);
        assertThat(machine.words()).isEmpty();
        live(2);
        assertThat(machine.words()).containsExactly("rang");
    }

    @Test
    void aRecordOfTheTimeThatIsInFlightDelaysNoDeadline() {
        start(RaftOptions.DEFAULT, N1);
        live(2_000);
        assertThat(propose("alarm 5000")).isCompleted();
        long before = log.lastIndex();
        for (int second = 0; second < 10; second++) {
            // The log writer gets no turn meanwhile.
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            driver.doWork();
        }
        assertThat(driver.observed().lastIndex()).isEqualTo(before + 2);
    }

    @Test
    void noClockEntryFollowsAnotherThatIsStillUnderWay() {
        start(RaftOptions.DEFAULT, N1);
        live(2_000);
        assertThat(propose("alarm 50")).isCompleted();
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        long before = log.lastIndex();
        for (int i = 0; i < 50; i++) {
            // The log writer gets no turn meanwhile.
            driver.doWork();
            nowNanos += TimeUnit.MILLISECONDS.toNanos(20);
        }
        settle();
        assertThat(log.lastIndex()).isEqualTo(before + 1);
    }

    @Test
    @Tag("case-88")
    void messagesBeyondTheInboxAreDropped() {
        start(RaftOptions.builder().inboxCapacity(16).build(), N1, N2, N3);
        Message message = new Message.PreVote(N2, N1, 1, 0, 0);
        for (int i = 0; i < 16; i++) {
            assertThat(driver.receive(message)).isTrue();
        }
        assertThat(driver.receive(message)).isFalse();
        assertThat(driver.droppedMessages()).isEqualTo(1);
        settle();
        assertThat(driver.receive(message)).isTrue();
    }

    /** Gets a request for its vote, whose save is left to the caller. */
    private Runnable voteOnAnotherThread() {
        List<Runnable> saves = new ArrayList<>();
        hardStateThreads = saves::add;
        start(RaftOptions.DEFAULT, N1, N2, N3);
        driver.receive(new Message.RequestVote(N2, N1, 1, 0, 0, true));
        settle();
        assertThat(saves).hasSize(1);
        return saves.get(0);
    }

    @Test
    void aDriverYieldsItsThreadAndSendsNothingUntilItsVoteIsDurable() {
        Runnable save = voteOnAnotherThread();
        hearFrom(1, 1);
        live(10_000);
        assertThat(sent).isEmpty();
        assertThat(driver.idleNanos()).isEqualTo(Long.MAX_VALUE);
        assertThat(driver.hardStates().await(0)).isFalse();

        save.run();
        assertThat(driver.hardStates().await(0)).isTrue();
        settle();
        assertThat(hardState.load().term()).isEqualTo(1);
        assertThat(sent).startsWith(new Message.RequestVoteResponse(N1, N2, 1, true));
        assertThat(driver.observed().leader()).contains(N2);
    }

    @Test
    void anAbandonedSaveWritesNothingAndGrantsNoVote() {
        Runnable save = voteOnAnotherThread();
        driver.hardStates().abandon();
        save.run();
        live(10_000);
        assertThat(hardState.load().term()).isZero();
        assertThat(sent).isEmpty();
    }

    @Test
    void aSaveThatFailsOnAnotherThreadHaltsTheDriver() {
        Runnable save = voteOnAnotherThread();
        hardState.failWith(new StorageException("the disk is full"));
        save.run();
        assertThatThrownBy(driver::doWork).hasMessage("the disk is full");
        assertThat(sent).isEmpty();
    }

    @Test
    void messagesForOtherServersAreDropped() {
        start(RaftOptions.DEFAULT, N1, N2, N3);
        assertThat(driver.receive(new Message.PreVote(N2, N3, 1, 0, 0))).isFalse();
        assertThat(driver.receive(new Message.PreVote(N1, N1, 1, 0, 0))).isFalse();
        assertThat(driver.droppedMessages()).isEqualTo(2);
    }

    @Test
    @Tag("case-11")
    void aLeaderWhoseDiskHangsSendsNothingAndStepsDown() {
        start(RaftOptions.DEFAULT, N1, N2, N3);
        becomeLeaderOfThree();
        // From here on the disk hangs, while a follower answers all the time.
        CompletableFuture<ClientResponse> proposed = submit(bytes("add a"));
        for (int i = 0; i < 100 && driver.observed().role() == Role.LEADER; i++) {
            driver.doWork();
            answerAsFollower();
            nowNanos += Math.min(driver.idleNanos(), TimeUnit.MILLISECONDS.toNanos(50));
        }
        assertThat(driver.observed().role()).isNotEqualTo(Role.LEADER);
        for (int i = 0; i < 100; i++) {
            nowNanos += Math.min(driver.idleNanos(), TimeUnit.MILLISECONDS.toNanos(50));
            driver.doWork();
        }
        assertThat(sent).isEmpty();

        // Only one follower of two has it on disk, which is no majority without this disk.
        applier.doWork();
        assertThat(proposed).isCompletedWithValueMatching(ClientResponse.Unknown.class::isInstance);

        // The disk works again, so the server campaigns again.
        settle();
        live(2_000);
        assertThat(sent).anyMatch(Message.PreVote.class::isInstance);
    }

    /** Notes what the node tells about a traced command. */
    public static CommandTrace noting(List<String> stages) {
        return (CommandTrace) Proxy.newProxyInstance(
                RaftDriverTest.class.getClassLoader(),
                new Class<?>[] {CommandTrace.class},
                (trace, method, arguments) -> {
                    if (method.getName().equals("traceParent")) {
                        return new byte[0];
                    }
                    stages.add(arguments == null ? method.getName() : method.getName() + " " + arguments[0]);
                    return null;
                });
    }

    private CompletableFuture<ClientResponse> proposeTraced(List<String> stages) {
        ClientRequest.Propose traced = new ClientRequest.Propose(bytes("add a"), false, noting(stages));
        return table.admit(new Proposal(traced, table), driver::request);
    }

    @Test
    void aTracedCommandHearsHowFarItHasCome() {
        lead();
        List<String> stages = new ArrayList<>();
        CompletableFuture<ClientResponse> answer = proposeTraced(stages);
        driver.doWork();
        long index = driver.observed().lastIndex();
        assertThat(stages).containsExactly("appended " + index);
        settle();
        assertThat(stages).containsExactly("appended " + index, "durableOnLeader");
        acknowledgeAll();
        assertThat(stages)
                .containsExactly("appended " + index, "durableOnLeader", "durableOn n2", "committed", "applied");
        assertThat(answer).isCompletedWithValueMatching(ClientResponse.Applied.class::isInstance);
    }

    @Test
    void aTracedCommandHearsNoMoreWhenAnotherServerLeads() {
        lead();
        List<String> stages = new ArrayList<>();
        CompletableFuture<ClientResponse> answer = proposeTraced(stages);
        driver.doWork();
        followAnother();
        assertThat(answer).isCompletedWithValueMatching(ClientResponse.Unknown.class::isInstance);
        assertThat(stages).doesNotContain("committed", "applied");
    }

    @Test
    void whileTheDiskIsFarBehindAFollowerTakesHeartbeatsAndNoEntries() {
        start(littleRoom().build(), N1, N2, N3);
        for (long index = 1; index <= 10; index++) {
            driver.receive(append(index));
            driver.doWork();
        }
        assertThat(driver.observed().lastIndex()).isLessThan(10);
        assertThat(driver.observed().leader()).contains(N2);
        assertThat(logWriter.isFull()).isTrue();
        // The disk works again, and the leader repeats the lost entries.
        settle();
        assertThat(logWriter.isFull()).isFalse();
        for (long index = driver.observed().lastIndex() + 1; index <= 10; index++) {
            driver.receive(append(index));
            settle();
        }
        assertThat(log.lastIndex()).isEqualTo(10);
        assertThat(sent.get(sent.size() - 1))
                .isInstanceOfSatisfying(
                        Message.AppendEntriesAccepted.class,
                        accepted -> assertThat(accepted.matchIndex()).isEqualTo(10));
    }

    private static void assertBusy(CompletableFuture<ClientResponse> refused, String limit) {
        assertThat(refused)
                .isCompletedWithValueMatching(
                        response -> response instanceof ClientResponse.Busy busy
                                && busy.reason().contains(limit),
                        limit);
    }

    @Test
    void theCoreRefusesTheEndOfABatchThatIsTooLarge() {
        maxUncommittedBytes = 1_000;
        start(RaftOptions.DEFAULT, N1, N2, N3);
        becomeLeaderOfThree();
        List<CompletableFuture<ClientResponse>> proposed = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            byte[] command = bytes("add " + "x".repeat(400));
            proposed.add(submit(command));
        }
        live(1);
        assertThat(proposed.subList(0, 3)).noneMatch(CompletableFuture::isDone);
        assertThat(proposed.subList(3, 5)).allSatisfy(refused -> assertBusy(refused, "wait for a majority"));
        long last = driver.observed().lastIndex();
        acknowledgeAll();
        for (int i = 0; i < 3; i++) {
            long index = last - 2 + i;
            assertThat(proposed.get(i))
                    .isCompletedWithValueMatching(
                            answer -> answer instanceof ClientResponse.Applied applied && applied.index() == index);
        }
    }

    @Test
    void answeredAndWaitingClientsShareTheNextRound() {
        lead();
        assertThat(propose("add a")).isNotDone();
        List<CompletableFuture<ClientResponse>> waiting = List.of(propose("add b"), propose("add c"));
        long first = driver.observed().lastIndex();
        nowNanos += TimeUnit.MICROSECONDS.toNanos(300);
        assertThat(sentEntries()).as("two wait for the one before them").containsExactly(1);

        acknowledgeAll();
        assertThat(driver.observed().commitIndex()).isEqualTo(first);
        assertThat(sentEntries()).as("and for the one who is told").isEmpty();
        waiting.forEach(future -> assertThat(future).isNotDone());
        CompletableFuture<ClientResponse> again = propose("add d");
        assertThat(sentEntries()).containsExactly(3);
        acknowledgeAll();
        assertThat(again).isCompletedWithValueMatching(ClientResponse.Applied.class::isInstance);
        assertThat(waiting).allMatch(CompletableFuture::isDone);
    }

    @Test
    void aBatchIsProposedWhenItsDelayIsOver() {
        lead();
        assertThat(List.of(propose("add a"), propose("add b"))).noneMatch(CompletableFuture::isDone);
        long before = driver.observed().lastIndex();
        assertThat(driver.idleNanos()).isLessThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(1));
        live(1);
        assertThat(driver.observed().lastIndex()).isEqualTo(before + 1);
    }

    @Test
    void aWaitingBatchIsRefusedWhenTheLeadershipEnds() {
        lead();
        assertThat(propose("add a")).isNotDone();
        CompletableFuture<ClientResponse> waiting = propose("add b");
        assertThat(waiting).isNotDone();
        followAnother();
        assertThat(waiting).isCompletedWithValueMatching(ClientResponse.NotLeader.class::isInstance);
    }

    /** How many entries each message had that was sent to N2 and not looked at yet. */
    private List<Integer> sentEntries() {
        List<Integer> counts = sent.stream()
                .filter(message -> message.to().equals(N2))
                .filter(Message.AppendEntries.class::isInstance)
                .map(message -> ((Message.AppendEntries) message).entries().size())
                .filter(count -> count > 0)
                .collect(Collectors.toList());
        sent.clear();
        return counts;
    }

    private void acknowledgeAll() {
        driver.receive(new Message.AppendEntriesAccepted(
                N2, N1, driver.observed().term(), driver.observed().lastIndex(), 0, 0));
        settle();
    }

    @Test
    @Tag("case-9")
    void afterALongPauseALeaderTakesNoRequestBeforeItKnowsThatItLeads() {
        lead();
        CompletableFuture<ClientResponse> proposed = submit(bytes("add a"));
        nowNanos += TimeUnit.SECONDS.toNanos(10);
        settle();
        assertThat(proposed).isNotDone();
        assertThat(sentEntries()).isEmpty();
        assertThat(driver.idleNanos()).as("it sleeps meanwhile").isGreaterThan(TimeUnit.MILLISECONDS.toNanos(50));
        followAnother();
        assertThat(proposed).isCompletedWithValueMatching(ClientResponse.NotLeader.class::isInstance);
    }

    @Test
    @Tag("case-9")
    void aLeaderThatWasPausedGoesOnWhenTheOthersStillFollowIt() {
        lead();
        long term = driver.observed().term();
        for (int pause = 0; pause < 5; pause++) {
            CompletableFuture<ClientResponse> proposed = submit(bytes("add a"));
            nowNanos += TimeUnit.SECONDS.toNanos(10);
            settle();
            acknowledge();
            acknowledge();
            assertThat(proposed).isCompletedWithValueMatching(ClientResponse.Applied.class::isInstance);
        }
        assertThat(driver.observed().role()).isEqualTo(Role.LEADER);
        assertThat(driver.observed().term()).isEqualTo(term);
    }

    @Test
    @Tag("case-5")
    void aFollowerThatWasPausedTakesItsMessagesBeforeItJudgesItsLeader() {
        start(RaftOptions.DEFAULT, N1, N2, N3);
        for (int pause = 0; pause < 50; pause++) {
            hearFrom(1, pause);
            driver.idleNanos();
            nowNanos += TimeUnit.SECONDS.toNanos(10);
        }
        settle();
        assertThat(driver.observed().leader()).contains(N2);
        assertThat(sent).noneMatch(Message.PreVote.class::isInstance);
    }

    @Test
    void aFollowerThatIsPausedAllTheTimeStillReplacesADeadLeader() {
        start(RaftOptions.DEFAULT, N1, N2, N3);
        hearFrom(1, 1);
        int pauses = 0;
        while (sent.stream().noneMatch(Message.PreVote.class::isInstance)) {
            nowNanos += driver.idleNanos() + TimeUnit.SECONDS.toNanos(1);
            settle();
            pauses++;
        }
        assertThat(pauses).as("rests in the last half of a timeout").isBetween(8, 15);
    }

    @Test
    @Tag("case-11")
    void aPauseOfTheProcessDoesNotCountAsAHangingDisk() {
        lead();
        CompletableFuture<ClientResponse> unused = submit(bytes("add a"));
        driver.doWork();
        sent.clear();
        // The log writer was paused too.
        nowNanos += TimeUnit.SECONDS.toNanos(10);
        driver.doWork();
        assertThat(sent).hasAtLeastOneElementOfType(Message.AppendEntries.class);
    }

    @Test
    @Tag("case-64")
    void aFollowerIsLoyalFromWhenItHeardTheLeaderAndNotFromBeforeAPause() {
        start(RaftOptions.DEFAULT, N1, N2, N3);
        hearFrom(1, 1);
        // It is late again, and the heartbeat arrives after it has read the clock.
        pauseNanos = TimeUnit.MILLISECONDS.toNanos(400);
        hearFrom(1, 2);
        nowNanos += TimeUnit.MILLISECONDS.toNanos(110);
        driver.receive(new Message.PreVote(N3, N1, 2, 0, 0));
        settle();
        assertThat(sent).endsWith(new Message.PreVoteResponse(N1, N3, 1, false));
    }

    @Test
    @Tag("case-24")
    void whileTheDiskIsFarBehindALeaderTakesNoProposalsThoughOthersCommitThem() {
        start(littleRoom().build(), N1, N2, N3);
        becomeLeaderOfThree();
        List<CompletableFuture<ClientResponse>> proposed = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            proposed.add(submit(new byte[500]));
            driver.doWork();
            long last = driver.observed().lastIndex();
            driver.receive(
                    new Message.AppendEntriesAccepted(N2, N1, driver.observed().term(), last, 0, 0));
            driver.receive(
                    new Message.AppendEntriesAccepted(N3, N1, driver.observed().term(), last, 0, 0));
            driver.doWork();
        }
        assertThat(driver.observed().commitIndex()).isEqualTo(driver.observed().lastIndex());
        assertThat(logWriter.isFull()).isTrue();
        assertBusy(proposed.get(9), "wait for the leader's disk");
        assertThat(table.admit(new Proposal(new byte[50], true, table), driver::request))
                .as("what keeps sessions alive goes on")
                .isNotDone();
        driver.doWork();
        assertThat(driver.observed().lastIndex()).isEqualTo(driver.observed().commitIndex() + 1);
    }

    @Test
    @Tag("case-24")
    void keepAlivesAreTakenWhenOtherProposalsAreRefused() {
        maxUncommittedBytes = 2_000;
        start(littleRoom().inboxCapacity(16).build(), N1, N2, N3);
        CompletableFuture<ClientResponse> early = table.admit(new Proposal(new byte[50], true, table), driver::request);
        settle();
        assertThat(early).isCompletedWithValueMatching(ClientResponse.NotLeader.class::isInstance);
        becomeLeaderOfThree();
        for (int i = 0; i < 4; i++) {
            CompletableFuture<ClientResponse> taken = submit(new byte[500]);
            assertThat(taken).isNotDone();
        }
        live(20);
        long last = driver.observed().lastIndex();

        // The others don't answer, so the core takes no more proposals.
        List<CompletableFuture<ClientResponse>> refused = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            refused.add(submit(new byte[50]));
        }
        CompletableFuture<ClientResponse> upkeep =
                table.admit(new Proposal(new byte[50], true, table), driver::request);
        live(20);
        assertThat(refused).allMatch(answer -> answer.isDone() && answer.join() instanceof ClientResponse.Busy);
        assertThat(upkeep).isNotDone();
        assertThat(driver.observed().lastIndex()).isEqualTo(last + 1);
    }

    @Test
    @Tag("case-64")
    void aLeaseReadIsServedAtOnceButNotByALeaseThatAPauseHasEnded() {
        leadWithLease();
        sent.clear();
        CompletableFuture<ClientResponse> read = readByLease();
        settle();
        assertThat(read).isCompletedWithValueMatching(ClientResponse.Answer.class::isInstance);
        assertThat(sent).as("no server was asked").isEmpty();
        // The process is paused after the request arrived. Another server may lead when it continues.
        CompletableFuture<ClientResponse> late = readByLease();
        nowNanos += TimeUnit.SECONDS.toNanos(10);
        settle();
        assertThat(late).isNotDone();
        followAnother();
        assertThat(late).isNotDone();
        assertThat(sent).as("the new leader is asked").hasAtLeastOneElementOfType(Message.ReadIndexRequest.class);
    }

    @Test
    @Tag("case-64")
    void clientsSeeTheLeaseUntilItEndsAndNoLonger() {
        start(RaftOptions.DEFAULT, N1, N2, N3);
        assertThat(lease.readIndex()).isEqualTo(ReadLease.NONE);
        becomeLeaderOfThree();
        assertThat(lease.readIndex()).as("nothing of its term is committed").isEqualTo(ReadLease.NONE);
        acknowledge();
        live(2); // The followers learn of the commit.
        acknowledge();
        live(100);
        acknowledge();
        assertThat(lease.readIndex()).isEqualTo(driver.observed().commitIndex());
        // Less than an election timeout by the drift of clocks; the driver gets no turn meanwhile.
        nowNanos += TimeUnit.MILLISECONDS.toNanos(500 * 90 / 100 - 2) - 1;
        assertThat(lease.readIndex()).isPositive();
        nowNanos += 1;
        assertThat(lease.readIndex()).isEqualTo(ReadLease.NONE);
    }

    @Test
    @Tag("case-64")
    void aLeaderWhoseMachineWasSuspendedHasNoLeaseUntilItIsConfirmedAnew() {
        leadWithLease();
        assertThat(lease.readIndex()).isPositive();

        suspend(1_000);
        assertThat(lease.readIndex()).as("before the driver has a turn").isEqualTo(ReadLease.NONE);
        sent.clear();
        CompletableFuture<ClientResponse> read = readByLease();
        settle();
        assertThat(read).as("others may have elected another").isNotDone();
        assertThat(lease.readIndex()).isEqualTo(ReadLease.NONE);
        assertThat(sent).isNotEmpty();
        acknowledge();
        assertThat(read).isCompletedWithValueMatching(ClientResponse.Answer.class::isInstance);
        live(100);
        acknowledge();
        assertThat(lease.readIndex()).isPositive();
    }

    /** A new leader may be there as soon as the message has left, and a follower may apply what it hears is committed. */
    @Test
    @Tag("case-61")
    @Tag("case-64")
    void leaseAndCommitArePublishedBeforeMessagesAreSent() {
        leadWithLease();
        leaseIndexes.clear();
        assertThat(submit(bytes("add a"))).isNotDone();
        settle();
        acknowledge();
        live(100);
        assertThat(sent).isNotEmpty().hasSameSizeAs(leaseIndexes);
        for (int i = 0; i < sent.size(); i++) {
            long told = ((Message.AppendEntries) sent.get(i)).leaderCommit();
            assertThat(leaseIndexes.get(i)).as("beside %s", sent.get(i)).isGreaterThanOrEqualTo(told);
        }
        acknowledge();
        leaseIndexes.clear();
        CompletableFuture<?> unused = table.admit(
                new AdminRequest(
                        new ClientRequest.TransferLeadership(Optional.of(N2)),
                        driver.observed().term(),
                        table),
                driver::request);
        settle();
        assertThat(sent).hasAtLeastOneElementOfType(Message.TimeoutNow.class);
        assertThat(leaseIndexes).isNotEmpty().containsOnly(ReadLease.NONE);
        assertThat(lease.readIndex()).isEqualTo(ReadLease.NONE);
    }

    @Test
    @Tag("case-63")
    void readsOfOneTurnShareARound() {
        lead();
        List<CompletableFuture<ClientResponse>> together = List.of(read(), read(), read());
        settle();
        assertThat(roundsSent()).as("one round for all").hasSize(1);
        CompletableFuture<ClientResponse> later = read();
        settle();
        assertThat(roundsSent()).as("the next waits for the first").hasSize(1);
        acknowledge();
        assertThat(together).allSatisfy(read -> assertThat(read)
                .isCompletedWithValueMatching(ClientResponse.Answer.class::isInstance));
        assertThat(later).as("its round has only begun").isNotDone();
        assertThat(roundsSent()).hasSize(1);
        acknowledge();
        assertThat(later).isCompletedWithValueMatching(ClientResponse.Answer.class::isInstance);
        assertThat(table.count()).isZero();
    }

    @Test
    void repeatedAndWaitingReadsShareTheNextRound() {
        lead();
        List<CompletableFuture<ClientResponse>> again = new ArrayList<>();
        CompletableFuture<?> unused = read().thenRun(() -> again.add(read()));
        settle();
        CompletableFuture<ClientResponse> waited = read();
        acknowledge();
        assertThat(again).hasSize(1);
        assertThat(roundsSent()).hasSize(1);
        acknowledge();
        assertThat(waited).isCompletedWithValueMatching(ClientResponse.Answer.class::isInstance);
        assertThat(again.get(0)).isCompletedWithValueMatching(ClientResponse.Answer.class::isInstance);
    }

    /** Or else those who never stop to read by the lease would keep all others out. */
    @Test
    void leaseReadsDelayNoRound() {
        leadWithLease();
        CompletableFuture<ClientResponse> confirmed = read();
        CompletableFuture<ClientResponse> byLease = readByLease();
        driver.doWork();
        assertThat(roundsSent()).hasSize(1);
        settle();
        assertThat(byLease).isCompletedWithValueMatching(ClientResponse.Answer.class::isInstance);
        assertThat(confirmed).isNotDone();
    }

    @Test
    @Tag("case-61")
    void aLeaderThatIsDeposedRefusesTheReadsOfAllRounds() {
        lead();
        List<CompletableFuture<ClientResponse>> reads = new ArrayList<>(List.of(read(), read()));
        settle();
        reads.add(read());
        settle();
        reads.add(read());
        followAnother();
        // The last read came to a follower, which asks the new leader.
        assertThat(reads.subList(0, 3)).allSatisfy(read -> assertThat(read)
                .isCompletedWithValueMatching(ClientResponse.NotLeader.class::isInstance));
        assertThat(sent).hasAtLeastOneElementOfType(Message.ReadIndexRequest.class);
        assertThat(table.count()).isEqualTo(1);
    }

    @Test
    void readsOfOneRoundEndEachAtItsOwnDeadline() {
        lead();
        CompletableFuture<ClientResponse> hasty = read(60);
        CompletableFuture<ClientResponse> patient = read(60_000);
        CompletableFuture<ClientResponse> alone;
        settle();
        alone = read(60);
        live(200);
        assertThat(hasty).isCompletedWithValueMatching(ClientResponse.ReadTimedOut.class::isInstance);
        assertThat(alone).isCompletedWithValueMatching(ClientResponse.ReadTimedOut.class::isInstance);
        assertThat(patient).isNotDone();
        acknowledge();
        assertThat(patient).isCompletedWithValueMatching(ClientResponse.Answer.class::isInstance);
        assertThat(table.count()).isZero();
    }

    private CompletableFuture<ClientResponse> read() {
        return read(TimeUnit.MINUTES.toMillis(1));
    }

    private CompletableFuture<ClientResponse> read(long timeoutMillis) {
        return read(timeoutMillis, false);
    }

    private CompletableFuture<ClientResponse> readByLease() {
        return read(TimeUnit.MINUTES.toMillis(1), true);
    }

    private CompletableFuture<ClientResponse> read(long timeoutMillis, boolean byLease) {
        long deadlineNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        return table.admit(new ReadRequest(bytes("list"), 0, byLease, deadlineNanos, table), driver::request);
    }

    /** The rounds of what was sent to the second server since the last acknowledgement. */
    private Set<Long> roundsSent() {
        return sent.stream()
                .filter(message -> message.to().equals(N2))
                .map(message -> ((Message.AppendEntries) message).round())
                .collect(Collectors.toSet());
    }

    /** Notes what the lease allowed as each message left. */
    private final class LookingTransport extends RecordingTransport {
        LookingTransport() {
            super(sent);
        }

        @Override
        public void send(Message message) {
            super.send(message);
            leaseIndexes.add(lease.readIndex());
        }

        @Override
        public boolean sendReport(NodeId to, byte[] report) {
            sentReports.add(HealthReport.decode(report).orElseThrow());
            return false;
        }
    }

    /** Lets the second server acknowledge what was sent to it. */
    private void acknowledge() {
        answerAsFollower();
        leaseIndexes.clear();
        settle();
    }

    private void answerAsFollower() {
        for (Message message : sent) {
            if (message instanceof Message.AppendEntries append && append.to().equals(N2)) {
                long last = append.prevLogIndex() + append.entries().size();
                driver.receive(new Message.AppendEntriesAccepted(N2, N1, append.term(), last, append.round(), 10_000));
            }
        }
        sent.clear();
    }

    private void becomeLeaderOfThree() {
        while (driver.observed().role() != Role.LEADER) {
            live(100);
            for (Message message : List.copyOf(sent)) {
                if (message instanceof Message.PreVote preVote && preVote.to().equals(N2)) {
                    driver.receive(new Message.PreVoteResponse(N2, N1, preVote.term(), true));
                } else if (message instanceof Message.RequestVote vote
                        && vote.to().equals(N2)) {
                    driver.receive(new Message.RequestVoteResponse(N2, N1, vote.term(), true));
                }
            }
            sent.clear();
            settle();
        }
    }

    private static Message append(long index) {
        LogEntry entry = new LogEntry(index, 1, EntryType.COMMAND, 0, new byte[452]);
        return new Message.AppendEntries(N2, N1, 1, index - 1, index == 1 ? 0 : 1, List.of(entry), 0, 0, 0);
    }
}
