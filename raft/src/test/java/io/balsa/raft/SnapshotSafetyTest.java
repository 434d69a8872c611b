package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.port.Health;
import io.balsa.raft.port.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A snapshot never harms its state, and one that fails is a warning. */
@Tag("slow")
class SnapshotSafetyTest extends GroupFixture {
    private static final byte[] COMMAND = {1};

    private final AtomicInteger trials = new AtomicInteger();
    private volatile Runnable inWrite = () -> {};
    private volatile Runnable inRead = () -> {};
    private volatile boolean adds;

    enum Kind {
        PLAIN,
        QUICK,
        HOSTED,
        WRAPPED,
        COPY_ON_WRITE,
        HOSTED_COPY_ON_WRITE,
        WRAPPED_COPY_ON_WRITE
    }

    class Counter implements ReplicatedState {
        final AtomicLong store;

        Counter(AtomicLong store) {
            this.store = store;
        }

        @Override
        public byte[] apply(byte[] command) {
            return new byte[] {(byte) store.incrementAndGet()};
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            freeze().writeState(output);
        }

        public CopyOnWriteState.View freeze() {
            long frozen = store.get();
            return output -> {
                inWrite.run();
                output.writeLong(frozen);
            };
        }

        @Override
        public void readState(DataInput input) throws IOException {
            inRead.run();
            store.set(input.readLong() + (adds ? store.get() : 0));
            trials.incrementAndGet();
        }
    }

    private final class FrozenCounter extends Counter implements CopyOnWriteState {
        FrozenCounter(AtomicLong store) {
            super(store);
        }
    }

    private RaftGroup<?> start(Kind kind, Supplier<AtomicLong> store) {
        Supplier<Counter> state =
                () -> kind.name().endsWith("COPY_ON_WRITE") ? new FrozenCounter(store.get()) : new Counter(store.get());
        Members members = new Members("n1");
        RaftGroup.Builder<Void> builder = members.builder("n1", data);
        return switch (kind) {
            case PLAIN, COPY_ON_WRITE -> start(builder.state(state));
            case QUICK -> start(builder.quickState().state(state));
            // Hides the adapter from the group.
            case WRAPPED, WRAPPED_COPY_ON_WRITE ->
                start(builder.stateMachine(wrap(new ReplicatedStateMachine<>(state))));
            case HOSTED, HOSTED_COPY_ON_WRITE -> {
                RaftGroups host = members.addTo(RaftGroups.builder("n1"))
                        .dataDirectory(data)
                        .requestTimeout(TIMEOUT)
                        .open();
                open.add(host);
                yield host.start("counter", state);
            }
        };
    }

    private static StateMachine wrap(StateMachine machine) {
        return (StateMachine) Proxy.newProxyInstance(
                StateMachine.class.getClassLoader(),
                new Class<?>[] {StateMachine.class},
                (proxy, method, arguments) -> method.invoke(machine, arguments));
    }

    @ParameterizedTest
    @EnumSource
    void aTrialLosesNoCommandOfASharedStore(Kind kind) throws Exception {
        AtomicLong shared = new AtomicLong();
        RaftGroup<?> group = start(kind, () -> shared);
        get(group.propose(COMMAND));
        inRead = () -> assertThat(group.propose(COMMAND))
                .as("a command beside the trial")
                .failsWithin(Duration.ofMillis(100));
        get(group.snapshotNow());

        assertThat(get(group.propose(COMMAND))).containsExactly(3);
        get(group.snapshotNow());
        assertThat(trials).hasValue(1);
    }

    @Test
    void aTrialKeepsTheCommandsThatRanBesideTheView() throws Exception {
        AtomicLong shared = new AtomicLong();
        RaftGroup<?> group = start(Kind.COPY_ON_WRITE, () -> shared);
        get(group.propose(COMMAND));
        inWrite = () -> {
            inWrite = () -> {};
            group.propose(COMMAND).join();
        };
        get(group.snapshotNow());

        assertThat(trials).hasValue(1);
        assertThat(shared).hasValue(2);
    }

    private record Appender(ByteArrayOutputStream store) implements ReplicatedState {
        @Override
        public byte[] apply(byte[] command) {
            store.writeBytes(command);
            return null;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeInt(store.size());
            output.write(store.toByteArray());
        }

        @Override
        public void readState(DataInput input) throws IOException {
            for (int left = input.readInt(); left > 0; left--) {
                store.write(input.readByte());
            }
        }
    }

    @Test
    void aTrialDoesNotDoubleASharedCollection() throws Exception {
        ByteArrayOutputStream shared = new ByteArrayOutputStream();
        RaftGroup<?> group = start(new Members("n1").builder("n1", data).state(() -> new Appender(shared)));
        get(group.propose(new byte[100]));
        get(group.snapshotNow());

        assertThat(shared.size()).isEqualTo(100);
    }

    @ParameterizedTest
    @EnumSource
    void aTrialThatChangesTheLiveStateHaltsTheMember(Kind kind) throws Exception {
        AtomicLong shared = new AtomicLong();
        adds = true;
        RaftGroup<?> group = start(kind, () -> shared);
        get(group.propose(COMMAND));

        assertThatThrownBy(() -> get(group.snapshotNow())).hasMessageContaining("no snapshot was taken");
        assertThatThrownBy(() -> get(group.halted())).hasStackTraceContaining("share their data");
        assertThat(group.status().snapshotIndex()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void aStateThatCantBeReadBackIsAWarning(Kind kind) throws Exception {
        inRead = () -> {
            throw new IllegalStateException("planted");
        };
        assertOnlyWarns(start(kind, AtomicLong::new), "can't be read back");
    }

    @ParameterizedTest
    @EnumSource
    void aStateThatCantBeWrittenIsAWarning(Kind kind) throws Exception {
        inWrite = () -> {
            throw new OutOfMemoryError("planted");
        };
        assertOnlyWarns(start(kind, AtomicLong::new), "could not be written");
    }

    @Test
    @Tag("full")
    void theWarningEndsWithTheNextSnapshot() throws Exception {
        inWrite = () -> {
            throw new IllegalStateException("planted");
        };
        RaftGroup<?> group = start(Kind.PLAIN, AtomicLong::new);
        assertOnlyWarns(group, "could not be written");
        inWrite = () -> {};
        await(() -> {
            get(group.propose(COMMAND));
            return group.status().snapshotIndex() > 0 && warningsOf(group).isEmpty();
        });
    }

    private static void assertOnlyWarns(RaftGroup<?> group, String cause) throws Exception {
        get(group.propose(COMMAND));
        assertThatThrownBy(() -> get(group.snapshotNow())).hasMessageContaining(cause);

        assertThat(warningsOf(group)).singleElement().asString().contains(cause, "planted");
        assertThat(group.status().snapshotIndex()).isZero();
        group.awaitReady(TIMEOUT);
        assertThat(get(group.propose(COMMAND))).containsExactly(2);
    }

    private static List<String> warningsOf(RaftGroup<?> group) {
        return group.health().findings().stream()
                .filter(finding -> finding.part().equals("snapshot") && !finding.isProblem())
                .map(Health.Finding::detail)
                .toList();
    }
}
