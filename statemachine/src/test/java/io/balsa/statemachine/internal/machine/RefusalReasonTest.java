package io.balsa.statemachine.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.raft.internal.client.FailureCode;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.OlderServerException;
import io.balsa.statemachine.internal.operation.ErrorReasons;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Error.Reason;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.session.InvalidRequestException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The reason of an error travels as a field, while the stored result keeps the bytes that the last release stores. */
class RefusalReasonTest {
    /** @param command is accepted with the number 0, and rejected with 1 */
    record Case(StateLimit limit, long value, Reason reason, BiFunction<TestSession, Integer, Result> command) {}

    static List<Case> limits() {
        return List.of(
                new Case(StateLimit.KEYS, 1, Reason.NEEDS_DELETION, (s, i) -> s.puts("k" + i, "v")),
                new Case(StateLimit.SESSION_KEYS, 1, Reason.NEEDS_DELETION, (s, i) -> s.putsWithSession("k" + i, "v")),
                new Case(
                        StateLimit.KEY_VALUE_BYTES,
                        1_000,
                        Reason.NEEDS_DELETION,
                        (s, i) -> s.puts("k" + i, "v".repeat(600))),
                new Case(StateLimit.COUNTERS, 1, Reason.NEEDS_DELETION, (s, i) -> s.adds("c" + i, 1)),
                new Case(
                        StateLimit.SESSION_RESULT_BYTES,
                        1,
                        Reason.RESULT_BYTES,
                        (s, i) -> s.send(s.next()
                                .setAcknowledged(0)
                                .setPut(Put.newBuilder().setKey("k" + i)))),
                new Case(StateLimit.LOCKS, 1, Reason.OTHER, (s, i) -> s.tries("l" + i)));
    }

    @ParameterizedTest
    @MethodSource("limits")
    void aRetryGetsTheReasonThatIsNotStored(Case limited) {
        TestReplica replica = new TestReplica(StateMachineLimits.DEFAULT.with(limited.limit(), limited.value()));
        TestSession alice = replica.open("alice");
        assertThat(limited.command().apply(alice, 0).hasError()).isFalse();

        Result rejected = limited.command().apply(alice, 1);
        assertThat(rejected.getError().getReason()).isEqualTo(limited.reason());
        assertThat(alice.retries()).isEqualTo(rejected);
        assertThat(replica.restored().execute(alice.lastCommand().orElseThrow()))
                .isEqualTo(rejected);

        Result ofLastRelease =
                Result.newBuilder().setError(withoutReason(rejected.getError())).build();
        assertThat(latin1(ByteString.copyFrom(replica.snapshot()))).contains(latin1(ofLastRelease.toByteString()));
    }

    @Test
    void anUnknownQueryHasItsReason() {
        Error error = new TestReplica().ask(TestReplica.query().build()).getError();
        assertThat(error.getReason()).isEqualTo(Reason.UNKNOWN_QUERY);
        assertThat(ErrorReasons.of(withoutReason(error))).isEqualTo(Reason.UNKNOWN_QUERY);
    }

    @Test
    void theOtherTextsOfVersion2TellTheirReasons() {
        assertThat(ErrorReasons.of(
                        withoutReason(Refused.sessionOfAnotherClient().error())))
                .isEqualTo(Reason.SESSION_OF_ANOTHER_CLIENT);
        assertThat(ErrorReasons.of(withoutReason(Refused.sessionExpired().error())))
                .isEqualTo(Reason.OTHER);
        assertThat(ErrorReasons.of(withoutReason(Refused.expiringValue("k").error())))
                .isEqualTo(Reason.EXPIRING_VALUE);
        Error large = Refused.limit("the values that the transaction reads have more than 5 bytes")
                .error();
        assertThat(ErrorReasons.of(withoutReason(large))).isEqualTo(Reason.TRANSACTION_READS);
    }

    @Test
    void aClientDecidesByTheReasonWhateverTheText() {
        assertThat(failure(Error.Code.INVALID, Reason.UNKNOWN_QUERY)).isInstanceOf(OlderServerException.class);
        assertThat(failure(Error.Code.INVALID, Reason.EXPIRING_VALUE)).matches(FailureCode.EXPIRING_VALUE::isOf);
        assertThat(failure(Error.Code.LIMIT, Reason.TRANSACTION_READS)).isInstanceOf(InvalidRequestException.class);
        assertThat(failure(Error.Code.LIMIT, Reason.NEEDS_DELETION)).hasMessageEndingWith("some were deleted");
        assertThat(Failures.ofRefusal("it", Refused.invalid("an empty query").error()))
                .isInstanceOf(InvalidRequestException.class);
    }

    private static Throwable failure(Error.Code code, Reason reason) {
        return Failures.ofRefusal(
                "it",
                Error.newBuilder()
                        .setCode(code)
                        .setReason(reason)
                        .setMessage("new words")
                        .build());
    }

    private static Error withoutReason(Error error) {
        return error.toBuilder().clearReason().build();
    }

    private static String latin1(ByteString bytes) {
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }
}
