package io.balsa.statemachine.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.port.StateMachine.Snapshot;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.SettleTransaction;
import io.balsa.statemachine.internal.proto.TransactionId;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A snapshot has the state at its cut, whatever is applied while it is written, and does not copy the state. */
class SnapshotInProgressTest {
    private static final long LONG_TTL = 10_000_000;
    private static final String LARGE_VALUE = "v".repeat(10_000);

    private final TestReplica replica = new TestReplica();

    private record Pending(Snapshot cut, byte[] expected) {}

    /** Each command is the first after some cut, so a change that saves no pre-image is found. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.balsa.statemachine.Seeds#all")
    @Tag("slow")
    @Tag("random")
    void noCommandChangesAnEarlierCut(long seed) {
        cutBeforeEachStep(replica, 800, new RandomWorkload(seed, replica)::step);
    }

    @Test
    void noStepOfATransactionOverGroupsChangesAnEarlierCut() {
        TestGroup group = new TestGroup('a');
        SplittableRandom random = new SplittableRandom(1);
        int[] steps = {0};
        cutBeforeEachStep(group.replica(), 600, () -> {
            TransactionId id = group.transaction(1 + steps[0]++ / 5 + random.nextInt(6));
            switch (random.nextInt(7)) {
                case 0, 1 -> group.prepares(id, TestGroup.puts("k" + random.nextInt(50), "prepared"));
                case 2 -> group.finishes(id, random.nextBoolean());
                case 3, 4 -> group.commits(id, TestGroup.puts("own", "committed"), "b".repeat(32));
                case 5 -> group.forgets(id);
                // Without a session, so that only the undoing changes the session of the transaction.
                default ->
                    group.replica()
                            .execute(Command.newBuilder()
                                    .setVersion(FormatVersions.WITH_TRANSACTIONS)
                                    .setSettleTransaction(
                                            SettleTransaction.newBuilder().setId(id))
                                    .build());
            }
        });
    }

    private static void cutBeforeEachStep(TestReplica replica, int steps, Runnable step) {
        Deque<Pending> open = new ArrayDeque<>();
        for (int count = 0; count < steps; count++) {
            byte[] expected = replica.snapshot();
            open.add(new Pending(replica.machine().cutSnapshot(), expected));
            step.run();
            if (open.size() > 10) {
                Pending oldest = open.remove();
                try (Snapshot cut = oldest.cut()) {
                    assertThat(TestReplica.bytesOf(cut))
                            .as("cut at %d", cut.index())
                            .isEqualTo(oldest.expected());
                    assertThat(cut.retainedBytes()).isZero();
                }
            }
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.balsa.statemachine.Seeds#all")
    @Tag("random")
    void commandsBetweenThePiecesOfASnapshotDoNotChangeIt(long seed) throws IOException {
        Runnable commands = randomCommands(seed);
        byte[] expected = replica.snapshot();
        try (Snapshot cut = replica.machine().cutSnapshot()) {
            assertThat(written(cut, commands)).isEqualTo(expected);
        }
        assertThat(replica.snapshot()).isNotEqualTo(expected);
    }

    @Test
    void commandsOnAnotherThreadDoNotChangeIt() throws Exception {
        Runnable commands = randomCommands(1);
        for (int round = 0; round < 20; round++) {
            byte[] expected = replica.snapshot();
            try (Snapshot cut = replica.machine().cutSnapshot()) {
                FutureTask<byte[]> writing = new FutureTask<>(() -> TestReplica.bytesOf(cut));
                new Thread(writing, "snapshot-writer").start();
                for (int count = 0; count < 10; count++) {
                    commands.run();
                }
                assertThat(writing.get()).isEqualTo(expected);
            }
        }
    }

    /** Fills each table with several batches of rows, and returns commands that add, change and remove rows all over them. */
    private Runnable randomCommands(long seed) {
        int rows = 400;
        List<TestSession> sessions = fill(rows);
        SplittableRandom random = new SplittableRandom(seed);
        return () -> {
            for (int count = 0; count < 30; count++) {
                int number = random.nextInt(rows);
                TestSession session = sessions.get(number);
                String name = "n" + (random.nextBoolean() ? number : random.nextInt(2 * rows));
                switch (random.nextInt(12)) {
                    case 0 -> session.puts(name, "changed");
                    case 1 -> session.deletes(name);
                    case 2 -> session.waitsFor(name);
                    case 3 -> session.cancels(name);
                    case 4 -> session.registers("shop", name, "10.0.0.2");
                    case 5 -> session.deregisters("shop", name);
                    case 6 -> session.sets(name, random.nextInt(2));
                    case 7 -> session.arrives(name, 2);
                    case 8 -> session.leaves(name);
                    case 9 -> session.putsWithSession(name, "mine");
                    case 10 -> session.renews(name, replica.lock(name).getToken(), 2 * LONG_TTL);
                    default -> {
                        session.closes();
                        sessions.set(number, replica.open("next", LONG_TTL));
                    }
                }
            }
        };
    }

    private List<TestSession> fill(int rows) {
        List<TestSession> sessions = new ArrayList<>();
        for (int number = 0; number < rows; number++) {
            TestSession session = replica.open("client", LONG_TTL);
            String name = "n" + number;
            session.puts(name, "first");
            session.acquires(name, LONG_TTL, 0);
            session.registers("shop", name, "10.0.0.1");
            session.sets(name, 1);
            session.arrives(name, 2);
            sessions.add(session);
        }
        return sessions;
    }

    @Test
    void aCutAllocatesNothingPerRow() {
        fill(5_000);
        Runnable cut = () -> replica.machine().cutSnapshot().close();
        // Loads the classes.
        cut.run();

        assertThat(Allocations.of(cut)).isLessThan(16 << 10);
    }

    @Test
    void retainsEachOverwrittenValueOnceUntilTheWriterHasPassedIt() throws IOException {
        TestSession session = replica.open("writer");
        putAll(session, LARGE_VALUE);
        try (Snapshot cut = replica.machine().cutSnapshot()) {
            assertThat(cut.retainedBytes()).isZero();
            putAll(session, "second");
            long retained = cut.retainedBytes();
            assertThat(retained).isGreaterThan(200L * LARGE_VALUE.length());
            putAll(session, "third");
            assertThat(cut.retainedBytes()).isEqualTo(retained);

            List<Long> whileWriting = new ArrayList<>();
            written(cut, () -> whileWriting.add(cut.retainedBytes()));

            assertThat(whileWriting).isSortedAccordingTo((first, second) -> Long.compare(second, first));
            assertThat(whileWriting.get(whileWriting.size() / 2)).isBetween(retained / 4, retained * 3 / 4);
            assertThat(cut.retainedBytes()).isZero();
        }
    }

    private static void putAll(TestSession session, String value) {
        for (int number = 0; number < 200; number++) {
            session.puts("k" + number, value);
        }
    }

    @Test
    void retainsNothingForRowsThatCameAndWent() {
        TestSession session = replica.open("writer");
        session.puts("z", "last");
        try (Snapshot cut = replica.machine().cutSnapshot()) {
            session.keepsAlive();
            long ofSession = cut.retainedBytes();
            putAll(session, LARGE_VALUE);
            session.deletesAll("k", 0);
            assertThat(cut.retainedBytes()).isEqualTo(ofSession);
        }
    }

    @Test
    void aClosedSnapshotRetainsNothingAndCannotBeWritten() {
        TestSession session = replica.open("writer");
        putAll(session, LARGE_VALUE);
        Snapshot cut = replica.machine().cutSnapshot();
        session.deletes("k1");

        cut.close();
        putAll(session, "second");

        assertThat(cut.retainedBytes()).isZero();
        assertThatThrownBy(() -> TestReplica.bytesOf(cut)).hasMessageContaining("closed");
    }

    @Test
    void aRestoreDoesNotChangeIt() throws IOException {
        byte[] empty = replica.snapshot();
        fill(3);
        byte[] expected = replica.snapshot();
        try (Snapshot cut = replica.machine().cutSnapshot()) {
            replica.machine().restore(new ByteArrayInputStream(empty));
            assertThat(TestReplica.bytesOf(cut)).isEqualTo(expected);
        }
    }

    private static byte[] written(Snapshot cut, Runnable afterEachPiece) throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                super.write(bytes, offset, length);
                afterEachPiece.run();
            }
        };
        cut.writeTo(output);
        return output.toByteArray();
    }
}
