package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.internal.state.sessions.SessionCommand.Outcome;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands of a member take effect once and in order. */
class GroupOrderTest extends GroupFixture {
    private static final CompactionPolicy KEEPS_NOTHING = new CompactionPolicy(1 << 30, 1 << 30, 0);

    private final Members members = new Members("n1");

    @Test
    @Tag("slow")
    void throughLeadershipTransfersAndGracefulRestarts() throws Exception {
        Members three = new Members("n1", "n2", "n3");
        List<RaftGroup<WordStore>> groups = new ArrayList<>();
        three.addresses
                .keySet()
                .forEach(id -> groups.add(start(three.builder(id, data).diskState(WordStore::new))));
        List<String> words = new ArrayList<>();
        for (int round = 0; round < 4; round++) {
            for (RaftGroup<WordStore> member : groups) {
                get(member.read(store -> true));
            }
            int leader = groups.indexOf(leaderOf(groups));
            RaftGroup<WordStore> proposer = groups.get((leader + round % 2) % 3);
            List<CompletableFuture<byte[]>> calls = new ArrayList<>();
            for (int i = 0; i < 600; i++) {
                words.add("w" + words.size());
                calls.add(proposer.propose(command(words.get(words.size() - 1))));
                if (i == 100) {
                    get(calls.get(0));
                    CompletableFuture<?> unused = proposer.transferLeadership(
                            groups.get((leader + 2) % 3).id());
                }
            }
            proposer.close();
            for (int i = 0; i < calls.size(); i++) {
                assertThat(get(calls.get(i))).isEqualTo(command(words.get(words.size() - calls.size() + i)));
            }
            groups.set(
                    groups.indexOf(proposer),
                    start(three.builder(proposer.id().value(), data).diskState(WordStore::new)));
        }
        for (RaftGroup<WordStore> member : groups) {
            List<String> stored = get(member.read(store -> List.copyOf(store.words)));
            assertThat(stored).isEqualTo(words);
        }
    }

    private static long openSession(RaftGroup<?> group) throws Exception {
        return get(group.client().propose(SessionCommand.open(0, 0), TIMEOUT, true))
                .index();
    }

    /** Sends a command as a client does that retries it, and has acknowledged nothing. */
    private static byte[] send(RaftGroup<?> group, long session, long sequence, String text) throws Exception {
        byte[] command = SessionCommand.encode(session, sequence, sequence - 1, 0, command(text));
        ClientResponse.Applied applied = get(group.client().propose(command, TIMEOUT, true));
        return applied.result();
    }

    @Test
    void aStateInMemoryRecognizesARetryAfterARestartFromItsSnapshot() throws Exception {
        RaftGroup.Builder<Words> builder = members.builder("n1", data)
                .options(raft -> raft.compaction(KEEPS_NOTHING))
                .state(Words::new);
        RaftGroup<Words> first = start(builder);
        long session = openSession(first);
        send(first, session, 1, "tea=3");
        send(first, session, 2, "tea=4");
        get(first.snapshotNow());
        first.close();

        assertThat(Outcome.resultOf(send(start(builder), session, 2, "tea=4"))).isEqualTo(command("3"));
    }

    @Test
    void aStateOnDiskRecognizesRetriesOfWhatItSkipsAndOfWhatACheckpointHas() throws Exception {
        RaftGroup.Builder<WordStore> builder = members.builder("n1", data)
                .options(raft -> Members.keepLeader(raft).compaction(KEEPS_NOTHING))
                .diskState(WordStore::new);
        RaftGroup<WordStore> first = start(builder);
        long session = openSession(first);
        send(first, session, 1, "marked");
        get(first.snapshotNow());
        send(first, session, 2, "skipped");
        get(first.read(store -> store)).sync();
        send(first, session, 3, "replayed");
        first.close();

        RaftGroup<WordStore> again = start(builder);
        assertThat(Outcome.resultOf(send(again, session, 1, "marked"))).isEqualTo(command("marked"));
        assertThat(Outcome.of(send(again, session, 2, "skipped"))).isEqualTo(Outcome.RESULT_LOST);
        assertThat(Outcome.resultOf(send(again, session, 3, "replayed"))).isEqualTo(command("replayed"));
        get(again.snapshotNow());
        await(() -> again.status().firstIndex() > session);

        members.addresses.putAll(new Members("n2").addresses);
        RaftGroup<WordStore> second = start(members.builder("n2", data).join().diskState(WordStore::new));
        get(again.changeMembers(new MembershipChange.AddLearner(second.id(), members.addresses.get("n2"))));
        get(second.read(store -> true));
        send(again, session, 3, "replayed");
        send(again, session, 4, "new");
        List<String> words = get(second.read(store -> List.copyOf(store.words)));
        assertThat(words).containsExactly("marked", "skipped", "replayed", "new");
    }

    @Test
    void theLimitAndTheValidatorSeeOnlyTheCommandOfTheApplication() throws Exception {
        List<Integer> validated = new ArrayList<>();
        RaftGroup<WordStore> group = start(members.builder("n1", data)
                .options(raft -> raft.maxCommandBytes(100))
                .validator(command -> validated.add(command.length))
                .diskState(WordStore::new));
        CompletableFuture<byte[]> tooLarge = group.propose(command("x".repeat(101)));
        assertThat(get(group.propose(command("x".repeat(100))))).hasSize(100);
        assertThatThrownBy(() -> get(tooLarge))
                .hasCauseInstanceOf(MalformedRequestException.class)
                .hasMessageContaining("has 101 bytes");
        assertThat(validated).containsOnly(100);
    }

    @Test
    void aGroupHasSessionsAlthoughAMemberWasNeverReached() throws Exception {
        RaftGroup<Words> voter = start(members.builder("n1", data).state(Words::new));
        get(voter.changeMembers(
                new MembershipChange.AddLearner(NodeId.of("n2"), new Members("n2").addresses.get("n2"))));
        try (RaftGroupClient client = RaftGroupClient.builder(members.addresses.get("n1"))
                .requestTimeout(TIMEOUT)
                .open()) {
            get(voter.propose(command("tea=3")));
            assertThat(get(client.propose(command("tea=5")))).isEqualTo(command("3"));
        }
    }
}
