package io.balsa.statemachine.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.LockMode;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.ServiceEvent;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.locks.LockInternals;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the random commands of other tests produce all kinds of results. */
@Tag("slow")
class RandomWorkloadTest {
    @Test
    void itReachesEveryOutcome() throws InvalidProtocolBufferException {
        StateMachineLimits limits = StateMachineLimits.DEFAULT
                .with(StateLimit.WAITERS_PER_LOCK, 2)
                .with(StateLimit.SESSION_RESULTS, 2)
                .with(StateLimit.PIPELINED_SESSION_RESULTS, 2)
                .with(StateLimit.KEYS, 3);
        TestReplica replica = new TestReplica(limits);
        RandomWorkload workload = new RandomWorkload(1, replica);
        CoordinationMachine witness = new CoordinationMachine(limits);
        Set<Result.OutcomeCase> outcomes = EnumSet.noneOf(Result.OutcomeCase.class);
        Set<Error.Code> errors = EnumSet.noneOf(Error.Code.class);
        Set<LockMode> modes = EnumSet.noneOf(LockMode.class);
        int passedOn = 0;
        int passedOnByTime = 0;

        for (int step = 0; step < 20_000; step++) {
            workload.step();
            LogEntry entry = replica.log().get(step);
            byte[] bytes = witness.apply(entry);
            boolean granted = LockInternals.all(replica.machine().state().locks()).stream()
                    .flatMap(lock -> lock.holdings().stream())
                    .anyMatch(holding -> holding.token() == entry.index());
            LockInternals.all(replica.machine().state().locks()).forEach(lock -> modes.add(lock.mode()));
            if (entry.type() == EntryType.COMMAND) {
                Result result = Result.parseFrom(bytes);
                outcomes.add(result.getOutcomeCase());
                if (result.hasError()) {
                    errors.add(result.getError().getCode());
                }
                passedOn += granted && !result.hasLockGranted() ? 1 : 0;
            } else {
                passedOnByTime += granted ? 1 : 0;
            }
        }

        // GroupTransactionsAgainstModelTest has the outcomes of transactions over several groups.
        assertThat(outcomes)
                .containsAll(EnumSet.complementOf(EnumSet.of(
                        Result.OutcomeCase.OUTCOME_NOT_SET,
                        Result.OutcomeCase.PARTS_FINISHED,
                        Result.OutcomeCase.TRANSACTION_SETTLED,
                        Result.OutcomeCase.GROUP_IDENTIFIED)));
        assertThat(errors)
                .contains(
                        Error.Code.SESSION_EXPIRED,
                        Error.Code.ALREADY_ACKNOWLEDGED,
                        Error.Code.INVALID,
                        Error.Code.LIMIT,
                        Error.Code.OUT_OF_RANGE);
        assertThat(modes).containsAll(EnumSet.complementOf(EnumSet.of(LockMode.UNRECOGNIZED)));
        assertThat(passedOn).isGreaterThan(100);
        assertThat(passedOnByTime).isGreaterThan(10);
        Set<ServiceEvent.Kind> kinds =
                TestReplica.answer(replica.watches("", 0)).getServiceEvents().getEventsList().stream()
                        .map(ServiceEvent::getKind)
                        .collect(Collectors.toSet());
        assertThat(kinds)
                .containsAll(List.of(
                        ServiceEvent.Kind.REGISTERED,
                        ServiceEvent.Kind.UPDATED,
                        ServiceEvent.Kind.DEREGISTERED,
                        ServiceEvent.Kind.EXPIRED));
    }
}
