package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.network.CapturedWarnings;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.NotReadyException;
import io.balsa.raft.port.ReadConsistency;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members that hang, with real threads and sockets. The whole table of faults is in {@code SimulatedSicknessTest}. */
@Tag("slow")
class SickMemberTest extends GroupFixture {
    private final Members members = new Members("n1", "n2", "n3");
    private final CountDownLatch gate = newGate();
    /** The member whose calls wait for the gate. */
    private volatile String sick = "";

    /** How long each of them takes until the gate opens. */
    private volatile long faultMillis = Long.MAX_VALUE;

    private void call(String member) {
        try {
            if (member.equals(sick)) {
                gate.await(faultMillis, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private Words words(String id) {
        Words words = new Words();
        words.inCommand = () -> call(id);
        return words;
    }

    private <M> List<RaftGroup<M>> startAll(BiFunction<String, RaftGroup.Builder<Void>, RaftGroup.Builder<M>> describe)
            throws Exception {
        List<RaftGroup<M>> all = members.addresses.keySet().stream()
                .map(id -> start(describe.apply(
                        id,
                        members.addTo(RaftGroup.builder(id))
                                .dataDirectory(data.resolve(id))
                                .options(SickMemberTest::withoutHandover))))
                .toList();
        for (RaftGroup<M> member : all) {
            get(member.propose(command("tea=1")));
        }
        return all;
    }

    private static RaftOptions.Builder withoutHandover(RaftOptions.Builder options) {
        return options.handoverTimeout(Duration.ZERO);
    }

    private <M> RaftGroup<M> sickenLeader(List<RaftGroup<M>> all) {
        RaftGroup<M> leader = leaderOf(all);
        sick = leader.id().value();
        return leader;
    }

    private static Health.Finding awaitFinding(
            RaftGroup<?> asked, RaftGroup<?> member, String part, boolean isProblem) {
        List<Health.Finding> found = new ArrayList<>();
        await(() -> found.addAll(asked.health().findingsOf(member.id()).stream()
                .filter(finding -> finding.part().equals(part) && finding.isProblem() == isProblem)
                .toList()));
        return found.get(0);
    }

    private <M> void recover(List<RaftGroup<M>> all) {
        gate.countDown();
        for (RaftGroup<M> member : all) {
            member.awaitReady(TIMEOUT);
            await(() -> member.health().findings().stream().noneMatch(Health.Finding::isProblem));
        }
    }

    @Test
    void aCommandThatHangsOnTheLeaderGetsItsResultFromTheSuccessor() throws Exception {
        CapturedWarnings log = new CapturedWarnings();
        open.add(log);
        List<RaftGroup<Words>> all = startAll((id, builder) -> builder.state(() -> words(id)));
        RaftGroup<Words> hung = sickenLeader(all);
        assertThat(get(hung.propose(command("tea=2")))).isEqualTo(command("1"));
        all.forEach(asked -> awaitFinding(asked, hung, "apply", true));
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        new GroupMetrics(hung).bindTo(meters);
        assertThat(meters.get("balsa.health").tag("part", "apply").gauge().value())
                .isEqualTo(2);
        assertThat(meters.get("balsa.health").tag("part", "digest").gauge().value())
                .isZero();
        assertThat(meters.get("balsa.raft.lag").tag("part", "apply").gauge().value())
                .isPositive();
        String named = "node " + sick + " has been applying commands for";
        await(() -> log.messages().stream().anyMatch(line -> line.startsWith(named)));
        assertThatThrownBy(() -> hung.awaitReady(Duration.ZERO))
                .isInstanceOf(NotReadyException.class)
                .hasMessageContaining(named);
        recover(all);
    }

    @Test
    void aHostHandsOverOnlyTheGroupThatHangs() throws Exception {
        List<RaftGroup<Words>> all = new ArrayList<>();
        List<RaftGroup<Words>> others = new ArrayList<>();
        for (String id : members.addresses.keySet()) {
            RaftGroups host = members.addTo(RaftGroups.builder(id))
                    .inMemory()
                    .requestTimeout(TIMEOUT)
                    .options(SickMemberTest::withoutHandover)
                    .open();
            open.add(host);
            all.add(host.start("hung", () -> words(id)));
            others.add(host.start("other", Words::new));
        }
        RaftGroup<Words> hung = sickenLeader(all);
        get(hung.propose(command("tea=2")));
        all.forEach(asked -> awaitFinding(asked, hung, "apply", true));
        get(others.get(all.indexOf(hung)).read(state -> state.index));
        recover(all);
    }

    @Test
    void aListenerThatHangsInASleepingGroupIsNamed() throws Exception {
        List<RaftGroups> hosts = new ArrayList<>();
        List<RaftGroup<Words>> all = new ArrayList<>();
        for (String id : members.addresses.keySet()) {
            RaftGroups host = members.addTo(RaftGroups.builder(id)).inMemory().open();
            open.add(host);
            hosts.add(host);
            all.add(host.start("idle", Words::new));
        }
        RaftGroup<Words> hung = sickenLeader(all);
        await(() -> hosts.stream().allMatch(host -> host.sleeping() == 1));

        hung.onLeaderChange(leader -> call(sick));

        awaitFinding(hung, hung, "listener", false);
        recover(all);
    }

    /** A quick state runs on the node's thread, as the sync of a fast disk does. */
    @Test
    void aLeaderWhoseThreadHangsStopsItsLeaderWork() throws Exception {
        List<RaftGroup<Words>> all =
                startAll((id, builder) -> builder.quickState().state(() -> words(id)));
        RaftGroup<Words> hung = leaderOf(all);
        AtomicBoolean leads = new AtomicBoolean(true);
        hung.onLeaderChange(leader -> leads.set(leader.filter(hung.id()::equals).isPresent()));
        sick = hung.id().value();
        get(all.get((all.indexOf(hung) + 1) % 3).propose(command("tea=2")));
        await(() -> !hung.isLeader() && !leads.get());
        awaitFinding(hung, hung, "apply", true);
        recover(all);
    }

    @Test
    void aMemberWhoseValidatorHangsSendsItsCommandsToAnotherLeader() throws Exception {
        List<RaftGroup<Words>> all =
                startAll((id, builder) -> builder.validator(command -> call(id)).state(Words::new));
        RaftGroup<Words> hung = sickenLeader(all);
        hung.client().tryFirstAsLeader(members.addresses.get(sick));
        assertThat(get(hung.propose(command("tea=2")))).isEqualTo(command("1"));
        all.forEach(asked -> awaitFinding(asked, hung, "validator", true));
        recover(all);
    }

    @Test
    void aLeaderWhoseValidatorIsSlowHandsOver() throws Exception {
        CapturedWarnings log = new CapturedWarnings();
        open.add(log);
        faultMillis = 100;
        List<RaftGroup<Words>> all =
                startAll((id, builder) -> builder.validator(command -> call(id)).state(Words::new));
        await(() -> {
            get(sickenLeader(all).propose(command("tea=2")));
            return log.messages().stream()
                    .anyMatch(line -> line.contains("hands the leadership")
                            && line.contains("much slower than another member at validating"));
        });
        recover(all);
    }

    @Test
    void aListenerAndAConcurrentReadThatHangAreNamedAndHoldUpNoCommand() throws Exception {
        List<RaftGroup<WordStore>> all =
                startAll((id, builder) -> builder.<WordStore>diskState(directory -> new WordStore(directory) {
                    @Override
                    public boolean isConcurrent() {
                        return true;
                    }
                }));
        RaftGroup<WordStore> hung = sickenLeader(all);
        hung.onLeaderChange(leader -> call(sick));
        CompletableFuture<?> read = hung.read(ReadConsistency.LOCAL, store -> {
            call(sick);
            return store.words;
        });
        assertThat(awaitFinding(hung, hung, "read", false).detail()).contains("balsa-reads-" + sick);
        awaitFinding(hung, hung, "listener", false);
        get(hung.propose(command("tea=2")));
        recover(all);
        get(read);
    }
}
