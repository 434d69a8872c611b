package io.balsa.statemachine.internal.state.locks;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.machine.RandomWorkload;
import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Result;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The lock table has the same holders and waiters as a very simple model, and gives the same answers. */
class LocksAgainstModelTest {
    private static final int STEPS = 1_500;

    private final TestReplica replica = new TestReplica();
    private final CoordinationMachine witness = new CoordinationMachine();
    private final SimpleLocks model = new SimpleLocks();
    private final Set<List<Long>> executed = new HashSet<>();

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.balsa.statemachine.Seeds#all")
    @Tag("case-69")
    @Tag("case-70")
    @Tag("case-71")
    @Tag("case-72")
    @Tag("case-73")
    @Tag("case-74")
    @Tag("random")
    void bothAgreeAfterEveryEntry(long seed) throws InvalidProtocolBufferException {
        RandomWorkload workload = new RandomWorkload(seed, replica);
        for (int step = 0; step < STEPS; step++) {
            workload.step();
            LogEntry entry = replica.log().get(step);
            follow(entry, witness.apply(entry));
            assertThat(SimpleLocks.all(replica.tables().locks()))
                    .as("after %s", entry)
                    .isEqualTo(model.all());
        }
    }

    private void follow(LogEntry entry, byte[] bytes) throws InvalidProtocolBufferException {
        Optional<Command> command = entry.type() == EntryType.COMMAND ? commandIn(entry) : Optional.empty();
        Result result = command.isPresent() ? Result.parseFrom(bytes) : Result.getDefaultInstance();
        boolean isNew = command.isPresent()
                && result.getError().getCode() != Error.Code.TOO_MANY_OUTSTANDING
                && (command.get().hasOpenSession()
                        || executed.add(List.of(
                                command.get().getSession(), command.get().getSequence())));
        command.filter(known -> known.getVersion() != 0)
                .ifPresent(known -> model.isAlive(known.getSession(), entry.timeMillis()));
        // The model has no services.
        Result own = result.toBuilder().clearServiceDigest().build();
        assertThat(own).as("%s", entry).isEqualTo(model.apply(entry, command.filter(known -> isNew), own));
    }

    private static Optional<Command> commandIn(LogEntry entry) {
        try {
            return Optional.of(Command.parseFrom(entry.payload()));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }
}
