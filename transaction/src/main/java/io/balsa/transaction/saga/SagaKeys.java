package io.balsa.transaction.saga;

import io.balsa.statemachine.session.UnicodeText;
import io.balsa.transaction.internal.proto.SagaRecord;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/**
 * Where sagas are among the keys of the cluster. Each has a record. Beside it, an empty value says that a runner or a human must do something, so
 * that runners need not look through those that have ended.
 *
 * <pre>
 * saga/order/id/4711                          the record
 * saga/order/run/RUNNER/0193e0c4a1f2/4711     is under way; the number is the time of its start
 * saga/order/wait/4711                        waits for a human
 * saga/order/signal                           the id of the saga that an operator has changed last, or a runner has handed over
 * </pre>
 */
final class SagaKeys {
    /** The beginning of all keys and locks of sagas. */
    static final String ROOT = "saga/";
    /** In place of a runner. */
    static final String NO_RUNNER = "-";

    private static final String RUNNER_LOCKS = ROOT + "runner/";
    private static final int LONGEST_NAME = 64;
    private static final int LONGEST_ID = 256;
    private static final int TIME_DIGITS = 12;

    private SagaKeys() {}

    /**
     * Checks the name of a saga or step.
     *
     * @throws IllegalArgumentException if it is empty, has more than 64 bytes in UTF-8, or has a {@code /} or {@code :}
     */
    static String name(String what, String name) {
        requireLength(what, name, LONGEST_NAME);
        if (name.indexOf('/') >= 0 || name.indexOf(':') >= 0) {
            throw new IllegalArgumentException(what + " must not have '/' or ':', as '" + name + "' has");
        }
        return name;
    }

    /** @throws IllegalArgumentException if the id is empty or has more than 256 bytes in UTF-8 */
    static String id(String id) {
        requireLength("the id of a saga", id, LONGEST_ID);
        return id;
    }

    private static void requireLength(String what, String text, int most) {
        UnicodeText.require(what, text);
        int length = text.getBytes(StandardCharsets.UTF_8).length;
        if (length < 1 || length > most) {
            throw new IllegalArgumentException(what + " must have 1 to " + most + " bytes, not " + length);
        }
    }

    static String ofRecord(String saga, String id) {
        return records(saga) + id;
    }

    static String records(String saga) {
        return ROOT + saga + "/id/";
    }

    /** The sagas of one definition that wait for a human. */
    static String waiting(String saga) {
        return ROOT + saga + "/wait/";
    }

    /** The sagas of one definition that are under way. */
    static String running(String saga) {
        return ROOT + saga + "/run/";
    }

    /** Those that one runner has, the oldest first. */
    static String running(String saga, String runner) {
        return running(saga) + (runner.isEmpty() ? NO_RUNNER : runner) + "/";
    }

    /** The key that the runners of a definition watch. A watch of the records would send each write to each process. */
    static String signal(String saga) {
        return ROOT + saga + "/signal";
    }

    /** The key beside the record; empty if the saga has ended. */
    static Optional<String> besides(SagaRecord record) {
        if (SagaProgress.hasEnded(record)) {
            return Optional.empty();
        }
        return Optional.of(
                record.getWaiting()
                        ? waiting(record.getSaga()) + record.getId()
                        : running(record.getSaga(), record.getRunner())
                                + String.format(Locale.ROOT, "%0" + TIME_DIGITS + "x/", record.getStartedMillis())
                                + record.getId());
    }

    /** The id in what follows {@link #running(String, String)} in a key; empty if another program has written the key. */
    static String idIn(String rest) {
        return rest.length() > TIME_DIGITS ? rest.substring(TIME_DIGITS + 1) : "";
    }

    /** The lock that a runner holds while it lives. */
    static String lockOf(String runner) {
        return RUNNER_LOCKS + runner;
    }

    /** The name in records of the runner that holds this lock. */
    static String runnerOf(String lock) {
        return lock.substring(RUNNER_LOCKS.length());
    }
}
