package io.balsa.simulation.history;

import io.balsa.simulation.internal.history.CounterexampleText;
import io.balsa.simulation.internal.history.HistoryReader;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Checks in tests that a history is linearizable. It may come from any system. {@link LinearizabilityChecker} returns the verdict instead, and takes limits.
 *
 * <pre>{@code
 * HistoryRecorder recorder = new HistoryRecorder(System::nanoTime);
 * …                                                          // each client records its requests and answers
 * Histories.check(recorder.history(), new QueueModel());
 * }</pre>
 */
public final class Histories {
    private Histories() {}

    /**
     * Checks a history.
     *
     * @throws AssertionError if no single copy of the data could have given these answers, with the few operations that contradict each other; or if there
     *     was no verdict within the usual limits
     * @throws WrongModelException if the model does not know an operation
     */
    public static void check(History history, Model<?> model) {
        Verdict verdict = new LinearizabilityChecker().check(model, history);
        if (verdict.outcome() == Verdict.Outcome.UNKNOWN) {
            throw new AssertionError("no verdict on " + history.size() + " operations: " + verdict.reason());
        }
        verdict.counterexample().ifPresent(contradiction -> {
            throw new AssertionError(
                    "the history is not linearizable:\n" + String.join("\n", CounterexampleText.lines(contradiction)));
        });
    }

    /**
     * Checks a file: JSON lines as in {@code docs/internals/histories.md}, a log of Jepsen about one register, or events of keys as Porcupine's examples have them.
     *
     * @throws IOException if the file can't be read, or has no known form
     */
    public static void check(Path file, Model<?> model) throws IOException {
        check(HistoryReader.read(file), model);
    }
}
