package io.balsa.raft.internal.node.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.health.ApplyCost;
import io.balsa.raft.internal.node.leadership.LeaderFence;
import io.balsa.raft.internal.node.requests.Budget;
import io.balsa.raft.internal.node.requests.RequestTable;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RequestTrace;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The order in which proposals leave the queue while the log is scarce. */
// A proposal is a future, but most of them only fill the queue.
@SuppressWarnings("FutureReturnValueIgnored")
class ProposalQueueTest {
    private static final long MILLI = 1_000_000;
    private static final int LARGE = 256 << 10;
    private static final int SMALL = 100;
    private static final long NO_TIMEOUT = 0;
    private static final long QUIET = 99;

    private final RequestTable table = new RequestTable(new Budget("commands", 100_000, Long.MAX_VALUE));
    private final CommitWindow window = new CommitWindow();
    private final List<Long> waits = new ArrayList<>();
    private final ProposalQueue queue =
            new ProposalQueue(new ApplyCost(), window, ProposalQueue::envelopeOf, waits::add);
    private final Map<Long, Long> sequences = new HashMap<>();
    private final List<ClientResponse> responsesOfRuns = new ArrayList<>();
    private boolean isClientLocal;
    private long nowNanos;

    @BeforeEach
    void fillWindow() {
        window.observe(1, 0, nowNanos);
        window.add(CommitWindow.MIN_BYTES);
    }

    @Test
    void nothingLeavesWhileTheWindowIsFull() {
        Proposal proposal = add(1, SMALL, NO_TIMEOUT);
        nowNanos += 7 * MILLI;

        assertThat(queue.poll(0, nowNanos)).isNull();
        assertThat(poll()).isSameAs(proposal);
        assertThat(waits).containsExactly(7 * MILLI);
    }

    @ParameterizedTest
    @ValueSource(longs = {NO_TIMEOUT, 5_000})
    void aQuietSessionIsNextAtAnyPointOfARoundOfTwentyWriters(long timeoutMillis) {
        LongStream.range(0, 40).forEach(i -> add(1 + i % 20, LARGE, timeoutMillis));

        for (int left = 40; left > 0; left--) {
            Proposal quiet = add(QUIET, SMALL, timeoutMillis);
            assertThat(poll()).as("with %d large ones left", left).isSameAs(quiet);
            assertThat(sessionOf(poll())).isNotEqualTo(QUIET);
        }
    }

    @Test
    void theOtherTurnsGiveSessionsEqualBytesWhateverTheSizeOfTheirCommands() {
        long urgent = 3;
        LongStream.range(0, 100).forEach(i -> add(urgent, 5_000, NO_TIMEOUT));
        LongStream.range(0, 10).forEach(i -> add(1, 50_000, NO_TIMEOUT));
        LongStream.range(0, 100).forEach(i -> add(2, 5_000, NO_TIMEOUT));

        assertThat(pollSessions(120).stream()
                        .filter(session -> session != urgent)
                        .limit(55))
                .filteredOn(session -> session == 1)
                .hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(longs = {NO_TIMEOUT, 60_000})
    void urgentTurnsDoNotPutAQuietSessionBehindTwentyWriters(long timeoutMillis) {
        LongStream.range(0, 400).forEach(i -> add(1 + i / 20, 100_000, timeoutMillis));

        for (int left = 400; left > 0; left--) {
            Proposal quiet = add(QUIET, SMALL, timeoutMillis);
            assertThat(poll()).as("with %d large ones left", left).isSameAs(quiet);
            poll();
        }
    }

    @Test
    void aSessionThatNeverQueuesDoesNotStarveALargeCommand() {
        Proposal large = add(1, 100_000, NO_TIMEOUT);

        List<Proposal> left = new ArrayList<>();
        for (int i = 0; i < 250; i++) {
            add(QUIET, 1_000, NO_TIMEOUT);
            left.add(poll());
        }

        assertThat(left).contains(large);
    }

    /** By its share of the bytes alone, the large one would wait for 45,000 others. */
    @ParameterizedTest(name = "its timeout is {0}, and those of the others are {1} and {2}")
    @CsvSource({
        "    0,     0,     0",
        "    0,  5000,  5000",
        "    0,     0,  5000",
        "    0,     0, 60000",
        " 5000,     0,     0",
        " 5000,  5000,  5000",
        " 5000,     0, 60000"
    })
    void aLargeCommandDoesNotStarveBesideManySmallWriters(long timeoutMillis, long evenMillis, long oddMillis) {
        int waiting = 200;
        LongConsumer send = session -> add(session, 1_000, session % 2 == 0 ? evenMillis : oddMillis);
        LongStream.range(0, waiting).forEach(i -> send.accept(1 + i % 50));
        add(QUIET, 900_000, timeoutMillis);

        int passed = 0;
        for (long session = sessionOf(poll()); session != QUIET; session = sessionOf(poll())) {
            nowNanos += MILLI;
            send.accept(session);
            passed++;
        }

        assertThat(passed).isLessThan(2 * waiting);
    }

    @Test
    void anOldBacklogWithoutTimeoutsLeavesTurnsForADeadline() {
        LongStream.range(0, 200).forEach(i -> add(1 + i % 50, 1_000, NO_TIMEOUT));
        nowNanos += 60_000 * MILLI;
        add(QUIET, 5_000, 5_000);

        assertThat(pollSessions(4)).contains(QUIET);
    }

    @Test
    void everySecondTurnGoesToTheEarliestDeadline() {
        LongStream.range(0, 50).forEach(i -> add(1 + i % 10, 10_000, 60_000));
        LongStream.range(0, 10).forEach(i -> add(QUIET, 10_000, 1_000));

        assertThat(pollSessions(20)).filteredOn(session -> session == QUIET).hasSize(10);
    }

    @Test
    void noCommandOvertakesOneOfItsSession() {
        Random random = new Random(1);
        Map<Long, Long> last = new HashMap<>();
        for (int i = 0; i < 5_000; i++) {
            if (queue.isEmpty() || random.nextInt(100) < 52) {
                add(1 + random.nextInt(5), 1 << random.nextInt(16), random.nextInt(3) * 10_000L);
            } else {
                SessionCommand left = SessionCommand.of(poll().command(0));
                assertThat(left.sequence()).isEqualTo(last.merge(left.session(), 1L, Long::sum));
            }
        }
    }

    @Test
    void aCommandWithoutATimeoutWaitsAsItWouldInTheLog() {
        Proposal proposal = add(1, LARGE, NO_TIMEOUT);

        nowNanos += 60_000 * MILLI;
        queue.expire(nowNanos);

        assertThat(poll()).isSameAs(proposal);
    }

    @Test
    void aCommandIsRejectedJustBeforeItsDeadlineWithTheLaterOnesOfItsSession() {
        List<Proposal> late = List.of(add(1, LARGE, 5_000), add(1, SMALL, NO_TIMEOUT));
        Proposal other = add(2, LARGE, NO_TIMEOUT);

        queue.expire(4_700 * MILLI);
        assertThat(late).noneMatch(Proposal::isAnswered);
        queue.expire(4_800 * MILLI);

        assertThat(late).allMatch(proposal -> ApplyCost.CONGESTED.equals(proposal.getNow(null)));
        assertThat(poll()).isSameAs(other);
    }

    /** The log commits 640 KB per second. Without a later command, the first one is rejected after 4,550 ms. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a slow link has held it up,        1, 1000000,  5000, 6550",
        "the clock of its client has run,   1, 1000000,  3000, 4550",
        "its timeout is longer,             1, 1000000, 60000, 6550",
        "it is too small to fill a link,    1,     100,  5000, 4550",
        "it belongs to another session,     2, 1000000,  5000, 4550"
    })
    void aLaterCommandShowsForHowLongASlowLinkHasExtendedATimeout(
            String description, long session, int bytes, long timeoutMillis, long rejectedMillis) {
        window.appended(1, 0);
        window.observe(1, 1, 100 * MILLI);
        window.add(1 << 20);
        Proposal first = add(1, LARGE, 5_000);
        nowNanos += 2_000 * MILLI;
        add(session, bytes, timeoutMillis);

        queue.expire((rejectedMillis - 10) * MILLI);
        assertThat(first.isAnswered()).isFalse();
        queue.expire((rejectedMillis + 10) * MILLI);
        assertThat(first.getNow(null)).isEqualTo(ApplyCost.CONGESTED);
    }

    @Test
    void theTimeoutOfAClientInTheLeadersProcessIsNotExtended() {
        window.appended(1, 0);
        window.observe(1, 1, 100 * MILLI);
        window.add(1 << 20);
        isClientLocal = true;
        Proposal first = add(1, LARGE, 5_000);
        nowNanos += 2_000 * MILLI;
        add(1, 1_000_000, 5_000);

        queue.expire(4_560 * MILLI);

        assertThat(first.getNow(null)).isEqualTo(ApplyCost.CONGESTED);
    }

    @Test
    void aDeadlineThatPassesInTheLogDoesNotHoldUpOthersForAnIdleState() {
        add(1, SMALL, 1_000);
        Proposal next = add(2, LARGE, 60_000);
        poll();
        window.rejected();

        assertThat(queue.poll(1, 2_000 * MILLI)).isSameAs(next);
    }

    @Test
    void aRetryKeepsThePlaceOfItsFirstAttemptAndBringsItsTimeout() {
        Proposal first = add(1, LARGE, NO_TIMEOUT);
        add(2, LARGE, NO_TIMEOUT);
        Proposal expiring = add(3, LARGE, NO_TIMEOUT);
        sequences.clear();

        Proposal retry = add(1, LARGE, 3_000);
        Proposal late = add(3, LARGE, 1_000);
        queue.expire(1_000 * MILLI);

        assertThat(List.of(first, expiring)).allMatch(proposal -> ApplyCost.REPLACED.equals(proposal.getNow(null)));
        assertThat(late.getNow(null)).isEqualTo(ApplyCost.CONGESTED);
        assertThat(poll()).isSameAs(retry);
    }

    @Test
    void aRunOfOneSessionWaitsWhole() {
        addRun(command(1, SMALL, 5_000), command(1, SMALL, 5_001));

        assertThat(poll().count()).isEqualTo(2);
    }

    @Test
    void aRetryReplacesItsCommandInARun() {
        addRun(command(1, SMALL, NO_TIMEOUT), command(1, SMALL, NO_TIMEOUT), command(1, SMALL, NO_TIMEOUT));
        sequences.put(1L, 1L);

        Proposal retry = add(1, SMALL, NO_TIMEOUT);

        assertThat(responsesOfRuns).containsExactly(ApplyCost.REPLACED);
        assertThat(List.of(poll(), poll(), poll())).element(1).isSameAs(retry);
        assertThat(queue.isEmpty()).isTrue();
    }

    @Test
    void upkeepPassesTheQueueUnlessItFollowsAWaitingCommandOfItsSession() {
        Proposal write = add(1, LARGE, NO_TIMEOUT);
        Proposal release = new Proposal(SessionCommand.encode(1, 3, 2, 0, new byte[1]), true, table);
        Proposal renewal = new Proposal(SessionCommand.encode(1, 2, 0, 0, new byte[1]), true, table);
        Proposal otherRelease = new Proposal(SessionCommand.encode(2, 3, 2, 0, new byte[1]), true, table);
        List<Proposal> passed = new ArrayList<>();

        List.of(renewal, release, otherRelease).forEach(upkeep -> queue.addUpkeep(upkeep, nowNanos, passed::add));

        assertThat(passed).containsExactly(renewal, otherRelease);
        assertThat(List.of(poll(), poll())).containsExactly(write, release);
    }

    @Test
    void aRunOfSeveralSessionsOrTimeoutsIsSeparated() {
        addRun(command(1, SMALL, NO_TIMEOUT), command(2, SMALL, NO_TIMEOUT));
        addRun(command(3, SMALL, 60_000), command(3, SMALL, 1_000));

        assertThat(pollSessions(4)).containsExactlyInAnyOrder(1L, 2L, 3L, 3L);
    }

    private ClientRequest.Propose command(long session, int bytes, long timeoutMillis) {
        long sequence = sequences.merge(session, 1L, Long::sum);
        return new ClientRequest.Propose(
                SessionCommand.encode(session, sequence, sequence - 1, sequence - 1, new byte[bytes]),
                false,
                RequestTrace.NONE,
                timeoutMillis,
                isClientLocal);
    }

    private Proposal add(long session, int bytes, long timeoutMillis) {
        return add(new Proposal(command(session, bytes, timeoutMillis), table));
    }

    private void addRun(ClientRequest.Propose... commands) {
        add(new ProposalRun(List.of(commands), LeaderFence.NONE, (first, some) -> responsesOfRuns.addAll(some), table));
    }

    private Proposal add(Proposal proposal) {
        assertThat(queue.tryBypass(proposal, 0)).isFalse();
        assertThat(table.tryAdmit(
                        proposal,
                        admitted -> queue.add(admitted, nowNanos, bypassing -> {
                            throw new AssertionError("it has not waited");
                        })))
                .isTrue();
        return proposal;
    }

    /** Opens the window for one proposal. */
    private Proposal poll() {
        window.rejected();
        Proposal next = queue.poll(0, nowNanos);
        window.add(CommitWindow.MIN_BYTES);
        return next;
    }

    private List<Long> pollSessions(int count) {
        return Stream.generate(this::poll)
                .limit(count)
                .map(ProposalQueueTest::sessionOf)
                .toList();
    }

    private static long sessionOf(Proposal proposal) {
        return SessionCommand.of(proposal.command(0)).session();
    }
}
