package io.balsa.simulation.state;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.simulation.state.Copy.Outcome;
import io.balsa.simulation.state.StateSimulation.Read;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Applies one log to four copies: to two in the same way, to one that is written and read back after each command, and to one that is never
 * written in between. All must give the same
 * results and have the same state. What differs is cut down to the few commands that matter.
 */
final class CopyCheck<S> {
    /** So that a log of thousands of commands is cut down in seconds. */
    private static final int MOST_ATTEMPTS = 5_000;

    private static final String AFTER_RESTORE =
            " (a restore loses what is in a transient field, and changes the order of a HashMap or HashSet)";

    private final Supplier<Copy<S>> newCopy;
    private final Map<String, Predicate<? super S>> rules;
    private final List<Read<S>> reads;
    private final Notation notation;

    CopyCheck(
            Supplier<Copy<S>> newCopy,
            Map<String, Predicate<? super S>> rules,
            List<Read<S>> reads,
            Notation notation) {
        this.reads = reads;
        this.notation = notation;
        this.newCopy = newCopy;
        this.rules = rules;
    }

    /**
     * What is wrong, and the commands up to there.
     *
     * @param outcomes what the commands gave at the first copy, or the last one at each copy that differs
     */
    record Fault(String what, List<LogEntry> entries, List<String> outcomes) {
        String text(Notation notation) {
            StringBuilder text = new StringBuilder(what).append(':');
            int number = 0;
            for (int i = 0; i < entries.size(); i++) {
                LogEntry entry = entries.get(i);
                String command = entry.type() == EntryType.COMMAND
                        ? notation.command(entry.payload())
                        : "the time goes on to " + entry.timeMillis() + " ms";
                text.append("\n  ")
                        .append(++number)
                        .append(". ")
                        .append(command)
                        .append(" -> ")
                        .append(outcomes.get(i));
            }
            return text.toString();
        }
    }

    /** The shortest part of a log that shows a fault; empty if the log shows none. */
    Optional<Fault> check(List<LogEntry> log) {
        return shortest(log, this::compare).or(() -> shortest(log, this::compareWithUndisturbed));
    }

    /** The shortest part of a log for which a comparison finds a fault. */
    static Optional<Fault> shortest(List<LogEntry> log, Function<List<LogEntry>, Optional<Fault>> comparison) {
        Optional<Fault> found = comparison.apply(log);
        if (found.isEmpty()) {
            return found;
        }
        Fault shortest = found.get();
        int attempts = 0;
        // Leaves out parts of the log, first large ones and then single entries, as long as a fault remains.
        for (int size = Math.max(1, shortest.entries().size() / 2); size >= 1; size /= 2) {
            for (int from = 0; from < shortest.entries().size() && attempts++ < MOST_ATTEMPTS; ) {
                List<LogEntry> rest = new ArrayList<>(shortest.entries());
                rest.subList(from, Math.min(rest.size(), from + size)).clear();
                Optional<Fault> still = comparison.apply(rest);
                if (still.isPresent()) {
                    shortest = still.get();
                } else {
                    from += size;
                }
            }
        }
        return Optional.of(shortest);
    }

    private Optional<Fault> compare(List<LogEntry> log) {
        Copy<S> first = newCopy.get();
        Copy<S> second = newCopy.get();
        Copy<S> restored = newCopy.get();
        List<String> outcomes = new ArrayList<>();
        for (int i = 0; i < log.size(); i++) {
            LogEntry entry = log.get(i);
            Outcome one = first.apply(entry);
            Outcome other = second.apply(entry);
            Outcome afterRestore = restored.apply(entry);
            String what = "";
            String outcome = one.text(entry, notation);
            if (!one.failure().isEmpty()) {
                what = one.fault();
            } else if (!one.equals(other)) {
                what = "two copies give different results for the same commands";
                outcome += " and " + other.text(entry, notation);
            } else if (!one.equals(afterRestore)) {
                what = "a copy that was written and read back gives another result"
                        + (notation.isTyped() ? AFTER_RESTORE : "");
                outcome += ", but " + afterRestore.text(entry, notation)
                        + (notation.isTyped() ? " after a restore" : " after writeState and readState");
            } else {
                what = brokenRule(first)
                        .or(() -> unstoredDifference(first, second, restored))
                        .orElseGet(() -> difference(first, second, restored));
            }
            outcomes.add(outcome);
            if (!what.isEmpty()) {
                return Optional.of(new Fault(what, List.copyOf(log.subList(0, i + 1)), outcomes));
            }
        }
        return Optional.empty();
    }

    /** Members write snapshots and ask for deadlines at different moments, so neither may change a state. */
    private Optional<Fault> compareWithUndisturbed(List<LogEntry> log) {
        String what = notation.isTyped()
                ? "nextDeadlineMillis changes the state, and members call it at different moments"
                : "writeState or nextDeadlineMillis changes the state, and members call these at different moments";
        Copy<S> undisturbed = newCopy.get();
        Copy<S> disturbed = newCopy.get();
        List<String> outcomes = new ArrayList<>();
        try {
            for (LogEntry entry : log) {
                Outcome one = undisturbed.apply(entry);
                Outcome other = disturbed.apply(entry);
                outcomes.add(one.text(entry, notation)
                        + (one.equals(other) ? "" : ", but " + other.text(entry, notation) + " after such calls"));
                if (!one.equals(other)) {
                    return Optional.of(new Fault(what, List.copyOf(log.subList(0, outcomes.size())), outcomes));
                }
                if (outcomes.size() < log.size()) {

                    disturbed.machine().nextDeadlineMillis();
                    disturbed.written();
                }
            }
            return Arrays.equals(undisturbed.fingerprint(), disturbed.fingerprint())
                    ? Optional.empty()
                    : Optional.of(new Fault(what, List.copyOf(log), outcomes));
        } catch (IOException | RuntimeException failure) {
            return Optional.of(new Fault(
                    "the state can't be read or written: " + failure,
                    List.copyOf(log.subList(0, outcomes.size())),
                    outcomes));
        }
    }

    private Optional<String> brokenRule(Copy<S> copy) {
        return rules.entrySet().stream()
                .filter(rule -> !rule.getValue().test(copy.state().get()))
                .map(rule -> "it does not hold that " + rule.getKey())
                .findFirst();
    }

    /** The snapshot of a typed state omits its transient fields, so only rules and reads show a difference there. */
    private Optional<String> unstoredDifference(Copy<S> first, Copy<S> second, Copy<S> restored) {
        if (!notation.isTyped()) {
            return Optional.empty();
        }
        for (Read<S> read : reads) {
            String expected = read.text().apply(first.state().get());
            String other = read.text().apply(second.state().get());
            String afterRestore = read.text().apply(restored.state().get());
            if (!expected.equals(other)) {
                return Optional.of(
                        "'" + read.name() + "' is " + expected + " in one copy, and " + other + " in another");
            }
            if (!expected.equals(afterRestore)) {
                return Optional.of("'" + read.name() + "' is " + expected + ", but " + afterRestore + " after a restore"
                        + AFTER_RESTORE);
            }
        }
        return brokenRule(restored).map(broken -> "after a restore, " + broken + AFTER_RESTORE);
    }

    /** Compares the states of the copies, and restores the last one. Returns what is wrong; empty if nothing. */
    private String difference(Copy<S> first, Copy<S> second, Copy<S> restored) {
        try {
            if (notation.isTyped()) {
                // This reads the snapshot back, which names the field that would differ.
                first.written();
            }
            byte[] expected = first.fingerprint();
            if (!Arrays.equals(expected, second.fingerprint())) {
                return notation.isTyped()
                        ? "two copies have different states after the same commands"
                                + " (a command may use no random numbers, clock or static field)"
                        : "two copies write different bytes for the same commands"
                                + " (write maps and sets in a fixed order, such as that of a TreeMap)";
            }
            byte[] again = restored.written();
            if (!Arrays.equals(expected, notation.isTyped() ? restored.fingerprint() : again)) {
                return notation.isTyped()
                        ? "a copy that was written and read back comes to another state" + AFTER_RESTORE
                        : "a copy that was written and read back lacks something, or writes it in another order"
                                + " (write maps and sets in a fixed order,"
                                + " such as that of a TreeMap)";
            }
            restored.read(again);
            return "";
        } catch (IOException | RuntimeException | Error failure) {
            return "the state can't be written and read back: " + failure.getMessage();
        }
    }
}
