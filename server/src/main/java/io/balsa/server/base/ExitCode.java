package io.balsa.server.base;

import io.balsa.lock.LockNotAcquiredException;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.assembly.UnprotectedNodeException;
import io.balsa.raft.internal.network.client.SeveralClustersException;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.tls.TlsFileException;
import io.balsa.statemachine.session.CompactedException;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.SessionExpiredException;
import java.util.Optional;

/**
 * The exit codes of {@code balsa}. {@code docs/operations/troubleshooting.md} says what each of them means.
 *
 * <p>Balsa's own codes are 80 and above. {@code lock run} ends with the code of its command, and few programs use codes that
 * high.
 */
public enum ExitCode {
    OK(0),
    FAILURE(1),
    USAGE(2),
    CONFIGURATION(80),
    CANNOT_LISTEN(81),
    DATA_DIRECTORY_FOREIGN(82),
    DATA_DIRECTORY_IN_USE(83),
    DATA_DIRECTORY_DAMAGED(84),
    NODE_HALTED(85),
    CHECK_FAILED(86),
    INVARIANT_BROKEN(87),
    DATA_DAMAGED(88),
    INPUT_UNREADABLE(89),
    NOT_APPLIED(90),
    OUTCOME_UNKNOWN(91),
    LOCK_NOT_ACQUIRED(92),
    LOCK_LOST(93),
    NOT_FOUND(94),
    COMPARE_FAILED(95),
    NOT_LINEARIZABLE(96),
    VERDICT_UNKNOWN(97),
    NO_LEADER(98),
    DENIED(99),
    SEVERAL_CLUSTERS(100),
    UNHEALTHY(101),
    DATA_NEWER(102),
    REPLICAS_DIFFER(103),
    CANNOT_EXECUTE(126),
    COMMAND_NOT_FOUND(127);

    private final int code;

    ExitCode(int code) {
        this.code = code;
    }

    /** The exit code of the process. */
    public int code() {
        return code;
    }

    /** The code for a failure that a user can understand; empty for a defect. */
    public static Optional<ExitCode> of(Exception e) {
        if (e instanceof CommandFailure failure) {
            return Optional.of(failure.exitCode());
        } else if (NewerDataException.in(e).isPresent()) {
            return Optional.of(DATA_NEWER);
        } else if (e instanceof TlsFileException || e instanceof UnprotectedNodeException) {
            return Optional.of(CONFIGURATION);
        } else if (e instanceof CompactedException) {
            return Optional.of(NOT_FOUND);
        } else if (e instanceof InvalidRequestException) {
            return Optional.of(USAGE);
        } else if (e instanceof AccessDeniedException) {
            return Optional.of(DENIED);
        } else if (e instanceof SeveralClustersException || e.getCause() instanceof SeveralClustersException) {
            return Optional.of(SEVERAL_CLUSTERS);
        } else if (e instanceof NotAppliedException) {
            return Optional.of(NOT_APPLIED);
        } else if (e instanceof OutcomeUnknownException || e instanceof SessionExpiredException) {
            return Optional.of(OUTCOME_UNKNOWN);
        } else if (e instanceof LockNotAcquiredException) {
            return Optional.of(LOCK_NOT_ACQUIRED);
        }
        return Optional.empty();
    }
}
