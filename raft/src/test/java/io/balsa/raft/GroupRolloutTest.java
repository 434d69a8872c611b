package io.balsa.raft;

import static io.balsa.testrules.StatefulSetModel.named;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.internal.assembly.NodeParts;
import io.balsa.raft.internal.base.logging.CapturedLog;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.NotReadyException;
import io.balsa.testrules.StatefulSetModel;
import io.balsa.testrules.StatefulSetModel.Policy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Workers, removed members that return, and rollouts. Lists are written as for {@link StatefulSetModel}. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class GroupRolloutTest extends GroupFixture {
    private final Members members = new Members("n0", "n1", "n2", "n3", "n4");

    private RaftGroup.Builder<Words> node(int ordinal, String list) {
        RaftGroup.Builder<Void> builder = RaftGroup.builder("n" + ordinal).dataDirectory(data.resolve("n" + ordinal));
        named(list, 'v').forEach(id -> builder.member(id, members.addresses.get(id)));
        named(list, 'w').forEach(id -> builder.worker(id, members.addresses.get(id)));
        return builder.state(Words::new);
    }

    private RaftGroup.Builder<Words> automatic(int ordinal, String list) {
        return node(ordinal, list).followMemberList().restoreLostMembers();
    }

    private GroupPod startPod(int ordinal, String list, Path volume) {
        return new GroupPod(start(automatic(ordinal, list).dataDirectory(volume)));
    }

    private record GroupPod(RaftGroup<Words> group) implements StatefulSetModel.Pod {
        @Override
        public boolean isReady() {
            try {
                group.awaitReady(Duration.ofMillis(500));
                return true;
            } catch (NotReadyException e) {
                return false;
            }
        }

        @Override
        public void write(String value) throws Exception {
            get(Words.propose(group, "tea=" + value));
        }

        @Override
        public String read() throws Exception {
            return get(group.read(state -> state.words.get("tea")));
        }

        @Override
        public String members() {
            Configuration members = group.status().configuration();
            return members.allVoters().toString() + members.learners();
        }

        @Override
        public void stop() {
            group.close();
        }
    }

    @Test
    void aWorkerIsAddedInOneRolloutAndOnlyOneVoterRemainsAfterTwoMore() throws Exception {
        try (StatefulSetModel set = new StatefulSetModel(Policy.PARALLEL, data, this::startPod)) {
            set.bootstrap();
            set.apply("vvvw", 4);
            set.awaitMembers("vvvw");
            set.apply("v", 4);
            set.scale(1);
        }
    }

    /** A new leader completes a demotion as a removal. */
    @Test
    @Tag("full")
    void aShrinkCompletesIfALeavingVoterIsRemovedInsteadOfDemoted() throws Exception {
        for (Policy policy : Policy.values()) {
            try (StatefulSetModel set = new StatefulSetModel(policy, data.resolve(policy.name()), this::startPod)) {
                set.bootstrap();
                set.apply("vvvvv", 5);
                set.awaitMembers("vvvvv");
                set.apply("vvv", 5);
                GroupPod removed = (GroupPod) set.pod(3);
                get(((GroupPod) set.pod(0)).group.changeMembers(new MembershipChange.Remove(removed.group.id())));
                await(() -> removed.group.status().exclusion().isPresent());
                set.scale(3);
                set.awaitMembers("vvv");
            }
        }
    }

    @Test
    void aWorkerCountsNeitherForTheBootstrapNorForTheQuorum() throws Exception {
        GroupPod early = new GroupPod(start(node(2, "vvww")));
        GroupPod voter = new GroupPod(start(node(0, "vvww")));
        start(node(1, "vvww"));
        early.group.awaitReady(TIMEOUT);
        early.write("1");
        assertThat(early.read()).isEqualTo("1");
        assertThat(early.members()).isEqualTo("[n0, n1][n2]");
        early.stop();
        voter.write("2");
    }

    @Test
    void aNodeThatHasLostItsDataWarnsAtOnceOnlyIfItNeedsAnOperator() throws Exception {
        Path empty = data.resolve("empty");
        start(node(0, "vv"));
        try (RaftGroup<Words> former = start(node(1, "vv"))) {
            former.awaitReady(TIMEOUT);
        }
        try (RaftGroup<Words> rejected = start(node(1, "vv").dataDirectory(empty))) {
            await(rejected::mustStartAgain);
        }
        try (CapturedLog log = new CapturedLog(NodeParts.class)) {
            start(node(1, "vv").dataDirectory(empty)).close();
            start(node(1, "vv").dataDirectory(empty).restoreLostMembers());
            assertThat(log.levelsOf("node n1 has no data")).containsExactly("WARN", "INFO");
        }
    }

    @Test
    void aWorkerConsentsToNoBootstrapInWhichItWouldVote() {
        start(node(1, "vw"));
        RaftGroup<Words> other = start(node(0, "vv"));
        await(() -> other.status().exclusion().orElseThrow().detail().contains("node n1 has another list"));
        assertThat(other.status().term()).isZero();
    }

    @Test
    void anOnlyVoterThatLostItsDiskBootstrapsNothingBesideItsWorker() {
        RaftGroup<Words> voter = start(node(0, "vw"));
        start(node(1, "vw")).awaitReady(TIMEOUT);
        voter.close();
        RaftGroup<Words> empty = start(node(0, "vw").dataDirectory(data.resolve("empty")));
        assertThat(empty.status().voters()).isEmpty();
    }

    @Test
    void newVotersBootstrapNothingBesideAMemberThatTheyListAsAWorker() {
        start(node(0, "v")).awaitReady(TIMEOUT);
        for (RaftGroup.Builder<Words> builder : List.of(node(1, "wv"), automatic(2, "w-v"), node(3, "w--vv"))) {
            assertThat(start(builder).status().voters()).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void theOnlyVoterHandsOverToANewOneAndBecomesItsWorker() throws Exception {
        try (StatefulSetModel set = new StatefulSetModel(Policy.PARALLEL, data, this::startPod)) {
            set.apply("v", 1);
            set.apply("wv", 2);
            set.awaitMembers("wv");
        }
    }

    @Test
    void anOperatorCannotPromoteAWorker() {
        RaftGroup<Words> voter = start(node(0, "vw"));
        RaftGroup<Words> worker = start(node(1, "vw"));
        worker.awaitReady(TIMEOUT);
        assertThatThrownBy(() -> get(voter.changeMembers(new MembershipChange.Promote(worker.id()))))
                .hasMessageContaining("n1 is a worker");
        assertThatThrownBy(() -> get(voter.changeMembers(new MembershipChange.Replace(voter.id(), worker.id()))))
                .hasMessageContaining("n1 is a worker");
    }

    @Test
    void impossibleListsAreRejected() {
        assertThatThrownBy(node(0, "ww")::start).hasMessageContaining("at least one voter");
        assertThatThrownBy(() -> node(0, "v").worker("n0", "127.0.0.1:1")).hasMessageContaining("list it once");
        assertThatThrownBy(automatic(1, "v")::start).hasMessageContaining("must be one of the members");
    }

    @Test
    void aRemovedNodeSetsItsDataAsideOnlyWithTheSettingItsOwnEntryAndTheWordOfAPeer() throws Exception {
        Path aside = data.resolve("n1.discarded-1");
        RaftGroup<WordStore> voter = startStore(automatic(0, "vw"));
        RaftGroup<WordStore> worker = startStore(automatic(1, "vw"));
        worker.awaitReady(TIMEOUT);
        get(worker.propose(Words.command("tea")));
        worker.close();
        get(voter.changeMembers(new MembershipChange.Remove(worker.id())));

        for (RaftGroup.Builder<Words> builder : List.of(node(1, "vw").followMemberList(), automatic(1, "v"))) {
            try (RaftGroup<WordStore> removed = startStore(builder)) {
                await(() -> removed.status()
                        .exclusion()
                        .filter(why -> why.reason() == Exclusion.Reason.REMOVED)
                        .isPresent());
                assertThat(removed.mustStartAgain()).isFalse();
            }
        }
        voter.close();
        try (RaftGroup<WordStore> alone = startStore(automatic(1, "vw"))) {
            startStore(automatic(0, "vw"));
            await(alone::mustStartAgain);
        }
        assertThat(aside).doesNotExist();

        RaftGroup<WordStore> returned = startStore(automatic(1, "vw"));
        returned.awaitReady(TIMEOUT);
        List<String> words = get(returned.read(store -> List.copyOf(store.words)));
        assertThat(words).containsExactly("tea");
        assertThat(aside.resolve("log")).isNotEmptyDirectory();
    }

    private RaftGroup<WordStore> startStore(RaftGroup.Builder<Words> builder) {
        return start(builder.diskState(WordStore::new));
    }
}
