package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.FaultyAppender;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.CapturedWarnings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group whose application has an appender, a validator or a listener that hangs, is slow or throws. */
@Tag("slow")
class FaultyCallbacksTest extends GroupFixture {
    private static void pass(CountDownLatch gate) {
        try {
            gate.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aGroupElectsServesAndClosesUnderAFaultyAppender(FaultyAppender.Fault fault) throws Exception {
        try (FaultyAppender appender = new FaultyAppender(fault)) {
            Members members = new Members("n1", "n2", "n3");
            List<RaftGroup<Words>> groups = members.addresses.keySet().stream()
                    .map(id -> start(members.withoutHandover(id, data).state(Words::new)))
                    .toList();
            RaftGroup<Words> leader = leaderOf(groups);
            get(leader.propose(command("tea=3")));
            groups.get((groups.indexOf(leader) + 1) % 3).close();
            assertThat(get(leader.propose(command("tea=4")))).isEqualTo(command("3"));
            groups.forEach(RaftGroup::close);

            appender.recover();
            assertThat(appender.events.size() + Log.droppedLines()).isPositive();
        }
    }

    @Test
    void aSlowValidatorSeesACommandOnceAndCallsBehindItTimeOut() throws Exception {
        CountDownLatch gate = newGate();
        AtomicInteger runs = new AtomicInteger();
        RaftGroup<Words> group = start(new Members("n1")
                .builder("n1", data)
                .validator(command -> {
                    if (command[0] == 's') {
                        runs.incrementAndGet();
                        pass(gate);
                    }
                })
                .state(Words::new));
        CompletableFuture<?> slow = group.propose(command("slow=1"));
        await(() -> runs.get() == 1);

        // Outlasts an attempt of the slow command.
        assertThatThrownBy(() -> get(group.client().propose(command("behind=1"), Duration.ofSeconds(3), false)))
                .hasCauseInstanceOf(RequestException.class);
        assertThat(get(group.<Integer>read(state -> state.words.size()))).isZero();
        gate.countDown();
        get(slow);
        get(group.propose(command("tea=3")));
        assertThat(runs).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFaultyListenerHoldsUpNoCall(boolean hangs) throws Exception {
        CountDownLatch gate = newGate();
        AtomicInteger calls = new AtomicInteger();
        try (CapturedWarnings warnings = new CapturedWarnings()) {
            RaftGroup<Words> group = start(new Members("n1").builder("n1", data).state(Words::new));
            group.onLeaderChange(leader -> {
                calls.incrementAndGet();
                if (hangs) {
                    pass(gate);
                }
                throw new AssertionError("of the listener");
            });
            await(() -> calls.get() > 0);
            get(group.propose(command("tea=3")));
            assertThat(get(group.<String>read(state -> state.words.get("tea")))).isEqualTo("3");
            group.close();

            gate.countDown();
            await(() -> warnings.messages().stream()
                    .anyMatch(line -> line.startsWith("the leader of node n1: the listener failed")));
        }
    }

    @Test
    void aListenerOfTheLeaderOrTheMembersGetsThemAgainAfterItThrew() throws Exception {
        RaftGroup<Words> group = start(new Members("n1").builder("n1", data).state(Words::new));
        get(group.propose(command("tea=3")));
        List<Object> accepted = new CopyOnWriteArrayList<>();
        AtomicInteger starts = new AtomicInteger();
        group.onLeadership(new LeadershipListener() {
            @Override
            public void started(long fencingToken) {
                starts.incrementAndGet();
                throw new IllegalStateException("of the listener");
            }

            @Override
            public void stopped() {}
        });
        group.onLeaderChange(failingTwice(leader -> leader.ifPresent(accepted::add)));
        group.onMembersChange(
                failingTwice(members -> accepted.add(members.members().size())));

        await(() -> accepted.size() == 2);
        assertThat(accepted).containsExactlyInAnyOrder(NodeId.of("n1"), 1);
        assertThat(starts).as("a single event is not repeated").hasValue(1);
    }

    private static <T> Consumer<T> failingTwice(Consumer<T> listener) {
        AtomicInteger calls = new AtomicInteger();
        return state -> {
            if (calls.incrementAndGet() <= 2) {
                throw new IllegalStateException("of the listener");
            }
            listener.accept(state);
        };
    }
}
