package io.balsa.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A store that all objects of a state share never gets wrong data unnoticed, and correct states are left alone. */
class TrialRestoreTest {
    /** What a state writes beside its data. */
    enum Stamp {
        NONE,
        NANOS,
        MILLIS,
        TEXT,
        RANDOM;

        String now() {
            return switch (this) {
                case NONE -> "";
                case NANOS -> Long.toString(System.nanoTime());
                case MILLIS -> Long.toString(System.currentTimeMillis());
                case TEXT -> Instant.now().toString();
                case RANDOM -> UUID.randomUUID().toString();
            };
        }

        void awaitOtherThan(String earlier) {
            while (this != NONE && now().equals(earlier)) {
                Thread.onSpinWait();
            }
        }
    }

    /** Its {@code readState} adds to the store, and lasts until the stamp has changed. */
    private record Sum(AtomicInteger store, Stamp stamp, int bytesPerUnit) implements ReplicatedState {
        @Override
        public byte[] apply(byte[] command) {
            store.incrementAndGet();
            return null;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeUTF(stamp.now());
            output.writeInt(store.get());
            output.write(new byte[store.get() * bytesPerUnit]);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            String written = input.readUTF();
            int units = input.readInt();
            input.readFully(new byte[units * bytesPerUnit]);
            store.addAndGet(units);
            stamp.awaitOtherThan(written);
        }
    }

    /** A command adds a name, or removes one that is there. */
    private record Users(Set<String> store, boolean clears, Stamp stamp) implements ReplicatedState {
        @Override
        public byte[] apply(byte[] command) {
            String name = new String(command, UTF_8);
            if (!store.remove(name)) {
                store.add(name);
            }
            return null;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeUTF(stamp.now());
            output.writeUTF(String.join(" ", store));
        }

        @Override
        public void readState(DataInput input) throws IOException {
            input.readUTF();
            if (clears) {
                store.clear();
            }
            Stream.of(input.readUTF().split(" ", -1))
                    .filter(name -> !name.isEmpty())
                    .forEach(store::add);
        }
    }

    private static <M extends ReplicatedState> ReplicatedStateMachine<M> after(Supplier<M> state, String... commands) {
        ReplicatedStateMachine<M> machine = new ReplicatedStateMachine<>(state);
        for (int i = 0; i < commands.length; i++) {
            machine.apply(new LogEntry(i + 1, 1, EntryType.COMMAND, 0, commands[i].getBytes(UTF_8)));
        }
        return machine;
    }

    private static InputStream snapshotOf(StateMachine machine) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateMachine.Snapshot snapshot = machine.cutSnapshot()) {
            snapshot.writeTo(bytes);
        }
        return new ByteArrayInputStream(bytes.toByteArray());
    }

    /** Installs the snapshot of a member that has also deleted the first user, and added another. */
    private static Set<String> caughtUp(Supplier<Users> state, String first) throws IOException {
        ReplicatedStateMachine<Users> lagging = after(state, first);
        lagging.restore(snapshotOf(after(() -> new Users(new TreeSet<>(), false, Stamp.NONE), first, first, "new")));
        return lagging.state().store();
    }

    @ParameterizedTest
    @EnumSource
    void aCorrectStateMayWriteTheTime(Stamp stamp) throws IOException {
        ReplicatedStateMachine<Sum> machine = after(() -> new Sum(new AtomicInteger(), stamp, 100), "add");
        machine.restore(snapshotOf(machine));

        assertThat(machine.state().store()).hasValue(1);
    }

    /** Reads what it has written, and keeps it only if asked to. */
    private record Toggle(AtomicInteger store, boolean keeps, AtomicInteger reads) implements ReplicatedState {
        @Override
        public byte[] apply(byte[] command) {
            store.set(1 - store.get());
            return null;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeInt(store.get());
        }

        @Override
        public void readState(DataInput input) throws IOException {
            reads.incrementAndGet();
            int read = input.readInt();
            store.set(keeps ? read : 0);
        }
    }

    private static void toggleAndSave(StateMachine machine, int index) throws IOException {
        machine.apply(new LogEntry(index, 1, EntryType.COMMAND, 0, new byte[1]));
        snapshotOf(machine);
    }

    @Test
    void aTrialOfTheEmptyStateLeavesThatOfTheFirstDataDue() throws IOException {
        StateMachine lossy = after(() -> new Toggle(new AtomicInteger(), false, new AtomicInteger()), "on");
        toggleAndSave(lossy, 2);

        assertThatThrownBy(() -> toggleAndSave(lossy, 3)).hasMessageContaining("Toggle still writes the empty state");
    }

    @Test
    void theEmptyStateAndAStateWithDataAreEachTriedOnce() throws IOException {
        AtomicInteger reads = new AtomicInteger();
        StateMachine machine = after(() -> new Toggle(new AtomicInteger(), true, reads), "on", "off");
        snapshotOf(machine);
        snapshotOf(machine);
        assertThat(reads).hasValue(1);

        for (int index = 3; index < 7; index++) {
            toggleAndSave(machine, index);
        }
        assertThat(reads).hasValue(2);
    }

    /** Saves its keys with Java's serialization. A command adds a missing key, and removes a present one. */
    private record SerializedKeys(Set<String> keys, boolean keeps) implements ReplicatedState {
        @Override
        public byte[] apply(byte[] command) {
            String key = new String(command, UTF_8);
            if (!keys.remove(key)) {
                keys.add(key);
            }
            return null;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (ObjectOutputStream objects = new ObjectOutputStream(bytes)) {
                objects.writeObject(keys);
            }
            output.writeInt(bytes.size());
            output.write(bytes.toByteArray());
        }

        @Override
        public void readState(DataInput input) throws IOException {
            byte[] bytes = new byte[input.readInt()];
            input.readFully(bytes);
            try (ObjectInputStream objects = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
                Set<?> read = (Set<?>) objects.readObject();
                if (keeps) {
                    read.forEach(key -> keys.add((String) key));
                }
            } catch (ClassNotFoundException e) {
                throw new IOException(e);
            }
        }
    }

    static Stream<Supplier<Set<String>>> hashTables() {
        return Stream.of(
                HashSet::new,
                LinkedHashSet::new,
                () -> Collections.newSetFromMap(new HashMap<>()),
                () -> Collections.newSetFromMap(new LinkedHashMap<>()));
    }

    /** Enough keys to grow the table come and go. */
    private static StateMachine emptiedAgain(Supplier<SerializedKeys> newState) {
        return after(newState, "abcdefghijklmnopqrst".repeat(2).split(""));
    }

    @ParameterizedTest
    @MethodSource("hashTables")
    void aSerializedHashTableThatIsEmptyAgainGetsItsSnapshot(Supplier<Set<String>> table) throws IOException {
        ReplicatedStateMachine<SerializedKeys> other = after(() -> new SerializedKeys(table.get(), true), "old");

        other.restore(snapshotOf(emptiedAgain(() -> new SerializedKeys(table.get(), true))));

        assertThat(other.state().keys()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("hashTables")
    void aSerializedHashTableThatIsEmptyAgainLeavesTheTrialOfItsDataDue(Supplier<Set<String>> table)
            throws IOException {
        StateMachine lossy = emptiedAgain(() -> new SerializedKeys(table.get(), false));
        snapshotOf(lossy);

        assertThatThrownBy(() -> toggleAndSave(lossy, 41)).hasMessageContaining("still writes the empty state");
    }

    /** The size grows by a byte, grows beside a timestamp, or would exceed that of a small snapshot. */
    @ParameterizedTest
    @CsvSource({"NONE, 1", "MILLIS, 100", "RANDOM, 100", "NANOS, 3000000"})
    void aTrialDoesNotDoubleASharedStore(Stamp stamp, int bytesPerUnit) throws IOException {
        AtomicInteger shared = new AtomicInteger();
        snapshotOf(after(() -> new Sum(shared, stamp, bytesPerUnit), "add"));

        assertThat(shared).hasValue(1);
    }

    @Test
    void aTrialThatHasChangedAStoreOfAFixedSizeHalts() {
        AtomicInteger shared = new AtomicInteger();

        assertThatThrownBy(after(() -> new Sum(shared, Stamp.NONE, 0), "add")::cutSnapshot)
                .hasMessageContainingAll("Sum share their data", "keep-a-singleton-store");
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, u",
        "NONE, a-user-whose-name-is-longer-than-a-time",
        "TEXT, a-user-whose-name-is-longer-than-a-time"
    })
    void aCatchUpBringsNoDeletedUserBack(Stamp stamp, String user) throws IOException {
        Set<String> merged = new TreeSet<>();
        Set<String> cleared = new TreeSet<>();

        assertThatThrownBy(() -> caughtUp(() -> new Users(merged, false, stamp), user))
                .hasMessageContainingAll("Users share their data", "keep-a-singleton-store");
        assertThat(caughtUp(() -> new Users(cleared, true, stamp), user)).containsExactly("new");
    }

    @ParameterizedTest
    @EnumSource
    void aSeededStateCatchesUp(Stamp stamp) throws IOException {
        String seed = "admin".repeat(20);

        assertThat(caughtUp(() -> new Users(new TreeSet<>(Set.of(seed)), false, stamp), "old"))
                .containsExactly(seed, "new");
    }
}
