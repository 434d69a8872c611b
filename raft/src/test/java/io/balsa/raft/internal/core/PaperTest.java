package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Rules of section 5 of the Raft paper (extended version) that hold for groups of every size and for every log. The scripts
 * of {@link GoldenScriptTest} show the other rules.
 */
class PaperTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");

    private final CoreCluster cluster = CoreCluster.of(3);
    private final CoreServer n1 = cluster.server(N1);
    private final CoreServer n2 = cluster.server(N2);
    private final CoreServer n3 = cluster.server(N3);

    @Test
    @DisplayName("5.1: If a server receives a request with a stale term number, it rejects the request.")
    void requestsOfAnOldTermAreRejected() {
        cluster.given("n1", 5);
        n1.step(new Input.Receive(new Message.RequestVote(N2, N1, 4, 99, 4, false)));
        n1.step(new Input.Receive(new Message.PreVote(N2, N1, 4, 99, 4)));
        n1.step(new Input.Receive(new Message.AppendEntries(N2, N1, 4, 0, 0, List.of(entry(1, 4)), 1, 0, 0)));
        assertThat(cluster.inFlight())
                .containsExactly(
                        new Message.RequestVoteResponse(N1, N2, 5, false),
                        new Message.PreVoteResponse(N1, N2, 5, false),
                        new Message.AppendEntriesRejected(N1, N2, 5, 0, 0, 0, 0, 0));
        assertThat(n1.core().leader()).isEmpty();
        assertThat(n1.log()).extracting(LogEntry::term).containsExactly(5L);
    }

    @Test
    @DisplayName(
            "5.2: A candidate wins an election if it receives votes from a majority of the servers in the full cluster"
                    + " for the same term.")
    void aMajorityOfTheFullClusterWins() {
        for (int size = 1; size <= 9; size++) {
            CoreCluster group = CoreCluster.of(size);
            CoreServer candidate = group.server("n1");
            group.timeOut("n1");
            group.deliver(message -> message instanceof Message.PreVote);
            group.deliver(message -> message instanceof Message.PreVoteResponse);
            group.deliver(message -> message instanceof Message.RequestVote);
            int votes = 1;
            for (Message vote : group.takeOut(message -> message instanceof Message.RequestVoteResponse)) {
                assertThat(candidate.isLeader())
                        .as("%d votes of %d", votes, size)
                        .isEqualTo(votes > size / 2);
                // A repeated vote counts once.
                group.deliver(vote);
                group.deliver(vote);
                votes++;
            }
            assertThat(votes).isEqualTo(size);
            assertThat(candidate.isLeader()).isTrue();
        }
    }

    @Test
    @DisplayName(
            "5.2: If the leader's term (included in its RPC) is at least as large as the candidate's current term, then"
                    + " the candidate recognizes the leader as legitimate and returns to follower state.")
    void candidateRecognizesALeader() {
        becomeCandidate();
        n1.step(new Input.Receive(heartbeat(N2, N1, 1)));
        assertThat(n1.core().role()).isEqualTo(Role.FOLLOWER);
        assertThat(n1.core().leader()).contains(N2);
        assertThat(n1.disk().hardState().votedFor())
                .as("its vote stays its own")
                .contains(N1);
    }

    @Test
    @DisplayName(
            "5.4.1: The voter denies its vote if its own log is more up-to-date than that of the candidate. If the logs"
                    + " have last entries with different terms, then the log with the later term is more up-to-date. If the"
                    + " logs end with the same term, then whichever log is longer is more up-to-date.")
    void votesOnlyForLogsThatAreUpToDate() {
        // The voter's log has the terms 1, 2, 2.
        assertThat(votesFor(3, 2)).as("the same").isTrue();
        assertThat(votesFor(4, 2)).as("longer").isTrue();
        assertThat(votesFor(2, 2)).as("shorter").isFalse();
        assertThat(votesFor(1, 3)).as("shorter, later term").isTrue();
        assertThat(votesFor(9, 1)).as("longer, earlier term").isFalse();
        assertThat(votesFor(0, 0)).as("empty").isFalse();
    }

    private static boolean votesFor(long lastLogIndex, long lastLogTerm) {
        CoreCluster fresh = CoreCluster.of(3);
        fresh.given("n1", 1, 2, 2);
        CoreServer voter = fresh.server(N1);
        voter.step(new Input.Receive(new Message.PreVote(N2, N1, 9, lastLogIndex, lastLogTerm)));
        voter.step(new Input.Receive(new Message.RequestVote(N2, N1, 9, lastLogIndex, lastLogTerm, false)));
        boolean granted = fresh.inFlight().contains(new Message.RequestVoteResponse(N1, N2, 9, true));
        long preVoteTerm = granted ? 9 : 2;
        assertThat(fresh.inFlight())
                .as("what it would do, and what it does")
                .contains(new Message.PreVoteResponse(N1, N2, preVoteTerm, granted));
        return granted;
    }

    /** Lets n1 time out, and grants it a majority of pre-votes. */
    private void becomeCandidate() {
        cluster.timeOut("n1");
        long nextTerm = n1.core().term() + 1;
        cluster.takeOut(message -> message instanceof Message.PreVote);
        n1.step(new Input.Receive(new Message.PreVoteResponse(N2, N1, nextTerm, true)));
    }

    private static Message heartbeat(NodeId from, NodeId to, long term) {
        return new Message.AppendEntries(from, to, term, 0, 0, List.of(), 0, 0, 0);
    }

    private static LogEntry entry(long index, long term) {
        return new LogEntry(index, term, EntryType.COMMAND, 0, new byte[0]);
    }

    @Test
    @DisplayName("5.3: The leader includes the index and term of the entry in its log that immediately precedes the new"
            + " entries. If the follower does not find an entry in its log with the same index and term, then it"
            + " refuses the new entries.")
    void aFollowerRefusesEntriesThatDoNotFollowItsLog() {
        cluster.given("n2", 1, 2, 2);
        assertThat(accepts(0, 0)).isTrue();
        assertThat(accepts(1, 1)).isTrue();
        assertThat(accepts(3, 2)).isTrue();
        assertThat(accepts(1, 2)).as("another term").isFalse();
        assertThat(accepts(3, 1)).as("another term").isFalse();
        assertThat(accepts(4, 2)).as("beyond its log").isFalse();
    }

    /** Whether n2, whose log has the terms 1, 2, 2, accepts an entry that follows this one. */
    private static boolean accepts(long prevLogIndex, long prevLogTerm) {
        CoreCluster fresh = CoreCluster.of(3);
        fresh.given("n2", 1, 2, 2);
        CoreServer follower = fresh.server(N2);
        LogEntry entry = new LogEntry(prevLogIndex + 1, 7, EntryType.COMMAND, 0, new byte[0]);
        follower.step(new Input.Receive(
                new Message.AppendEntries(N1, N2, 7, prevLogIndex, prevLogTerm, List.of(entry), 0, 0, 0)));
        boolean accepted =
                follower.entryAt(prevLogIndex + 1).filter(entry::equals).isPresent();
        assertThat(fresh.inFlight().stream().anyMatch(message -> message instanceof Message.AppendEntriesRejected))
                .isNotEqualTo(accepted);
        return accepted;
    }

    @Test
    @DisplayName(
            "5.3: One AppendEntries RPC will be required for each term with conflicting entries, rather than one RPC"
                    + " per entry.")
    void theLeaderStepsBackByWholeTerms() {
        // Four terms with conflicting entries, a hundred entries in each.
        long[] leaders = new long[401];
        long[] followers = new long[401];
        leaders[0] = 1;
        followers[0] = 1;
        for (int i = 1; i <= 400; i++) {
            leaders[i] = 12;
            followers[i] = 2L + (i - 1) / 100;
        }
        cluster.given("n1", leaders);
        cluster.given("n2", followers);
        elect(N1, N2);
        n1.persist();
        cluster.isolate(N3);
        int requests = 0;
        while (!n2.log().equals(n1.log())) {
            requests += cluster.inFlight().stream()
                    .filter(message -> message instanceof Message.AppendEntries)
                    .toList()
                    .size();
            cluster.deliverAll();
            n2.persist();
            cluster.deliverAll();
        }
        assertThat(requests).isLessThanOrEqualTo(6);
    }

    @Test
    @DisplayName(
            "5.3 (the same): no extra heartbeat is sent if further entries carry the commit index, or to a server that is down.")
    void furtherEntriesCarryTheCommitIndex() {
        electAndTellOfIt();
        n3.crash(0);
        n1.step(new Input.Unreachable(N3));
        for (int i = 0; i < 20; i++) {
            cluster.propose("n1", "a" + i);
            assertThat(cluster.inFlight())
                    .filteredOn(message -> message.to().equals(N2))
                    .hasSize(1)
                    .allSatisfy(message -> assertThat(((Message.AppendEntries) message).entries())
                            .hasSize(1));
            cluster.settle();
            cluster.tick("n1", 1);
            assertThat(cluster.inFlight()).isEmpty();
        }
    }

    private void electAndTellOfIt() {
        cluster.elect("n1");
        cluster.tick("n1", 5);
        cluster.settle();
    }

    /** Makes a server the leader by the vote of one other server. The messages that it then sends are not delivered. */
    private void elect(NodeId candidate, NodeId voter) {
        cluster.timeOut(candidate.value());
        cluster.deliver(message -> message.to().equals(voter));
        cluster.deliver(message -> message.to().equals(candidate));
        cluster.deliver(message -> message.to().equals(voter));
        cluster.deliver(message -> message.to().equals(candidate));
        assertThat(cluster.server(candidate).isLeader()).isTrue();
    }

    @Test
    @DisplayName(
            "5.3: A log entry is committed once the leader that created the entry has replicated it on a majority of the"
                    + " servers.")
    void anEntryIsCommittedOnceAMajorityStoresIt() {
        for (int size = 1; size <= 7; size++) {
            CoreCluster cluster = CoreCluster.of(size);
            cluster.elect("n1");
            CoreServer leader = cluster.server("n1");
            cluster.propose("n1", "a");
            cluster.deliverAll();
            int holders = 0;
            for (CoreServer server : cluster.servers()) {
                assertThat(leader.core().commitIndex())
                        .as("on %d of %d", holders, size)
                        .isEqualTo(holders > size / 2 ? 2 : 1);
                server.persist();
                cluster.deliver(message -> message.to().equals(leader.id()));
                holders++;
            }
            assertThat(leader.core().commitIndex()).isEqualTo(2);
        }
    }
}
